package io.dynamo.examples.dashboard;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.WatchedKeys;
import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.examples.dashboard.control.DemoCluster;
import io.dynamo.examples.dashboard.control.DemoNode;
import io.dynamo.examples.dashboard.control.Regions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A cluster of nodes in this process, whose links and disks can fail. */
final class InProcessCluster implements DemoCluster {

    private static final String PATH = "storage.rocksdb.path";

    /** Short enough for a user to wait for it. */
    static final String ANTI_ENTROPY_INTERVAL = "10s";

    private final LocalCluster cluster;
    private final ClusterFaults faults;
    private final String storage;
    private final Regions regions;
    private final Optional<Path> temporary;
    private final Set<String> ids = new ConcurrentSkipListSet<>();
    private final AtomicInteger started = new AtomicInteger();
    private final List<Consumer<NodeEvent>> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, EventSubscription> subscriptions = new ConcurrentHashMap<>();
    private final WatchedKeys watched = new WatchedKeys();
    private final Set<String> leaving = ConcurrentHashMap.newKeySet();

    private InProcessCluster(
            LocalCluster cluster, ClusterFaults faults, String storage, Regions regions, Optional<Path> temporary) {
        this.cluster = cluster;
        this.faults = faults;
        this.storage = storage;
        this.regions = regions;
        this.temporary = temporary;
        cluster.nodes().forEach(this::begin);
    }

    /**
     * Opens a cluster. RocksDB uses a temporary directory, unless the configuration names a path.
     *
     * @param storage the storage engine, unless the configuration names one
     */
    static InProcessCluster open(int nodes, String storage, DynamoConfig config) {
        ClusterFaults faults = new ClusterFaults();
        try {
            String engine = config.get("storage.engine").orElse(storage);
            boolean isTemporary = engine.equals("rocksdb") && config.get(PATH).isEmpty();
            Optional<Path> temporary = isTemporary ? Optional.of(Directories.createTemporary()) : Optional.empty();
            DynamoConfig placed = temporary.map(path -> config.with(PATH, path)).orElse(config);
            Regions regions = Regions.of(config);
            DynamoConfig shared = withFaults(withStorage(nodes, withSloppyReads(placed), engine), faults);
            LocalCluster cluster = DynamoNode.local(nodes, shared, regions::zoneOf);
            return new InProcessCluster(cluster, faults, engine, regions, temporary);
        } catch (RuntimeException e) {
            faults.close();
            throw e;
        }
    }

    /** The demo shows the paper, in which fallback nodes alone can answer a read. The library's default refuses that. */
    static DynamoConfig withSloppyReads(DynamoConfig config) {
        return config.with("quorum.pr", config.get("quorum.pr").orElse("0"));
    }

    private static DynamoConfig withStorage(int nodes, DynamoConfig config, String engine) {
        String limit = "storage.memory.max-bytes";
        DynamoConfig chosen = config.with("storage.engine", engine);
        boolean needsLimit = engine.equals("memory") && config.get(limit).isEmpty();
        return needsLimit ? chosen.with(limit, MemoryStorageProvider.defaultBytesMaxPerNode(nodes)) : chosen;
    }

    private static DynamoConfig withFaults(DynamoConfig config, ClusterFaults faults) {
        String type = config.get("transport.type").orElse("in-process");
        String prefix = "transport." + FaultyTransportProvider.NAME + ".";
        String interval = "anti-entropy.interval";
        return SlowStorageProvider.around(config, faults)
                .with(interval, config.get(interval).orElse(ANTI_ENTROPY_INTERVAL))
                .with("transport.type", FaultyTransportProvider.NAME)
                .with(prefix + "faults", faults.name())
                .with(prefix + "inner", type.equals("in-process") ? FaultyTransportProvider.MEMORY : type);
    }

    private void begin(DynamoNode node) {
        subscribe(node);
        ids.add(node.id());
        started.incrementAndGet();
    }

    private void subscribe(DynamoNode node) {
        EventSubscription subscription =
                EventSubscription.open(node, event -> listeners.forEach(listener -> listener.accept(event)));
        subscriptions.put(node.id(), subscription);
        watched.all().forEach(key -> subscription.watch(EmbeddedAccess.STORE, key));
    }

    @Override
    public Description description() {
        return new Description("in-process", storage, true);
    }

    @Override
    public List<String> ids() {
        return List.copyOf(ids);
    }

    @Override
    public Set<String> leaving() {
        return leaving;
    }

    @Override
    public Optional<DemoNode> node(String id) {
        return cluster.nodes().stream()
                .filter(node -> node.id().equals(id) && !faults.isPaused(id))
                .findFirst()
                .map(node -> new EmbeddedAccess(node));
    }

    @Override
    public synchronized void kill(String id) {
        cluster.kill(id);
        faults.drop(id);
        subscriptions.remove(id);
    }

    /** Holds the node's messages. The node keeps running, but to its peers it looks paused. */
    @Override
    public synchronized void pause(String id) {
        if (node(id).isPresent()) {
            faults.pause(id);
        }
    }

    @Override
    public boolean isPaused(String id) {
        return faults.isPaused(id);
    }

    @Override
    public synchronized void revive(String id) {
        faults.resume(id);
        if (node(id).isEmpty()) {
            subscribe(cluster.restart(id));
        }
    }

    @Override
    public Optional<String> nextId() {
        return NodeIds.ofNumber(started.get());
    }

    @Override
    public void add() {
        begin(cluster.add());
    }

    @Override
    public synchronized void end(String id) {
        ids.remove(id);
        // Closing lets the requests that entered through this node finish.
        cluster.nodes().stream().filter(node -> node.id().equals(id)).forEach(DynamoNode::close);
        kill(id);
        faults.forget(id);
        temporary.ifPresent(directory -> Directories.delete(directory.resolve(id)));
    }

    @Override
    public Regions regions() {
        return regions;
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
        String store = EmbeddedAccess.STORE;
        watched.add(
                key,
                added -> subscriptions.values().forEach(subscription -> subscription.watch(store, added)),
                gone -> subscriptions.values().forEach(subscription -> subscription.unwatch(store, gone)));
    }

    @Override
    public void close() {
        cluster.close();
        temporary.ifPresent(Directories::delete);
        faults.close();
    }
}
