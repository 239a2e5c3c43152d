/**
 * Stores the records of a node in memory.
 *
 * <p>Uses the api and java.base only: an engine stores bytes in order and knows nothing of versions. Thread-safe; the
 * package starts no threads.
 */
@NullMarked
package io.dynamo.core.storage;

import org.jspecify.annotations.NullMarked;
