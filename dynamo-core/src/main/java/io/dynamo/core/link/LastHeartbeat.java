package io.dynamo.core.link;

import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import java.util.concurrent.TimeUnit;

/**
 * The contents of a member's last heartbeat.
 *
 * @param nanos when it arrived; 0 if there was none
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
        Handshake.Promise lowWatermark) {

    static final LastHeartbeat NONE =
            new LastHeartbeat(0, 1, true, false, StorageState.WRITABLE, 0, 0, 0, 0, Handshake.Promise.NONE);

    static LastHeartbeat of(Handshake heartbeat, long nanos) {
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
                heartbeat.lowWatermark());
    }

    /** Errs on the early side: the member's clock may run 0.2 % slower than this one. */
    long wallMillisAt(long nowNanos) {
        return wallMillis == 0 ? 0 : wallMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos) * 998 / 1_000;
    }
}
