package io.dynamo.testkit.internal;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.node.BoundTransport;
import io.dynamo.core.node.NodeCore;
import io.dynamo.spi.Address;
import io.dynamo.spi.Durability;
import io.dynamo.spi.Frame;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Runs nodes with the caller's settings and storage engines in virtual time. The network starts without faults. Unlike
 * {@link VirtualCluster}, this class shortens no intervals, so a test can observe a real engine over simulated weeks.
 *
 * <p>A node's address is {@code virtual:PORT}, and the port identifies the node. Blocking calls advance virtual time.
 *
 * <p>Not thread-safe.
 */
public final class VirtualHosts {
    private static final Duration WAIT_LIMIT = Duration.ofMinutes(30);
    private static final int LANES = 4; // per node

    private final VirtualScheduler scheduler;
    private final VirtualNetwork network;
    private final Map<Integer, VirtualClock> clocks = new TreeMap<>();
    private final Map<Integer, Running> running = new TreeMap<>();
    private int starts;

    private record Running(CompletableFuture<NodeCore> started, VirtualRuntime runtime, Runnable kill) {}

    /** Creates a network without nodes. All random decisions derive from the seed. */
    public VirtualHosts(long seed) {
        scheduler = new VirtualScheduler(seed);
        network = new VirtualNetwork(scheduler, SimulationProfile.calm().network());
        network.stopTracing();
    }

    /**
     * Starts a node. The future completes, as time advances, once the node has joined or bootstrapped its cluster.
     *
     * @param engine its engine, which must complete each write before {@link StorageEngine#write} returns
     */
    public CompletableFuture<DynamoNode> start(DynamoConfig config, int port, StorageEngine engine) {
        Address address = new Address("virtual", port);
        NodeSettings settings =
                SettingsReader.read(config.with("node.address", address)).require(List.of());
        VirtualRuntime runtime = new VirtualRuntime(scheduler, settings.nodeId() + "/" + ++starts, clock(port));
        Transport transport = network.transport(address, runtime);
        NodeCore.Host host =
                new NodeCore.Host(LANES, /* isVirtual= */ true, /* isInProcess= */ false, Durability.BUFFERED);
        CompletableFuture<NodeCore> started =
                NodeCore.start(settings, runtime, engine, new BoundTransport(transport), host);
        running.put(port, new Running(started, runtime, () -> {
            runtime.kill();
            transport.close();
            engine.close();
        }));
        return started.thenApply(core -> new EmbeddedNode(core, () -> {}));
    }

    /** Stops the node on a port cleanly, even if it is still starting, and closes its engine. */
    public void stop(int port) {
        CompletableFuture<NodeCore> started = runningOn(port).started();
        if (started.isDone() && !started.isCompletedExceptionally()) {
            await(await(started).drain(Duration.ofSeconds(1).toNanos()));
        }
        kill(port);
    }

    /** Kills the node on a port without draining it, and closes its engine. */
    public void kill(int port) {
        runningOn(port).kill().run();
        running.remove(port);
    }

    private Running runningOn(int port) {
        return Objects.requireNonNull(running.get(port), "no node runs on this port");
    }

    /** Moves the wall clock of the host on a port forward or back, whether or not its node is running. */
    public void jumpClock(int port, Duration by) {
        clock(port).jump(by.toMillis());
    }

    private VirtualClock clock(int port) {
        return clocks.computeIfAbsent(port, any -> new VirtualClock(0, 0));
    }

    /** Pauses the node on a port, like a suspended machine, while its clocks continue. */
    public void pause(int port, Duration time) {
        runningOn(port).runtime().pauseUntil(scheduler.nowNanos() + time.toNanos());
    }

    /** Changes the delays and losses of {@linkplain Frame frames}, and reconnects all links. */
    public void network(SimulationProfile.Network profile) {
        network.heal();
        network.setProfile(profile);
    }

    /** Registers an observer of every frame that is sent. */
    public void tap(VirtualNetwork.Tap tap) {
        network.tap(tap);
    }

    /** Drops all frames between two ports for a time. */
    public void disconnect(int port, int otherPort, Duration time) {
        network.disconnect(port, otherPort);
        network.disconnect(otherPort, port);
        after(time, () -> {
            network.reconnect(port, otherPort);
            network.reconnect(otherPort, port);
        });
    }

    /** Runs a task when some virtual time has passed. The task itself must not let time pass. */
    public void after(Duration delay, Runnable task) {
        scheduler.at(scheduler.nowNanos() + delay.toNanos(), null, task);
    }

    public VirtualScheduler scheduler() {
        return scheduler;
    }

    public long events() {
        return scheduler.eventCount();
    }

    /** {@return the virtual time since the start} */
    public Duration now() {
        return Duration.ofNanos(scheduler.nowNanos());
    }

    /** Lets virtual time pass until {@link #now} reaches the given time. */
    public void runTo(Duration time) {
        scheduler.runTo(time.toNanos());
    }

    /**
     * Lets virtual time pass until a condition holds.
     *
     * @throws IllegalStateException if it does not hold within half an hour
     */
    public void runUntil(BooleanSupplier condition) {
        if (!scheduler.runTo(scheduler.nowNanos() + WAIT_LIMIT.toNanos(), condition)) {
            throw new IllegalStateException("not done after " + WAIT_LIMIT + " of virtual time");
        }
    }

    /** Lets virtual time pass until an asynchronous call is done, and returns its result. */
    public <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        runUntil(future::isDone);
        return future.getNow(null);
    }
}
