package io.dynamo.tests.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dynamo.api.Context;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full write queue is overload, and not a failure of the storage. */
class WriteQueueTest {

    private static final List<String> NODES = List.of("a", "b", "c", "d");

    @Test
    void oneFullQueue_failsNoWrite_andReceivesNoMore() {
        try (TestCluster cluster = TestCluster.of(4)) {
            cluster.engine("a").writeQueueFill = 0.8;

            for (int i = 0; i < 40; i++) {
                cluster.text(NODES.get(i % 4)).put("k" + i, "v", Context.none());
            }

            assertThat(cluster.engine("a").entries(KeySpace.RECORDS)).isEmpty();
            assertThat(cluster.core("a").stats().shed()).isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void allQueuesFull_writesAreRefusedAsOverload_andNodesStayLive(int nodes) {
        try (TestCluster cluster = TestCluster.of(nodes)) {
            NODES.subList(0, nodes).forEach(id -> cluster.engine(id).writeQueueFill = 0.5);

            for (String key : List.of("k1", "k2", "k3", "k4", "k5", "k6")) {
                assertThatExceptionOfType(OverloadedException.class)
                        .isThrownBy(() -> cluster.text("a").put(key, "v", Context.none()))
                        .matches(refusal -> refusal.outcome() == Outcome.NOT_APPLIED);
            }

            assertThat(cluster.node("a").health().live()).isTrue();
        }
    }

    @Test
    void fullQueueBehindAStalledDisk_isOverloadForTheCaller_butTheNodeIsNotReady() {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.engine("a").holdsWrites = true;
            cluster.engine("a").writeQueueFill = 0.5;
            cluster.time.run(TestCluster.SECOND.multipliedBy(20));

            assertThatExceptionOfType(OverloadedException.class)
                    .isThrownBy(() -> cluster.text("a").put("k", "v", Context.none()));
            assertThat(cluster.node("a").health().ready()).isFalse();
            cluster.engine("a").releaseWrites();
        }
    }

    @Test
    void batchThatTheEngineRejects_isOverloadToo() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.engine("a").rejectsAsOverload = true;
            cluster.text("a").put("k", "v", Context.none());
            cluster.engine("b").writeQueueFill = 0.5;
            cluster.engine("c").writeQueueFill = 0.5;
            cluster.time.run(TestCluster.SECOND.multipliedBy(3));

            assertThatExceptionOfType(OverloadedException.class)
                    .isThrownBy(() -> cluster.text("a").put("other", "v", Context.none()));
            assertThat(cluster.node("a").health().live()).isTrue();
            assertThat(cluster.core("a").nodeHealth().storageProblem()).isEmpty();
        }
    }
}
