package io.dynamo.core.node;

import io.dynamo.core.membership.MembershipService;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports damaged storage and repairs it (ADR 0040). The node is not ready meanwhile. The repair waits until it is safe
 * to drop the damaged records, rebuilds the engine from what is readable, and then starts recovery, which copies the
 * rest from the other replicas. A failed rebuild is retried every minute.
 *
 * <p>Except for {@link #problem}, it runs on the control {@link Lane}.
 */
final class DamageRepair {

    private static final Logger LOG = LoggerFactory.getLogger(DamageRepair.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeServices services;
    private final MembershipService membership;
    private final NodeLanes lanes;
    // Damage reports that have not been handled yet. The rebuilt engine may report damage before the repair has ended.
    private final Queue<StorageException> pendingDamage = new ConcurrentLinkedQueue<>();
    private volatile String remedy = ""; // the next step, for the log; empty if no repair is in progress
    private volatile BooleanSupplier isClosed = () -> false;

    DamageRepair(NodeServices services, MembershipService membership, NodeLanes lanes) {
        this.services = services;
        this.membership = membership;
        this.lanes = lanes;
    }

    void start(BooleanSupplier closed) {
        isClosed = closed;
        services.engine().onDamage(damage -> {
            pendingDamage.add(damage);
            services.control().execute(this::startRepairIfIdle);
        });
    }

    /** Returns what is damaged and what happens next; empty if nothing is. */
    String problem() {
        StorageException damage = pendingDamage.peek();
        return damage == null ? "" : "its storage is damaged (" + damage.getMessage() + ")" + remedy;
    }

    private void startRepairIfIdle() {
        if (remedy.isEmpty() && !pendingDamage.isEmpty()) {
            rebuildWhenSafe();
        }
    }

    private void rebuildWhenSafe() {
        String obstacle = repairObstacle();
        if (!obstacle.isEmpty()) {
            reportNextStep(obstacle);
            services.control().schedule(CHECK_NANOS, this::rebuildWhenSafe);
            return;
        }
        reportNextStep("it keeps what is readable, and copies the rest from the other replicas; check the disk");
        BitSet incomplete = new BitSet();
        services.engine()
                .rebuild(
                        sink -> salvage(sink, incomplete),
                        failure ->
                                lanes.reload(() -> services.control().execute(() -> onRebuilt(incomplete, failure))));
    }

    /** Returns why damaged records must not be dropped now; empty if they may. */
    private String repairObstacle() {
        if (membership.state().currentIds().size() == 1 || membership.routing().replicasMin() == 1) {
            return "some of its data has no other copy, so it cannot repair itself:"
                    + " restore the data directory from a backup";
        }
        // Recovery needs the other replicas, and rejects reads of whole partitions until it is done. So wait until all
        // members are connected, except during a membership change, which itself waits for the repair.
        boolean mustWait = membership.state().phase() == ClusterState.Phase.STABLE
                && !membership.peers().stream().allMatch(Peer::isLinked);
        return mustWait ? "it repairs itself as soon as all members are connected" : "";
    }

    /**
     * Copies the readable data, and adds the owned partitions with losses to {@code incomplete}. The engine calls it.
     */
    private void salvage(StorageEngine.Sink sink, BitSet incomplete) {
        incomplete.or(Salvage.copy(services.engine(), services.indexes(), services.partitions(), sink));
        incomplete.and(services.ownedIn(membership.state()));
        if (!incomplete.isEmpty()) {
            services.recovery().markDamagedAndPause(incomplete, sink);
        }
    }

    private void onRebuilt(BitSet incomplete, @Nullable StorageException failure) {
        if (!incomplete.isEmpty()) {
            services.recovery().resume();
        }
        if (failure == null) {
            LOG.info(
                    "node {}: its storage is rebuilt; {} partitions are recovered from their other replicas",
                    services.id(),
                    incomplete.cardinality());
            endWhenWritable();
        } else {
            reportNextStep("the repair failed (" + failure.getMessage()
                    + "), and is tried again every minute; if it keeps failing, " + NodeCore.REPLACE_DIRECTORY);
            services.control().schedule(RETRY_NANOS, this::rebuildWhenSafe);
        }
    }

    /**
     * Ends the repair once writes succeed again, so that writes refused during it are not reported as a new failure.
     */
    private void endWhenWritable() {
        // There is no current incarnation while writes fail. Do not wait if more damage has been reported meanwhile.
        if (services.incarnations().current() == null && pendingDamage.size() == 1) {
            services.control().schedule(CHECK_NANOS, this::endWhenWritable);
        } else {
            pendingDamage.remove();
            remedy = "";
            startRepairIfIdle();
        }
    }

    private void reportNextStep(String nextStep) {
        if (!remedy.equals("; " + nextStep) && !isClosed.getAsBoolean()) {
            remedy = "; " + nextStep;
            LOG.error("node {}: {}", services.id(), problem());
        }
    }
}
