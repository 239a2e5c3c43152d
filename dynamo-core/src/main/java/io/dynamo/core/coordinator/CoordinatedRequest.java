package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the requests that a coordinator runs for clients. Subclasses report their events through the
 * {@code record} methods, which update the metrics, and the trace if the caller or a listener wants one.
 */
abstract class CoordinatedRequest extends PendingRequest {

    /** The timeout has room for this many sends, however distant the replicas are. */
    static final int SENDS_MIN = 2;

    final Coordinator coordinator;
    final StorePolicy store;
    final RequestTiming timing;
    /** Null if neither the caller nor a listener wants a trace. */
    final @Nullable TraceRecorder recorder;

    CoordinatedRequest(
            Coordinator coordinator, StorePolicy store, long timeoutNanos, @Nullable TraceRecorder recorder) {
        super(coordinator.requests(), timeoutNanos);
        this.coordinator = coordinator;
        this.store = store;
        this.timing = coordinator.timing(timeoutNanos);
        this.recorder = recorder;
    }

    /** Remembers the write id if it belongs to this request, as the caller may retry the write after all. */
    void rememberWriteId(WriteId id) {}

    /** Records why the next message is sent, unless it is one of the request's first messages. */
    final void recordSendReason(String why) {
        if (recorder != null) {
            recorder.recordSendReason(why);
        }
    }

    /** Returns how long a replica may be silent before the request relies on others. */
    final long failoverNanos() {
        long expectedNanos =
                coordinator.backlogNanos() + withMargin(coordinator.routing().distanceNanos());
        return Math.max(timing.resendNanos(), Math.min((deadlineNanos - startNanos) / SENDS_MIN, expectedNanos));
    }

    /** Lengthens a resend interval once the retry base has passed, so that long timeouts add little load. */
    final long withBackoff(long intervalNanos) {
        long elapsedNanos = elapsedNanos();
        return elapsedNanos < timing.retryBaseNanos() ? intervalNanos : Math.max(intervalNanos, elapsedNanos / 2);
    }

    /** Adds a quarter to a network round trip, to allow for jitter and the work of the replica. */
    static long withMargin(long distanceNanos) {
        return distanceNanos + distanceNanos / 4;
    }

    /** Records a successful read and its sibling count. */
    final void recordRead(StoredKey key, int versions) {
        long nanos = elapsedNanos();
        coordinator.stats().recordRead(key.store(), versions, nanos);
        quorumReached(nanos);
    }

    final void recordWrite(StoredKey key) {
        long nanos = elapsedNanos();
        coordinator.stats().recordWrite(key.store(), nanos);
        quorumReached(nanos);
    }

    /** Reports the latency, minus the network round trip, to the throttle that slows background work under load. */
    final void recordLoad(long distanceNanos) {
        coordinator.stats().loadHistogram().add(Math.max(1, elapsedNanos() - withMargin(distanceNanos)));
    }

    private void quorumReached(long nanos) {
        if (recorder != null) {
            recorder.recordQuorum(nanos);
        }
    }

    final void recordRepair(Peer peer, VersionSet versions) {
        coordinator.stats().recordReadRepair();
        if (recorder != null) {
            recorder.sending(versions);
            recorder.recordSent(peer.id(), Trace.Kind.REPAIR, elapsedNanos(), List.of(), "");
        }
    }

    final void recordAcceptance(ReplicaCall call, Status status) {
        if (recorder != null) {
            recorder.recordAcceptance(call, status);
        }
    }

    /** Records that a node has refused the request or failed. */
    final void recordRefusal(Peer peer, String why) {
        if (recorder != null) {
            recorder.recordAnswer(peer.id(), Trace.Kind.REFUSED, elapsedNanos(), List.of(), why);
        }
    }

    final void recordFailure(StoredKey key, Throwable failure) {
        coordinator.stats().recordFailure(key.store());
        if (recorder != null) {
            recorder.recordFailure(String.valueOf(failure.getMessage()));
        }
    }

    /** Emits the {@code RequestDone} event if the request is traced; {@code write} is null for a read. */
    final void emitDone(Operation operation, StoredKey key, @Nullable WriteId write) {
        if (recorder != null) {
            recorder.emitDone(coordinator.events(), operation, key, write, id, elapsedNanos());
        }
    }

    /** Returns the trace for the caller, empty unless it was asked for. */
    final Trace trace() {
        return recorder == null ? Trace.EMPTY : recorder.traceForCaller(elapsedNanos());
    }
}
