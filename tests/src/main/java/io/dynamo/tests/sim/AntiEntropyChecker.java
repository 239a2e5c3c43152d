package io.dynamo.tests.sim;

import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.ByteBuffer;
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
        ConvergencePhase.poll(cluster, () -> differing().isEmpty(), HEALING.minus(since));
        differing()
                .forEach(key -> checker.violated(
                        "I4 " + key + ": its primaries' disks differ " + HEALING + " after the faults"));
        if (differing().isEmpty()) {
            nextPassRepairsNothing();
        }
    }

    /** Returns the keys whose records differ between the disks of their primaries. */
    private List<String> differing() {
        return differing(checker.disks, plan, set -> set).stream()
                .filter(key -> !checker.expiry.differOnlyByEarlyExpiry(checker.disks.primaries(key).stream()
                        .map(primary -> checker.disks.record(primary, key))
                        .toList()))
                .toList();
    }

    /** Returns the keys of which some part of the records differs. */
    static List<String> differing(Disks disks, Plan plan, UnaryOperator<VersionSet> part) {
        return plan.allKeys().stream()
                .filter(key -> disks.primaries(key).stream()
                                .map(primary -> ByteBuffer.wrap(
                                        part.apply(disks.record(primary, key)).encoded()))
                                .distinct()
                                .count()
                        > 1)
                .toList();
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
}
