package io.dynamo.tests.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.core.admission.BackgroundThrottle;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.proto.BackgroundWork;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Background work is reported, and slows down while requests are slow (Dynamo §6.5). */
class BackgroundWorkTest {

    private static BackgroundWork work(TestCluster cluster) {
        return cluster.node("a").status().getBackgroundWork();
    }

    /** Starts three nodes; c is down and has missed the given number of 1 KiB writes through a. */
    private static TestCluster owing(int keys, String... settings) {
        TestCluster cluster = TestCluster.of(3, settings);
        cluster.kill("c");
        cluster.awaitFailureDetection();
        for (int i = 0; i < keys; i++) {
            cluster.text("a").put("k" + i, "x".repeat(1_000), Context.none());
        }
        return cluster;
    }

    @Test
    void handoff_isReportedAsBackgroundWork() {
        try (TestCluster cluster = owing(20)) {
            assertThat(work(cluster).getHandoffsDone()).isEqualTo(0);
            assertThat(work(cluster).getHandoffsLeft()).isEqualTo(20);

            cluster.start("c");
            cluster.link();
            cluster.time.run(TestCluster.SECOND);

            assertThat(work(cluster).getHandoffsDone()).isEqualTo(20);
            assertThat(work(cluster).getHandoffsLeft()).isEqualTo(0);
            assertThat(cluster.node("a").status().getId()).isEqualTo("a");
            assertThat(work(cluster).getRateFraction()).isBetween(BackgroundThrottle.SHARE_INITIAL, 1.0);
        }
    }

    @Test
    void antiEntropyAndRecovery_areReportedAsBackgroundWork() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "8")) {
            assertThat(cluster.node("a").status().getRecovery().getPartitions()).isEqualTo(0);
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            cluster.kill("a");
            cluster.awaitFailureDetection();
            cluster.changeEngine("a", new TestEngine());
            cluster.start("a");
            cluster.link();

            assertThat(cluster.node("a").status().getRecovery().getPartitions()).isEqualTo(8);
            cluster.time.runUntil(() -> work(cluster).getComparisonsRunning() > 0, TestCluster.SECOND.multipliedBy(2));
            cluster.network.heal();
            cluster.time.runUntil(
                    () -> cluster.core("a").nodeHealth().recoveryProgress().isEmpty(), Duration.ofSeconds(60));
            assertThat(work(cluster).getComparisonsDone()).isGreaterThanOrEqualTo(16);
        }
    }

    @Test
    void slowRequests_throttleHandoff_butDoNotStopIt() {
        try (TestCluster cluster = owing(1_000, "hints.rate", "100KiB", "background.p99-max", "1ms")) {
            cluster.network.slow(
                    message -> message.touches("a"), Duration.ofMillis(2).toNanos());
            AsyncStore<String> store = cluster.text("a").async();
            for (int moment = 0; moment < 200; moment++) {
                cluster.time.after(Duration.ofMillis(100L * moment).toNanos(), () -> {
                    for (int i = 0; i < 20; i++) {
                        var unused = store.get("k" + i);
                    }
                });
            }
            cluster.start("c");
            cluster.time.run(Duration.ofSeconds(19));

            assertThat(work(cluster).getRateFraction()).isLessThan(0.1);
            assertThat(work(cluster).getP99Nanos()).isPositive();
            assertThat(work(cluster).getHandoffsLeft()).isGreaterThan(500);
            cluster.time.run(Duration.ofSeconds(40));
            assertThat(work(cluster).getHandoffsLeft()).isZero();
            assertThat(work(cluster).getRateFraction()).isEqualTo(1);
        }
    }
}
