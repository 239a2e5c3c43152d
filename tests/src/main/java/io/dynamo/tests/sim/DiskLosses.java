package io.dynamo.tests.sim;

import io.dynamo.core.node.NodeCore;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import io.dynamo.tests.check.History;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Replaces disks by empty ones or by old copies. Used only where nodes sync every write, because a node cannot detect
 * that a crash took a part of its data.
 */
final class DiskLosses {

    private static final long SECOND = 1_000_000_000L;
    private static final long LOOK_NANOS = 50_000_000L;
    // The other nodes may not have received the heartbeats of this last period.
    private static final long UNHEARD_NANOS = 2 * SECOND;
    private static final long RESTORE_NANOS_MAX = SECOND / 2;

    private final VirtualCluster cluster;
    private final History history;
    private final BiConsumer<Long, Runnable> after;
    private final boolean isSynced;
    // Nodes that lost their data and have not reported a complete recovery.
    private final Set<String> lost = new TreeSet<>();
    private final int lostMax;
    // Nodes with a copy of their disk. A second restored copy might be too recent to be detected.
    private final Set<String> copied = new TreeSet<>();

    DiskLosses(
            VirtualCluster cluster, History history, SimulationProfile.Shape shape, BiConsumer<Long, Runnable> after) {
        this.cluster = cluster;
        this.history = history;
        this.after = after;
        this.isSynced = shape.synced();
        // In most runs, so few nodes are without data at once that every acknowledged write must survive.
        boolean isBounded = cluster.scheduler().random("atlas of disks").happens(0.8);
        this.lostMax = isBounded ? shape.w() - 1 : cluster.ids().size();
    }

    boolean mayLose(String id) {
        return isSynced && lost.size() + (lost.contains(id) ? 0 : 1) <= lostMax;
    }

    /** Records that a node has lost its disk for good. */
    void died(String id) {
        lost.add(id);
        history.wiped(id, cluster.now().toNanos());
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
        disk.remember();
        after.accept(random.between(SECOND / 20, 2 * SECOND), () -> {
            if (mayLose(id) && disk.isLaterThanRemembered()) {
                lose(id, 0, () -> cluster.goBack(id), this::reportsRecovery);
            }
        });
    }

    /** Copies the disk now, and restores the copy later. */
    void keepCopy(String id, SeededRandom random, long lastsNanos) {
        if (!copied.add(id)) {
            return;
        }
        VirtualDisk disk = cluster.machine(id).disk;
        cluster.keepCopy(id);
        after.accept(random.between(UNHEARD_NANOS, 30 * SECOND), () -> {
            if (isSynced && disk.hasOlderCopy() && isKnownToAll(id)) {
                after.accept(UNHEARD_NANOS, () -> {
                    cluster.crash(id);
                    after.accept(Math.min(lastsNanos, RESTORE_NANOS_MAX), () -> restoreCopy(id, disk));
                });
            } else {
                copied.remove(id);
            }
        });
    }

    private void restoreCopy(String id, VirtualDisk disk) {
        copied.remove(id);
        if (disk.hasOlderCopy() && mayLose(id) && isKnownToAll(id)) {
            lose(id, 0, () -> cluster.putBackCopy(id), this::hasRecovered);
        } else {
            cluster.restart(id);
        }
    }

    /**
     * Returns whether all nodes are linked to this one. A node that was cut off or restarted has not heard the latest
     * state of its disk, and cannot detect the old copy. That case is documented and not checked.
     */
    private boolean isKnownToAll(String id) {
        return cluster.ids().stream().filter(other -> !other.equals(id)).allMatch(other -> {
            NodeCore core = cluster.core(other);
            return core != null && !core.health().missing().contains(id);
        });
    }

    private void lose(String id, long lastsNanos, Runnable how, Predicate<NodeCore> isBack) {
        boolean isOneMore = lost.add(id);
        history.wiped(id, cluster.now().toNanos());
        how.run();
        after.accept(lastsNanos, () -> cluster.restart(id));
        if (isOneMore) {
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
        return core.recovery().isEmpty();
    }

    /**
     * Returns whether a node has recovered from an old copy. It learns of the old copy from the other nodes, so it must
     * be linked to all of them.
     */
    private boolean hasRecovered(NodeCore core) {
        return reportsRecovery(core) && core.health().missing().isEmpty();
    }
}
