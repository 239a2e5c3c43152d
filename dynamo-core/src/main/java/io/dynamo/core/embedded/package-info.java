/**
 * Opens and closes nodes and local clusters.
 *
 * <p>May use all packages of core. Applications use {@code io.dynamo.api}; the public classes here
 * serve tests, and programs with a runtime of their own. Runs on the calling thread; opening and closing block.
 *
 * <pre>{@code
 *   open:   check the whole configuration -> bind the transport -> open the storage -> check that the data directory
 *           belongs to this node -> store a new incarnation -> send heartbeats -> wait until it is ready (Readiness)
 *   close:  refuse new requests -> wait for pending ones -> close transport, storage and runtime
 * }</pre>
 *
 * <p>If a step of opening fails, everything opened before is closed again.
 */
@NullMarked
package io.dynamo.core.embedded;

import org.jspecify.annotations.NullMarked;
