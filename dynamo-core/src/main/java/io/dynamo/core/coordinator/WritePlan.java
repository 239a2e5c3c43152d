package io.dynamo.core.coordinator;

import io.dynamo.core.wire.Sequencing;

/**
 * Holds the resolved options of a write (Dynamo §4.5).
 *
 * @param w the number of acknowledgements needed
 * @param pw the number of them that must come from primaries
 * @param durable the number of replicas that must have synced the write to disk
 * @param awaitsAll whether the write then waits briefly for the other reachable replicas, so that any read finds it
 * @param isForClient whether the caller is a remote client, which can try another node
 * @param sequencing whether the write takes turns with other updates
 */
public record WritePlan(
        int w,
        int pw,
        int durable,
        boolean awaitsAll,
        long timeoutNanos,
        boolean trace,
        boolean isForClient,
        Sequencing sequencing) {

    /** Creates the plan of a write that no client has sent to this node. */
    public WritePlan(int w, int pw, int durable, long timeoutNanos, boolean trace) {
        this(w, pw, durable, /* awaitsAll= */ false, timeoutNanos, trace, /* isForClient= */ false, Sequencing.NONE);
    }

    /** Returns the same plan with the time that is left. */
    public WritePlan withTimeout(long leftNanos) {
        return new WritePlan(w, pw, durable, awaitsAll, leftNanos, trace, isForClient, sequencing);
    }

    WritePlan with(Sequencing other) {
        return new WritePlan(w, pw, durable, awaitsAll, timeoutNanos, trace, isForClient, other);
    }

    boolean takesTurn() {
        return sequencing.ticket().isPresent();
    }
}
