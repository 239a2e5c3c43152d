/** Implements the calls that cover many keys: bulk calls, scans and listings. Depends on {@code update}. */
@NullMarked
package io.dynamo.internal.bulk;

import org.jspecify.annotations.NullMarked;
