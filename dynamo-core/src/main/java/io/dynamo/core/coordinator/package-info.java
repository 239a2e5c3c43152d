/**
 * Coordinates client requests (Dynamo §4.5, §5): each get, put or key listing is one state machine.
 *
 * <p>May use {@code replica} for this node's data, {@code peer} for other nodes, {@code handoff} for missed writes, {@code
 * admission} for limits, and the packages below them. Runs on the lane of the key; nothing blocks.
 *
 * <pre>{@code
 * QuorumRequest: get (ReadRequest), put (WriteRequest), keys (PageRequest)
 *
 *   AWAITING_QUORUM -- its Quorum is met, and not held: succeed --> AWAITING_STRAGGLERS --> FINISHED
 *     |  \------------ no replica left, or timeout: fail ---------/
 *     +-> a replica fails or is slow: ask the next one of the preference list
 *     +-> the primaries changed meanwhile: a quorum of the new primaries is needed, too
 *     +-> the Quorum is met, but a QuorumHold waits for a primary that may answer soon, or for an extra replica
 *
 *   FINISHED follows the wait for late answers: a get repairs stale replicas, a put records missed writes.
 *
 * ForwardRequest: put on a node that is not a primary of the key
 *
 *   SENT ------ success, or a final refusal -----> DONE
 *     +-> SENT: no answer for 1/8 of the timeout: send it to the same coordinator once more
 *     +-> SENT: still no answer, or it cannot coordinate: next coordinator; it reads first if the write may be minted
 *     +-> HERE: this node's turn: it coordinates the write as a fallback
 *     \-------- no coordinator left, or timeout -> FAILED: UNKNOWN if a send was not answered, else NOT_APPLIED
 * }</pre>
 */
@NullMarked
package io.dynamo.core.coordinator;

import org.jspecify.annotations.NullMarked;
