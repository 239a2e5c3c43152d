package io.dynamo.testkit.internal;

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
 * Tracks which nodes have left a simulated cluster, and which nodes own a key, from the latest state that any node
 * uses.
 */
public final class Members {

    /** N, R and W of profiles in which N changes, as configured. */
    public static final StoreQuorum CONFIGURED = new StoreQuorum(VirtualCluster.SIBLINGS_STORE, 3, 2, 2);

    private final VirtualCluster cluster;
    // The tag of the data directory with which each node was removed.
    private final Map<String, Integer> gone = new TreeMap<>();
    private @Nullable ClusterState latest;
    private boolean hasBegun;

    Members(VirtualCluster cluster) {
        this.cluster = cluster;
    }

    /** Allows the members to change from now on. */
    public void begin() {
        hasBegun = true;
    }

    public boolean hasBegun() {
        return hasBegun;
    }

    /**
     * Changes the members through a node, as an administrator does.
     *
     * @param through a node that runs
     * @param how computes the next cluster state
     * @return the next state, once a majority has chosen it
     */
    public CompletableFuture<ClusterState> change(String through, UnaryOperator<ClusterState> how) {
        begin();
        NodeCore core = cluster.core(through);
        return core == null
                ? CompletableFuture.failedFuture(new IllegalStateException("node " + through + " is down"))
                : core.membership().change(how);
    }

    /** Returns whether all nodes know the current address of each. */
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

    /** Gives a node that is down another address. */
    public void move(String id) {
        SimulatedMachine machine = cluster.machine(id);
        Address other = new Address("virtual", machine.port() + SimulatedSettings.PORTS);
        machine.member = new NodeSettings.Member(id, other, 1, machine.member.zone());
    }

    /** Returns the seeds of a node that starts now: all nodes at their current addresses, or none if it is alone. */
    List<Address> seeds() {
        List<Address> seeds = cluster.machines().stream()
                .filter(machine -> !gone.containsKey(machine.member.id()))
                .map(machine -> machine.member.address())
                .toList();
        return seeds.size() == 1 ? List.of() : seeds;
    }

    /** Returns the nodes that have left for good. Their processes have ended. */
    public Set<String> gone() {
        if (hasBegun) {
            latest();
        }
        return gone.keySet();
    }

    /**
     * Returns the stopped nodes that a delayed request has admitted again. They had restarted with a new data directory
     * while they joined, so the cluster rightly takes them for new nodes, which have died.
     */
    public List<String> deadJoiners() {
        return latest().members().stream()
                .filter(member -> member.standing() == Standing.JOINED)
                .filter(member -> gone.getOrDefault(member.id(), member.directory()) != member.directory())
                .map(Member::id)
                .toList();
    }

    /** Returns whether a node has left for good, or is dead and was removed. */
    boolean isRemoved(String id) {
        if (!hasBegun) {
            return false;
        }
        Member member = latest().member(id);
        return gone.containsKey(id) || (member != null && hasLeft(member));
    }

    /** A successor whose replacement was aborted before its first start may still join. */
    private static boolean hasLeft(Member member) {
        return member.standing() == Standing.REMOVED && !member.address().equals(ClusterState.NOWHERE);
    }

    /** Returns the latest state that any node uses. */
    public ClusterState latest() {
        ClusterState known = latest;
        for (SimulatedMachine machine : cluster.machines()) {
            NodeCore core = machine.run == null ? null : machine.run.core;
            ClusterState state = core == null ? null : core.membership().state();
            if (state != null && (known == null || state.number() > known.number())) {
                known = state;
            }
        }
        if (known == null) {
            List<Member> first = cluster.machines().stream()
                    .map(machine -> machine.member)
                    .map(one -> new Member(one.id(), one.address(), one.weight(), one.zone(), Standing.JOINED))
                    .toList();
            return ClusterState.first(first, Math.max(SimulatedSettings.PARTITIONS, first.size()), 3);
        }
        if (known != latest) {
            latest = known;
            retire(known);
        }
        return known;
    }

    private void retire(ClusterState state) {
        if (state.phase() != Phase.STABLE) {
            return;
        }
        for (Member member : state.members()) {
            if (hasLeft(member) && gone.putIfAbsent(member.id(), member.directory()) == null) {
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

    /** Returns the owners of a key that readers ask. */
    public List<String> owners(String store, String key, int n) {
        ClusterState state = latest();
        return owners(state.readers(), store, key, n);
    }

    /** Returns whether a node is a current or next owner of a key. */
    public boolean isOwner(String id, StoredKey key) {
        return !hasBegun || isOwner(latest(), id, key);
    }

    /**
     * Returns whether a node is an owner both by the latest state and by that of the node that acts. Its lanes follow a
     * stored state before it reports that state.
     */
    public boolean isOwner(String id, StoredKey key, String actor) {
        NodeCore core = cluster.core(actor);
        byte[] stored = cluster.machine(actor).disk.shown(KeySpace.META, MetaKey.CLUSTER_STATE.bytes());
        return isOwner(id, key)
                && (!hasBegun || stored == null || isOwner(ClusterStateCodec.decode(stored), id, key))
                && (!hasBegun || core == null || isOwner(core.membership().state(), id, key));
    }

    private boolean isOwner(ClusterState state, String id, StoredKey key) {
        Member member = state.member(id);
        int configured = cluster.profile.shape().n();
        return member != null
                && member.standing() != Standing.REMOVED
                && state.ownedBy(id, placement -> n(placement, key.store(), configured))
                        .get(key.partition());
    }

    /** Returns N of a store in a placement. */
    private static int n(Placement placement, String store, int configured) {
        return placement.quorums().stream()
                .filter(quorum -> quorum.store().equals(store))
                .mapToInt(StoreQuorum::n)
                .findFirst()
                .orElse(configured);
    }

    private static List<String> owners(Placement placement, String store, String key, int configured) {
        int n = n(placement, store, configured);
        int partition = StoredKey.of(store, key.getBytes(StandardCharsets.UTF_8), placement.partitions())
                .partition();
        int[] list = placement.preferenceList(partition);
        List<String> owners = new ArrayList<>();
        for (int rank = 0; rank < Math.min(n, list.length); rank++) {
            owners.add(placement.members().get(list[rank]).id());
        }
        return owners;
    }

    /** Returns the given nodes that were owners of a key for the node that read it. */
    public List<String> answered(String coordinator, String name, int n, List<String> nodes) {
        NodeCore core = cluster.core(coordinator);
        return !hasBegun || core == null
                ? nodes
                : owning(core.membership().state().readers(), name, n, nodes).nodes();
    }

    /**
     * Returns the owners that have acknowledged a write to its coordinator. While the key moves, both the current and the
     * next owners must have a quorum, and the group with fewer copies counts.
     */
    public Owning acknowledged(String coordinator, String name, int n, List<String> nodes) {
        NodeCore core = cluster.core(coordinator);
        if (!hasBegun || core == null) {
            return new Owning(nodes, n);
        }
        ClusterState state = core.membership().state();
        Owning least = owning(state.readers(), name, n, nodes);
        Placement others = state.others();
        if (others != null) {
            Owning second = owning(others, name, n, nodes);
            least = second.missing() > least.missing() ? second : least;
        }
        return least;
    }

    /** The owners among some nodes, and the number of all owners. */
    public record Owning(List<String> nodes, int of) {
        int missing() {
            return of - nodes.size();
        }
    }

    private static Owning owning(Placement placement, String name, int n, List<String> nodes) {
        String store = name.substring(0, name.indexOf('/'));
        List<String> owners = owners(placement, store, name.substring(store.length() + 1), n);
        return new Owning(nodes.stream().filter(owners::contains).toList(), owners.size());
    }
}
