package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a disk is judged by the time that its commits take (ADR 0073). */
class SlowDiskTest {
    private final TestCluster cluster = TestCluster.of(3, "cluster.partitions", "4", "request.timeout", "3s");

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1500, false", "3000, false", "3000, true", "8000, true", "13000, false"})
    void slowSyncs_keepEveryNodeUnready_untilTheyEnd(int millis, boolean writes) {
        setSyncMillis(millis);
        cluster.time.run(Duration.ofSeconds(30));

        assertReadyNodes(0, writes);

        setSyncMillis(0);
        cluster.time.run(Duration.ofSeconds(30));
        assertReadyNodes(3, writes);
    }

    @Test
    void slowDisk_stillCountsForQuorums() {
        setSyncMillis(1_400); // A write may wait for two syncs, and has 3 s.
        cluster.time.run(Duration.ofSeconds(30));
        assertThat(cluster.node("b").health().problem()).isEqualTo("a: its storage is slow");
        cluster.kill("c");

        for (int i = 0; i < 10; i++) {
            cluster.text(i % 2 == 0 ? "a" : "b").put("k" + i, "v");
        }

        assertThat(cluster.node("a").health().serving()).isTrue();
    }

    @Test
    void shortBacklogs_leaveEveryNodeReady() {
        for (int burst = 0; burst < 3; burst++) {
            setSyncMillis(3_500);
            cluster.text("b").put("burst", "v");
            cluster.time.run(Duration.ofMillis(100));
            setSyncMillis(200);

            assertReadyNodes(3, true);
        }
    }

    private void setSyncMillis(int millis) {
        cluster.engine("a").setSyncTime(cluster.time, Duration.ofMillis(millis));
    }

    private void assertReadyNodes(int expected, boolean writes) {
        for (int second = 0; second < 30; second++) {
            if (writes) {
                cluster.text("b").put("k" + second, "v");
            }
            cluster.time.run(TestCluster.SECOND);
            assertThat(Stream.of("a", "b", "c")
                            .filter(id -> cluster.node(id).health().ready()))
                    .as("ready in second %d", second)
                    .hasSize(expected);
        }
    }
}
