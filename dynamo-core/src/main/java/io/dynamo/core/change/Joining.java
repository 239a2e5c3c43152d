package io.dynamo.core.change;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.ring.ClusterIdentity;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.MembershipProtocol.SeedProbe;
import io.dynamo.core.wire.Message;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster of a new node, or bootstraps one. Every 250 ms (a <em>round</em>), the node probes all seeds. Only
 * a seed that has no cluster answers a probe, so a seed that does not answer is either down or in a cluster.
 *
 * <ul>
 *   <li>While some seeds do not answer, the node sends its join request to them in turn.
 *   <li>If all seeds answer, but a running cluster has sent a state that lists this node, the node joins that cluster.
 *   <li>Otherwise the seed that {@link SeedElection} chooses bootstraps the cluster, after a few rounds of waiting.
 * </ul>
 *
 * <p>Thread-safe; its state is confined to a {@link Lane}.
 */
public final class Joining implements Transport.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    // Ask the same seed for this many rounds: if two seeds proposed the join at once, their votes would conflict.
    private static final int REQUESTS_PER_SEED = 8;
    /** The number of rounds within which any running member would have contacted or answered this node. */
    private static final int ROUNDS_TO_LISTEN = 10;

    /**
     * Replaces {@link #ROUNDS_TO_LISTEN} once a heartbeat arrives. Its sender knew an earlier process at this address,
     * and sends the cluster state only after its connection to that process has timed out.
     */
    private static final int ROUNDS_AFTER_A_HEARTBEAT =
            (int) ((HeartbeatTiming.UNLINKED_NANOS + HeartbeatTiming.INTERVAL_NANOS) / ROUND_NANOS);

    private static final int ROUNDS_UNTIL_FIRST_LOG = 20;
    private static final int ROUNDS_BETWEEN_LOGS = 120;
    /** The maximum size of {@link #greetedBy}; no cluster has more members. */
    private static final int GREETINGS_MAX = 1_000;

    private static final int QUEUED_FRAMES_MAX = 256;
    /** Limits the queued {@linkplain Frame frames} to roughly this many bytes; see {@link #offer}. */
    private static final int BYTES_MAX = 4 << 20;

    private final NodeRuntime runtime;
    private final NodeSettings settings;
    private final Transport transport;
    private final int directoryTag;
    private final SeedElection election;
    // The members that have proved that they can reach this node. A seed admits the node only after all have.
    private final Set<String> greetedBy = new TreeSet<>();
    private final Lane lane;
    private final CompletableFuture<ClusterState> joined = new CompletableFuture<>();
    // The state that a running cluster has sent unasked because it lists this node as a member; null if none has.
    private @Nullable ClusterState unsolicitedState;
    // The id of another member that a running cluster expects at the address of this node; null if none.
    private @Nullable String expectedId;
    private volatile boolean hasCluster;
    private volatile boolean hasMetMovedNode;
    private volatile boolean mayBootstrap = true;
    private int roundsToListen = ROUNDS_TO_LISTEN;

    /** Creates a joiner for the data directory with the given id. The transport must pass its frames to this object. */
    public Joining(NodeRuntime runtime, NodeSettings settings, Transport transport, byte[] directory) {
        this.runtime = runtime;
        this.settings = settings;
        this.transport = transport;
        this.directoryTag = Incarnation.tagOf(directory);
        this.election = new SeedElection(settings);
        this.lane = new Lane(runtime, () -> {}, joined::completeExceptionally);
    }

    /** Forbids bootstrapping, for a node that has belonged to a cluster before: a new one would hide the data loss. */
    public void forbidBootstrap() {
        mayBootstrap = false;
    }

    /**
     * Starts looking for a cluster. A node without seeds bootstraps a cluster at once.
     *
     * @return the state in which this node is a member; fails with an {@link UnavailableException} if it is refused
     */
    public CompletableFuture<ClusterState> start() {
        if (settings.cluster().seeds().isEmpty()) {
            joined.complete(initialState(List.of(JoinRequestHandler.member(settings.nodeId(), joinRequest()))));
        } else {
            lane.execute(() -> runRound(0));
        }
        return joined;
    }

    /**
     * Checks that the seeds of a node that is alone in its cluster do not belong to another cluster.
     *
     * @return the given state, unless a seed refuses the node within a short time
     */
    public CompletableFuture<ClusterState> confirmOwnCluster(ClusterState own) {
        hasCluster = true;
        forbidBootstrap();
        lane.execute(() -> confirmOwnCluster(own, 0));
        return joined;
    }

    /** Returns whether the cluster state came from a member whose address has changed. */
    public boolean hasMetMovedNode() {
        return hasMetMovedNode;
    }

    private void confirmOwnCluster(ClusterState own, int round) {
        List<Address> otherSeeds = settings.cluster().seeds(transport).stream()
                .filter(seed -> !seed.equals(settings.self().address()))
                .toList();
        if (otherSeeds.isEmpty() || round == ROUNDS_TO_LISTEN) {
            joined.complete(own);
        } else if (!joined.isDone()) {
            otherSeeds.forEach(seed ->
                    send(seed, joinRequest(own.fullName(settings.cluster().name()))));
            lane.schedule(ROUND_NANOS, () -> confirmOwnCluster(own, round + 1));
        }
    }

    private void runRound(int round) {
        List<Address> seeds = settings.cluster().seeds(transport);
        List<Address> unresponsive = election.unresponsive(seeds, runtime.nanoTime());
        if (!unresponsive.isEmpty() && unresponsive.stream().allMatch(transport::isRefusedBy)) {
            failAsRefused(transport.problem(unresponsive.get(0)));
        } else if (unresponsive.isEmpty() && unsolicitedState != null) {
            joined.complete(unsolicitedState);
        } else if (unresponsive.isEmpty() && round >= roundsToListen && election.isElected()) {
            bootstrap();
        }
        if (joined.isDone()) {
            return;
        }
        seeds.forEach(seed ->
                send(seed, new SeedProbe(joinRequest(), election.seedsText(), seed.toString(), /* isAnswer= */ false)));
        if (!unresponsive.isEmpty()) {
            send(unresponsive.get(round / REQUESTS_PER_SEED % unresponsive.size()), joinRequest());
        }
        if (round % ROUNDS_BETWEEN_LOGS == ROUNDS_UNTIL_FIRST_LOG) {
            LOG.info(
                    "node {}: waiting to join a cluster, or for all seeds to start and bootstrap one; missing seeds: {}",
                    settings.nodeId(),
                    unresponsive);
        }
        lane.schedule(ROUND_NANOS, () -> runRound(round + 1));
    }

    private void bootstrap() {
        List<Member> initialMembers = election.initialMembers();
        boolean lacksSecret = initialMembers.size() > 1 && JoinProof.lacksSecret(settings.cluster(), transport);
        String obstacle = lacksSecret
                ? JoinRequestHandler.NEEDS_SECRET
                : election.refusalReason(initialState(initialMembers.subList(0, 1)));
        if (expectedId != null && initialMembers.size() == 1) {
            failAsRefused("a running cluster expects its member " + expectedId + " at this address: set node.id = "
                    + expectedId + ", or use another address");
        } else if (obstacle.isEmpty()) {
            LOG.warn(
                    "node {}: bootstrapping a new, empty cluster, because no seed has data. Unless this is the"
                            + " first start, stop all nodes and check that their volumes are mounted",
                    settings.nodeId());
            joined.complete(initialState(initialMembers));
        } else {
            failAsRefused(obstacle);
        }
    }

    private ClusterState initialState(List<Member> members) {
        return initialState(ClusterIdentity.generate(runtime.random("cluster")), members, settings);
    }

    /** Returns the state with which a node bootstraps a cluster. */
    public static ClusterState initialState(ClusterIdentity identity, List<Member> members, NodeSettings settings) {
        return ClusterState.bootstrapped(
                        identity,
                        members,
                        settings.cluster().partitions(),
                        settings.store("").n())
                .withStores(settings.replicasByStore());
    }

    private JoinRequest joinRequest() {
        return joinRequest(settings.cluster().name());
    }

    private JoinRequest joinRequest(String cluster) {
        NodeSettings.Member self = settings.self();
        return new JoinRequest(
                cluster,
                Heartbeat.PROTOCOL,
                self.address(),
                self.weight(),
                self.zone(),
                SharedSettings.of(settings),
                directoryTag,
                JoinProof.compute(settings.cluster(), settings.nodeId()),
                List.copyOf(greetedBy));
    }

    private void send(Address to, Message.Notice message) {
        transport.send(to, new MessageFrame(new Envelope(settings.nodeId(), message)));
    }

    @Override
    public void receive(Frame frame) {
        offer(frame, sender -> true);
    }

    @Override
    public Transport.Receiver from(String node) {
        return frame -> offer(frame, node::equals);
    }

    /** Queues a frame unless the queue is too long for a frame of its size. The sender repeats a dropped frame. */
    private void offer(Frame frame, Predicate<String> isAllowedSender) {
        int pendingMax = Math.min(QUEUED_FRAMES_MAX, 1 + BYTES_MAX / Math.max(1, frame.size()));
        var unused = lane.offer(() -> handle(frame, isAllowedSender), pendingMax);
    }

    private void handle(Frame frame, Predicate<String> isAllowedSender) {
        try {
            Envelope envelope = MessageFrame.openUntrusted(frame);
            if (!isAllowedSender.test(envelope.from())) {
                LOG.debug("node {}: dropped a frame that names another sender", settings.nodeId());
            } else if (envelope.message() instanceof ClusterStateMessage message) {
                onState(message, envelope.request() == JoinRequestHandler.REPLY_REQUEST_ID);
            } else if (envelope.message() instanceof SeedProbe probe) {
                onProbe(envelope.from(), probe);
            } else if (envelope.message() instanceof Greeting && greetedBy.size() < GREETINGS_MAX) {
                greetedBy.add(envelope.from());
            } else if (envelope.message() instanceof Heartbeat) {
                roundsToListen = ROUNDS_AFTER_A_HEARTBEAT;
            }
        } catch (IllegalArgumentException e) {
            LOG.debug("node {}: dropped a malformed frame", settings.nodeId());
        }
    }

    private void onState(ClusterStateMessage message, boolean isAnswer) {
        if (message.state().length == 0) {
            failAsRefused(message.refusal());
            return;
        }
        if (hasCluster || !JoinProof.isProven(settings.cluster(), transport, message)) {
            return;
        }
        ClusterState state = ClusterStateCodec.decode(message.state());
        if (!JoinRequestHandler.hasJoined(state, settings.nodeId())) {
            // The state does not list this node. Note whether it lists another member at this node's address.
            for (Member member : state.members()) {
                if (member.address().equals(settings.self().address())
                        && JoinRequestHandler.hasJoined(state, member.id())) {
                    expectedId = member.id();
                }
            }
            return;
        }
        if (message.hasMoved()) {
            hasMetMovedNode = true;
        }
        if (isAnswer) {
            joined.complete(state);
        } else {
            // Prefer the seeds' answer: the sender may be in another cluster that once had a node at this address.
            unsolicitedState = state;
        }
    }

    private void onProbe(String from, SeedProbe probe) {
        if (!mayBootstrap
                || joined.isDone()
                || !JoinProof.isValid(settings.cluster(), from, probe.node().proof())) {
            return;
        }
        if (probe.isAnswer()) {
            election.recordAnswer(from, probe, runtime.nanoTime());
        } else {
            send(
                    probe.node().address(),
                    new SeedProbe(joinRequest(), election.seedsText(), probe.asked(), /* isAnswer= */ true));
        }
    }

    private void failAsRefused(String reason) {
        joined.completeExceptionally(new UnavailableException("node " + settings.nodeId() + " was refused: " + reason));
    }
}
