package io.dynamo.testkit.sim;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.core.config.LoadedConfig;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.embedded.Readiness;
import io.dynamo.core.node.NodeCore;
import io.dynamo.spi.Frame;
import io.dynamo.spi.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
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
 * Runs a whole cluster in virtual time, for deterministic tests. Time passes only during blocking calls of its nodes,
 * and in methods that say so. The same seed and the same calls give the same run, byte for byte.
 *
 * <pre>{@code
 * SimulatedCluster cluster = SimulatedCluster.start(42, 3, DynamoConfig.load(Path.of("dynamo.conf")));
 * Shop shop = new Shop(cluster.open("a"));
 * cluster.isolate("b");
 * shop.add("alice", "book");
 * }</pre>
 *
 * <p>Thread: one. Callbacks and scheduled tasks run on it while time passes, so they must not block. Wait for an
 * asynchronous call with {@link #await}: its own {@code join} would wait forever.
 */
public final class SimulatedCluster {

    /** The name of the last-write-wins store, in a cluster with the simulator's own settings. */
    public static final String LWW_STORE = "latest";

    private static final Logger LOG = LoggerFactory.getLogger(SimulatedCluster.class);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);

    private final SimulationProfile profile;
    private final @Nullable DynamoConfig config;
    private final VirtualScheduler scheduler;
    private final VirtualNetwork network;
    private List<NodeSettings.Member> members;
    private final Map<String, SimulatedMachine> machines = new TreeMap<>();
    private final Members memberChanges = new Members(this);
    private BiConsumer<String, WriteBatch> tap = (id, batch) -> {};

    /**
     * Creates a cluster with the simulator's own settings. Its nodes connect as soon as time passes. It applies the profile's
     * faults of frames, batches and clocks. Faults of nodes and links, and clients, are up to the caller.
     * {@link Simulation#run(long, SimulationProfile)} adds faults, clients and checks.
     *
     * @param seed the seed of all random decisions
     */
    public SimulatedCluster(long seed, SimulationProfile profile) {
        this(seed, profile, null);
    }

    private SimulatedCluster(long seed, SimulationProfile profile, @Nullable DynamoConfig config) {
        this.profile = profile;
        this.config = config;
        this.scheduler = new VirtualScheduler(seed);
        this.network = new VirtualNetwork(scheduler, profile.network());
        this.members = SimulatedSettings.members(profile.shape().nodes());
        SeededRandom random = scheduler.random("clocks");
        long skewMillis = profile.clocks().skewMax().toMillis();
        long driftPpm = profile.clocks().driftPpmMax();
        for (NodeSettings.Member member : members) {
            VirtualClock clock =
                    new VirtualClock(random.between(-skewMillis, skewMillis), random.between(-driftPpm, driftPpm));
            VirtualDisk disk = new VirtualDisk(scheduler, member.id(), profile.disk());
            machines.put(member.id(), new SimulatedMachine(member, disk, clock));
        }
        machines.values().forEach(this::start);
    }

    /**
     * Starts a cluster with an application's configuration, and lets time pass until all nodes are ready.
     *
     * <p>Ids, addresses, seeds, zones and weights are the simulator's, and so are the network and the disks. Of the
     * storage settings only one thing counts: a node with the memory engine loses its data when it stops. Without
     * {@code storage.engine} the nodes have disks, as under {@code dynamo serve}, and a warning says so.
     *
     * @param seed the seed of all random decisions
     * @param nodes the number of nodes, 1 to 26; they are named {@code a}, {@code b}, and so on
     * @param config the configuration of one of the application's nodes
     * @throws io.dynamo.api.ConfigException if a setting is wrong
     */
    public static SimulatedCluster start(long seed, int nodes, DynamoConfig config) {
        SimulationProfile calm = SimulationProfile.calm().with(new SimulationProfile.Shape(nodes, 1, 1, 1, 4, true, 0));
        SimulatedCluster cluster =
                new SimulatedCluster(seed, calm, withEngine(Objects.requireNonNull(config, "config")));
        if (!cluster.settle()) {
            throw new IllegalStateException("the nodes are not ready after " + SETTLE_LIMIT + " of virtual time");
        }
        return cluster;
    }

    private static DynamoConfig withEngine(DynamoConfig config) {
        if (config.get("storage.engine").isPresent()) {
            return config;
        }
        LOG.warn(
                "storage.engine is not set: simulating rocksdb, the default of dynamo serve. An embedded node"
                        + " defaults to memory, and loses its data when it stops: set storage.engine = memory to simulate that");
        return config.with("storage.engine", "rocksdb");
    }

    void start(SimulatedMachine machine) {
        NodeSettings own;
        if (config == null) {
            own = SimulatedSettings.of(machine.member.id(), members, profile);
        } else {
            LoadedConfig loaded = SettingsReader.read(config.with("node.id", machine.member.id()));
            own = loaded.require(List.of());
            machine.disk.waitingMax = Integer.MAX_VALUE;
            if (loaded.storage().name().equals("memory")) {
                machine.disk.wipe();
            }
        }
        machine.start(this, profile.shape(), memberChanges.settings(machine, members, own));
    }

    /**
     * Returns a node for an application. If the node is down, this starts it and lets time pass, as {@link
     * DynamoNode#open} would. Do not use the nodes and stores from before a crash.
     *
     * @throws IllegalStateException if the node cannot start
     */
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

    /**
     * Returns the ids of all nodes, running or not, except those that have left the cluster.
     *
     * @return {@code a}, {@code b}, and so on
     */
    public List<String> ids() {
        List<String> ids = new ArrayList<>(machines.keySet());
        ids.removeAll(memberChanges.gone());
        return ids;
    }

    /** Returns the joins, departures, and the owners that follow from them. */
    Members members() {
        return memberChanges;
    }

    Collection<SimulatedMachine> machines() {
        return machines.values();
    }

    /**
     * Returns a node.
     *
     * @return the node; null while it is down or still starting
     */
    public @Nullable DynamoNode node(String id) {
        return machine(id).open(ids().size() - 1);
    }

    /** Returns the internals of a node for checks; null while it is down. */
    @Nullable
    NodeCore core(String id) {
        SimulatedMachine.Run run = machine(id).run;
        return run == null ? null : run.core;
    }

    /**
     * Starts a new node, which joins the cluster.
     *
     * @return its id: the next letter
     */
    public String join() {
        int number = machines.size();
        NodeSettings.Member member = SimulatedSettings.members(number + 1).get(number);
        VirtualDisk disk = new VirtualDisk(scheduler, member.id(), profile.disk());
        SimulatedMachine machine = new SimulatedMachine(member, disk, new VirtualClock(0, 0));
        machine.hasJoined = true;
        machines.put(member.id(), machine);
        tap(machine);
        memberChanges.begin();
        start(machine);
        return member.id();
    }

    /** Sets the members that nodes are configured with, from their next start. */
    void configure(List<String> ids) {
        members = SimulatedSettings.members(machines.size());
        members.removeIf(one -> !ids.contains(one.id()));
    }

    /** Cuts the power of a node, so that its disk loses unsynced data. Does nothing if the node is down. */
    public void crash(String id) {
        SimulatedMachine machine = machine(id);
        if (machine.run != null) {
            machine.stop();
            machine.disk.crash();
        }
    }

    /** Cuts the power of a node and empties its disk. The node may already be down, and stays down. */
    public void wipe(String id) {
        lose(id, VirtualDisk::wipe);
        machine(id).showsOlder = false;
    }

    private void lose(String id, Consumer<VirtualDisk> how) {
        crash(id);
        SimulatedMachine machine = machine(id);
        how.accept(machine.disk);
        machine.wipes++;
        machine.wipedNanos = scheduler.nowNanos();
    }

    /** Cuts the power of a node and returns its disk to the remembered state. */
    void goBack(String id) {
        lose(id, VirtualDisk::goBack);
        machine(id).showsOlder = true;
    }

    /** Copies the synced data of a node's disk, for {@link #putBackCopy}. */
    public void keepCopy(String id) {
        machine(id).disk.keepCopy();
    }

    /**
     * Cuts the power of a node and replaces its disk by the older copy, if there is one. The storage engine cannot
     * detect this. The node may already be down, and stays down.
     */
    public void putBackCopy(String id) {
        lose(id, VirtualDisk::putBackCopy);
        machine(id).isOpening = true;
        machine(id).showsOlder = true;
    }

    /** Stops a node cleanly: pending requests end first. Does nothing if the node is down or still starting. */
    public void stop(String id) {
        SimulatedMachine machine = machine(id);
        SimulatedMachine.Run run = machine.run;
        if (run != null && run.core != null && !run.isStopping) {
            run.isStopping = true;
            var unused = run.core.drain(STOP_LIMIT.toNanos()).whenComplete((done, failure) -> machine.stopCleanly(run));
        }
    }

    /** Starts a node with its current disk. Does nothing if the node is running, or was removed from the cluster. */
    public void restart(String id) {
        if (machine(id).run == null && !memberChanges.isRemoved(id)) {
            start(machine(id));
        }
    }

    /** Pauses a node, like a long garbage collection, while its clocks continue. Does nothing if the node is down. */
    public void pause(String id, Duration duration) {
        SimulatedMachine.Run run = machine(id).run;
        if (run != null) {
            run.runtime.pauseUntil(scheduler.nowNanos() + duration.toNanos());
        }
    }

    /**
     * Changes the wall clock of a node.
     *
     * @param by the change; negative for back
     */
    public void jumpClock(String id, Duration by) {
        machine(id).clock.jump(by.toMillis());
    }

    /** Cuts a link in one direction: all frames are lost. */
    public void cut(String from, String to) {
        network.cut(machine(from).port(), machine(to).port());
    }

    /** Restores a link after {@link #cut}. */
    public void mend(String from, String to) {
        network.mend(machine(from).port(), machine(to).port());
    }

    /** Clogs a link in one direction: frames are delayed and then arrive all at once. */
    public void clog(String from, String to, Duration duration) {
        network.clog(machine(from).port(), machine(to).port(), scheduler.nowNanos() + duration.toNanos());
    }

    /**
     * Slows down all frames to and from a node.
     *
     * @param factor the factor for each delay; 1 is normal
     */
    public void slow(String id, int factor) {
        FaultRanges.check("factor", factor, 1, 1_000);
        network.slow(machine(id).port(), factor);
    }

    /**
     * Slows down the disk of a node.
     *
     * @param factor the factor for each write; 1 is normal
     */
    public void slowDisk(String id, int factor) {
        FaultRanges.check("factor", factor, 1, 1_000);
        machine(id).disk.slow(factor);
    }

    /** Fills the disk of a node or frees it. A full disk refuses every write. */
    public void fillDisk(String id, boolean isFull) {
        machine(id).disk.full(isFull);
    }

    /**
     * Schedules a task, such as the next request of a service under test.
     *
     * @param task the task, which runs during {@link #run}, {@link #runUntil} or {@link #await}
     */
    public void after(Duration delay, Runnable task) {
        scheduler.at(scheduler.nowNanos() + delay.toNanos(), null, task);
    }

    /** Cuts all links between a node and the others. */
    public void isolate(String id) {
        for (String other : machines.keySet()) {
            if (!other.equals(id)) {
                cut(id, other);
                cut(other, id);
            }
        }
    }

    /** Restores all links: none is cut, clogged or slow any more. */
    public void mendLinks() {
        network.heal();
    }

    /**
     * Ends all faults. Links and disks work normally, whatever the profile says, and stopped nodes start. Past faults
     * keep their effect: a pause lasts until its end, clocks stay wrong, and delayed frames arrive late.
     */
    public void heal() {
        SimulationProfile calm = SimulationProfile.calm();
        network.heal();
        network.become(calm.network());
        for (SimulatedMachine machine : machines.values()) {
            machine.disk.become(calm.disk());
            machine.disk.slow(1);
            machine.disk.full(false);
            if (machine.isStopping()) {
                machine.stopCleanly(machine.run);
            }
        }
        ids().forEach(this::restart);
    }

    /** Lets virtual time pass. */
    public void run(Duration duration) {
        scheduler.runTo(scheduler.nowNanos() + duration.toNanos());
    }

    /**
     * Lets virtual time pass until a condition holds.
     *
     * @param limit the maximum time to pass
     */
    public boolean runUntil(BooleanSupplier enough, Duration limit) {
        return scheduler.runTo(scheduler.nowNanos() + limit.toNanos(), enough);
    }

    /**
     * Lets virtual time pass until an asynchronous call is done.
     *
     * @param stage the result of the call
     * @param limit the maximum time to pass
     * @throws RuntimeException the failure of the call
     * @throws IllegalStateException if the call is not done within the limit
     */
    public <T> T await(CompletionStage<T> stage, Duration limit) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!runUntil(future::isDone, limit)) {
            throw new IllegalStateException("not done after " + limit + " of virtual time");
        }
        return VirtualRuntime.resultOf(future);
    }

    /**
     * Lets virtual time pass until all nodes are ready.
     *
     * @return false if they are not ready after 30 s
     */
    public boolean settle() {
        return runUntil(() -> ids().stream().allMatch(id -> machine(id).isReady()), SETTLE_LIMIT);
    }

    /**
     * Returns the virtual time.
     *
     * @return the time since the cluster was created
     */
    public Duration now() {
        return Duration.ofNanos(scheduler.nowNanos());
    }

    /** Returns a clock for the application. It shows the wall time of a node whose clock is right, and begins in 2020. */
    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(VirtualClock.WALL_START_MILLIS).plus(now());
    }

    /** Returns the number of events so far. */
    public long events() {
        return scheduler.happened();
    }

    /**
     * Returns a digest of all frames delivered so far, to compare runs.
     *
     * @return SHA-256 over time, sequence number, sender, receiver and bytes of each frame
     */
    public String traceHash() {
        return network.trace().hex();
    }

    /** Passes to an observer every frame that a node sends from now on. Replaces an earlier observer. */
    public void observeFrames(Consumer<Frame> observer) {
        network.tap((from, to, frame) -> observer.accept(frame));
    }

    /** Returns whether a node is still paused, or a disk still has a backlog. */
    boolean isAnyBusy() {
        return machines.values().stream().anyMatch(machine -> machine.isBusy(scheduler.nowNanos()));
    }

    /** Observes every batch that a node writes to its disk. */
    void tapDisks(BiConsumer<String, WriteBatch> observer) {
        tap = observer;
        machines.values().forEach(this::tap);
    }

    private void tap(SimulatedMachine machine) {
        machine.disk.tap(batch -> tap.accept(machine.member.id(), batch));
    }

    /** Returns the internal errors that nodes have reported. */
    List<String> brokenInvariants() {
        List<String> all = new ArrayList<>();
        for (SimulatedMachine machine : machines.values()) {
            machine.noteBrokenInvariants();
            all.addAll(machine.brokenInvariants);
        }
        return all;
    }

    VirtualScheduler scheduler() {
        return scheduler;
    }

    VirtualNetwork network() {
        return network;
    }

    /** Returns whether a node is recovering from an empty or old disk. */
    boolean isOnOlderDisk(String id) {
        NodeCore core = core(id);
        return machine(id).wipes > 0 && (core == null || core.view().recovery().isPresent());
    }

    SimulatedMachine machine(String id) {
        SimulatedMachine machine = machines.get(id);
        if (machine == null) {
            throw new IllegalArgumentException("no node '" + id + "'; known nodes: " + machines.keySet());
        }
        return machine;
    }
}
