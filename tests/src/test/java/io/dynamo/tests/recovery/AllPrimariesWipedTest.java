package io.dynamo.tests.recovery;

import static io.dynamo.tests.recovery.Recoveries.alone;
import static io.dynamo.tests.recovery.Recoveries.catchUp;
import static io.dynamo.tests.recovery.Recoveries.letIn;
import static io.dynamo.tests.recovery.Recoveries.recoveryProgress;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** When all primaries of a partition have lost their disks, recovery finds a copy that is left, or reports the loss (ADR 0024). */
class AllPrimariesWipedTest {

    private static final String[] FEW = {"cluster.partitions", "8"};
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void allWipedInTurn_serve_andReportDataLoss() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("b").put("k", "one", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            for (String id : List.of("a", "b", "c")) {
                cluster.restartEmpty(id);
                letIn(cluster, id);
            }
            cluster.text("c").put("k", "two", Context.none(), Option.w(3));
            cluster.network.heal();

            catchUp(cluster, "a", "b", "c");

            long lost = List.of("a", "b", "c").stream()
                    .mapToLong(id -> cluster.node(id).stats().exchanges().lost())
                    .sum();
            assertThat(lost).as("each partition once at least").isGreaterThanOrEqualTo(8);
            assertThat(cluster.text("a").get("k", Option.r(3)).siblings()).containsExactly("two");
        }
    }

    @Test
    void onlyPrimaryWiped_servesAtOnce_andReportsDataLoss() {
        try (TestCluster cluster =
                TestCluster.of(3, "cluster.partitions", "8", "quorum.n", "1", "quorum.r", "1", "quorum.w", "1")) {
            cluster.restartEmpty("a");
            letIn(cluster, "a");
            catchUp(cluster, "a");

            assertThat(cluster.node("a").stats().exchanges().lost()).isPositive();
        }
    }

    /** Node b asks c before c has copied the key from a, and asks a after a has lost it. */
    @Test
    void lastCopy_thatMovesBetweenTwoComparisons_isFound() {
        try (TestCluster cluster = TestCluster.of(3, FEW)) {
            cluster.text("a").put("k", "one", Context.none(), Option.w(3));
            Set<String> apartFromA = new TreeSet<>(Set.of("b", "c"));
            cluster.network.lose(message -> message.is(CompareTreesRequest.class)
                    && message.touches("a")
                    && apartFromA.stream().anyMatch(message::touches));
            cluster.restartEmpty("b");
            cluster.restartEmpty("c");
            cluster.time.runUntil(
                    () -> recoveryProgress(cluster, "b").equals(Optional.of(Recoveries.progress(8, "a"))),
                    LIMIT.multipliedBy(5));
            apartFromA.remove("c");
            catchUp(cluster, "c");

            apartFromA.add("c");
            cluster.restartEmpty("a");
            apartFromA.remove("b");
            catchUp(cluster, "b");

            assertThat(alone(cluster, "b", "k")).containsExactly("one");
            assertThat(cluster.node("b").stats().exchanges().lost()).isZero();
        }
    }
}
