package io.dynamo.tests.sim;

import io.dynamo.core.ring.ClusterState;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Takes snapshots of any subset of the nodes, restores them later, and answers each refusal as docs/recovering.md tells an
 * operator to. No other fault may need an operator (OPERATOR).
 */
final class Snapshots {

    private static final long SECOND = 1_000_000_000L;
    private static final Duration REACTION = Duration.ofMillis(500);

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final DiskLosses losses;
    private final BiConsumer<Long, Runnable> after;
    // What the operator will do if a node refuses its directory.
    private final Map<String, Runnable> remedies = new TreeMap<>();

    Snapshots(VirtualCluster cluster, InvariantChecker checker, DiskLosses losses, BiConsumer<Long, Runnable> after) {
        this.cluster = cluster;
        this.checker = checker;
        this.losses = losses;
        this.after = after;
        cluster.after(REACTION, this::answerRefusals);
    }

    /** Takes the snapshots, together or one after the other, and restores them after {@code lastsNanos}. */
    void take(SeededRandom random, long lastsNanos) {
        List<String> ids = new ArrayList<>(cluster.ids());
        int count = List.of(1, 1 + random.below(ids.size()), ids.size()).get(random.below(3));
        while (ids.size() > count) {
            ids.remove(random.below(ids.size()));
        }
        long spreadNanos = count == 1 || random.happens(0.3) ? 0 : lastsNanos;
        ids.forEach(id -> after.accept(random.between(0, spreadNanos), () -> cluster.snapshotDisk(id)));
        ClusterState members = cluster.members().latest();
        after.accept(lastsNanos, () -> restore(ids, members, random));
    }

    private void restore(List<String> ids, ClusterState before, SeededRandom random) {
        ids.removeIf(
                id -> !cluster.ids().contains(id) || !cluster.machine(id).disk.hasOlderSnapshot());
        ClusterState now = cluster.members().latest();
        // A majority that forgets a membership change undoes it. The documented procedure rules that out.
        while (now.number() != before.number()
                && 2 * ids.size()
                        >= Math.min(before.voters().size(), now.voters().size())) {
            ids.remove(random.below(ids.size()));
        }
        if (ids.isEmpty()) {
            return;
        }
        checker.occurred(Feature.SNAPSHOTS);
        boolean startsEmpty = ids.size() == 1 && losses.areOthersIntact(ids.get(0)) && random.happens(0.7);
        boolean acceptsAtOnce = !startsEmpty && random.happens(0.5);
        note(ids + " restart on snapshots" + (startsEmpty ? "" : ", which the operator accepts"));
        for (String id : ids) {
            cluster.acceptSnapshot(id, acceptsAtOnce);
            remedies.put(id, startsEmpty ? () -> losses.startEmpty(id) : () -> cluster.acceptSnapshot(id, true));
            losses.restoreSnapshot(id, startsEmpty);
            after.accept(random.between(0, 2 * SECOND), () -> cluster.restart(id));
        }
        checker.disks.lostData(startsEmpty ? List.of() : ids);
    }

    /** Continues after the faults, because a node refuses only when it reaches a member that knows better. */
    private void answerRefusals() {
        for (String id : cluster.ids()) {
            if (cluster.hasRefusedSnapshot(id)) {
                Runnable remedy = remedies.remove(id);
                if (remedy == null) {
                    checker.violated("OPERATOR node " + id + " refuses its data directory at "
                            + cluster.now().toMillis() + " ms, which is not a snapshot");
                    return;
                }
                note(id + " has refused its snapshot");
                cluster.machine(id).disk.syncAll();
                cluster.crash(id);
                remedy.run();
                cluster.restart(id);
            }
        }
        cluster.after(REACTION, this::answerRefusals);
    }

    private void note(String what) {
        checker.history.happened(cluster.now().toNanos(), "-- " + what);
    }
}
