/**
 * Runs a node's tasks: the threads, clocks and randomness of the JVM, and the lanes that own a node's state.
 *
 * <p>A key's partition modulo the number of lanes selects its lane. The <em>control lane</em> owns membership and other
 * node-wide state. A lane has no thread of its own:
 *
 * <pre>
 * idle ───── execute ────────────► draining: the calling thread runs the task, and up to 63 others queued meanwhile
 * draining ─ no task left, or 64 ─► committing: the staged writes go to the storage engine as one batch
 * committing ─ queue is empty ────► idle
 * committing ─ tasks are queued ──► draining, by a worker thread of the runtime
 * </pre>
 *
 * <p>Only {@code SystemRuntime} creates threads and reads clocks. All other code gets a {@link
 * io.dynamo.internal.runtime.NodeRuntime}, which the simulator replaces.
 *
 * <p>Start with {@link io.dynamo.core.runtime.Lane}. {@link io.dynamo.core.runtime.NodeServices} holds the services
 * that all parts of a node share. May use {@code datadir}, {@code metrics} and the packages below them. Called from any
 * thread.
 */
@NullMarked
package io.dynamo.core.runtime;

import org.jspecify.annotations.NullMarked;
