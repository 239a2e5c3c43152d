package io.dynamo.core.wire;

import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.spi.Address;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages for discovery, failure detection, gossip and membership changes (Dynamo §4.8). */
public final class MembershipProtocol {
    private MembershipProtocol() {}

    /**
     * Reports the sender's identity and state to a peer, periodically. Once the peer has accepted a heartbeat, the
     * sender has a <em>link</em> to it and may send it requests.
     *
     * @param cluster the name of the sender's cluster, with its id
     * @param directory the identity of the sender's data directory
     * @param incarnationId the id of the sender's {@link Incarnation}
     * @param settings the settings that must be equal on all nodes; empty if the sender has a link to the receiver
     * @param number the number of the heartbeat in this incarnation, so that late answers to earlier heartbeats can be
     *     recognized
     * @param state the state of the sender's data directory
     * @param backgroundShare the fraction of its full rate at which background work may run on any node, which the
     *     sender derives from its request latency
     * @param isCatchingUp whether data would be at risk if another node stopped now: the sender has data to recover,
     *     has writes to hand off to a member that is back up, or has no link to the receiver yet
     * @param isCheckingRedundancy whether the sender has lost data, and the replicas have yet to compare all partitions
     * @param storage whether the sender's storage accepts writes
     * @param clusterState the number of the sender's cluster state
     * @param copying the number of partitions whose data the sender has yet to copy
     * @param wallMillis the time on the sender's wall clock
     * @param address the address at which others reach the sender; null if the known address still applies
     * @param stores the store definitions that the sender knows
     * @param handoffTargets the ids of the members that lack writes which the sender has yet to hand off
     * @param servesBatches whether the sender coordinates forwarded batches of any writes. An older node drops them
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record Heartbeat(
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
            Watermark lowWatermark,
            List<String> handoffTargets,
            boolean servesBatches)
            implements Message.Notice {

        /** The protocol version of this code. */
        public static final int PROTOCOL = 22;

        /**
         * The state of a node's data directory. Peers use it to detect that a directory was replaced by an old copy.
         *
         * @param startedMillis the start time of the sender's incarnation, or 0 if unknown. All earlier incarnations on
         *     this directory have ended by then
         * @param checkpoint how far the directory had advanced when this incarnation started
         * @param commits the number of synced commits of the directory
         * @param rolledBack whether this incarnation has found that its storage reverted to an older state
         * @param isLinked whether the sender has a link to the receiver; {@code progress} and the settings are empty
         *     then
         * @param progress for each partition, the latest rounds of tombstone removal that the sender knows
         */
        public record DirectoryState(
                long startedMillis,
                StartupCheckpoint checkpoint,
                long commits,
                boolean rolledBack,
                boolean isLinked,
                List<PurgeProgress> progress) {}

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
         * The low watermark that a node has stored: it coordinates no CRDT update that was made before this time. CRDT
         * metadata can be compacted only when it is older than the watermarks of the members.
         *
         * @param mayRise whether the node allows the watermark to rise, because a read that needs a response from every
         *     member could currently succeed on it
         */
        public record Watermark(long millis, boolean mayRise) {
            /** No watermark is stored. */
            public static final Watermark NONE = new Watermark(0, false);
        }

        /** A setting that must be equal on all nodes. */
        public record Setting(String name, String value) {}
    }

    /**
     * Answers a heartbeat with a verdict and the responder's own heartbeat.
     *
     * @param answered the incarnation id in the heartbeat that this answers; other incarnations ignore it
     * @param number the number of the heartbeat that this answers
     * @param clocks the responder's readings of the other members' wall clocks, in milliseconds; empty once the nodes
     *     have a link
     */
    public record HeartbeatResponse(
            Verdict verdict, Heartbeat heartbeat, long answered, long number, Map<String, Long> clocks)
            implements Message.Notice {

        /**
         * The decision about the node that sent the heartbeat.
         *
         * @param accepted whether it may send requests
         * @param fatal whether the refusal is permanent, so that the node must not serve at all
         * @param dataLost whether it must copy data from the other replicas before it answers reads, because its node
         *     id is known with another data directory
         * @param rolledBack whether its data directory is older than a state that members have seen
         * @param removed whether it was refused because it is no longer a member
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
             * still run on the known data directory. The node must recover its data even if other members accept it.
             */
            public static Verdict refusedAfterLoss(String reason) {
                return new Verdict(false, false, true, false, false, reason);
            }

            /** Refuses a node that runs on an old copy of its data directory, until its heartbeat reports that. */
            public static Verdict rolledBack(String reason) {
                return new Verdict(false, false, false, true, false, reason);
            }

            /** Refuses a node permanently: it must not serve requests. */
            public static Verdict fatal(String reason) {
                return new Verdict(false, true, false, false, false, reason);
            }

            /** Refuses a node permanently because it is no longer a member. */
            public static Verdict removed(String id) {
                return new Verdict(false, true, false, false, true, ClusterState.removalReason(id));
            }
        }
    }

    /**
     * Checks that a node works: one of its {@linkplain io.dynamo.core.runtime.Lane lanes} runs, and its disk can be
     * read. A heartbeat shows neither.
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
     * @param table the digest of the sender's table of all members' data directories
     * @param clusterState the digest of the latest cluster state that the sender knows
     * @param addresses the addresses of the members to which the sender has a link
     */
    public record GossipMessage(long table, long clusterState, Map<String, Address> addresses)
            implements Message.Notice {}

    /**
     * Carries the sender's table of all members' data directories.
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
     * @param hasMoved whether the sender runs at another address than the state lists, as on a copied disk. The other
     *     addresses in the state may then be out of date too, or belong to another cluster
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
     * @param directory the first 32 bits of its data directory's id; the directory of a removed member cannot rejoin
     * @param proof shows that the sender knows the secret of the cluster
     * @param greetedBy the members that have shown, with a {@link Greeting}, that they can reach the sender
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record JoinRequest(
            String cluster,
            int protocol,
            Address address,
            int weight,
            String zone,
            List<Heartbeat.Setting> settings,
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
     * Announces to a seed that the sender belongs to no cluster yet. If the seed has no cluster yet, it answers with a
     * probe that describes itself. In this way, the seeds find out that they must form a new cluster.
     *
     * @param node describes the sender
     * @param seeds the sender's seeds, sorted
     * @param asked the seed address to which the original probe was sent
     */
    public record SeedProbe(JoinRequest node, String seeds, String asked, boolean isAnswer) implements Message.Notice {}

    /**
     * Asks a member to vote on the next cluster state, with Paxos. The first phase (prepare) asks for a promise to
     * refuse lower rounds, and the second (accept) proposes a state.
     *
     * @param number the number of the cluster state that is being decided
     * @param round the Paxos round; a higher round supersedes a lower one
     * @param state the encoded proposal; empty in the first phase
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
     * @param acceptedRound the round of the proposal that the voter has accepted; 0 if none
     * @param accepted that proposal, encoded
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
