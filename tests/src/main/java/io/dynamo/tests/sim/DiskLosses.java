package io.dynamo.tests.sim;

import io.dynamo.core.node.NodeCore;
import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import io.dynamo.tests.check.History;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Replaces disks by empty or older ones, and tracks which nodes have not recovered yet.
 */
final class DiskLosses {

    private static final long SECOND = 1_000_000_000L;
    private static final long LOOK_NANOS = 50_000_000L;

    private final VirtualCluster cluster;
    private final History history;
    private final Disks disks;
    private final BiConsumer<Long, Runnable> after;
    private final boolean isSynced;
    private final boolean cannotBootstrap;
    // Nodes that lost their data and have not reported a complete recovery.
    private final Set<String> lost = new TreeSet<>();
    private final int lostMax;

    DiskLosses(VirtualCluster cluster, InvariantChecker checker, BiConsumer<Long, Runnable> after) {
        SimulationProfile.Shape shape = checker.profile().shape();
        this.cluster = cluster;
        this.history = checker.history;
        this.disks = checker.disks;
        this.after = after;
        this.isSynced = shape.synced();
        this.cannotBootstrap = checker.profile().faults().kinds().stream()
                .anyMatch(kind -> kind == FaultKind.JOIN || kind == FaultKind.REPLACE || kind == FaultKind.LOST_SUFFIX);
        // In most runs, so few nodes are without data at once that every acknowledged write must survive.
        boolean isBounded = cluster.scheduler().random("atlas of disks").happens(0.8);
        this.lostMax = isBounded ? shape.w() - 1 : cluster.ids().size();
    }

    boolean mayLose(String id) {
        return isSynced && lost.size() + (lost.contains(id) ? 0 : 1) <= lostMax && !isLastToKnowTheMembers(id);
    }

    /**
     * Where members change, the seeds of the nodes differ, so they cannot bootstrap a new cluster. A seed whose storage was
     * rolled back refuses to.
     */
    private boolean isLastToKnowTheMembers(String id) {
        return cannotBootstrap
                && cluster.members().latest().voters().stream()
                        .allMatch(voter -> voter.equals(id) || lost.contains(voter));
    }

    /** Destroys a node and its disk for good. */
    void destroy(String id) {
        lost.add(id);
        history.wiped(id, cluster.now().toNanos());
        disks.replacing(id);
        cluster.wipe(id);
        disks.lostData(List.of());
    }

    /** Records that the copies of a dead node were restored. */
    void replaced(String id) {
        lost.remove(id);
        history.restored(id, cluster.now().toNanos());
    }

    void wipe(String id, long lastsNanos) {
        if (mayLose(id)) {
            lose(id, lastsNanos, () -> cluster.wipe(id), this::reportsRecovery);
        }
    }

    /** Makes the disk lose everything that it writes from now until a crash. */
    void loseSuffix(String id, SeededRandom random) {
        VirtualDisk disk = cluster.machine(id).disk;
        disk.markRollbackPoint();
        after.accept(random.between(SECOND / 20, 2 * SECOND), () -> {
            if (mayLose(id) && disk.canRollBack()) {
                lose(id, 0, () -> cluster.rollBackDisk(id), this::reportsRecovery);
            }
        });
    }

    /** Puts a node on its snapshot. If no member is certain to detect that, reads may miss the writes that it lacks. */
    void restoreSnapshot(String id, boolean isDetected) {
        if (!isDetected) {
            history.destroyed(id, cluster.now().toNanos());
        }
        disks.replacing(id);
        cluster.restoreDisk(id);
        recovering(id, this::hasRecovered);
    }

    /** Empties the directory of a node that has refused its snapshot. */
    void startEmpty(String id) {
        lose(id, 0, () -> cluster.wipe(id), this::reportsRecovery);
    }

    /** Returns whether all other nodes have their data and a link to this one, so that they know the state of its disk. */
    boolean areOthersIntact(String id) {
        return lost.isEmpty()
                && mayLose(id)
                && cluster.ids().stream().filter(other -> !other.equals(id)).allMatch(other -> {
                    NodeCore core = cluster.core(other);
                    return core != null && !core.health().missing().contains(id);
                });
    }

    private void lose(String id, long lastsNanos, Runnable how, Predicate<NodeCore> isBack) {
        disks.replacing(id);
        how.run();
        disks.lostData(List.of());
        after.accept(lastsNanos, () -> cluster.restart(id));
        recovering(id, isBack);
    }

    private void recovering(String id, Predicate<NodeCore> isBack) {
        history.wiped(id, cluster.now().toNanos());
        if (lost.add(id)) {
            after.accept(LOOK_NANOS, () -> awaitRecovery(id, isBack));
        }
    }

    /** Waits until the node itself reports its recovery. If it does so too early, the reads show it. */
    private void awaitRecovery(String id, Predicate<NodeCore> isBack) {
        NodeCore core = cluster.core(id);
        if (core != null && isBack.test(core)) {
            lost.remove(id);
            history.restored(id, cluster.now().toNanos());
        } else {
            after.accept(LOOK_NANOS, () -> awaitRecovery(id, isBack));
        }
    }

    private boolean reportsRecovery(NodeCore core) {
        return core.nodeHealth().recoveryProgress().isEmpty();
    }

    /**
     * Returns whether a node has recovered from an old copy. It learns of the old copy from the other nodes, so it must
     * be linked to all of them.
     */
    private boolean hasRecovered(NodeCore core) {
        return reportsRecovery(core) && core.health().missing().isEmpty();
    }
}
