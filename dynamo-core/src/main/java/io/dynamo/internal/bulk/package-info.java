/**
 * Implements the calls that cover many keys. Start with {@link io.dynamo.internal.bulk.BulkCall} for {@code getAll} and
 * {@code putAll}, and with {@link io.dynamo.internal.bulk.Pages} for scans and listings. Depends on {@code update}.
 */
@NullMarked
package io.dynamo.internal.bulk;

import org.jspecify.annotations.NullMarked;
