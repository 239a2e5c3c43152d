/**
 * Implements puts, deletes and updates, and coalesces those of one key. Depends on {@code operation}. "The life of an
 * update" in {@code docs/internals/architecture.md} shows how the classes work together.
 *
 * <p>Start with {@link io.dynamo.internal.update.StoreWriter}, which creates the operations. Each class in the
 * following hierarchy adds one concern to its superclass:
 *
 * <pre>
 * Operation                   the deadline, and the outcome of a failure
 *   QueuedOperation           waiting for the key's earlier operations on this node or client
 *     CoalescingPut           skipping a put that the next one would overwrite
 *     ClaimCall               (in the package claim) running a ballot
 *     SequencedOperation      taking turns with other nodes and clients at the key's sequencer
 *       DeleteByKey           deleting what a read has found
 *       Update                the read, the function, the write and its retries
 *         CoalescingUpdate    sharing the read and the write with other updates
 * </pre>
 */
@NullMarked
package io.dynamo.internal.update;

import org.jspecify.annotations.NullMarked;
