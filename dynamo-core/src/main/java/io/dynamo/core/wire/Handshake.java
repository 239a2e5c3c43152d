package io.dynamo.core.wire;

import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.spi.Address;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Introduces a node to a peer, and repeats as its heartbeat.
 *
 * @param cluster the name of the cluster
 * @param protocol the protocol version of the sender
 * @param directory the identity of the sender's data directory
 * @param session the sender's incarnation
 * @param settings the settings that must be equal on all nodes; empty if the sender has a link to the receiver
 * @param number the number of the heartbeat in this incarnation, so that late answers to earlier heartbeats can be told
 *     apart
 * @param state the state of the sender's data directory
 * @param background the load of the sender, which limits background work on all nodes
 * @param isCatchingUp whether data would be at risk if another node stopped now: the sender has data to recover, missed
 *     writes of a returned member to hand off, or no link to the receiver yet
 * @param clusterState the number of the sender's cluster state
 * @param copying the number of partitions whose data the sender has yet to copy
 * @param address the address at which others reach the sender; null while only the configuration knows the members
 */
@SuppressWarnings("ArrayRecordComponent") // never modified or compared
public record Handshake(
        String cluster,
        int protocol,
        byte[] directory,
        long session,
        List<Setting> settings,
        long number,
        DirectoryState state,
        Background background,
        boolean isCatchingUp,
        long clusterState,
        int copying,
        @Nullable Address address)
        implements Message {

    /** The protocol version of this code. */
    public static final int PROTOCOL = 10;

    /**
     * The state of a node's data directory. Peers use it to detect that a directory was replaced by an old copy.
     *
     * @param startedMillis the start time of the sender's incarnation, which ends all earlier ones of this directory; 0
     *     if unknown
     * @param checkpoint the state that this incarnation found at startup
     * @param commits the number of synced commits of the directory
     * @param rolledBack whether the storage has shown an older state of itself in this incarnation
     * @param isLinked whether the sender has a link to the receiver; {@code progress} and the settings are empty then
     * @param progress the purge progress of each partition
     */
    public record DirectoryState(
            long startedMillis,
            StartupCheckpoint checkpoint,
            long commits,
            boolean rolledBack,
            boolean isLinked,
            List<PurgeProgress> progress) {

        /**
         * Creates the state of a directory of which only the start time is known.
         *
         * @param millis the start time of the incarnation
         * @return the state
         */
        public static DirectoryState started(long millis) {
            return new DirectoryState(millis, StartupCheckpoint.NOTHING, 0, false, false, List.of());
        }
    }

    /**
     * The load of a node and its background work.
     *
     * @param share the share of its full rate that background work may have on any node, derived from the latency of
     *     the sender's requests
     * @param isWorking whether the sender does background work now
     */
    public record Background(double share, boolean isWorking) {

        /** No background work, at full rate. */
        public static final Background NONE = new Background(1, false);
    }

    /**
     * A setting that must be equal on all nodes.
     *
     * @param name the name of the setting
     * @param value the value
     */
    public record Setting(String name, String value) {}
}
