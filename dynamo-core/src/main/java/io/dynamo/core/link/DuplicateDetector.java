package io.dynamo.core.link;

import io.dynamo.core.peer.HeartbeatTiming;

/**
 * Detects a second process that uses the id of a member. After a restart, the old process would fall silent. So it is a
 * duplicate if the linked one still sends heartbeats a full timeout after the second began. Not thread-safe.
 */
public final class DuplicateDetector {
    private long otherIncarnationId;
    private long otherSinceNanos;
    private boolean isReported;

    /** Records a heartbeat of an incarnation. Returns true, once per process, if that is a duplicate. */
    public boolean detect(PeerLink link, long incarnationId, long nowNanos) {
        if (!link.isLinked() || incarnationId == link.incarnationId()) {
            return false;
        }
        if (incarnationId != otherIncarnationId) {
            otherIncarnationId = incarnationId;
            otherSinceNanos = nowNanos;
            isReported = false;
        }
        if (isReported || link.lastHeartbeatNanos() - otherSinceNanos <= HeartbeatTiming.TIMEOUT_NANOS) {
            return false;
        }
        isReported = true;
        return true;
    }
}
