package io.dynamo.core.change;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.ring.Origin;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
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
 * Finds the cluster of a new node (ADR 0043): asks the seeds in turn to admit it, and founds the cluster if none of them
 * has one. Thread-safe; its state is confined to a lane.
 */
public final class Joining implements Transport.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    // The number of consecutive requests to one seed. Two seeds that start a vote at the same time would conflict.
    private static final int ASKED_IN_A_ROW = 8;
    /** The number of rounds within which any running member would have contacted or answered this node. */
    private static final int ROUNDS_TO_LISTEN = 10;

    /** A member whose heartbeat has arrived sends its state only when its old link has ended. */
    private static final int ROUNDS_AFTER_A_HEARTBEAT = 28;

    private static final int ROUNDS_UNTIL_LOGGED = 20;
    private static final int ROUNDS_BETWEEN_LOGS = 120;
    /** As many as a cluster may have members. */
    private static final int GREETINGS_MAX = 1_000;

    private static final int FRAMES_MAX = 256;
    /** The limit for waiting frames of one size. Frames of decreasing sizes can take about six times as much. */
    private static final int BYTES_MAX = 4 << 20;

    private final NodeRuntime runtime;
    private final NodeSettings settings;
    private final Transport transport;
    private final int directory;
    private final Founding founding;
    private final Set<String> greetedBy = new TreeSet<>();
    private final Lane lane;
    private final CompletableFuture<ClusterState> joined = new CompletableFuture<>();
    // The state received from a cluster that lists this node as a member, although no seed does.
    private @Nullable ClusterState called;
    // The id of another member that a running cluster expects at the address of this node.
    private @Nullable String expectedId;
    private volatile boolean hasCluster;
    private volatile boolean hasMetMovedNode;
    private volatile boolean mayFound = true;
    private int roundsToListen = ROUNDS_TO_LISTEN;

    /** The transport must pass its frames to this object. */
    public Joining(NodeRuntime runtime, NodeSettings settings, Transport transport, byte[] directory) {
        this.runtime = runtime;
        this.settings = settings;
        this.transport = transport;
        this.directory = Incarnation.tagOf(directory);
        this.founding = new Founding(settings);
        this.lane = new Lane(runtime, () -> {}, joined::completeExceptionally);
    }

    /**
     * Prevents this node from founding a cluster, because it has belonged to one before. A new cluster would hide the
     * data loss.
     */
    public void neverFound() {
        mayFound = false;
    }

    /**
     * Starts asking. A node without seeds founds a cluster at once.
     *
     * @return the state in which this node is a member; fails with an {@link UnavailableException} if it is refused
     */
    public CompletableFuture<ClusterState> start() {
        if (settings.cluster().seeds().isEmpty()) {
            joined.complete(first(List.of(JoinRequestHandler.member(settings.nodeId(), request()))));
        } else {
            lane.execute(() -> ask(0));
        }
        return joined;
    }

    /**
     * Makes sure that the seeds of a node that is alone in its cluster do not have another one.
     *
     * @return the given state, unless a seed refuses the node within a short time
     */
    public CompletableFuture<ClusterState> confirm(ClusterState own) {
        hasCluster = true;
        neverFound();
        lane.execute(() -> confirm(own, 0));
        return joined;
    }

    /** Returns whether a member that has moved sent the cluster state. */
    public boolean hasMetMovedNode() {
        return hasMetMovedNode;
    }

    private void confirm(ClusterState own, int round) {
        List<Address> others = settings.cluster().seeds(transport).stream()
                .filter(seed -> !seed.equals(settings.self().address()))
                .toList();
        if (others.isEmpty() || round == ROUNDS_TO_LISTEN) {
            joined.complete(own);
        } else if (!joined.isDone()) {
            others.forEach(
                    seed -> send(seed, request(own.fullName(settings.cluster().name()))));
            lane.schedule(AGAIN_NANOS, () -> confirm(own, round + 1));
        }
    }

    private void ask(int round) {
        List<Address> seeds = settings.cluster().seeds(transport);
        List<Address> silent = founding.silent(seeds, runtime.nanoTime());
        if (!silent.isEmpty() && silent.stream().allMatch(transport::isRefusedBy)) {
            refused(transport.problem(silent.get(0)));
        } else if (silent.isEmpty() && called != null) {
            joined.complete(called);
        } else if (silent.isEmpty() && round >= roundsToListen && founding.isFounder()) {
            found();
        }
        if (joined.isDone()) {
            return;
        }
        seeds.forEach(seed -> send(seed, new SeedProbe(request(), founding.seeds(), seed.toString(), false)));
        if (!silent.isEmpty()) {
            send(silent.get(round / ASKED_IN_A_ROW % silent.size()), request());
        }
        if (round % ROUNDS_BETWEEN_LOGS == ROUNDS_UNTIL_LOGGED) {
            LOG.info(
                    "node {}: waiting to join a cluster, or for all seeds to start and bootstrap one; missing seeds: {}",
                    settings.nodeId(),
                    silent);
        }
        lane.schedule(AGAIN_NANOS, () -> ask(round + 1));
    }

    private void found() {
        List<Member> founders = founding.founders();
        boolean isUnproven = founders.size() > 1 && JoinProof.lacksSecret(settings.cluster(), transport);
        String obstacle =
                isUnproven ? JoinRequestHandler.NEEDS_SECRET : founding.obstacle(first(founders.subList(0, 1)));
        if (expectedId != null && founders.size() == 1) {
            refused("a running cluster expects its member " + expectedId + " at this address: set node.id = "
                    + expectedId + ", or use another address");
        } else if (obstacle.isEmpty()) {
            joined.complete(first(founders));
        } else {
            refused(obstacle);
        }
    }

    private ClusterState first(List<Member> members) {
        return first(Origin.draw(runtime.random("cluster")), members, settings);
    }

    /** Returns the state with which a node founds a cluster. */
    public static ClusterState first(Origin origin, List<Member> members, NodeSettings settings) {
        return ClusterState.founded(
                        origin,
                        members,
                        settings.cluster().partitions(),
                        settings.store("").n())
                .withStores(settings.replicasByStore());
    }

    private JoinRequest request() {
        return request(settings.cluster().name());
    }

    private JoinRequest request(String cluster) {
        NodeSettings.Member self = settings.self();
        return new JoinRequest(
                cluster,
                Handshake.PROTOCOL,
                self.address(),
                self.weight(),
                self.zone(),
                SharedSettings.of(settings),
                directory,
                JoinProof.of(settings.cluster(), settings.nodeId()),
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

    /** The larger a frame is, the fewer may wait before it. A dropped frame is sent again in the next round. */
    private void offer(Frame frame, Predicate<String> isCaller) {
        int pendingMax = Math.min(FRAMES_MAX, 1 + BYTES_MAX / Math.max(1, frame.size()));
        var unused = lane.offer(() -> handle(frame, isCaller), pendingMax);
    }

    private void handle(Frame frame, Predicate<String> isCaller) {
        try {
            Envelope envelope = MessageFrame.openUntrusted(frame);
            if (!isCaller.test(envelope.from())) {
                LOG.debug("node {}: dropped a frame that names another sender", settings.nodeId());
            } else if (envelope.message() instanceof ClusterStateMessage message) {
                onState(message, envelope.request() == JoinRequestHandler.ANSWER);
            } else if (envelope.message() instanceof SeedProbe probe) {
                onProbe(envelope.from(), probe);
            } else if (envelope.message() instanceof Greeting && greetedBy.size() < GREETINGS_MAX) {
                greetedBy.add(envelope.from());
            } else if (envelope.message() instanceof Handshake) {
                roundsToListen = ROUNDS_AFTER_A_HEARTBEAT;
            }
        } catch (IllegalArgumentException e) {
            LOG.debug("node {}: dropped a malformed frame", settings.nodeId());
        }
    }

    private void onState(ClusterStateMessage message, boolean isAnswer) {
        if (message.state().length == 0) {
            refused(message.refusal());
            return;
        }
        if (hasCluster || !JoinProof.isProven(settings.cluster(), transport, message)) {
            return;
        }
        ClusterState state = ClusterStateCodec.decode(message.state());
        if (!JoinRequestHandler.isIn(state, settings.nodeId())) {
            for (Member member : state.members()) {
                if (member.address().equals(settings.self().address()) && JoinRequestHandler.isIn(state, member.id())) {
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
            // The seeds take precedence: the sender may belong to another cluster, which once had a node at this
            // address.
            called = state;
        }
    }

    private void onProbe(String from, SeedProbe probe) {
        if (!mayFound
                || joined.isDone()
                || !JoinProof.isOf(settings.cluster(), from, probe.node().proof())) {
            return;
        }
        if (probe.isAnswer()) {
            founding.answered(from, probe, runtime.nanoTime());
        } else {
            send(probe.node().address(), new SeedProbe(request(), founding.seeds(), probe.asked(), true));
        }
    }

    private void refused(String why) {
        joined.completeExceptionally(new UnavailableException("node " + settings.nodeId() + " was refused: " + why));
    }
}
