package io.dynamo.core.change;

import io.dynamo.api.inspect.NodeEvent.ClusterChanged;
import io.dynamo.core.codec.ForeignText;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.link.Lanes;
import io.dynamo.core.link.Links;
import io.dynamo.core.link.MembershipRoutingTable;
import io.dynamo.core.link.PeerLink;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.ring.Zones;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import io.dynamo.spi.StorageException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs each new cluster state on this node, and drives membership changes to completion. See {@link ClusterState}
 * for the phases.
 *
 * <p>Confined to the control lane, except {@link #current} and {@link #proposer}.
 */
public final class ClusterStates {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterStates.class);

    /** Members contact a missing member five times a second, but connecting may take a few seconds. */
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The last time that another cluster listed this node as a member. */
    private record Call(String problem, List<Member> members, long nanos) {}

    private final NodeServices services;
    private final MetaStore meta;
    private final Links all;
    private final Lanes lanes;
    private final Map<String, PeerLink> links;
    private final Paxos paxos;
    private final Consumer<String> admit;
    private final Proposer proposer;
    private final JoinRequestHandler joins;
    private final boolean wasRemoved;
    private volatile ClusterState current;
    private ClusterState latest;
    private BooleanSupplier isCatchingUp = () -> true;
    // A state is being installed; the next one waits.
    private boolean isBusy;
    private boolean hasHeardAll;
    private volatile Call foreignCluster = new Call("", List.of(), 0);

    /**
     * Starts with the stored state.
     *
     * @param admit called for each member of a new state
     * @throws StorageException if the storage cannot be read
     */
    public ClusterStates(NodeServices services, Links all, Lanes lanes, ClusterState stored, Consumer<String> admit) {
        this.services = services;
        this.meta = services.meta();
        this.all = all;
        this.lanes = lanes;
        this.links = all.byId();
        this.paxos = new Paxos(services, links);
        this.admit = admit;
        this.proposer = new Proposer(services, this);
        this.joins = new JoinRequestHandler(services, all, this);
        this.wasRemoved = meta.contains(MetaKey.REMOVED);
        this.current = stored;
        this.latest = current;
        services.stores().follow(stored.owners(), true);
    }

    /** Returns the state that this node uses. */
    public ClusterState current() {
        return current;
    }

    /**
     * Returns the address at which others reach this node: the configured one, unless it is a loopback address and they know
     * a better one. With a seed on the loopback interface, that one belongs to the cluster from which it was copied.
     */
    public Address ownAddress() {
        String id = services.id();
        Address configured = services.settings().self().address();
        Member known = current.member(id);
        return known != null
                        && configured.isLoopback()
                        && !known.address().isLoopback()
                        && services.settings().cluster().seeds().stream().noneMatch(Address::isLoopback)
                ? known.address()
                : configured;
    }

    /**
     * Returns whether no partition moves, after the change with the given number, and all members that are up know it.
     */
    public boolean isStableSince(long number) {
        ClusterState state = current;
        return state.number() >= number && state.phase() == Phase.STABLE && isInUse(state.number());
    }

    /** Returns whether all members that are up use the state with the given number, or a later one. */
    public boolean isInUse(long number) {
        ClusterState state = current;
        return state.number() >= number
                && state.currentIds().stream()
                        .map(links::get)
                        .allMatch(link ->
                                link != null && (link.isSelf() || !link.isLinked() || link.clusterState() >= number));
    }

    /** Returns the name of the cluster with its id. */
    public String cluster() {
        return current.fullName(services.settings().cluster().name());
    }

    /** Describes another cluster that recently listed this node as a member; empty if none has. Thread-safe. */
    public String calledByForeignCluster() {
        Call last = foreignCluster;
        return services.runtime().nanoTime() - last.nanos() < CALL_NANOS ? last.problem() : "";
    }

    /** Returns the members of that cluster, unless their addresses may be outdated. Thread-safe. */
    public List<Member> foreignMembers() {
        return calledByForeignCluster().isEmpty() ? List.of() : foreignCluster.members();
    }

    /** Returns a digest of the number and the owners of the latest state that this node knows. */
    public long digest() {
        return latest.number() ^ latest.digest();
    }

    /** Returns the number of the state that this node uses. */
    public long number() {
        return current.number();
    }

    Paxos paxos() {
        return paxos;
    }

    public Proposer proposer() {
        return proposer;
    }

    /** Returns whether a state is the latest one that this node knows, and it has not proposed a successor. */
    boolean mayPropose(ClusterState state) {
        return state == latest && !paxos.isRunning();
    }

    /** Returns whether a state is the latest one that this node knows, and some members are linked and use it. */
    boolean isCommon(ClusterState state, List<String> ids) {
        return state == latest
                && ids.stream()
                        .map(links::get)
                        .allMatch(link -> link != null
                                && (link.isSelf() || (link.isLinked() && link.clusterState() == state.number())));
    }

    /** Starts to lead changes; {@code catchingUp} says whether this node has data to recover or to hand off. */
    public void start(BooleanSupplier catchingUp) {
        isCatchingUp = catchingUp;
        if (wasRemoved) {
            removed();
            return;
        }
        warnOfIgnoredSettings();
        if (current.number() > 0) {
            isBusy = true;
            copy(current);
            applyOwnership(current.phase() == Phase.STABLE);
        }
    }

    private void warnOfIgnoredSettings() {
        NodeSettings.Member wanted = services.settings().self();
        Member known = current.member(services.id());
        if (known != null
                && (known.weight() != wanted.weight()
                        || !known.zone().equals(Zones.resolve(wanted.zone(), List.of(known.zone()))))) {
            LOG.warn(
                    "node {}: ignores node.weight = {} and node.zone = \"{}\", as it joined with {} and \"{}\": to change"
                            + " them, let it leave and join again",
                    services.id(),
                    wanted.weight(),
                    wanted.zone(),
                    known.weight(),
                    known.zone());
        }
    }

    /** Sends this node's state to another node. */
    public void sendTo(PeerLink link) {
        sendTo(link, latest);
    }

    private void sendTo(PeerLink link, ClusterState state) {
        link.sendUnlinked(JoinProof.signed(services.settings().cluster(), state, all.addresses()));
    }

    /** Handles a message about cluster states; returns false if it is of another kind. */
    public boolean handle(String from, Message message) {
        PeerLink link = links.get(from);
        if (message instanceof JoinRequest request) {
            joins.answer(from, request);
        } else if (message instanceof Greeting greeting) {
            joins.greet(greeting);
        } else if (message instanceof ClusterStateMessage state) {
            learn(from, state);
        } else if (message instanceof Ballot ballot) {
            if (link != null) {
                paxos.onBallot(ballot, current, link::send);
            }
        } else if (message instanceof BallotResponse response) {
            paxos.onResponse(from, response, current);
        } else {
            return false;
        }
        return true;
    }

    /** Adopts the state of another node, or answers if this node knows a later one. */
    private void learn(String from, ClusterStateMessage message) {
        PeerLink link = all.admitted(from);
        NodeSettings.Cluster cluster = services.settings().cluster();
        boolean isTrusted = link != null || JoinProof.isProven(cluster, all.transport(), message);
        if (!isTrusted
                || !message.cluster().equals(cluster.name())
                || !message.refusal().isEmpty()) {
            return;
        }
        try {
            ClusterState state = ClusterStateCodec.decode(message.state());
            if (state.id() != current.id() || state.owners().partitions() != services.partitions()) {
                noteForeignCluster(from, state, message.hasMoved());
            } else if (link != null && isAfter(latest, state)) {
                sendTo(link);
            } else {
                follow(state, from);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "node {}: ignored a message from {}: {}",
                    services.id(),
                    ForeignText.sanitize(from),
                    e.getMessage());
        }
    }

    /** This node may be the one in the wrong cluster, so it must not report that it is ready. */
    private void noteForeignCluster(String from, ClusterState theirs, boolean hasMoved) {
        if (!theirs.currentIds().contains(services.id()) || !theirs.currentIds().contains(from)) {
            return;
        }
        // A sender that has moved may be a copy in a restore drill, whose state has the addresses of the original.
        String seed = hasMoved
                ? "HOST:PORT of node " + from
                : Objects.requireNonNull(theirs.member(from)).address().toString();
        String other = theirs.fullName(services.settings().cluster().name()) + " of " + theirs.currentIds();
        String problem = "cluster " + ForeignText.sanitize(other) + " lists this node as a member, but it belongs to "
                + cluster() + ": to join that cluster and discard this node's data, restart it with an empty data"
                + " directory, node.id = \"" + services.id() + "\" and cluster.seeds = [\"" + ForeignText.sanitize(seed)
                + "\"]; otherwise give this node another address, or remove it from that cluster";
        if (calledByForeignCluster().isEmpty()) {
            LOG.warn("node {}: {}", services.id(), problem);
        }
        foreignCluster = new Call(
                problem,
                hasMoved ? List.of() : theirs.members(),
                services.runtime().nanoTime());
    }

    private void follow(ClusterState state, String learnedFrom) {
        if (isAfter(state, latest)) {
            latest = state;
            services.events()
                    .emit(
                            ClusterChanged.class,
                            (node, at) -> new ClusterChanged(node, at, state.number(), learnedFrom));
            bringIntoUse();
        }
    }

    /**
     * Two states with one number exist only if a voter has lost its disk, and with it its vote: a fixed rule then
     * breaks the tie.
     */
    static boolean isAfter(ClusterState state, ClusterState other) {
        return state.number() > other.number()
                || (state.number() == other.number()
                        && Arrays.compareUnsigned(ClusterStateCodec.encode(state), ClusterStateCodec.encode(other))
                                > 0);
    }

    /** Runs every 200 ms. */
    public void round() {
        paxos.again(current);
        bringIntoUse();
        if (!hasHeardAll && isCommon(current, current.currentIds())) {
            hasHeardAll = true;
            services.stores().defineConfigured(current.latest());
        }
        lead();
        finishVote();
        callMissing();
    }

    /**
     * An accepted successor cannot be withdrawn. Left alone, it would take effect with the next change, maybe weeks
     * later.
     */
    private void finishVote() {
        ClusterState abandoned = latest == current ? paxos.abandoned(current) : null;
        if (abandoned != null) {
            propose(current, abandoned);
        }
    }

    /**
     * Sends the cluster state to the members that do not answer. They may know none of the current members, as after
     * the restore of an old backup, or have no state at all.
     */
    private void callMissing() {
        if (isLeader(current)) {
            links.values().stream()
                    .filter(link -> !link.isLinked() && !link.isRemoved())
                    .forEach(this::sendTo);
        }
    }

    private void bringIntoUse() {
        if (isBusy || latest == current) {
            return;
        }
        String id = services.id();
        if (!latest.currentIds().contains(id)) {
            removed();
            // After a restart, no member may be left to send the state again.
            meta.sync(MetaKey.REMOVED.put(new byte[0]), () -> {}, failure -> isBusy = false);
            return;
        }
        ClusterState next = latest;
        BitSet before = services.ownedIn(current);
        BitSet gained = services.ownedIn(next);
        gained.andNot(before);
        BitSet both = (BitSet) before.clone();
        both.or(gained);
        // This node must know that it has to copy a partition before any peer asks for it.
        if (!services.recovery().ownersChange(both, gained)) {
            return;
        }
        isBusy = true;
        // Delete first, so that a stored state proves that the stores it drops are gone from this disk.
        Set<String> dropped = services.stores().beginDrop(next.owners());
        if (dropped.isEmpty()) {
            store(next);
        } else {
            LOG.warn("node {}: deleting the dropped stores {}", id, dropped);
            lanes.drop(dropped, () -> services.control().execute(() -> store(next)));
        }
    }

    private void store(ClusterState next) {
        meta.sync(StoredClusterState.put(next), () -> moveLanes(next), failure -> {
            isBusy = false;
            LOG.warn("node {}: cannot store {}, will try again: {}", services.id(), next, failure.getMessage());
        });
    }

    private void moveLanes(ClusterState next) {
        MembershipRoutingTable table = all.prepare(next);
        next.members().forEach(member -> admit.accept(member.id()));
        lanes.follow(table, () -> services.control().execute(() -> use(next, table)));
    }

    /** Stops this node for good: it adopts no later state. */
    private void removed() {
        isBusy = true;
        services.stopReason().removed();
    }

    private void use(ClusterState next, MembershipRoutingTable table) {
        String id = services.id();
        boolean hasMoved = current.phase() != Phase.STABLE || next.number() > current.number() + 1;
        all.use(table);
        long linked = Arrays.stream(table.members()).filter(Peer::isLinked).count();
        services.stores().follow(next.owners(), 2 * linked <= table.members().length);
        copy(next);
        current = next;
        LOG.info("node {}: {}", id, next);
        lanes.own(services.ownedIn(next));
        applyOwnership(next.phase() == Phase.STABLE && hasMoved);
    }

    /**
     * Records the partitions that this node has to copy. All owners of a moving partition compare it with each other,
     * whatever data they have. An owner that stays may gain the keys of a store with a smaller N, or lack writes that
     * only a former owner has. Another may have missed an earlier change.
     */
    private void copy(ClusterState state) {
        BitSet owned = services.ownedIn(state);
        BitSet moving = new BitSet();
        if (state.phase() == Phase.COPYING) {
            MembershipRoutingTable table = all.routing();
            owned.stream()
                    .filter(partition -> table.movingList(partition) != null)
                    .forEach(moving::set);
        }
        services.recovery().ownersChange(owned, moving);
    }

    /**
     * Copies partitions that this node has gained, and deletes the ones that it has lost, unless that is already done.
     */
    private void applyOwnership(boolean isAtRest) {
        long number = current.number();
        boolean drops = isAtRest && !isClean(number);
        lanes.applyOwnership(
                drops,
                () -> services.control().execute(() -> {
                    isBusy = false;
                    if (drops) {
                        // If this write is lost, the next start checks again.
                        meta.buffer(StoredClusterState.clean(number), failure -> {});
                    }
                }));
    }

    private boolean isClean(long number) {
        try {
            return StoredClusterState.isClean(meta, number);
        } catch (StorageException e) {
            // Checking again does no harm.
            return false;
        }
    }

    /** Proposes new addresses, the N of new stores, and the next phase when it is due; one member does it for all. */
    private void lead() {
        ClusterState state = current;
        if (isBusy || !mayPropose(state) || !isLeader(state)) {
            return;
        }
        for (Member member : state.members()) {
            PeerLink link = links.get(member.id());
            Address address = link == null || !link.isLinked() ? null : link.isSelf() ? ownAddress() : link.address();
            if (address != null && !address.equals(member.address())) {
                propose(state, state.moved(member.id(), address));
                return;
            }
        }
        if (state.phase() == Phase.STABLE) {
            // A member that is down would block the change, and may know that the store is in use.
            Map<String, Integer> missing = services.stores().replicasMissingIn(state.owners());
            if (!missing.isEmpty() && isCommon(state, state.currentIds())) {
                advance(state, now -> now.define(missing));
            }
            return;
        }
        for (String id : state.currentIds()) {
            PeerLink link = links.get(id);
            boolean isDone = link != null
                    && (link.isSelf()
                            ? !isCatchingUp.getAsBoolean()
                            : link.isLinked()
                                    && link.clusterState() == state.number()
                                    && link.placement() == state.digest()
                                    && !link.isCatchingUp());
            if (!isDone) {
                return;
            }
        }
        advance(state, ClusterState::advance);
    }

    /** May have to choose other owners, if one has died. Without a majority, the next round tries again. */
    private void advance(ClusterState state, UnaryOperator<ClusterState> how) {
        var unused = proposer.changeAtOnce(now -> now == state ? how.apply(now) : now)
                .whenComplete((next, failure) -> {
                    if (failure != null && !(failure instanceof IllegalStateException)) {
                        LOG.error(
                                "node {}: the membership change cannot advance from {}", services.id(), state, failure);
                    }
                });
    }

    private boolean isLeader(ClusterState state) {
        for (String voter : state.voters()) {
            PeerLink link = links.get(voter);
            if (link != null && link.isLinked()) {
                return link.isSelf();
            }
        }
        return false;
    }

    private void propose(ClusterState state, ClusterState successor) {
        paxos.propose(state, successor, this::chosen);
    }

    /**
     * Sends a chosen state to all members at once; a member that misses it learns it by gossip. If the state removes
     * this node, it stops only when a peer confirms that, as the others may have missed the state and be waiting for
     * this node.
     */
    void chosen(@Nullable ClusterState state) {
        adopt(state);
        if (state != null) {
            links.values().stream().filter(link -> !link.isSelf()).forEach(link -> sendTo(link, state));
        }
    }

    /** Adopts a chosen state, unless it removes this node. */
    void adopt(@Nullable ClusterState state) {
        if (state != null && state.currentIds().contains(services.id())) {
            follow(state, "");
        }
    }
}
