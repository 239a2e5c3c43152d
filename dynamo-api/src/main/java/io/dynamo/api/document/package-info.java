/**
 * Provides {@link io.dynamo.api.document.Document}, a general-purpose CRDT. Records, counters, sessions and the
 * shopping cart are built on it (ADR 0045).
 *
 * <p>Depends on {@code io.dynamo.api} and the JDK. All types are immutable and thread-safe.
 */
@NullMarked
package io.dynamo.api.document;

import org.jspecify.annotations.NullMarked;
