package io.dynamo.tests.sim;

import io.dynamo.core.node.NodeCore;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.Step.Fault;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Tracks the faults of a run, to tell which calls could reach every node in time. */
final class Outages {

    /** A read waits 50 ms for a single node that holds a write (ADR 0076). */
    private static final Duration DELAY_MAX = Duration.ofMillis(20);

    // The times in which guarantees.md promises that the nodes notice a change.
    private static final long NETWORK_NANOS = 4_000_000_000L;
    private static final long DISK_NANOS = 15_000_000_000L;

    private final VirtualCluster cluster;
    private final Disks disks;
    private final SimulationProfile profile;
    private long lastEndNanos = Long.MAX_VALUE;

    Outages(VirtualCluster cluster, Disks disks, SimulationProfile profile) {
        this.cluster = cluster;
        this.disks = disks;
        this.profile = profile;
    }

    /** Declares that {@link #began} learns of every fault. Otherwise, no call counts as undisturbed. */
    void expectAllFaults() {
        SimulationProfile.Network network = profile.network();
        SimulationProfile.Disk disk = profile.disk();
        if (network.loss() + network.slow() + network.reportedFailed() == 0
                && disk.slow() + disk.failedWrites() + disk.failedReads() + disk.corruptReads() == 0
                && network.delayMax().plus(disk.delayMax()).compareTo(DELAY_MAX) <= 0) {
            lastEndNanos = 0;
        }
    }

    void began(Fault fault) {
        long endNanos = cluster.scheduler().nowNanos() + fault.lastsNanos();
        long overNanos = switch (fault.kind()) {
            case ISOLATE, HALVES, BRIDGE, MAJORITY_RING, ONE_WAY, PRIMARIES_CUT -> endNanos;
            case SLOW_DISK, FULL_DISK, HUNG_DISK -> endNanos + DISK_NANOS;
            // These go on for an unknown time after their step.
            case JOIN, LEAVE, REMOVE, REPLACE, MOVE, ABORT, QUORUM, SPLIT, OLD_COPY -> Long.MAX_VALUE;
            default -> endNanos + NETWORK_NANOS;
        };
        lastEndNanos = Math.max(lastEndNanos, overNanos);
    }

    /**
     * Observes a call that begins on a node. The result tells whether that node was connected to all members, and no
     * fault has been in effect since. Reads after a loss of data are judged by their quorums alone.
     */
    BooleanSupplier reachesAllNodes(String node) {
        long beganNanos = cluster.scheduler().nowNanos();
        NodeCore core = cluster.core(node);
        boolean isConnected = lastEndNanos < beganNanos
                && core != null
                && core.health().missing().isEmpty();
        return () -> isConnected
                && lastEndNanos < beganNanos
                && disks.lossesSince(0).findAny().isEmpty();
    }

    /** Returns whether no fault has been in effect since a time, or just before, so that no node is suspected. */
    boolean isHealthySince(long nanos) {
        return lastEndNanos == 0 || lastEndNanos < nanos - NETWORK_NANOS;
    }
}
