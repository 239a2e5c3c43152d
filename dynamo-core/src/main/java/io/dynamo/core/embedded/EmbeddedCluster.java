package io.dynamo.core.embedded;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.Member;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.node.BoundTransport;
import io.dynamo.core.node.InitialMembers;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.storage.CloseShieldStorageEngine;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.transport.InProcessNetwork;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs a whole cluster in one JVM. Its nodes are named a, b, c and so on, and numbered from 0. All transports are bound
 * before the first node starts, so that each node knows the addresses of the others. Thread-safe.
 */
final class EmbeddedCluster implements LocalCluster {

    private static final int NODES_MAX = 26;
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(10);

    private final DynamoConfig config;
    private final UnaryOperator<String> zones;
    private final InProcessNetwork network = new InProcessNetwork();
    private final List<Member> members = new CopyOnWriteArrayList<>();
    // The open engines that this class must close: in-memory engines, which outlive their node so that a restart keeps
    // the data, and the engines of nodes that have not started yet.
    private final Map<String, StorageEngine> ownedEngines = new TreeMap<>();
    private final Map<String, EmbeddedNode> running = new ConcurrentSkipListMap<>();
    private final Set<String> removed = new ConcurrentSkipListSet<>();
    private final List<List<String>> isolatedGroups = new CopyOnWriteArrayList<>();

    private EmbeddedCluster(DynamoConfig config, UnaryOperator<String> zones) {
        this.config = config.with("cluster.seeds", List.of()); // the local nodes are each other's seeds
        this.zones = zones;
    }

    static EmbeddedCluster open(int nodes, DynamoConfig config, UnaryOperator<String> zones) {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException("nodes = " + nodes + "; allowed: 1 to " + NODES_MAX);
        }
        EmbeddedCluster cluster = new EmbeddedCluster(config, zones);
        try {
            cluster.openAll(nodes);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private void openAll(int nodes) {
        List<NodeOpener> openers = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            ids.add(String.valueOf((char) ('a' + i)));
        }
        for (int i = 0; i < nodes; i++) {
            openers.add(NodeOpener.prepare(configOf(ids.get(i), nodes, i), network, nodes));
        }
        List<BoundTransport> endpoints = new ArrayList<>();
        try {
            for (NodeOpener opener : openers) {
                BoundTransport endpoint = bind(opener);
                endpoints.add(endpoint);
                members.add(member(opener, endpoint));
            }
            startAll(openers, endpoints);
        } catch (RuntimeException | Error e) {
            // Includes the transports of nodes that have not been opened yet.
            endpoints.forEach(endpoint -> endpoint.transport().close());
            throw e;
        }
        running.values().forEach(this::awaitReady);
    }

    private BoundTransport bind(NodeOpener opener) {
        String id = opener.settings().nodeId();
        Predicate<Address> reachable = to -> isolatedGroups.isEmpty()
                || members.stream().anyMatch(other -> other.address().equals(to) && areConnected(id, other.id()));
        return opener.bind(transport -> new PartitionedTransport(transport, reachable));
    }

    private boolean areConnected(String id, String other) {
        return isolatedGroups.stream().allMatch(group -> group.contains(id) == group.contains(other));
    }

    @Override
    public void isolate(String... ids) {
        isolatedGroups.add(Stream.of(Objects.requireNonNull(ids, "ids"))
                .map(this::requireKnownId)
                .toList());
    }

    @Override
    public void heal() {
        isolatedGroups.clear();
        for (EmbeddedNode node : running.values()) {
            try {
                Readiness.poll(node, node.runtime(), READY_TIMEOUT, any -> node.isConnectedTo(running.values()));
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted while node " + node.id() + " was reconnecting", e);
            }
        }
    }

    private static Member member(NodeOpener opener, BoundTransport endpoint) {
        Member self = opener.settings().self();
        return new Member(self.id(), endpoint.address(), /* weight= */ 1, self.zone());
    }

    /** Bootstraps a cluster if all directories are empty. Otherwise starts the nodes with data before the others. */
    private void startAll(List<NodeOpener> openers, List<BoundTransport> endpoints) {
        List<NodeOpener> empty = new ArrayList<>();
        for (NodeOpener opener : openers) {
            StorageEngine engine = opener.openEngine();
            ownedEngines.put(opener.settings().nodeId(), engine);
            if (opener.isNew(engine)) {
                empty.add(opener);
            } else {
                checkInitialMembers(start(opener, endpoints.get(openers.indexOf(opener))));
            }
        }
        if (running.isEmpty()) {
            InitialMembers initialMembers = openers.get(0).initialMembers(members);
            openers.forEach(opener -> opener.bootstrap(initialMembers));
        }
        empty.forEach(opener -> start(opener, endpoints.get(openers.indexOf(opener))));
    }

    /**
     * Refuses stored data of a cluster that was created with more nodes than are being opened. The check applies only
     * to state number 0, the initial membership, because nodes may have been added or removed since.
     */
    private void checkInitialMembers(EmbeddedNode node) {
        ClusterState state = node.core().membership().state();
        if (state.number() == 0 && state.currentIds().size() > members.size()) {
            throw new IllegalArgumentException(
                    "nodes = " + members.size() + ", but the data belongs to a cluster of " + state.currentIds()
                            + "; allowed: at least " + state.currentIds().size());
        }
    }

    private EmbeddedNode start(NodeOpener opener, BoundTransport endpoint) {
        String id = opener.settings().nodeId();
        opener.useEngine(() -> storage(id, opener));
        EmbeddedNode node = opener.open(endpoint, withSeeds(opener.settings()));
        running.put(id, node);
        return node;
    }

    /** Returns a node's storage, opening it if necessary. The node is kept from closing an in-memory engine. */
    private StorageEngine storage(String id, NodeOpener opener) {
        StorageEngine engine = Objects.requireNonNullElseGet(ownedEngines.remove(id), opener::openEngine);
        if (!engine.isInMemory()) {
            return engine;
        }
        ownedEngines.put(id, engine);
        return new CloseShieldStorageEngine(engine);
    }

    /** Returns the settings with the address that was bound, and the other nodes as seeds. */
    private NodeSettings withSeeds(NodeSettings settings) {
        Member self = members.get(numberOf(settings.nodeId()));
        List<Address> seeds = members.stream()
                .filter(member -> member != self && !removed.contains(member.id()))
                // Running nodes come first, because a node without data asks its seeds in this order.
                .sorted(Comparator.comparing(member -> !running.containsKey(member.id())))
                .map(Member::address)
                .toList();
        return settings.with(self, seeds);
    }

    private static int numberOf(String id) {
        return id.charAt(0) - 'a';
    }

    /** Returns the configuration of one node: its own id, zone, port and directory, and everything else shared. */
    private DynamoConfig configOf(String id, int nodes, int number) {
        String zone = zones.apply(id);
        DynamoConfig own = (zone.isEmpty() ? config : config.with("node.zone", zone)).with("node.id", id);
        // A node that is already in members is restarting, and keeps its in-process address.
        if (number < members.size() && isInProcess()) {
            own = own.with("node.address", members.get(number).address());
        }
        String port = "transport." + transport() + ".port";
        String path = "storage." + config.storageEngine() + ".path";
        own = isInProcess() || firstPort().isEmpty() ? own : own.with(port, portOf(number), originOf(port));
        // An empty path stays empty, so that the node refuses it.
        String parent = config.get(path).orElse("data");
        return isInMemory()
                ? withMemoryLimit(own, nodes)
                : own.with(path, parent.isBlank() ? parent : parent + "/" + id, originOf(path));
    }

    private String originOf(String name) {
        Setting given = config.settings().get(name);
        return given == null ? PluginConfig.LOCAL_CLUSTER : given.origin();
    }

    /** Divides the default limit of the memory engine among the nodes, because they share one heap. */
    private static DynamoConfig withMemoryLimit(DynamoConfig own, int nodes) {
        String max = "storage.memory.max-bytes";
        return own.get(max).isPresent() ? own : own.with(max, MemoryStorageProvider.defaultBytesMaxPerNode(nodes));
    }

    /** Returns a node's port if it is bound; otherwise the configured port plus its number, or 0 for any free port. */
    private int portOf(int number) {
        if (number < members.size()) {
            return members.get(number).address().port();
        }
        int first = firstPort().orElse(0);
        return first == 0 ? 0 : first + number;
    }

    /** Returns the configured port; empty if it is not a number, which the check of the configuration reports later. */
    private OptionalInt firstPort() {
        String port = "transport." + transport() + ".port";
        try {
            return OptionalInt.of(Integer.parseInt(config.get(port).orElse("0")));
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    private boolean isInMemory() {
        return config.storageEngine().equals("memory");
    }

    private String transport() {
        return config.get("transport.type").orElse(SettingsReader.defaultTransport(config.settings()));
    }

    private boolean isInProcess() {
        return transport().equals("in-process");
    }

    @Override
    public DynamoNode node(String id) {
        Objects.requireNonNull(id, "id");
        String name = requireMemberId(id);
        EmbeddedNode node = running.get(name);
        if (node == null) {
            throw new IllegalStateException("node " + name + " is killed; restart it first");
        }
        return node;
    }

    @Override
    public List<DynamoNode> nodes() {
        return List.copyOf(running.values());
    }

    @Override
    public void kill(String id) {
        Objects.requireNonNull(id, "id");
        EmbeddedNode node = running.get(requireKnownId(id));
        if (node != null) {
            node.kill();
            // Remove it afterwards: on the node's own threads kill() throws, and the node keeps running.
            running.remove(node.id(), node);
        }
    }

    @Override
    public DynamoNode restart(String id) {
        Objects.requireNonNull(id, "id");
        String name = requireMemberId(id);
        if (running.containsKey(name)) {
            throw new IllegalStateException("node " + name + " is running; kill it first");
        }

        NodeOpener opener = NodeOpener.prepare(configOf(name, members.size(), numberOf(name)), network, members.size());
        BoundTransport endpoint = bind(opener);
        members.set(numberOf(name), member(opener, endpoint)); // a transport without a port may have a new address
        EmbeddedNode node = start(opener, endpoint);
        awaitReady(node);
        return node;
    }

    /**
     * Waits until a node is ready, that is, connected to all members and caught up. That is impossible while others are
     * stopped or isolated, so then it waits only until the node can serve, and not at all if it lacks a quorum.
     */
    private void awaitReady(EmbeddedNode node) {
        int memberCount = members.size() - removed.size();
        long reachable = running.keySet().stream()
                .filter(other -> areConnected(node.id(), other))
                .count();
        // missingMax limits the members that may be unconnected. A node that reaches only itself has no limit. Any
        // other must be connected to at least one of the memberCount - 1 others, so memberCount - 2 may be missing.
        int missingMax = reachable == 1 ? Integer.MAX_VALUE : memberCount - 2;
        StoreQuorum quorum = node.core().routing().quorum(""); // the default N, R and W
        boolean cannotServe = reachable < Math.max(quorum.r(), quorum.w());
        Predicate<Health> enough =
                health -> cannotServe || (health.serving() && health.missing().size() <= missingMax);
        Readiness.await(node, node.runtime(), READY_TIMEOUT, reachable == memberCount ? Health::ready : enough);
    }

    private void checkHealed() {
        if (!isolatedGroups.isEmpty()) {
            throw new IllegalStateException(
                    "nodes " + isolatedGroups + " are isolated; call heal() before a membership change");
        }
    }

    private String requireMemberId(String id) {
        String name = requireKnownId(id);
        if (removed.contains(name)) {
            throw new IllegalStateException("node " + name + " was removed; add() starts a new one, with another id");
        }
        return name;
    }

    private String requireKnownId(String id) {
        String name = id.toLowerCase(Locale.ROOT);
        if (members.stream().noneMatch(member -> member.id().equals(name))) {
            throw new IllegalArgumentException("no node '" + id + "'; known nodes: "
                    + members.stream().map(Member::id).toList());
        }
        return name;
    }

    @Override
    public DynamoNode add() {
        checkHealed();
        if (members.size() == NODES_MAX) {
            throw new IllegalStateException("the cluster has had " + NODES_MAX + " nodes; that is the maximum");
        }
        if (running.isEmpty()) {
            throw new IllegalStateException(
                    "all nodes are killed; restart one, so that the new node can join through it");
        }
        int number = members.size();
        String id = String.valueOf((char) ('a' + number));
        NodeOpener opener = NodeOpener.prepare(configOf(id, number + 1, number), network, number + 1);
        BoundTransport endpoint = bind(opener);
        members.add(member(opener, endpoint));
        EmbeddedNode node = start(opener, endpoint);
        Readiness.awaitAllLinks(node, node.runtime(), READY_TIMEOUT);
        return node;
    }

    @Override
    public void remove(String id) {
        checkHealed();
        String name = requireKnownId(Objects.requireNonNull(id, "id"));
        boolean isRunning = running.containsKey(name);
        EmbeddedNode other = running.values().stream()
                .filter(node -> !node.id().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("node " + name + " is the last one"));
        try {
            other.runtime()
                    .await(
                            other.admin()
                                    .change((isRunning ? MembershipChange.leave(name) : MembershipChange.remove(name))
                                            .forced()),
                            CHANGE_TIMEOUT.toNanos());
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while node " + name + " was leaving; it is still leaving", e);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "node " + name + " has not left within " + CHANGE_TIMEOUT + "; it is still leaving", e);
        }
        removed.add(name);
        kill(name);
    }

    @Override
    public void close() {
        // Finish all calls before closing any node, because they need the other nodes for their quorum.
        running.values().forEach(EmbeddedNode::finishCalls);
        running.values().forEach(EmbeddedNode::close);
        running.clear();
        ownedEngines.values().forEach(StorageEngine::close);
    }
}
