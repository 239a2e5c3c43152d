package io.dynamo.testkit.internal;

import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.Address;
import io.dynamo.spi.KeySpace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the membership of a simulated cluster for the tests' invariant checks: which nodes have left, and which nodes
 * are the {@linkplain io.dynamo.api primaries} of a key.
 *
 * <p>Nodes may disagree on the {@link ClusterState}, so this class uses the highest-numbered state that it has seen on
 * any node.
 *
 * <p>Until {@link #enableChanges} is called, the membership is fixed. The methods that check or filter primaries then
 * accept every node that the caller passes in.
 */
public final class Members {

    /** The configured N, R and W in the profiles that change N during a run. */
    public static final StoreQuorum CONFIGURED_QUORUM = new StoreQuorum(VirtualCluster.SIBLINGS_STORE, 3, 2, 2);

    private final VirtualCluster cluster;
    // For each node that has left, the tag that identifies the data directory it had at that time.
    private final Map<String, Integer> departed = new TreeMap<>();
    private @Nullable ClusterState latest;
    private boolean areChangesEnabled;

    Members(VirtualCluster cluster) {
        this.cluster = cluster;
    }

    public void enableChanges() {
        areChangesEnabled = true;
    }

    public boolean areChangesEnabled() {
        return areChangesEnabled;
    }

    /** Asks the node {@code through} to apply a transition. The result is the new state, once a majority agrees. */
    public CompletableFuture<ClusterState> change(String through, UnaryOperator<ClusterState> transition) {
        enableChanges();
        NodeCore core = cluster.core(through);
        return core == null
                ? CompletableFuture.failedFuture(new UnavailableException("node " + through + " is down"))
                : core.membership().change(transition);
    }

    /** Returns whether all nodes use the latest cluster state, and that state has the current address of every node. */
    public boolean areAddressesKnown() {
        ClusterState state = latest();
        return cluster.ids().stream().allMatch(id -> {
            NodeCore core = cluster.core(id);
            Member member = state.member(id);
            return core != null
                    && core.membership().state().number() == state.number()
                    && member != null
                    && member.address().equals(cluster.machine(id).member.address());
        });
    }

    /** Assigns a new address to a node that is down. */
    public void changeAddress(String id) {
        SimulatedMachine machine = cluster.machine(id);
        Address other = new Address("virtual", machine.port() + SimulatedSettings.PORT_STEP);
        machine.member = new NodeSettings.Member(id, other, 1, machine.member.zone());
    }

    /** Returns the seeds of a node that starts now: all nodes at their current addresses, or none if it is alone. */
    List<Address> seeds() {
        List<Address> seeds = cluster.machines().stream()
                .filter(machine -> !departed.containsKey(machine.member.id()))
                .map(machine -> machine.member.address())
                .toList();
        return seeds.size() == 1 ? List.of() : seeds;
    }

    /** Returns the nodes that have left permanently. Their processes have ended. */
    public Set<String> departed() {
        if (areChangesEnabled) {
            latest();
        }
        return departed.keySet();
    }

    /**
     * Returns the nodes that have left and stopped, but that the cluster lists as members again. This happens if a
     * joining node restarts with a new data directory, and so sends join requests for two directories. One of them
     * joins and is removed. The delayed request of the other then arrives, and counts as that of a new node.
     */
    public List<String> deadJoiners() {
        return latest().members().stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .filter(member -> departed.getOrDefault(member.id(), member.directory()) != member.directory())
                .map(Member::id)
                .toList();
    }

    /** Returns whether a node has left permanently, or is dead and was removed. */
    boolean isRemoved(String id) {
        if (!areChangesEnabled) {
            return false;
        }
        Member member = latest().member(id);
        return departed.containsKey(id) || (member != null && hasLeft(member));
    }

    /** A node that was removed before it ever started (it has no address) has not left, because it may still join. */
    private static boolean hasLeft(Member member) {
        return member.standing() == Standing.REMOVED && !member.address().equals(ClusterState.NOWHERE);
    }

    /** Returns the newest cluster state seen on any node. As a side effect, stops the nodes that have left. */
    public ClusterState latest() {
        ClusterState known = latest;
        for (SimulatedMachine machine : cluster.machines()) {
            NodeCore core = machine.run == null ? null : machine.run.core;
            ClusterState state = core == null ? null : core.membership().state();
            if (state != null && (known == null || state.number() > known.number())) {
                known = state;
            }
        }
        // No node has finished starting yet, so assume the initial state: all machines are members, and N is 3.
        if (known == null) {
            List<Member> initial = cluster.machines().stream()
                    .map(machine -> machine.member)
                    .map(one -> new Member(one.id(), one.address(), one.weight(), one.zone(), Standing.JOINED))
                    .toList();
            return ClusterState.first(initial, Math.max(SimulatedSettings.PARTITIONS, initial.size()), 3);
        }
        if (known != latest) {
            latest = known;
            stopDepartedNodes(known);
        }
        return known;
    }

    private void stopDepartedNodes(ClusterState state) {
        if (state.phase() != Phase.STABLE) {
            return; // a leaving node may still be handing over its partitions
        }
        for (Member member : state.members()) {
            if (hasLeft(member) && departed.putIfAbsent(member.id(), member.directory()) == null) {
                SimulatedMachine machine = cluster.machine(member.id());
                machine.stop();
                machine.disk.syncAll();
            }
        }
    }

    /** Returns whether all members use the latest state, and no partition moves. */
    public boolean areSettled() {
        ClusterState state = latest();
        return state.phase() == Phase.STABLE
                && cluster.ids().stream().allMatch(id -> {
                    NodeCore core = cluster.core(id);
                    return core != null && core.membership().state().number() == state.number();
                });
    }

    /** Returns the primaries of a key in the placement that serves reads. */
    public List<String> primaries(String store, String key, int n) {
        ClusterState state = latest();
        return primaries(state.readPlacement(), store, key, n);
    }

    /** Returns whether a node is a primary of a key, now or after the membership change in progress. */
    public boolean isPrimary(String id, StoredKey key) {
        return !areChangesEnabled || isPrimary(latest(), id, key);
    }

    /**
     * Returns whether a node is a primary of a key both in the latest state and in the view of the node {@code viewer}.
     * The state on the viewer's disk is checked too, because a node starts to use a stored state before it reports it.
     */
    public boolean isPrimary(String id, StoredKey key, String viewer) {
        NodeCore core = cluster.core(viewer);
        byte[] stored = cluster.machine(viewer).disk.visibleValue(KeySpace.META, MetaKey.CLUSTER_STATE.bytes());
        return isPrimary(id, key)
                && (!areChangesEnabled || stored == null || isPrimary(ClusterStateCodec.decode(stored), id, key))
                && (!areChangesEnabled
                        || core == null
                        || isPrimary(core.membership().state(), id, key));
    }

    private boolean isPrimary(ClusterState state, String id, StoredKey key) {
        Member member = state.member(id);
        int configuredN = cluster.profile.shape().n();
        return member != null
                && member.standing() != Standing.REMOVED
                && state.primaryPartitions(id, placement -> replicaCount(placement, key.store(), configuredN))
                        .get(key.partition());
    }

    private static int replicaCount(Placement placement, String store, int configuredN) {
        return placement.quorums().stream()
                .filter(quorum -> quorum.store().equals(store))
                .mapToInt(StoreQuorum::n)
                .findFirst()
                .orElse(configuredN);
    }

    private static List<String> primaries(Placement placement, String store, String key, int configuredN) {
        int n = replicaCount(placement, store, configuredN);
        int partition = StoredKey.of(store, key.getBytes(StandardCharsets.UTF_8), placement.partitions())
                .partition();
        int[] memberIndexes = placement.preferenceList(partition);
        List<String> primaries = new ArrayList<>();
        for (int rank = 0; rank < Math.min(n, memberIndexes.length); rank++) {
            primaries.add(placement.members().get(memberIndexes[rank]).id());
        }
        return primaries;
    }

    /** Returns those of the given nodes that the coordinator of a read regards as primaries of the key. */
    public List<String> respondingPrimaries(String coordinator, String storeAndKey, int n, List<String> nodes) {
        NodeCore core = cluster.core(coordinator);
        return !areChangesEnabled || core == null
                ? nodes
                : primariesAmong(core.membership().state().readPlacement(), storeAndKey, n, nodes)
                        .nodes();
    }

    /**
     * Returns the primaries among the nodes that have acknowledged a write. While the key moves, a write needs a quorum
     * of both the current and the next primaries, and the result is the group that lacks more acknowledgements.
     */
    public PrimarySubset acknowledgingPrimaries(String coordinator, String storeAndKey, int n, List<String> nodes) {
        NodeCore core = cluster.core(coordinator);
        if (!areChangesEnabled || core == null) {
            return new PrimarySubset(nodes, n);
        }
        ClusterState state = core.membership().state();
        PrimarySubset weakest = primariesAmong(state.readPlacement(), storeAndKey, n, nodes);
        Placement secondPlacement = state.secondWritePlacement();
        if (secondPlacement != null) {
            PrimarySubset second = primariesAmong(secondPlacement, storeAndKey, n, nodes);
            weakest = second.missing() > weakest.missing() ? second : weakest;
        }
        return weakest;
    }

    /** Some of the primaries of a key, and the total number of its primaries. */
    public record PrimarySubset(List<String> nodes, int total) {
        int missing() {
            return total - nodes.size();
        }
    }

    private static PrimarySubset primariesAmong(Placement placement, String storeAndKey, int n, List<String> nodes) {
        String store = storeAndKey.substring(0, storeAndKey.indexOf('/'));
        List<String> primaries = primaries(placement, store, storeAndKey.substring(store.length() + 1), n);
        return new PrimarySubset(nodes.stream().filter(primaries::contains).toList(), primaries.size());
    }
}
