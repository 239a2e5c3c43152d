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
 * Base class of the requests that a coordinator runs for clients. Each request records its events here, once: always in
 * the counters, and in the trace if the caller or a listener wants one.
 */
abstract class CoordinatedRequest extends PendingRequest {

    final Coordinator coordinator;
    final StorePolicy store;
    /** See {@link Coordinator#retryBaseNanos}. */
    final long retryBaseNanos;
    /** Null if neither the caller nor a listener wants a trace. */
    final @Nullable TraceRecorder recorder;

    CoordinatedRequest(
            Coordinator coordinator, StorePolicy store, long timeoutNanos, @Nullable TraceRecorder recorder) {
        super(coordinator.requests(), timeoutNanos);
        this.coordinator = coordinator;
        this.store = store;
        this.retryBaseNanos = coordinator.retryBaseNanos(timeoutNanos);
        this.recorder = recorder;
    }

    /** Remembers the write id if it belongs to this request, as the caller may retry the write after all. */
    void remember(WriteId id) {}

    /** Records why the next message is sent, unless it is one of the request's first messages. */
    final void because(String why) {
        if (recorder != null) {
            recorder.because(why);
        }
    }

    /** Extends a resend interval once the retry base has passed, so that long timeouts do not multiply the load. */
    final long withBackoff(long intervalNanos) {
        long elapsedNanos = elapsedNanos();
        return elapsedNanos < retryBaseNanos ? intervalNanos : Math.max(intervalNanos, elapsedNanos / 2);
    }

    /** Adds a quarter to a distance, for jitter and the work of the replica. */
    static long withMargin(long distanceNanos) {
        return distanceNanos + distanceNanos / 4;
    }

    /** Records a successful read and its sibling count. */
    final void read(StoredKey key, int versions) {
        long nanos = elapsedNanos();
        coordinator.stats().read(key.store(), versions, nanos);
        quorumReached(nanos);
    }

    /** Records an acknowledged write. */
    final void written(StoredKey key) {
        long nanos = elapsedNanos();
        coordinator.stats().written(key.store(), nanos);
        quorumReached(nanos);
    }

    /** Reports the latency of a successful request to the background throttle, which must not take distance for load. */
    final void recordLoad(long distanceNanos) {
        coordinator.stats().loadHistogram().add(Math.max(1, elapsedNanos() - withMargin(distanceNanos)));
    }

    private void quorumReached(long nanos) {
        if (recorder != null) {
            recorder.quorum(nanos);
        }
    }

    /** Records a read repair of a stale replica. */
    final void repaired(Peer peer, VersionSet versions) {
        coordinator.stats().repaired();
        if (recorder != null) {
            recorder.sending(versions);
            recorder.sent(peer.id(), Trace.What.REPAIR, elapsedNanos(), List.of(), "");
        }
    }

    /** Records that a replica has accepted the request. */
    final void acceptedBy(ReplicaCall call, Status status) {
        if (recorder != null) {
            recorder.accepted(call, status);
        }
    }

    /** Records that a node has refused the request or failed. */
    final void refusedBy(Peer peer, String why) {
        if (recorder != null) {
            recorder.answered(peer.id(), Trace.What.REFUSED, elapsedNanos(), List.of(), why);
        }
    }

    /** Records why the request failed. */
    final void failed(StoredKey key, Throwable failure) {
        coordinator.stats().failed(key.store());
        if (recorder != null) {
            recorder.failed(String.valueOf(failure.getMessage()));
        }
    }

    /** Emits {@code RequestDone}; {@code write} is the id of a write. */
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
