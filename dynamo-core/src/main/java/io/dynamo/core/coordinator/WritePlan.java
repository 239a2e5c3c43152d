package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Caller;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest.Acks;
import io.dynamo.core.wire.Sequencing;
import java.util.concurrent.TimeUnit;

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

    /** Returns the plan of a write that another node has forwarded. */
    public static WritePlan of(CoordinatePutRequest request, Caller caller) {
        Acks acks = request.quorum();
        return new WritePlan(
                acks.w(),
                acks.pw(),
                acks.durable(),
                acks.awaitsAll(),
                TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()),
                /* trace= */ false,
                /* isForClient= */ false,
                request.sequencing());
    }

    Acks acks() {
        return new Acks(w, pw, durable, awaitsAll);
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
