package io.dynamo.core.wire;

import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.spi.Address;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages with which members find, watch and change each other (Dynamo §4.8). */
public final class MembershipProtocol {
    private MembershipProtocol() {}

    /**
     * Introduces a node to a peer, and repeats as its heartbeat.
     *
     * @param cluster the name of the sender's cluster, with its id
     * @param directory the identity of the sender's data directory
     * @param incarnationId the sender's incarnation
     * @param settings the settings that must be equal on all nodes; empty if the sender has a link to the receiver
     * @param number the number of the heartbeat in this incarnation, so that late answers to earlier heartbeats can be
     *     recognized
     * @param state the state of the sender's data directory
     * @param backgroundShare the share of its rate that the sender's request latency allows background work on any node
     * @param isCatchingUp whether data would be at risk if another node stopped now: the sender has data to recover, missed
     *     writes of a returned member to hand off, or no link to the receiver yet
     * @param isCheckingRedundancy whether the sender has lost data, and the owners have yet to compare all partitions
     * @param storage whether the sender's storage accepts writes
     * @param copying the number of partitions whose data the sender has yet to copy
     * @param wallMillis the time on the sender's wall clock
     * @param address the address at which others reach the sender; null leaves the known one
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record Handshake(
            String cluster,
            int protocol,
            byte[] directory,
            long incarnationId,
            List<Setting> settings,
            long number,
            DirectoryState state,
            double backgroundShare,
            boolean isCatchingUp,
            boolean isCheckingRedundancy,
            StorageState storage,
            long clusterState,
            int copying,
            long wallMillis,
            @Nullable Address address,
            Definitions stores,
            Promise lowWatermark)
            implements Message.Notice {

        /** The protocol version of this code. */
        public static final int PROTOCOL = 18;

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

            /** Creates the state of a directory of which only the start time is known. */
            public static DirectoryState started(long millis) {
                return new DirectoryState(millis, StartupCheckpoint.NOTHING, 0, false, false, List.of());
            }
        }

        /**
         * The stores that a node knows.
         *
         * @param digest the digest of all its definitions
         * @param news the definitions that the receiver may lack
         */
        public record Definitions(long digest, Map<String, StoreDefinition> news) {

            /** No store is defined. */
            public static final Definitions NONE = new Definitions(0, Collections.emptyMap());
        }

        /**
         * The low watermark that a node has stored (ADR 0046).
         *
         * @param mayRise whether a complete read could succeed on that node
         */
        public record Promise(long millis, boolean mayRise) {
            /** Nothing is promised. */
            public static final Promise NONE = new Promise(0, false);
        }

        /** A setting that must be equal on all nodes. */
        public record Setting(String name, String value) {}
    }

    /**
     * Answers a handshake with a verdict and the responder's own handshake.
     *
     * @param answered the incarnation id in the handshake that this answers; other incarnations ignore it
     * @param number the number of the heartbeat that this answers
     * @param clocks the responder's readings of the other members' wall clocks, in milliseconds; empty once linked
     */
    public record HandshakeResponse(
            Verdict verdict, Handshake handshake, long answered, long number, Map<String, Long> clocks)
            implements Message.Notice {

        /**
         * The decision about the node that sent the handshake.
         *
         * @param accepted whether it may send requests
         * @param fatal whether it must not serve at all
         * @param dataLost whether it must copy data from the other replicas before it answers reads, because its node id is
         *     known with another data directory
         * @param rolledBack whether its data directory is older than a state that members have seen
         * @param reason why it was refused; empty if accepted
         */
        public record Verdict(
                boolean accepted, boolean fatal, boolean dataLost, boolean rolledBack, boolean removed, String reason) {

            /** The node may send requests. */
            public static final Verdict ACCEPTED = new Verdict(true, false, false, false, false, "");

            /** The node may send requests, but must recover its data before it answers reads. */
            public static final Verdict DATA_LOST = new Verdict(true, false, true, false, false, "");

            /** Refuses a node for now; it may try again. */
            public static Verdict refused(String reason) {
                return new Verdict(false, false, false, false, false, reason);
            }

            /**
             * Refuses a node that has also lost its data: its settings differ, or another process with the same id may
             * still run on the known data directory. The data loss counts even if other members accept the node.
             */
            public static Verdict refusedAfterLoss(String reason) {
                return new Verdict(false, false, true, false, false, reason);
            }

            /**
             * Refuses a node on an old copy of its data directory, until its handshake shows that it knows this.
             *
             * @param reason the newer state that is known
             */
            public static Verdict rolledBack(String reason) {
                return new Verdict(false, false, false, true, false, reason);
            }

            /** Refuses a node for good: it must not serve. */
            public static Verdict fatal(String reason) {
                return new Verdict(false, true, false, false, false, reason);
            }

            /** Tells a node that it is no longer a member, which is fatal too. */
            public static Verdict removed(String id) {
                return new Verdict(false, true, false, false, true, ClusterState.removed(id));
            }
        }
    }

    /**
     * Checks that a node works: one of its lanes runs, and its disk can be read. A heartbeat shows neither.
     *
     * @param partition selects the lane that answers
     */
    public record ProbeRequest(int partition) implements Message.PartitionRequest {}

    /** Confirms that the probed node works. */
    public record ProbeResponse() implements Message.Response {}

    /**
     * Begins a round of gossip (Dynamo §4.8.1). A receiver whose digests differ answers with its
     * {@link DirectoryTableMessage} or {@link ClusterStateMessage}.
     *
     * @param table the digest of what the sender knows about the data directories of all members
     * @param clusterState the digest of the latest cluster state that the sender knows
     * @param addresses the addresses of the members to which the sender has a link
     */
    public record GossipMessage(long table, long clusterState, Map<String, Address> addresses)
            implements Message.Notice {}

    /**
     * Carries what the sender knows about the data directories of all members.
     *
     * @param table the encoded table; its codec is in {@code recovery}, which stores the same bytes on disk
     * @param isAnswer whether this answers another such message; answers are not answered
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record DirectoryTableMessage(byte[] table, boolean isAnswer) implements Message.Notice {}

    /**
     * Carries the latest cluster state that the sender knows (Dynamo §4.8.1). A member that knows a later one answers
     * with its own. It also answers a {@link JoinRequest}.
     *
     * @param state the encoded state; empty if the receiver cannot join
     * @param refusal why the receiver cannot join; empty if it is a member
     * @param proof shows that the sender of a state knows the secret of the cluster
     * @param hasMoved whether the sender has moved, so that the addresses in the state may belong to another cluster
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record ClusterStateMessage(String cluster, byte[] state, String refusal, byte[] proof, boolean hasMoved)
            implements Message.Notice {}

    /**
     * Asks a member whether the sender may join the cluster. The answer is a {@link ClusterStateMessage}.
     *
     * @param address the address at which others reach the sender
     * @param weight its share of the partitions, relative to the others
     * @param settings its settings that must be equal on all nodes
     * @param directory identifies its data directory: one that was removed does not return
     * @param proof shows that the sender knows the secret of the cluster
     * @param greetedBy the members whose {@link Greeting} has arrived
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record JoinRequest(
            String cluster,
            int protocol,
            Address address,
            int weight,
            String zone,
            List<Handshake.Setting> settings,
            int directory,
            byte[] proof,
            List<String> greetedBy)
            implements Message.Notice {}

    /**
     * Proves to a joining node that the sender can reach it. When sent to a member, it asks that member to greet the
     * node too.
     *
     * @param joiner the address of that node
     */
    public record Greeting(Address joiner) implements Message.Notice {}

    /**
     * Tells a seed that the sender has no cluster. A seed that has none either answers with the same message about
     * itself.
     *
     * @param seeds the sender's seeds, sorted
     * @param asked the address at which the seed was asked
     */
    public record SeedProbe(JoinRequest node, String seeds, String asked, boolean isAnswer) implements Message.Notice {}

    /**
     * Asks a voter for the successor of a cluster state.
     *
     * @param round the round; higher ones win
     * @param state the encoded successor; empty in the first phase, which only asks for a promise
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record Ballot(long number, long round, byte[] state) implements Message.Notice {

        /** Returns whether this is the second phase. */
        public boolean hasState() {
            return state.length > 0;
        }
    }

    /**
     * Answers a {@link Ballot}.
     *
     * @param hasState whether this answers the second phase
     * @param promised the highest round that the voter has promised; more than {@code round} if it refuses
     * @param acceptedRound the round of the successor that the voter has accepted; 0 if none
     * @param accepted that successor, encoded
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record BallotResponse(
            long number, long round, boolean hasState, long promised, long acceptedRound, byte[] accepted)
            implements Message.Notice {

        /** Returns whether the voter agrees. */
        public boolean isGranted() {
            return promised == round;
        }
    }
}
