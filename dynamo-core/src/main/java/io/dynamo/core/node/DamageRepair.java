package io.dynamo.core.node;

import io.dynamo.core.membership.MembershipService;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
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
 * Reports damaged storage, and repairs it where that is safe: rebuilds the engine from what is readable, and recovers
 * the rest from the other owners (ADR 0040). The node is not ready meanwhile.
 *
 * <p>Confined to the control lane, except {@link #problem}.
 */
final class DamageRepair {

    private static final Logger LOG = LoggerFactory.getLogger(DamageRepair.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeServices services;
    private final MembershipService membership;
    private final NodeLanes lanes;
    // Damage reports that have not been handled yet. The rebuilt engine may report damage before the repair has ended.
    private final Queue<StorageException> found = new ConcurrentLinkedQueue<>();
    private volatile String remedy = "";
    private volatile BooleanSupplier isClosed = () -> false;

    DamageRepair(NodeServices services, MembershipService membership, NodeLanes lanes) {
        this.services = services;
        this.membership = membership;
        this.lanes = lanes;
    }

    void start(BooleanSupplier closed) {
        isClosed = closed;
        services.engine().onDamage(damage -> {
            found.add(damage);
            services.control().execute(this::begin);
        });
    }

    /** Returns what is damaged and what happens next; empty if nothing is. */
    String problem() {
        StorageException damage = found.peek();
        return damage == null ? "" : "its storage is damaged (" + damage.getMessage() + ")" + remedy;
    }

    private void begin() {
        if (remedy.isEmpty() && !found.isEmpty()) {
            rebuildWhenSafe();
        }
    }

    private void rebuildWhenSafe() {
        String obstacle = obstacle();
        if (!obstacle.isEmpty()) {
            report(obstacle);
            services.control().schedule(CHECK_NANOS, this::rebuildWhenSafe);
            return;
        }
        report("it keeps what is readable, and copies the rest from the other replicas; check the disk");
        BitSet incomplete = new BitSet();
        services.engine()
                .rebuild(
                        sink -> salvage(sink, incomplete),
                        failure -> lanes.reload(() -> services.control().execute(() -> rebuilt(incomplete, failure))));
    }

    /** Returns why damaged records must not be dropped now; empty if they may. */
    private String obstacle() {
        if (membership.state().currentIds().size() == 1 || membership.routing().replicasMin() == 1) {
            return "some of its data has no other copy, so it cannot repair itself:"
                    + " restore the data directory from a backup";
        }
        // Recovery would wait for the missing member, and reject reads of whole partitions. But a change, such as
        // the removal of that member, waits for the repair.
        boolean waits = membership.state().phase() == ClusterState.Phase.STABLE
                && !membership.peers().stream().allMatch(Peer::isLinked);
        return waits ? "it repairs itself as soon as all members are connected" : "";
    }

    /** Runs on the engine's thread. */
    private void salvage(StorageEngine.Sink sink, BitSet incomplete) {
        incomplete.or(Salvage.copy(services.engine(), services.partitions(), sink));
        incomplete.and(services.ownedIn(membership.state()));
        if (!incomplete.isEmpty()) {
            services.recovery().markDamagedAndPause(incomplete, sink);
        }
    }

    private void rebuilt(BitSet incomplete, @Nullable StorageException failure) {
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
            report("the repair failed (" + failure.getMessage()
                    + "), and is tried again every minute; if it keeps failing, " + NodeCore.REPLACE_DIRECTORY);
            services.control().schedule(RETRY_NANOS, this::rebuildWhenSafe);
        }
    }

    /** Until then, the writes that the rebuild has refused would make the node look dead. */
    private void endWhenWritable() {
        if (services.incarnations().current() == null && found.size() == 1) {
            services.control().schedule(CHECK_NANOS, this::endWhenWritable);
        } else {
            found.remove();
            remedy = "";
            begin();
        }
    }

    private void report(String next) {
        if (!remedy.equals("; " + next) && !isClosed.getAsBoolean()) {
            remedy = "; " + next;
            LOG.error("node {}: {}", services.id(), problem());
        }
    }
}
