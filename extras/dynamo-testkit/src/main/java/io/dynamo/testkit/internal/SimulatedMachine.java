package io.dynamo.testkit.internal;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.node.BoundTransport;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.runtime.StopReason;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A machine with a disk and clocks, which survive restarts, and the current incarnation of its node. */
public final class SimulatedMachine {

    private static final Duration RESTART = Duration.ofSeconds(1);
    // The backlog that a healthy disk may have.
    private static final long BUSY_NANOS = 50_000_000L;

    public NodeSettings.Member member;
    public final VirtualDisk disk;
    public final VirtualClock clock;
    // Internal errors that the node has reported.
    public final List<String> brokenInvariants = new ArrayList<>();
    public int runs;
    public int wipes;
    public long wipedNanos;
    public int bufferedMost;
    // The node started from an old copy of its disk, and no other member has accepted it yet.
    boolean isOpening;
    // The node starts with storage.accept-snapshot.
    public boolean acceptsSnapshot;

    public @Nullable Run run;

    public SimulatedMachine(NodeSettings.Member member, VirtualDisk disk, VirtualClock clock) {
        this.member = member;
        this.disk = disk;
        this.clock = clock;
    }

    /** One incarnation of a node, from its start to its end. */
    public static final class Run {
        public final VirtualRuntime runtime;
        public final Transport transport;

        public @Nullable NodeCore core;

        public @Nullable EmbeddedNode node;

        public boolean isStopping;

        public Run(VirtualRuntime runtime, Transport transport) {
            this.runtime = runtime;
            this.transport = transport;
        }
    }

    /** Starts a process with a node. */
    public void start(VirtualCluster cluster, SimulationProfile.Shape shape, NodeSettings settings) {
        VirtualRuntime runtime = new VirtualRuntime(cluster.scheduler(), member.id() + "/" + ++runs, clock);
        Run starting = new Run(runtime, cluster.network().transport(member.address(), runtime));
        run = starting;
        BoundTransport endpoint = new BoundTransport(starting.transport);
        runtime.execute(() -> open(cluster, shape, settings, starting, endpoint));
    }

    private void open(
            VirtualCluster cluster,
            SimulationProfile.Shape shape,
            NodeSettings settings,
            Run starting,
            BoundTransport endpoint) {
        CompletableFuture<NodeCore> started;
        try {
            started = NodeCore.start(
                    settings,
                    starting.runtime,
                    VirtualStorageEngine.open(cluster.scheduler(), starting.runtime, disk),
                    endpoint,
                    new NodeCore.Host(shape.lanes(), true, shape.synced() ? Durability.SYNC : Durability.BUFFERED));
        } catch (StorageException e) {
            started = CompletableFuture.failedFuture(e);
        }
        var unused = started.whenComplete((core, failure) -> {
            if (failure == null) {
                starting.core = core;
                starting.node = new EmbeddedNode(core, () -> stopCleanly(starting));
            } else {
                // A disk error at startup ends the process; a supervisor restarts it.
                cluster.crash(member.id());
                cluster.after(RESTART, () -> cluster.restart(member.id()));
            }
        });
    }

    public int port() {
        return member.address().port();
    }

    public @Nullable EmbeddedNode node() {
        return run == null ? null : run.node;
    }

    /**
     * Returns the node as applications get it. A node on an old copy of its disk opens only after another member has
     * accepted it. Other nodes may send it requests before that, which must do no harm.
     */
    public @Nullable EmbeddedNode open(int others) {
        EmbeddedNode node = node();
        if (isOpening && node != null) {
            isOpening = others > 0
                    && node.health().live()
                    && node.health().missing().size() == others;
        }
        return isOpening ? null : node;
    }

    /** Ends a process whose node has drained, unless it has crashed meanwhile. */
    void stopCleanly(@Nullable Run ending) {
        if (run == ending) {
            stop();
            disk.close();
        }
    }

    /** Kills the process, without notice to other nodes. */
    public void stop() {
        Run ending = run;
        if (ending != null) {
            noteBrokenInvariants();
            run = null;
            ending.runtime.die();
            ending.transport.close();
        }
    }

    /** Records internal errors. A node that has one stops serving, and clients see only ordinary refusals. */
    void noteBrokenInvariants() {
        NodeCore core = run == null ? null : run.core;
        bufferedMost = core == null
                ? bufferedMost
                : Math.max(bufferedMost, core.stats().buffer().most());
        String problem = core == null ? "" : core.health().problem();
        if (problem.startsWith(StopReason.BROKEN)) {
            brokenInvariants.add("node " + member.id() + ": " + problem);
        }
    }

    public boolean isStopping() {
        return run != null && run.isStopping;
    }

    boolean isBusy(long nowNanos) {
        return disk.busyUntilNanos() > nowNanos + BUSY_NANOS
                || (run != null && run.runtime.pausedUntilNanos() > nowNanos);
    }

    public boolean isReady() {
        EmbeddedNode node = node();
        return node != null && node.health().ready() && node.health().missing().isEmpty();
    }
}
