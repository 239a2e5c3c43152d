package io.dynamo.examples.dashboard;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.WatchedKeys;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.examples.dashboard.control.DemoCluster;
import io.dynamo.examples.dashboard.control.DemoNode;
import io.dynamo.examples.dashboard.control.Regions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A cluster whose nodes are child processes, with RocksDB and gRPC. */
final class ProcessCluster implements DemoCluster {

    /** Below the ephemeral ports, so that no outgoing connection takes the port of a killed node. */
    private static final int PORT_MIN = 20_000;

    private static final int PORT_MAX = 32_000;

    /** Long enough for the first request to a cold JVM. */
    private static final String REQUEST_TIMEOUT = "3s";

    private final DynamoConfig config;
    private final Path directory;
    private final List<String> firstIds;
    /** Includes the nodes that have left. */
    private final Map<String, Integer> ports = new ConcurrentSkipListMap<>();

    private final ClusterFaults faults = new ClusterFaults();
    private final List<Consumer<NodeEvent>> listeners = new CopyOnWriteArrayList<>();
    private final WatchedKeys watched = new WatchedKeys();
    private final Set<String> leaving = ConcurrentHashMap.newKeySet();
    private final Map<String, NodeProcess> processes = new ConcurrentSkipListMap<>();
    private volatile String joining = "";

    private ProcessCluster(DynamoConfig config, Path directory, List<String> ids) {
        this.config = config;
        this.directory = directory;
        this.firstIds = ids;
        ids.forEach(id -> ports.put(id, freePort()));
        faults.onChange(() -> broadcast(node -> node.faults(faults.all())));
    }

    /** Starts a cluster with its data in a temporary directory. */
    static ProcessCluster open(int nodes, DynamoConfig config) {
        List<String> ids = IntStream.range(0, nodes)
                .mapToObj(number -> NodeIds.ofNumber(number).orElseThrow())
                .toList();
        ProcessCluster cluster = new ProcessCluster(shared(config), Directories.createTemporary(), ids);
        try {
            ids.forEach(id -> cluster.start(id, cluster.config));
            ids.forEach(cluster::awaitOpen);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private int freePort() {
        return new Random()
                .ints(PORT_MIN, PORT_MAX)
                .filter(port -> !ports.containsValue(port) && isFree(port))
                .findFirst()
                .orElseThrow();
    }

    private static DynamoConfig shared(DynamoConfig config) {
        String interval = "anti-entropy.interval";
        String timeout = "request.timeout";
        return InProcessCluster.withSloppyReads(config)
                .with("storage.engine", "rocksdb")
                .with("transport.type", FaultyTransportProvider.NAME)
                .with("transport." + FaultyTransportProvider.NAME + ".inner", "grpc")
                .with(interval, config.get(interval).orElse(InProcessCluster.ANTI_ENTROPY_INTERVAL))
                .with(timeout, config.get(timeout).orElse(REQUEST_TIMEOUT));
    }

    /** The first nodes found the cluster together. A later node asks all that are there. */
    private DynamoConfig withSeeds(DynamoConfig all, String id) {
        var seeds = firstIds.contains(id) ? firstIds : ids();
        return all.with(
                "cluster.seeds",
                seeds.stream().map(seed -> "127.0.0.1:" + port(seed)).toList());
    }

    private int port(String id) {
        return Objects.requireNonNull(ports.get(id), id);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private void start(String id, DynamoConfig shared) {
        String zone = regions().zoneOf(id);
        DynamoConfig own = withSeeds(zone.isEmpty() ? shared : shared.with("node.zone", zone), id)
                .with("node.id", id)
                .with("transport." + FaultyTransportProvider.NAME + ".port", port(id))
                .with("storage.rocksdb.path", directory.resolve(id));
        Map<String, String> settings = new TreeMap<>();
        own.settings().forEach((name, setting) -> settings.put(name, setting.text()));
        processes.put(
                id,
                NodeProcess.start(
                        id, settings, directory, event -> listeners.forEach(listener -> listener.accept(event))));
    }

    private void awaitOpen(String id) {
        NodeProcess node = process(id);
        node.awaitOpen();
        bringUpToDate(node);
    }

    private NodeProcess process(String id) {
        return Objects.requireNonNull(processes.get(id), id);
    }

    /** Sends a node the settings that it has missed. */
    private void bringUpToDate(NodeProcess node) {
        ports.forEach(node.control()::listens);
        node.control().faults(faults.all());
        watched.all().forEach(node.control()::watch);
    }

    /** Sends a setting to all running nodes. A node that goes down meanwhile gets it when it returns. */
    private void broadcast(Consumer<NodeControl> setting) {
        for (String id : ids()) {
            try {
                running(id).ifPresent(node -> setting.accept(node.control()));
            } catch (ProblemException e) {
                if (serves(id)) {
                    throw e;
                }
            }
        }
    }

    private Optional<NodeProcess> running(String id) {
        return Optional.ofNullable(processes.get(id)).filter(NodeProcess::isRunning);
    }

    @Override
    public Description description() {
        return new Description("processes", "rocksdb", true);
    }

    @Override
    public List<String> ids() {
        return processes.keySet().stream().filter(id -> !id.equals(joining)).toList();
    }

    @Override
    public Set<String> leaving() {
        return leaving;
    }

    @Override
    public Optional<DemoNode> node(String id) {
        return running(id).map(NodeProcess::access);
    }

    @Override
    public synchronized void kill(String id) {
        process(id).kill();
    }

    @Override
    public synchronized void pause(String id) {
        if (node(id).isPresent()) {
            process(id).pause();
        }
    }

    @Override
    public boolean isPaused(String id) {
        return Optional.ofNullable(processes.get(id)).map(NodeProcess::isPaused).orElse(false);
    }

    @Override
    public synchronized void revive(String id) {
        NodeProcess node = process(id);
        if (node.isAlive()) {
            node.resume();
            bringUpToDate(node);
        } else {
            // If all nodes are down, there is no peer to wait for.
            start(id, serving().isEmpty() ? config.with("cluster.ready-timeout", "1ms") : config);
            awaitOpen(id);
        }
    }

    @Override
    public Optional<String> nextId() {
        return NodeIds.ofNumber(ports.size());
    }

    @Override
    public void add() {
        String id = nextId().orElseThrow();
        joining = id;
        try {
            ports.put(id, freePort());
            start(id, config);
            awaitOpen(id);
            broadcast(node -> node.listens(id, port(id)));
        } finally {
            joining = "";
        }
    }

    @Override
    public synchronized void end(String id) {
        process(id).kill();
        processes.remove(id);
        faults.forget(id);
        Directories.delete(directory.resolve(id));
    }

    @Override
    public Regions regions() {
        return Regions.of(config);
    }

    @Override
    public ClusterFaults faults() {
        return faults;
    }

    @Override
    public void listen(Consumer<NodeEvent> listener) {
        listeners.add(listener);
    }

    @Override
    public void watch(String key) {
        watched.add(key, added -> broadcast(node -> node.watch(added)), gone -> broadcast(node -> node.unwatch(gone)));
    }

    @Override
    public synchronized void close() {
        processes.values().forEach(NodeProcess::kill);
        Directories.delete(directory);
        faults.close();
    }
}
