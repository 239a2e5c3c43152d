package io.dynamo.testkit.internal;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.core.config.LoadedConfig;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.embedded.Readiness;
import io.dynamo.core.node.Founders;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.recovery.StaleDiskDetector;
import io.dynamo.core.ring.Zones;
import io.dynamo.spi.Frame;
import io.dynamo.spi.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code SimulatedCluster}, which documents the calls that they share. Adds profiles of faults, and access to the
 * machines for the checkers of this project.
 */
public final class VirtualCluster {

    /** The name of the last-write-wins store, in a cluster with the simulator's own settings. */
    public static final String LWW_STORE = "latest";

    /** The name of the store that keeps siblings, and whose N may change. */
    public static final String SIBLINGS_STORE = "things";

    private static final Logger LOG = LoggerFactory.getLogger(VirtualCluster.class);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);

    final SimulationProfile profile;
    private final @Nullable DynamoConfig config;
    private final VirtualScheduler scheduler;
    private final VirtualNetwork network;
    private final Map<String, SimulatedMachine> machines = new TreeMap<>();
    private final Members memberChanges = new Members(this);
    private BiConsumer<String, WriteBatch> failureTap = (id, batch) -> {};
    private Consumer<WriteBatch> rejectionTap = batch -> {};
    private BiConsumer<String, WriteBatch> tap = (id, batch) -> {};

    /**
     * Creates a cluster with the simulator's own settings. Its nodes connect as soon as time passes. It applies the profile's
     * faults of frames, batches and clocks. Faults of nodes and links, and clients, are up to the caller.
     *
     * @param seed the seed of all random decisions
     */
    public VirtualCluster(long seed, SimulationProfile profile) {
        this(seed, profile, null, false);
    }

    /** With {@code isFoundedBySeeds}, the nodes start on empty disks and take some seconds to found their cluster. */
    public VirtualCluster(
            long seed, SimulationProfile profile, @Nullable DynamoConfig config, boolean isFoundedBySeeds) {
        this(seed, profile, Collections.singletonMap("", profile.shape().nodes()), config, isFoundedBySeeds);
    }

    /** Puts the profile's nodes into zones. */
    public VirtualCluster(
            long seed,
            SimulationProfile profile,
            Map<String, Integer> nodesByZone,
            @Nullable DynamoConfig config,
            boolean isFoundedBySeeds) {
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
        Founders founders = new Founders(members, scheduler.random("founders"));
        for (SimulatedMachine machine : machines.values()) {
            NodeSettings settings = prepareStart(machine);
            if (!isFoundedBySeeds) {
                machine.disk.prepare(founders.firstBatch(settings));
            }
            machine.start(this, profile.shape(), settings);
        }
    }

    public static VirtualCluster start(long seed, int nodes, DynamoConfig config) {
        return start(seed, Collections.singletonMap("", nodes), config);
    }

    public static VirtualCluster start(long seed, Map<String, Integer> nodesByZone, DynamoConfig config) {
        int nodes = SimulatedSettings.members(nodesByZone).size();
        SimulationProfile calm = SimulationProfile.calm().with(new SimulationProfile.Shape(nodes, 1, 1, 1, 4, true, 0));
        VirtualCluster cluster = new VirtualCluster(
                seed, calm, nodesByZone, withEngine(Objects.requireNonNull(config, "config")), false);
        if (!cluster.settle()) {
            throw new IllegalStateException("the nodes are not ready after " + SETTLE_LIMIT + " of virtual time");
        }
        return cluster;
    }

    private static DynamoConfig withEngine(DynamoConfig config) {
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

    /** Returns the settings of a node that is about to start, and erases its data if it has no disk. */
    private NodeSettings prepareStart(SimulatedMachine machine) {
        network.place(machine.port(), machine.member.zone());
        NodeSettings own;
        if (config == null) {
            own = SimulatedSettings.of(machine.member, profile, machine.acceptsSnapshot);
        } else {
            DynamoConfig given = machine.acceptsSnapshot ? config.with("storage.accept-snapshot", true) : config;
            LoadedConfig loaded = SettingsReader.read(given.with("node.id", machine.member.id()));
            own = loaded.require(List.of());
            machine.disk.waitingMax = VirtualStorageEngine.WAITING_MAX;
            if (loaded.storage().name().equals("memory")) {
                machine.disk.wipe();
            }
        }
        return own.with(machine.member, memberChanges.seeds());
    }

    public DynamoNode open(String id) {
        if (node(id) == null) {
            restart(id);
            if (!runUntil(() -> node(id) != null, SETTLE_LIMIT)) {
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
        ids.removeAll(memberChanges.gone());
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
        network.distance(zone, other, roundTrip.toNanos());
    }

    public void isolateZone(String zone) {
        checkZone(zone);
        network.isolateZone(zone);
    }

    /** Returns the joins, departures, and the owners that follow from them. */
    public Members members() {
        return memberChanges;
    }

    public Collection<SimulatedMachine> machines() {
        return machines.values();
    }

    public @Nullable DynamoNode node(String id) {
        return machine(id).open(ids().size() - 1);
    }

    /** Returns the internals of a node for checks; null while it is down. */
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
        NodeSettings.Member member = SimulatedSettings.member(machines.size() + 1, zone);
        // The seeds would refuse the node, and its machine would restart it for ever.
        Zones.joinRefusal(member.id(), zone, zones()).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
        VirtualDisk disk = new VirtualDisk(scheduler, member.id(), profile.disk());
        SimulatedMachine machine = new SimulatedMachine(member, disk, new VirtualClock(0, 0));
        machines.put(member.id(), machine);
        tap(machine);
        memberChanges.begin();
        start(machine);
        return member.id();
    }

    /** Cuts the power of a node, so that its disk loses unsynced data. Does nothing if the node is down. */
    public void crash(String id) {
        SimulatedMachine machine = machine(id);
        if (machine.run != null) {
            machine.stop();
            machine.disk.crash();
        }
    }

    public void wipe(String id) {
        lose(id, VirtualDisk::wipe);
    }

    private void lose(String id, Consumer<VirtualDisk> how) {
        crash(id);
        SimulatedMachine machine = machine(id);
        how.accept(machine.disk);
        machine.wipes++;
        machine.wipedNanos = scheduler.nowNanos();
    }

    /** Cuts the power of a node and returns its disk to the remembered state. */
    public void goBack(String id) {
        lose(id, VirtualDisk::goBack);
    }

    public void snapshotDisk(String id) {
        machine(id).disk.snapshotDisk();
    }

    public void restoreDisk(String id) {
        lose(id, VirtualDisk::restoreDisk);
        machine(id).isOpening = true;
    }

    public void acceptSnapshot(String id, boolean accepts) {
        machine(id).acceptsSnapshot = accepts;
    }

    /** Returns whether a node's process runs, but has stopped serving because its directory has forgotten a purge. */
    public boolean hasRefusedSnapshot(String id) {
        NodeCore core = core(id);
        return core != null && core.services().stopReason().get().equals(StaleDiskDetector.REFUSAL);
    }

    public void stop(String id) {
        SimulatedMachine machine = machine(id);
        SimulatedMachine.Run run = machine.run;
        if (run != null && run.core != null && !run.isStopping) {
            run.isStopping = true;
            var unused = run.core.drain(STOP_LIMIT.toNanos()).whenComplete((done, failure) -> machine.stopCleanly(run));
        }
    }

    public void restart(String id) {
        if (machine(id).run == null && !memberChanges.isRemoved(id)) {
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

    public void clog(String from, String to, Duration duration) {
        network.clog(machine(from).port(), machine(to).port(), scheduler.nowNanos() + duration.toNanos());
    }

    public void slow(String id, int factor) {
        FaultRanges.check("factor", factor, 1, 1_000);
        network.slow(machine(id).port(), factor);
    }

    public void slowDisk(String id, int factor) {
        FaultRanges.check("factor", factor, 1, 1_000);
        machine(id).disk.slow(factor);
    }

    public void fillDisk(String id, boolean isFull) {
        machine(id).disk.full(isFull);
    }

    public void hangDisk(String id, boolean isHung) {
        machine(id).disk.hang(isHung);
    }

    public void after(Duration delay, Runnable task) {
        scheduler.at(scheduler.nowNanos() + delay.toNanos(), null, task);
    }

    public void isolate(String... ids) {
        List<String> group = List.of(ids);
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

    public void heal() {
        SimulationProfile calm = SimulationProfile.calm();
        network.heal();
        network.become(calm.network());
        for (SimulatedMachine machine : machines.values()) {
            machine.disk.become(calm.disk());
            machine.disk.slow(1);
            machine.disk.full(false);
            machine.disk.hang(false);
            if (machine.isStopping()) {
                machine.stopCleanly(machine.run);
            }
        }
        ids().forEach(this::restart);
    }

    public void run(Duration duration) {
        scheduler.runTo(scheduler.nowNanos() + duration.toNanos());
    }

    public boolean runUntil(BooleanSupplier enough, Duration limit) {
        return scheduler.runTo(scheduler.nowNanos() + limit.toNanos(), enough);
    }

    public <T> T await(CompletionStage<T> stage, Duration limit) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!runUntil(future::isDone, limit)) {
            throw new IllegalStateException("not done after " + limit + " of virtual time");
        }
        return VirtualRuntime.resultOf(future);
    }

    public boolean settle() {
        return runUntil(() -> ids().stream().allMatch(id -> machine(id).isReady()), SETTLE_LIMIT);
    }

    public Duration now() {
        return Duration.ofNanos(scheduler.nowNanos());
    }

    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(VirtualClock.WALL_START_MILLIS).plus(now());
    }

    /** Returns the number of events so far. */
    public long events() {
        return scheduler.happened();
    }

    public String traceHash() {
        return network.trace().hex();
    }

    /** Passes to an observer every frame that a node sends from now on. Replaces an earlier observer. */
    public void observeFrames(Consumer<Frame> observer) {
        network.tap((from, to, frame) -> observer.accept(frame));
    }

    /** Returns whether a node is still paused, or a disk still has a backlog. */
    public boolean isAnyBusy() {
        return machines.values().stream().anyMatch(machine -> machine.isBusy(scheduler.nowNanos()));
    }

    /** Observes every batch that a node writes to its disk. */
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
            machine.noteBrokenInvariants();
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
    public boolean isOnOlderDisk(String id) {
        NodeCore core = core(id);
        return machine(id).wipes > 0 && (core == null || core.recovery().isPresent());
    }

    public SimulatedMachine machine(String id) {
        SimulatedMachine machine = machines.get(id);
        if (machine == null) {
            throw new IllegalArgumentException("no node '" + id + "'; known nodes: " + machines.keySet());
        }
        return machine;
    }
}
