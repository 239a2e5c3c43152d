package io.dynamo.testkit.internal;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.node.BoundTransport;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.runtime.ReadLatency;
import io.dynamo.core.runtime.StopReason;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A simulated machine that runs one node. Its disk and clocks survive restarts; each start creates a {@link Run}. */
public final class SimulatedMachine {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
    // A disk counts as busy if its queued writes need more than this time to complete.
    private static final long BUSY_NANOS = 50_000_000L;

    public NodeSettings.Member member;
    public final VirtualDisk disk;
    public final VirtualClock clock;
    // Internal errors that the node has reported.
    public final List<String> brokenInvariants = new ArrayList<>();
    public int runs; // the number of starts so far
    // How often the disk has lost synced data (by a wipe, rollback or restore), and the time of the last loss.
    public int wipes;
    public long wipedNanos;
    // The peak size of the node's write buffer over all runs.
    public int writeBufferPeak;
    // The node started from an old copy of its disk, and no other member has accepted it yet.
    boolean isAwaitingAcceptance;
    // Whether the node starts with storage.accept-snapshot, which lets it serve from an outdated copy of its disk.
    public boolean acceptsSnapshot;
    // Whether the node starts again when its current clean shutdown ends.
    boolean restartsAfterStop;
    // Null while the node is down.
    public @Nullable Run run;

    public SimulatedMachine(NodeSettings.Member member, VirtualDisk disk, VirtualClock clock) {
        this.member = member;
        this.disk = disk;
        this.clock = clock;
    }

    /** One process of a node, from its start until it stops or crashes. */
    public static final class Run {
        public final VirtualRuntime runtime;
        public final Transport transport;
        // Both are null until the node has finished starting.
        public @Nullable NodeCore core;
        public @Nullable EmbeddedNode node;
        public boolean isStopping;
        private Runnable endSlowRead = () -> {};

        public Run(VirtualRuntime runtime, Transport transport) {
            this.runtime = runtime;
            this.transport = transport;
        }
    }

    /** Starts a new process, which opens the node asynchronously. */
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
                    new NodeCore.Host(
                            shape.lanes(),
                            true,
                            /* isInProcess= */ false,
                            shape.synced() ? Durability.SYNC : Durability.BUFFERED));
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
                cluster.after(RESTART_DELAY, () -> cluster.restart(member.id()));
            }
        });
    }

    /** Reports a read that does not end to the running node, so that its lanes move to disk threads. */
    VirtualRuntime slowReads() {
        Run current = Objects.requireNonNull(run);
        ReadLatency latency = Objects.requireNonNull(current.core).services().readLatency();
        long startNanos = latency.start();
        current.endSlowRead = () -> latency.end(startNanos);
        return current.runtime;
    }

    void endReadFaults() {
        if (run != null) {
            run.runtime.endReadFaults();
            run.endSlowRead.run();
            run.endSlowRead = () -> {};
        }
    }

    public int port() {
        return member.address().port();
    }

    public @Nullable EmbeddedNode node() {
        return run == null ? null : run.node;
    }

    /**
     * Returns the node if an application could use it, and otherwise null. A node that has started on an old copy of
     * its disk is withheld until it has connected to one of the {@code otherMembers}, which shows that the cluster
     * accepts the copy. A node that has stopped serving is returned too, so that the caller sees its failure.
     */
    public @Nullable EmbeddedNode open(int otherMembers) {
        EmbeddedNode node = node();
        if (isAwaitingAcceptance && node != null) {
            isAwaitingAcceptance = otherMembers > 0
                    && node.health().live()
                    && node.health().missing().size() == otherMembers;
        }
        return isAwaitingAcceptance ? null : node;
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
            recordDiagnostics();
            run = null;
            ending.runtime.kill();
            ending.transport.close();
        }
    }

    /** Records the write buffer's peak size and any internal error. Clients see such an error only as a refusal. */
    void recordDiagnostics() {
        NodeCore core = run == null ? null : run.core;
        writeBufferPeak = core == null
                ? writeBufferPeak
                : Math.max(writeBufferPeak, core.stats().buffer().most());
        if (core != null && core.services().stopReason().kind() == StopReason.Kind.BROKEN) {
            brokenInvariants.add("node " + member.id() + ": " + core.health().problem());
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
