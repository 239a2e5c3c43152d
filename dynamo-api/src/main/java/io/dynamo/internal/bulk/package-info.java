/** Implements the calls that cover many keys: bulk calls, scans and listings. Depends on {@code operation}. */
@NullMarked
package io.dynamo.internal.bulk;

import org.jspecify.annotations.NullMarked;
