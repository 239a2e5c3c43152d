package io.dynamo.testkit.internal;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.core.config.LoadedConfig;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.embedded.Readiness;
import io.dynamo.core.node.InitialMembers;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.Zones;
import io.dynamo.core.runtime.StopReason;
import io.dynamo.spi.Frame;
import io.dynamo.spi.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs real nodes on {@link SimulatedMachine}s, which share one {@link VirtualScheduler} and {@link VirtualNetwork}.
 *
 * <p>This is the implementation of the public {@code SimulatedCluster}; see that class for the methods without a
 * comment. The additional methods let this project's own tests inject more faults and inspect the machines. Virtual
 * time passes only while a method such as {@link #run} executes the scheduled events, on the calling thread.
 */
public final class VirtualCluster {

    /** The name of the last-write-wins store, in a cluster with the simulator's own settings. */
    public static final String LWW_STORE = "latest";

    /** The name of the store that keeps siblings. Some simulations change its N while they run. */
    public static final String SIBLINGS_STORE = "things";

    private static final Logger LOG = LoggerFactory.getLogger(VirtualCluster.class);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);

    final SimulationProfile profile;
    // The application's configuration; null if the nodes use SimulatedSettings.
    private final @Nullable DynamoConfig config;
    private final VirtualScheduler scheduler;
    private final VirtualNetwork network;
    private final Map<String, SimulatedMachine> machines = new TreeMap<>();
    private final Members membership = new Members(this);
    // A tap is a callback through which a test observes the batches of all disks. The string is the node id.
    private BiConsumer<String, WriteBatch> failureTap = (id, batch) -> {};
    private Consumer<WriteBatch> rejectionTap = batch -> {};
    private BiConsumer<String, WriteBatch> tap = (id, batch) -> {};

    /**
     * Creates a cluster with the simulator's own settings. Its nodes connect as soon as time advances. The cluster
     * applies the profile's network, disk and clock errors. The caller must run the profile's faults and workload.
     *
     * @param seed the seed of all random decisions
     */
    public VirtualCluster(long seed, SimulationProfile profile) {
        this(seed, profile, /* config= */ null, /* isBootstrappedBySeeds= */ false);
    }

    /**
     * Creates a cluster without zones. With {@code isBootstrappedBySeeds}, the nodes start on empty disks and take some
     * seconds to bootstrap the cluster. Otherwise the initial cluster state is written to their disks beforehand.
     */
    public VirtualCluster(
            long seed, SimulationProfile profile, @Nullable DynamoConfig config, boolean isBootstrappedBySeeds) {
        this(seed, profile, Collections.singletonMap("", profile.shape().nodes()), config, isBootstrappedBySeeds);
    }

    /** Creates a cluster with the given number of nodes in each zone. The zone {@code ""} means no zone. */
    public VirtualCluster(
            long seed,
            SimulationProfile profile,
            Map<String, Integer> nodesByZone,
            @Nullable DynamoConfig config,
            boolean isBootstrappedBySeeds) {
        this.profile = profile;
        this.config = config;
        this.scheduler = new VirtualScheduler(seed);
        this.network = new VirtualNetwork(scheduler, profile.network());
        List<NodeSettings.Member> members = SimulatedSettings.members(nodesByZone);
        SeededRandom random = scheduler.random("clocks");
        long skewMillis = profile.clocks().skewMax().toMillis();
        long driftPpm = profile.clocks().driftPpmMax();
        for (NodeSettings.Member member : members) {
            VirtualClock clock =
                    new VirtualClock(random.between(-skewMillis, skewMillis), random.between(-driftPpm, driftPpm));
            VirtualDisk disk = new VirtualDisk(scheduler, member.id(), profile.disk());
            machines.put(member.id(), new SimulatedMachine(member, disk, clock));
        }
        InitialMembers initialMembers = new InitialMembers(members, scheduler.random("founders"));
        for (SimulatedMachine machine : machines.values()) {
            NodeSettings settings = prepareStart(machine);
            if (!isBootstrappedBySeeds) {
                machine.disk.writeInitialBatch(initialMembers.firstBatch(settings));
            }
            machine.start(this, profile.shape(), settings);
        }
    }

    public static VirtualCluster start(long seed, int nodes, DynamoConfig config) {
        return start(seed, Collections.singletonMap("", nodes), config);
    }

    public static VirtualCluster start(long seed, Map<String, Integer> nodesByZone, DynamoConfig config) {
        int nodes = SimulatedSettings.members(nodesByZone).size();
        // No faults, and 4 lanes per node. N, R and W are placeholders: the config sets them.
        SimulationProfile calm = SimulationProfile.calm().with(new SimulationProfile.Shape(nodes, 1, 1, 1, 4, true, 0));
        VirtualCluster cluster = new VirtualCluster(
                seed, calm, nodesByZone, withDefaultEngine(Objects.requireNonNull(config, "config")), false);
        if (!cluster.settle()) {
            throw new IllegalStateException("the nodes are not ready after " + SETTLE_LIMIT + " of virtual time");
        }
        return cluster;
    }

    private static DynamoConfig withDefaultEngine(DynamoConfig config) {
        if (config.get("storage.engine").isPresent() || config.storageEngine().equals("rocksdb")) {
            return config;
        }
        LOG.warn(
                "storage.engine is not set: simulating rocksdb, the default of dynamo serve. An embedded node"
                        + " defaults to memory, and loses its data when it stops: set storage.engine = memory to simulate that");
        return config.with("storage.engine", "rocksdb");
    }

    public void start(SimulatedMachine machine) {
        machine.start(this, profile.shape(), prepareStart(machine));
    }

    /** Returns the settings of a node that is about to start, and erases its data if it uses the memory engine. */
    private NodeSettings prepareStart(SimulatedMachine machine) {
        network.setZone(machine.port(), machine.member.zone());
        NodeSettings settings;
        if (config == null) {
            settings = SimulatedSettings.of(machine.member, profile, machine.acceptsSnapshot);
        } else {
            DynamoConfig effective = machine.acceptsSnapshot ? config.with("storage.accept-snapshot", true) : config;
            LoadedConfig loaded = SettingsReader.read(effective.with("node.id", machine.member.id()));
            settings = loaded.require(List.of());
            machine.disk.queueCapacity = VirtualStorageEngine.QUEUE_CAPACITY;
            machine.disk.isInMemory = loaded.storage().name().equals("memory");
            if (machine.disk.isInMemory) {
                machine.disk.wipe();
            }
        }
        return settings.with(machine.member, membership.seeds());
    }

    /** Returns a node. If it is down or still starting, first starts it and advances time until it is open. */
    public DynamoNode open(String id) {
        if (!isRunning(id)) {
            if (membership.isRemoved(machine(id).member.id())) {
                throw new IllegalStateException("node " + id + " was removed; join() starts a new one");
            }
            boot(id);
            if (!runUntil(() -> isRunning(id), SETTLE_LIMIT)) {
                throw new IllegalStateException(
                        "node " + id + " is not open after " + SETTLE_LIMIT + " of virtual time");
            }
            EmbeddedNode node = Objects.requireNonNull(machine(id).node());
            Readiness.await(
                    node,
                    node.core().runtime(),
                    node.core().settings().cluster().readyTimeout(),
                    ids().size() - 1);
        }
        return Objects.requireNonNull(node(id));
    }

    public List<String> ids() {
        List<String> ids = new ArrayList<>(machines.keySet());
        ids.removeAll(membership.departed());
        return ids;
    }

    public List<String> ids(String zone) {
        checkZone(zone);
        return ids().stream()
                .filter(id -> machine(id).member.zone().equals(zone))
                .toList();
    }

    public List<String> zones() {
        return machines.values().stream()
                .map(machine -> machine.member.zone())
                .distinct()
                .toList();
    }

    private void checkZone(String zone) {
        if (!zones().contains(zone)) {
            throw new IllegalArgumentException("no zone '" + zone + "'; known zones: " + zones());
        }
    }

    public void distance(String zone, String other, Duration roundTrip) {
        checkZone(zone);
        checkZone(other);
        FaultRanges.checkOrder("roundTrip", roundTrip, "a minute", Duration.ofMinutes(1));
        network.setRoundTrip(zone, other, roundTrip.toNanos());
    }

    public void isolateZone(String zone) {
        checkZone(zone);
        network.isolateZone(zone);
    }

    public Members members() {
        return membership;
    }

    public Collection<SimulatedMachine> machines() {
        return machines.values();
    }

    public boolean isRunning(String id) {
        return node(id) != null && !machine(id).isStopping();
    }

    /** Returns a node, even while it is stopping; null while it is down or still starting. */
    public @Nullable DynamoNode node(String id) {
        return machine(id).open(ids().size() - 1);
    }

    /** Returns the internals of a node for checks; null while it is down or still starting. */
    public @Nullable NodeCore core(String id) {
        SimulatedMachine.Run run = machine(id).run;
        return run == null ? null : run.core;
    }

    public String join() {
        if (!zones().equals(List.of(""))) {
            throw new IllegalStateException("the nodes are in the zones " + zones() + ": use join(zone)");
        }
        return join("");
    }

    public String join(String zone) {
        if (machines.size() == 1 && machine("a").disk.isInMemory) {
            throw new IllegalStateException("no node can join a single in-memory node: start with at least two");
        }
        NodeSettings.Member member = SimulatedSettings.member(machines.size() + 1, zone);
        // Fail here if the zone is not allowed: the seeds would refuse the node, and it would restart endlessly.
        Zones.joinRefusal(member.id(), zone, zones()).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
        VirtualDisk disk = new VirtualDisk(scheduler, member.id(), profile.disk());
        SimulatedMachine machine = new SimulatedMachine(member, disk, new VirtualClock(0, 0));
        machines.put(member.id(), machine);
        tap(machine);
        membership.enableChanges();
        start(machine);
        return member.id();
    }

    /** Simulates a power failure, so that the node's disk loses unsynced data. Does nothing if the node is down. */
    public void crash(String id) {
        SimulatedMachine machine = machine(id);
        if (machine.run != null) {
            machine.stop();
            machine.disk.crash();
        }
    }

    public void wipe(String id) {
        crashAndLoseData(id, VirtualDisk::wipe);
    }

    private void crashAndLoseData(String id, Consumer<VirtualDisk> damage) {
        crash(id);
        SimulatedMachine machine = machine(id);
        damage.accept(machine.disk);
        machine.wipes++;
        machine.wipedNanos = scheduler.nowNanos();
    }

    /** Crashes a node and rolls its disk back to the point marked by {@link VirtualDisk#markRollbackPoint}. */
    public void rollBackDisk(String id) {
        crashAndLoseData(id, VirtualDisk::rollBack);
    }

    public void snapshotDisk(String id) {
        machine(id).disk.snapshotDisk();
    }

    /** Crashes a node and replaces its disk with the copy that {@link #snapshotDisk} has made. */
    public void restoreDisk(String id) {
        crashAndLoseData(id, VirtualDisk::restoreDisk);
        machine(id).isAwaitingAcceptance = true;
    }

    public void acceptSnapshot(String id, boolean accepts) {
        machine(id).acceptsSnapshot = accepts;
    }

    /** Returns whether a node refuses to serve because its restored disk may hold keys whose tombstones are gone. */
    public boolean hasRefusedSnapshot(String id) {
        NodeCore core = core(id);
        return core != null && core.services().stopReason().kind() == StopReason.Kind.STALE_SNAPSHOT;
    }

    /** Begins a clean shutdown: the node finishes its work as time advances, and then its process ends. */
    public void stop(String id) {
        SimulatedMachine machine = machine(id);
        SimulatedMachine.Run run = machine.run;
        machine.restartsAfterStop = false;
        if (run != null && run.core != null && !run.isStopping) {
            run.isStopping = true;
            var unused = run.core.drain(STOP_LIMIT.toNanos()).whenComplete((done, failure) -> {
                machine.stopCleanly(run);
                if (machine.restartsAfterStop) {
                    restart(id);
                }
            });
        }
    }

    public void boot(String id) {
        machine(id).restartsAfterStop = true;
        restart(id);
    }

    /** Starts a process, unless the node still has one or was removed. Does not advance time. */
    public void restart(String id) {
        if (machine(id).run == null && !membership.isRemoved(machine(id).member.id())) {
            start(machine(id));
        }
    }

    public void pause(String id, Duration duration) {
        SimulatedMachine.Run run = machine(id).run;
        if (run != null) {
            run.runtime.pauseUntil(scheduler.nowNanos() + duration.toNanos());
        }
    }

    public void jumpClock(String id, Duration by) {
        machine(id).clock.jump(by.toMillis());
    }

    public void disconnect(String from, String to) {
        network.disconnect(machine(from).port(), machine(to).port());
    }

    public void reconnect(String from, String to) {
        network.reconnect(machine(from).port(), machine(to).port());
    }

    /** Holds back all messages from one node to another for a time, and then delivers them at once. */
    public void clog(String from, String to, Duration duration) {
        network.clog(machine(from).port(), machine(to).port(), scheduler.nowNanos() + duration.toNanos());
    }

    public void slow(String id, int factor) {
        FaultRanges.check("factor", factor, 1, 1_000);
        network.setDelayFactor(machine(id).port(), factor);
    }

    public void slowDisk(String id, int factor) {
        FaultRanges.check("factor", factor, 1, 1_000);
        machine(id).disk.setDelayFactor(factor);
    }

    public void fillDisk(String id, boolean isFull) {
        machine(id).disk.setFull(isFull);
    }

    public void hangDisk(String id, boolean isHung) {
        machine(id).disk.setHung(isHung);
    }

    /** Makes one read of a node hang until {@link #heal}, which blocks one of its lanes. */
    public void hangRead(String id) {
        machine(id).slowReads().hangDiskTasks(1);
    }

    /** Makes all reads and writes of a node hang until {@link #heal}. */
    public void stallDisk(String id) {
        hangDisk(id, true);
        machine(id).slowReads().hangDiskTasks(Integer.MAX_VALUE);
    }

    /** Makes the lanes of a node wait for the disk before each drain, until {@link #heal}. */
    public void lagLanes(String id, Duration lag) {
        machine(id).slowReads().setDiskThreadLag(lag.toNanos());
    }

    /** Limits the bandwidth of a node's network connection in each direction, until {@link #heal}. */
    public void limitBandwidth(String id, long bytesPerSecond) {
        network.limitBandwidth(machine(id).port(), bytesPerSecond);
    }

    public void after(Duration delay, Runnable task) {
        scheduler.at(scheduler.nowNanos() + delay.toNanos(), null, task);
    }

    public void isolate(String... ids) {
        List<String> group = Stream.of(ids).map(id -> machine(id).member.id()).toList();
        for (String other : machines.keySet()) {
            if (!group.contains(other)) {
                group.forEach(id -> disconnect(id, other));
                group.forEach(id -> disconnect(other, id));
            }
        }
    }

    public void reconnectAll() {
        network.heal();
    }

    /** Advances time until the running nodes are connected to each other. A scheduled task does not wait. */
    public void awaitConnections(Duration limit) {
        if (!scheduler.isInEvent()) {
            runUntil(() -> nodes().stream().allMatch(node -> node.isConnectedTo(nodes())), limit);
        }
    }

    private List<EmbeddedNode> nodes() {
        return machines().stream()
                .flatMap(machine -> Stream.ofNullable(machine.node()))
                .toList();
    }

    /** Ends all network and disk faults, and restarts the nodes that are down or stopping. */
    public void heal() {
        SimulationProfile calm = SimulationProfile.calm();
        network.heal();
        network.setProfile(calm.network());
        for (SimulatedMachine machine : machines.values()) {
            machine.disk.setProfile(calm.disk());
            machine.disk.setDelayFactor(1);
            machine.disk.setFull(false);
            machine.disk.setHung(false);
            machine.disk.setUnreadable(false);
            machine.endReadFaults();
            if (machine.isStopping()) {
                machine.stopCleanly(machine.run);
            }
        }
        ids().forEach(this::restart);
    }

    public void run(Duration duration) {
        scheduler.runTo(scheduler.nowNanos() + duration.toNanos());
    }

    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        return scheduler.runTo(scheduler.nowNanos() + limit.toNanos(), condition);
    }

    public <T> T await(CompletionStage<T> stage, Duration limit) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!runUntil(future::isDone, limit)) {
            throw new IllegalStateException("not done after " + limit + " of virtual time");
        }
        return VirtualRuntime.resultOf(future);
    }

    /** Advances time until all nodes are ready and connected; returns false if that takes too long. */
    public boolean settle() {
        return runUntil(() -> ids().stream().allMatch(id -> machine(id).isReady()), SETTLE_LIMIT);
    }

    public Duration now() {
        return Duration.ofNanos(scheduler.nowNanos());
    }

    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(VirtualClock.WALL_START_MILLIS).plus(now());
    }

    public long events() {
        return scheduler.eventCount();
    }

    public String traceHash() {
        return network.trace().hex();
    }

    /** Passes to an observer every {@link Frame} sent from now on. Replaces an earlier observer. */
    public void observeFrames(Consumer<Frame> observer) {
        network.tap((from, to, frame) -> observer.accept(frame));
    }

    /** Returns whether a node is still paused, or a disk still has a backlog. */
    public boolean isAnyBusy() {
        return machines.values().stream().anyMatch(machine -> machine.isBusy(scheduler.nowNanos()));
    }

    /** Observes every batch that a node queues for writing to its disk. */
    public void tapDisks(BiConsumer<String, WriteBatch> observer) {
        tap = observer;
        machines.values().forEach(this::tap);
    }

    /** Observes every batch that a disk fails to write after it was queued. */
    public void tapDiskFailures(BiConsumer<String, WriteBatch> observer) {
        failureTap = observer;
    }

    /** Observes every batch that a disk rejects because its queue is full. */
    public void tapDiskRejections(Consumer<WriteBatch> observer) {
        rejectionTap = observer;
    }

    private void tap(SimulatedMachine machine) {
        machine.disk.tapRejections(batch -> rejectionTap.accept(batch));
        machine.disk.tapFailures(batch -> failureTap.accept(machine.member.id(), batch));
        machine.disk.tap(batch -> tap.accept(machine.member.id(), batch));
    }

    /** Returns the internal errors that nodes have reported. */
    public List<String> brokenInvariants() {
        List<String> all = new ArrayList<>();
        for (SimulatedMachine machine : machines.values()) {
            machine.recordDiagnostics();
            all.addAll(machine.brokenInvariants);
        }
        return all;
    }

    public VirtualScheduler scheduler() {
        return scheduler;
    }

    public VirtualNetwork network() {
        return network;
    }

    /** Returns whether a node is recovering from an empty or old disk. */
    public boolean isRecoveringFromDiskLoss(String id) {
        NodeCore core = core(id);
        return machine(id).wipes > 0
                && (core == null || core.nodeHealth().recoveryProgress().isPresent());
    }

    public SimulatedMachine machine(String id) {
        SimulatedMachine machine = machines.get(id.toLowerCase(Locale.ROOT));
        if (machine == null) {
            throw new IllegalArgumentException("no node '" + id + "'; known nodes: " + machines.keySet());
        }
        return machine;
    }
}
