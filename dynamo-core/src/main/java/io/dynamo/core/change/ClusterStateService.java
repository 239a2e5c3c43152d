package io.dynamo.core.change;

import io.dynamo.api.UnavailableException;
import io.dynamo.api.inspect.NodeEvent.ClusterChanged;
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
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.internal.ForeignText;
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
 * Installs each new {@link ClusterState} on this node, and drives membership changes through their phases: COPYING (the
 * new primaries copy their data), SWITCHING (reads move to them), and STABLE again. A state is installed in
 * asynchronous steps, one state at a time:
 *
 * <ol>
 *   <li>Record the partitions that this node gains, and delete the stores that the state drops.
 *   <li>Store the state durably.
 *   <li>Switch the {@linkplain Lane lanes} to its routing table, then make it the current state.
 *   <li>Start copying the gained partitions. After a change has ended, delete the lost ones.
 * </ol>
 *
 * <p>The members that own partitions <em>vote</em> on each state. The <em>leader</em> is the voter with the lowest id
 * that is {@linkplain PeerLink linked}. It proposes the next phase when all members have finished the current one.
 * Confined to the control lane, except {@link #current} and {@link #proposer}.
 */
public final class ClusterStateService {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterStateService.class);

    /** How long to report that another cluster lists this node. It says so every 200 ms, but may have to reconnect. */
    private static final long FOREIGN_CLAIM_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A message in which another cluster listed this node as a member, and the time of its arrival. */
    private record ForeignClaim(String problem, List<Member> members, long nanos) {}

    private final NodeServices services;
    private final MetaStore meta;
    private final Links allLinks;
    private final Lanes lanes;
    private final Map<String, PeerLink> links;
    private final Paxos paxos;
    private final Consumer<String> admit;
    private final Proposer proposer;
    private final JoinRequestHandler joins;
    private final boolean wasRemoved;
    private volatile ClusterState current;
    // The newest state that this node knows. It is the same object as current unless it has yet to be installed.
    private ClusterState latest;
    private BooleanSupplier isCatchingUp = () -> true;
    // While true, no other state is installed. It stays true forever once this node has been removed.
    private boolean isInstalling;
    private boolean hasDefinedConfiguredStores;
    private volatile ForeignClaim lastForeignClaim = new ForeignClaim("", List.of(), 0);

    /** Starts with the stored state; calls {@code admit} with each member id of every state that it installs later. */
    public ClusterStateService(
            NodeServices services, Links all, Lanes lanes, ClusterState stored, Consumer<String> admit) {
        this.services = services;
        this.meta = services.meta();
        this.allLinks = all;
        this.lanes = lanes;
        this.links = all.byId();
        this.paxos = new Paxos(services, links);
        this.admit = admit;
        this.proposer = new Proposer(services, this);
        this.joins = new JoinRequestHandler(services, all, this);
        this.wasRemoved = meta.contains(MetaKey.REMOVED);
        this.current = stored;
        this.latest = current;
        services.stores().finishDrop(stored.placement(), /* wasAway= */ true);
    }

    public ClusterState current() {
        return current;
    }

    /**
     * Returns the address at which other nodes reach this node: normally the configured one. If that is a loopback
     * address, the address in the cluster state is preferred. The exception is a node that also has a loopback seed: it
     * is assumed to run on a local copy of a member's data, so the address in the state belongs to the original.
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

    /** Returns whether the cluster is stable, and all members that are up use this state number or a higher one. */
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
                        .allMatch(link -> link != null
                                && (link.isSelf() || !link.isLinked() || link.clusterStateNumber() >= number));
    }

    /** Returns the name of the cluster with its id. */
    public String clusterFullName() {
        return current.fullName(services.settings().cluster().name());
    }

    /** Describes another cluster that recently listed this node as a member; empty if none has. Thread-safe. */
    public String foreignClusterProblem() {
        ForeignClaim last = lastForeignClaim;
        return services.runtime().nanoTime() - last.nanos() < FOREIGN_CLAIM_NANOS ? last.problem() : "";
    }

    /** Returns the members of the cluster in {@link #foreignClusterProblem}; empty if their addresses may be stale. */
    public List<Member> foreignMembers() {
        return foreignClusterProblem().isEmpty() ? List.of() : lastForeignClaim.members();
    }

    /** Returns a digest of the number and the placement of the latest state that this node knows. */
    public long digest() {
        return latest.number() ^ latest.digest();
    }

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
        return state == latest && !paxos.isProposing();
    }

    /** Returns whether a state is the latest one that this node knows, and all given members are linked and use it. */
    boolean isUsedByAll(ClusterState state, List<String> ids) {
        return state == latest
                && ids.stream()
                        .map(links::get)
                        .allMatch(link -> link != null
                                && (link.isSelf() || (link.isLinked() && link.clusterStateNumber() == state.number())));
    }

    /** Resumes work on the stored state; {@code catchingUp} says whether this node has data to recover or hand off. */
    public void start(BooleanSupplier catchingUp) {
        isCatchingUp = catchingUp;
        if (wasRemoved) {
            stopAsRemoved();
            return;
        }
        warnOfIgnoredSettings();
        // State 0 is the first state of a cluster, so no partitions have moved yet.
        if (current.number() > 0) {
            isInstalling = true;
            recordPartitionsToCopy(current);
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
        link.sendUnlinked(JoinProof.signed(services.settings().cluster(), state, allLinks.addresses()));
    }

    /** Handles a message about cluster states; returns false if it is of another kind. */
    public boolean tryHandle(String from, Message message) {
        PeerLink link = links.get(from);
        if (message instanceof JoinRequest request) {
            joins.onJoinRequest(from, request);
        } else if (message instanceof Greeting greeting) {
            joins.greet(greeting);
        } else if (message instanceof ClusterStateMessage state) {
            onStateMessage(from, state);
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

    /** Adopts the state of another node, or replies with its own if this node knows a later one. */
    private void onStateMessage(String from, ClusterStateMessage message) {
        PeerLink link = allLinks.admitted(from);
        NodeSettings.Cluster cluster = services.settings().cluster();
        boolean isTrusted = link != null || JoinProof.isProven(cluster, allLinks.transport(), message);
        if (!isTrusted
                || !message.cluster().equals(cluster.name())
                || !message.refusal().isEmpty()) {
            return;
        }
        try {
            ClusterState state = ClusterStateCodec.decode(message.state());
            if (state.id() != current.id() || state.placement().partitions() != services.partitions()) {
                noteForeignCluster(from, state, message.hasMoved());
            } else if (link != null && isAfter(latest, state)) {
                sendTo(link);
            } else {
                adoptIfNewer(state, from);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "node {}: ignored a message from {}: {}",
                    services.id(),
                    ForeignText.sanitize(from),
                    e.getMessage());
        }
    }

    /**
     * Records that another cluster lists this node. This node may have joined the wrong one, so it reports a problem.
     */
    private void noteForeignCluster(String from, ClusterState theirs, boolean hasMoved) {
        if (!theirs.currentIds().contains(services.id()) || !theirs.currentIds().contains(from)) {
            return;
        }
        // If the sender's address has changed, it may run on a restored backup whose state lists the old addresses.
        String seed = hasMoved
                ? "HOST:PORT of node " + from
                : Objects.requireNonNull(theirs.member(from)).address().toString();
        String other = theirs.fullName(services.settings().cluster().name()) + " of " + theirs.currentIds();
        String problem = "cluster " + ForeignText.sanitize(other) + " lists this node as a member, but it belongs to "
                + clusterFullName()
                + ": to join that cluster and discard this node's data, restart it with an empty data"
                + " directory, node.id = \"" + services.id() + "\" and cluster.seeds = [\"" + ForeignText.sanitize(seed)
                + "\"]; otherwise give this node another address, or remove it from that cluster";
        if (foreignClusterProblem().isEmpty()) {
            LOG.warn("node {}: {}", services.id(), problem);
        }
        lastForeignClaim = new ForeignClaim(
                problem,
                hasMoved ? List.of() : theirs.members(),
                services.runtime().nanoTime());
    }

    private void adoptIfNewer(ClusterState state, String learnedFrom) {
        if (isAfter(state, latest)) {
            latest = state;
            services.events()
                    .emit(
                            ClusterChanged.class,
                            (node, at) -> new ClusterChanged(node, at, state.number(), learnedFrom));
            installLatest();
        }
    }

    /**
     * Returns whether a state supersedes another. Two different states have the same number only if a voter has lost
     * its disk, and with it its vote. Their encoded bytes then break the tie.
     */
    static boolean isAfter(ClusterState state, ClusterState other) {
        return state.number() > other.number()
                || (state.number() == other.number()
                        && Arrays.compareUnsigned(ClusterStateCodec.encode(state), ClusterStateCodec.encode(other))
                                > 0);
    }

    /** Retries unfinished work, and performs the duties of the leader. Runs every 200 ms. */
    public void runRound() {
        paxos.resendBallot(current);
        installLatest();
        if (!hasDefinedConfiguredStores && isUsedByAll(current, current.currentIds())) {
            hasDefinedConfiguredStores = true;
            services.stores().defineConfigured(current.latestPlacement());
        }
        proposeIfLeader();
        finishAbandonedVote();
        sendStateToDisconnected();
    }

    /**
     * Completes a vote that its proposer has abandoned. An accepted successor cannot be withdrawn, and would otherwise
     * take effect with the next change, maybe weeks later.
     */
    private void finishAbandonedVote() {
        ClusterState abandoned = latest == current ? paxos.abandonedSuccessor(current) : null;
        if (abandoned != null) {
            propose(current, abandoned);
        }
    }

    /**
     * Sends the cluster state to the members that do not answer. They may know none of the current members, as after
     * the restore of an old backup, or have no state at all.
     */
    private void sendStateToDisconnected() {
        if (isLeader(current)) {
            links.values().stream()
                    .filter(link -> !link.isLinked() && !link.isRemoved())
                    .forEach(this::sendTo);
        }
    }

    private void installLatest() {
        if (isInstalling || latest == current) {
            return;
        }
        String id = services.id();
        if (!latest.currentIds().contains(id)) {
            stopAsRemoved();
            // Store the removal, because after a restart there may be no member left to report it again.
            meta.sync(MetaKey.REMOVED.put(new byte[0]), () -> {}, failure -> isInstalling = false);
            return;
        }
        ClusterState next = latest;
        BitSet before = services.ownedIn(current);
        BitSet gained = services.ownedIn(next);
        gained.andNot(before);
        BitSet ownedOrGained = (BitSet) before.clone();
        ownedOrGained.or(gained);
        // The duty to copy must be on disk before a peer asks for the partition. Until it is, each round retries.
        if (!services.recovery().recordOwnershipChange(ownedOrGained, gained)) {
            return;
        }
        isInstalling = true;
        // Delete first, so that a stored state proves that the stores it drops are gone from this disk.
        Set<String> dropped = services.stores().beginDrop(next.placement());
        if (dropped.isEmpty()) {
            storeState(next);
        } else {
            LOG.warn("node {}: deleting the dropped stores {}", id, dropped);
            lanes.drop(dropped, () -> services.control().execute(() -> storeState(next)));
        }
    }

    private void storeState(ClusterState next) {
        meta.sync(StoredClusterState.put(next), () -> switchLanes(next), failure -> {
            isInstalling = false;
            LOG.warn("node {}: cannot store {}, will try again: {}", services.id(), next, failure.getMessage());
        });
    }

    private void switchLanes(ClusterState next) {
        MembershipRoutingTable table = allLinks.prepareRouting(next);
        next.members().forEach(member -> admit.accept(member.id()));
        lanes.useRoutingTable(table, () -> services.control().execute(() -> makeCurrent(next, table)));
    }

    /** Stops this node permanently: it adopts no later state. */
    private void stopAsRemoved() {
        isInstalling = true;
        services.stopReason().markRemoved();
    }

    private void makeCurrent(ClusterState next, MembershipRoutingTable table) {
        String id = services.id();
        boolean mayHaveLostPartitions = current.phase() != Phase.STABLE || next.number() > current.number() + 1;
        allLinks.useRouting(table);
        long linked = Arrays.stream(table.members()).filter(Peer::isLinked).count();
        // If this node is not linked to a majority, the others may have redefined the dropped stores meanwhile.
        services.stores().finishDrop(next.placement(), 2 * linked <= table.members().length);
        recordPartitionsToCopy(next);
        current = next;
        LOG.info("node {}: {}", id, next);
        lanes.setOwnedPartitions(services.ownedIn(next));
        applyOwnership(next.phase() == Phase.STABLE && mayHaveLostPartitions);
    }

    /**
     * Marks every moving partition of this node as one to copy, even if the node was already its primary. Such a node
     * may still lack data: the keys of a store with a smaller N, writes that only a former primary has, or data from an
     * earlier change that it missed.
     */
    private void recordPartitionsToCopy(ClusterState state) {
        BitSet owned = services.ownedIn(state);
        BitSet moving = new BitSet();
        if (state.phase() == Phase.COPYING) {
            MembershipRoutingTable table = allLinks.routing();
            owned.stream()
                    .filter(partition -> table.movingList(partition) != null)
                    .forEach(moving::set);
        }
        services.recovery().recordOwnershipChange(owned, moving);
    }

    /** Starts copying the gained partitions, and deletes the lost ones if allowed and not yet done for this state. */
    private void applyOwnership(boolean mayDeleteLost) {
        long number = current.number();
        boolean drops = mayDeleteLost && !areLostPartitionsDeleted(number);
        lanes.applyOwnership(
                drops,
                () -> services.control().execute(() -> {
                    isInstalling = false;
                    if (drops) {
                        // If this write is lost, the next start checks again.
                        meta.buffer(StoredClusterState.markClean(number), failure -> {});
                    }
                }));
    }

    private boolean areLostPartitionsDeleted(long number) {
        try {
            return StoredClusterState.isClean(meta, number);
        } catch (StorageException e) {
            // Checking again does no harm.
            return false;
        }
    }

    /** Proposes new addresses, the N of new stores, and the next phase when it is due. Only the leader does this. */
    private void proposeIfLeader() {
        ClusterState state = current;
        if (isInstalling || !mayPropose(state) || !isLeader(state)) {
            return;
        }
        for (Member member : state.members()) {
            PeerLink link = links.get(member.id());
            Address address = link == null || !link.isLinked() ? null : link.isSelf() ? ownAddress() : link.address();
            if (address != null && !address.equals(member.address())) {
                propose(state, state.withAddress(member.id(), address));
                return;
            }
        }
        if (state.phase() == Phase.STABLE) {
            // Add the N of new stores to the state, but only if all members are up. One that is down would block the
            // change, and may know that the store is already in use.
            Map<String, Integer> missing = services.stores().replicasMissingIn(state.placement());
            if (!missing.isEmpty() && isUsedByAll(state, state.currentIds())) {
                proposeOnce(state, now -> now.defineStores(missing));
            }
            return;
        }
        for (String id : state.currentIds()) {
            PeerLink link = links.get(id);
            boolean isDone = link != null
                    && (link.isSelf()
                            ? !isCatchingUp.getAsBoolean()
                            : link.isLinked()
                                    && link.clusterStateNumber() == state.number()
                                    && link.placementDigest() == state.digest()
                                    && !link.isCatchingUp());
            if (!isDone) {
                return;
            }
        }
        proposeOnce(state, ClusterState::advance);
    }

    /** Computes a successor of the state and proposes it once. If that fails, the next round tries again. */
    private void proposeOnce(ClusterState state, UnaryOperator<ClusterState> how) {
        var unused = proposer.tryChangeOnce(now -> now == state ? how.apply(now) : now)
                .whenComplete((next, failure) -> {
                    if (failure != null && !(failure instanceof UnavailableException)) {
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
        paxos.propose(state, successor, this::adoptAndBroadcast);
    }

    /**
     * Adopts a chosen state (null if the vote failed), and sends it to all members. If the state removes this node, the
     * node keeps running until a peer sends it back: the others may have missed it and still be waiting for this node.
     */
    void adoptAndBroadcast(@Nullable ClusterState state) {
        adopt(state);
        if (state != null) {
            links.values().stream().filter(link -> !link.isSelf()).forEach(link -> sendTo(link, state));
        }
    }

    /** Adopts a chosen state, unless it is null (the vote failed) or removes this node. */
    void adopt(@Nullable ClusterState state) {
        if (state != null && state.currentIds().contains(services.id())) {
            adoptIfNewer(state, /* learnedFrom= */ "");
        }
    }
}
