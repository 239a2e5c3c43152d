package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.health.SequentialCalls.Call;
import io.dynamo.tests.health.SequentialCalls.Write;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * With default quorums and one faulty node of three or five, calls on the healthy nodes succeed, and each read sees the
 * last acknowledged write. Calls on the faulty node may fail. Clients use that node too, so its answers are checked.
 * Unlike the law of {@link FaultMatrixSimTest}, this also holds before the fault has been detected, and while it ends.
 */
@Tag("deep")
@Tag("nightly")
class SingleFaultSimTest {
    // Seed 11 has five nodes and a long fault; seed 12 has three nodes and a short one.
    private static final int FIRST_SEED = Tier.size(11, 1);
    private static final int SEEDS = Integer.getInteger("fault.seeds", Tier.size(2, 40));
    private static final int DENSE_RATE = 500;
    // The calls that have piled up in front of the node arrive at once when the fault ends.
    private static final int BACKLOG_RATE = 50_000;
    private static final int SPARSE_RATE = 40;
    private static final Duration EDGE = Duration.ofMillis(200);
    // The default timeout, less the 600 ms in which the links return.
    private static final Duration LAST_MOMENTS = Duration.ofMillis(2_400);
    private static final List<String> KEYS =
            IntStream.range(0, 400).mapToObj(i -> "key" + i).toList();

    @ParameterizedTest
    @EnumSource(SingleFault.class)
    void oneFaultyNode_isInvisible(SingleFault fault) {
        List<String> violations = new ArrayList<>();
        int ended = 0;
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            SequentialCalls calls = run(fault, seed);
            ended += calls.ended.size();
            for (Call call : calls.ended) {
                boolean isStale = call.missed() != null && !hadNoTimeForPrimaries(call.missed(), fault, calls);
                if (isStale || (call.failure() != null && !calls.faulty.contains(call.node()))) {
                    violations.add("seed " + seed + ": " + call);
                }
            }
        }
        assertThat(ended).isGreaterThan(1_000 * SEEDS);
        assertThat(violations).isEmpty();
    }

    /** A write of the isolated node settles for fallbacks if its timeout ends while the links return (guarantees.md). */
    private static boolean hadNoTimeForPrimaries(Write write, SingleFault fault, SequentialCalls calls) {
        return fault == SingleFault.LINKS_RETURN_IN_TURN
                && calls.faulty.contains(write.node())
                && calls.ended.stream()
                        .filter(call -> call.start().equals(write.start())
                                && call.node().equals(write.node()))
                        .anyMatch(call -> call.end().minus(call.start()).compareTo(LAST_MOMENTS) > 0);
    }

    /** Every fourth cluster has three nodes. Every third fault ends before the links time out, or about then. */
    private static SequentialCalls run(SingleFault fault, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = seed % 4 == 0 ? 3 : 5;
        Duration length = Duration.ofMillis(seed % 3 == 0 ? random.nextInt(500, 4_000) : random.nextInt(4_000, 14_000));
        DynamoConfig config =
                DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 32);
        VirtualCluster cluster = VirtualCluster.start(seed, nodes, config);
        cluster.network().stopTracing();
        String faulty = cluster.ids().get(random.nextInt(nodes));
        SequentialCalls calls =
                new SequentialCalls(cluster, SequentialCalls.HIGHEST, List.of(faulty), KEYS, node -> "", random);

        calls.run(Duration.ofMillis(random.nextInt(1_000, 2_000)), DENSE_RATE);
        Duration end = cluster.now().plus(length);
        fault.inject(cluster, faulty, length, random);
        calls.run(EDGE, DENSE_RATE);
        calls.run(length.minus(EDGE.multipliedBy(2)), SPARSE_RATE);
        calls.run(end.minus(cluster.now()), DENSE_RATE);
        calls.run(Duration.ofMillis(3), BACKLOG_RATE);
        calls.run(Duration.ofSeconds(1), DENSE_RATE);
        calls.run(Duration.ofSeconds(5), SPARSE_RATE);
        cluster.run(Duration.ofSeconds(10));
        return calls;
    }
}
