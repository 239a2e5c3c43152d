package io.dynamo.tests.sim;

import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Checks that anti-entropy alone makes the replicas equal (I4, Dynamo §4.7). After that, one more pass of comparisons
 * must find no difference.
 */
final class AntiEntropyChecker {

    /** Twice the intervals of anti-entropy and of hinted handoff, and a reserve. */
    private static final Duration HEALING = Duration.ofSeconds(150);

    private static final int PASSES_WHILE_PURGING = 6;
    private static final Duration PASS = Duration.ofSeconds(30);

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Plan plan;

    AntiEntropyChecker(VirtualCluster cluster, InvariantChecker checker, Plan plan) {
        this.cluster = cluster;
        this.checker = checker;
        this.plan = plan;
    }

    /**
     * Runs the check.
     *
     * @param healedNanos the time when the faults had ended and the clients were done
     */
    void judge(long healedNanos) {
        if (plan.profile().bounds().repairEvery().isZero()) {
            return;
        }
        Duration since = Duration.ofNanos(cluster.scheduler().nowNanos() - healedNanos);
        cluster.runUntil(() -> differing(cluster, plan).isEmpty(), HEALING.minus(since));
        differing(cluster, plan)
                .forEach(key ->
                        checker.violated("I4 " + key + ": its owners' disks differ " + HEALING + " after the faults"));
        if (differing(cluster, plan).isEmpty()) {
            nextPassRepairsNothing();
        }
    }

    /** Returns the keys whose records differ between the disks of their owners. */
    static List<String> differing(VirtualCluster cluster, Plan plan) {
        return differing(cluster, plan, set -> set);
    }

    /** Returns the keys of which some part of the records differs. */
    static List<String> differing(VirtualCluster cluster, Plan plan, UnaryOperator<VersionSet> part) {
        List<String> differing = new ArrayList<>();
        for (String key : Simulation.keys(plan)) {
            String store = key.substring(0, key.indexOf('/'));
            List<String> owners = cluster.members()
                    .owners(
                            store,
                            key.substring(store.length() + 1),
                            plan.profile().shape().n());
            long different = owners.stream()
                    .map(owner -> part.apply(onDisk(cluster, plan, owner, key)).encoded())
                    .map(ByteBuffer::wrap)
                    .distinct()
                    .count();
            if (different > 1) {
                differing.add(key);
            }
        }
        return differing;
    }

    private void nextPassRepairsNothing() {
        // A purge in progress has reached only some of the replicas; allow it to finish.
        int passes = plan.profile().bounds().purgeEvery().isZero() ? 1 : PASSES_WHILE_PURGING;
        List<ExchangeResult> unequal = unequal();
        for (int more = 1; more < passes && !unequal.isEmpty(); more++) {
            unequal = unequal();
        }
        unequal.forEach(
                result -> checker.violated("I4 the replicas are equal, but another comparison reports " + result));
    }

    private List<ExchangeResult> unequal() {
        // Wait for the comparisons that are still running.
        cluster.run(Duration.ofSeconds(5));
        int partitions = SimulatedSettings.partitions(plan.profile().shape());
        List<ExchangeResult> results = new ArrayList<>();
        for (String id : cluster.ids()) {
            NodeCore core = cluster.core(id);
            for (int partition = 0; core != null && partition < partitions; partition++) {
                core.compareNow(partition, results::add);
            }
        }
        int n = plan.profile().shape().n();
        int all = partitions * n * (n - 1);
        if (!cluster.runUntil(() -> results.size() >= all, PASS)) {
            checker.violated("I4 only " + results.size() + " of " + all + " comparisons ended within " + PASS);
        }
        return results.stream().filter(result -> result.state() != State.EQUAL).toList();
    }

    static VersionSet onDisk(VirtualCluster cluster, Plan plan, String owner, String key) {
        String store = key.substring(0, key.indexOf('/'));
        byte[] bytes = key.substring(store.length() + 1).getBytes(StandardCharsets.UTF_8);
        int partitions = SimulatedSettings.partitions(plan.profile().shape());
        byte[] record = cluster.machine(owner)
                .disk
                .shown(KeySpace.RECORDS, StoredKey.of(store, bytes, partitions).bytes());
        return record == null ? VersionSet.EMPTY : DotLedger.setIn(record);
    }
}
