/**
 * {@link io.dynamo.api.document.Document}, the value that merges by itself. Records, counters, sessions and the
 * shopping cart are built on it (ADR 0045).
 *
 * <p>Depends on {@code io.dynamo.api} and the JDK. All types are immutable and may be used by any thread.
 */
@NullMarked
package io.dynamo.api.document;

import org.jspecify.annotations.NullMarked;
