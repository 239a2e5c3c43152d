package io.dynamo.core.link;

import io.dynamo.core.wire.MembershipProtocol.Handshake;

/**
 * What a member reported in its last heartbeat.
 *
 * @param nanos when it arrived; 0 if there was none
 * @param copying the number of partitions that the member still has to copy
 * @param clusterState the number of the member's cluster state
 */
record LastHeartbeat(
        long nanos, Handshake.Background background, boolean isCatchingUp, int copying, long clusterState) {

    static final LastHeartbeat NONE = new LastHeartbeat(0, Handshake.Background.NONE, true, 0, 0);

    static LastHeartbeat of(Handshake heartbeat, long nanos) {
        return new LastHeartbeat(
                nanos, heartbeat.background(), heartbeat.isCatchingUp(), heartbeat.copying(), heartbeat.clusterState());
    }
}
