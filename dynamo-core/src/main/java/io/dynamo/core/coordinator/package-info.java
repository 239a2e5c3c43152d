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
 * ForwardRequest: put on a node that is not a primary of the key, or update on one that is not its sequencer
 *
 *   SENT ------ success, or a final refusal -----> DONE
 *     +-> SENT: no answer for 1/8 of the timeout: send it to the same coordinator once more
 *     +-> SENT: still no answer, or it cannot coordinate: next coordinator; it reads first if the write may be minted
 *     +-> HERE: this node's turn: it coordinates the write as a fallback
 *     \-------- no coordinator left, or timeout -> FAILED: UNKNOWN if a send was not answered, else NOT_APPLIED
 *
 * Sequencer: the write of an update, on the first healthy primary of the region (SequencerSelection, ADR 0078)
 *
 *   ARRIVED --- it has seen every stored version, or has the turn --> coordinated as a put
 *     +-> another caller has the turn: wait for it; after 100 ms, refuse without versions, so that it is sent again
 *     +-> it has seen more than this node: fetch the rest (SequencerCatchUp), and decide again
 *     \-------- it has missed a version --> refused with the current versions; its caller has the turn
 * }</pre>
 *
 * <p>{@code SequencerWait} decides when a forwarded update gives up on its sequencer, and goes on as an ordinary put.
 */
@NullMarked
package io.dynamo.core.coordinator;

import org.jspecify.annotations.NullMarked;
