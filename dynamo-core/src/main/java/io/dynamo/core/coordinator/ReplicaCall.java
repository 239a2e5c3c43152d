package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.peer.Peer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks one replica that a request has asked, and its answer. */
final class ReplicaCall {

    final Peer peer;
    final boolean isPrimary;
    // The peer's count of data losses when it was asked, as observed by this node.
    private final int dataGeneration;
    // The status of its last answer, if it was asked again since.
    private @Nullable Status earlierStatus;
    Status status = Status.NO_ANSWER;
    String detail = "";
    /** The primaries for which a fallback was asked to store a hint; the same each time it is asked. */
    List<String> hintFor = List.of();
    /** The replica has refused, was slow, or disagreed about the ring. It causes no further failover. */
    boolean isOverdue;
    /** The replica has refused because it has lost its data, and is still copying it from the others. */
    boolean isRecovering;
    /** The replica has answered a read for a majority, but may lack writes that it has acknowledged. */
    boolean isInDoubt;

    /** The replica has refused because a disk read is stuck. It may serve its data again at any moment. */
    boolean isStuck;
    /** The replica has refused while its storage had failed. It may still have its data. */
    boolean hasFailedStorage;

    long askedNanos; // the clock time of the last send
    long elapsedNanos; // from the start of the request to the answer

    ReplicaCall(Peer peer, boolean isPrimary) {
        this.peer = peer;
        this.isPrimary = isPrimary;
        this.dataGeneration = peer.dataGeneration();
    }

    /** Returns whether the replica has lost its data since it was asked: its acknowledgement no longer counts. */
    boolean hasLostData() {
        return dataGeneration != peer.dataGeneration();
    }

    boolean isOpen() {
        return status == Status.NO_ANSWER;
    }

    /** Returns whether it has answered. An answer stays valid while the replica is asked again. */
    boolean isOk() {
        return earlierStatus != null || isOk(status);
    }

    /** Returns the status of its last successful answer, or the current status if there was none. */
    Status okStatus() {
        return earlierStatus == null || isOk(status) ? status : earlierStatus;
    }

    private static boolean isOk(Status status) {
        return switch (status) {
            case ACKNOWLEDGED, HINTED, VALUE, TOMBSTONE, NOT_FOUND -> true;
            case FAILED, UNREACHABLE, NO_ANSWER -> false;
        };
    }

    /** Makes the next resend due one resend interval after {@code nanos} from now, and prevents a failover. */
    void resendIn(long nanos, long nowNanos) {
        askedNanos = nowNanos + nanos;
        isOverdue = true;
    }

    /** Records the outcome of the call. A failure does not replace an earlier successful answer. */
    void close(Status result, String why, long elapsed) {
        Status earlier = earlierStatus;
        if (earlier != null && !isOk(result)) {
            status = earlier;
            detail = "";
        } else {
            status = result;
            detail = why;
        }
        elapsedNanos = elapsed;
    }

    /** Prepares to ask the replica again, as it may have newer data by now. */
    void reopen() {
        if (isOk(status)) {
            earlierStatus = status;
        }
        status = Status.NO_ANSWER;
        detail = "";
        isRecovering = false;
        isStuck = false;
        hasFailedStorage = false;
    }

    ReplicaAnswer toAnswer(long nowElapsedNanos) {
        return new ReplicaAnswer(
                peer.id(), status, Duration.ofNanos(isOpen() ? nowElapsedNanos : elapsedNanos), detail);
    }
}
