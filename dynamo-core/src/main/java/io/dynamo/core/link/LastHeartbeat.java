package io.dynamo.core.link;

import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import java.util.concurrent.TimeUnit;

/**
 * The contents of a member's last heartbeat.
 *
 * @param nanos when it arrived; 0 if there was none
 * @param backgroundShare the fraction of the full rate of background work that the member allows
 * @param copying the number of partitions that the member still has to copy
 * @param clusterState the number of the member's cluster state
 * @param wallMillis the time on the member's wall clock
 */
record LastHeartbeat(
        long nanos,
        double backgroundShare,
        boolean isCatchingUp,
        boolean isCheckingRedundancy,
        StorageState storage,
        int copying,
        long clusterState,
        long wallMillis,
        long storesDigest,
        Heartbeat.Watermark lowWatermark,
        boolean servesBatches) {

    static final LastHeartbeat NONE =
            new LastHeartbeat(0, 1, true, false, StorageState.WRITABLE, 0, 0, 0, 0, Heartbeat.Watermark.NONE, false);

    static LastHeartbeat of(Heartbeat heartbeat, long nanos) {
        return new LastHeartbeat(
                nanos,
                heartbeat.backgroundShare(),
                heartbeat.isCatchingUp(),
                heartbeat.isCheckingRedundancy(),
                heartbeat.storage(),
                heartbeat.copying(),
                heartbeat.clusterState(),
                heartbeat.wallMillis(),
                heartbeat.stores().digest(),
                heartbeat.lowWatermark(),
                heartbeat.servesBatches());
    }

    /** Returns a lower bound of the member's wall clock, which may run 0.2 % slower than ours; 0 if it is unknown. */
    long wallMillisAt(long nowNanos) {
        return wallMillis == 0 ? 0 : wallMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos) * 998 / 1_000;
    }
}
