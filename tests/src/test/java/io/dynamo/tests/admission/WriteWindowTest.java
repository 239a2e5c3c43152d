package io.dynamo.tests.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.internal.operation.RequestWindow;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes wait in a bounded queue. {@code VirtualThreadsIT} tests it with real threads. */
class WriteWindowTest {

    private static List<CompletableFuture<WriteResult>> puts(TestCluster cluster, boolean reads, int from, int to) {
        AsyncStore<String> store = cluster.text("a").async();
        return IntStream.range(from, to)
                .mapToObj(i -> reads ? store.put("k" + i, "v") : store.put("k" + i, "v", Context.none()))
                .map(CompletionStage::toCompletableFuture)
                .toList();
    }

    private static void loseAcknowledgements(TestCluster cluster) {
        Set<Long> batches = new HashSet<>();
        cluster.network.lose(sent -> {
            if (sent.message() instanceof BatchReplicaRequest batch && batch.isWrite()) {
                batches.add(sent.envelope().request());
            }
            return sent.is(PutReplicaResponse.class)
                    || (sent.is(BatchReplicaResponse.class)
                            && batches.contains(sent.envelope().request()));
        });
    }

    private static void assertRefused(CompletableFuture<?> put) {
        assertThatThrownBy(() -> put.getNow(null))
                .cause()
                .isInstanceOf(OverloadedException.class)
                .hasFieldOrPropertyWithValue("outcome", Outcome.NOT_APPLIED)
                .hasMessageContaining("the write was not sent");
    }

    private static void assertSucceed(TestCluster cluster, List<CompletableFuture<WriteResult>> puts) {
        cluster.time.run(TestCluster.SECOND);
        assertThat(puts).allMatch(put -> put.isDone() && !put.isCompletedExceptionally());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("deep")
    void burst_succeedsUpToTheOperationLimit_andLeavesRoomForReads(boolean reads) {
        try (TestCluster cluster = TestCluster.of(3, "limits.in-flight", "1000")) {
            var admitted = puts(cluster, reads, 0, 1_000);
            puts(cluster, reads, 1_000, 2_000).subList(100, 1_000).forEach(WriteWindowTest::assertRefused);

            assertThat(cluster.text("a").get("other").value()).isEmpty();
            assertThat(admitted.get(999)).isNotDone();
            assertSucceed(cluster, admitted);
        }
    }

    @Test
    void blockingWrites_waitInTheSameQueue() {
        for (Consumer<Store<String>> write : List.<Consumer<Store<String>>>of(
                store -> store.put("k", "v", Context.none()),
                store -> store.put("k", "v"),
                store -> store.delete("k"),
                store -> store.update("k", old -> Optional.of("v")))) {
            try (TestCluster cluster = TestCluster.of(3)) {
                cluster.network.lose(message -> true);
                puts(cluster, false, 0, RequestWindow.WRITES_MIN);

                assertRefused(CompletableFuture.runAsync(() -> write.accept(cluster.text("a")), Runnable::run));
            }
        }
    }

    @ParameterizedTest(name = "{0} callers, round trips of {1} ms, timeout {2}")
    @CsvSource({"300, 80, 3s", "300, 200, 3s", "300, 375, 3s", "300, 1100, 8s"})
    void newProcess_servesManyCallersAcrossRegions(int threads, int millis, String timeout) {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", timeout, "write-id.retention", "1m")) {
            cluster.network.slow(message -> true, Duration.ofMillis(millis).toNanos() / 2);
            AsyncStore<String> store = cluster.text("a").async();
            var callers = IntStream.range(0, threads)
                    .mapToObj(i -> store.put("k" + i, "first")
                            .thenCompose(done -> store.put("k" + i, "second"))
                            .toCompletableFuture())
                    .toList();

            cluster.time.run(Duration.ofMillis(8L * millis + 1_000));
            assertSucceed(cluster, callers);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stalledQueue_refusesNewWrites_thenQueuedOnes_andRecovers(boolean reads) {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> true);
            var queued = puts(cluster, reads, 0, 600).subList(RequestWindow.WRITES_MIN, 600);

            cluster.time.run(Duration.ofMillis(260));
            assertRefused(puts(cluster, reads, 600, 601).get(0));
            assertThat(queued).noneMatch(CompletableFuture::isDone);

            cluster.time.run(Duration.ofMillis(250));
            queued.forEach(WriteWindowTest::assertRefused);

            cluster.network.heal();
            cluster.time.run(TestCluster.SECOND);
            assertThat(cluster.text("a").get("k599").value()).isEmpty();
            assertSucceed(cluster, puts(cluster, reads, 600, 900));
        }
    }

    @Test
    void longTimeout_letsUpdatesUseItsLastQuarter() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "8s", "write-id.retention", "1m")) {
            cluster.network.slow(message -> true, Duration.ofMillis(100).toNanos());
            var all = puts(cluster, true, 0, 16 * RequestWindow.WRITES_MIN);

            cluster.time.run(Duration.ofSeconds(6));
            assertThat(all.get(all.size() - 1)).isNotDone();
            cluster.time.run(TestCluster.SECOND);
            assertSucceed(cluster, all);
        }
    }

    @Test
    void longTimeout_letsWritesQueueUntilTheLastSecond() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "3s")) {
            cluster.network.lose(message -> true);
            var last = puts(cluster, false, 0, 100).get(99);

            cluster.time.run(Duration.ofMillis(1_990));
            assertThat(last).isNotDone();
            cluster.time.run(Duration.ofMillis(20));
            assertRefused(last);
        }
    }

    /** The read of the last put ends just before the timeout, or after it. */
    @ParameterizedTest
    @ValueSource(ints = {1_470, 1_600})
    void write_thatHasSpentItsTimeInTheQueue_failsAsOverload(int readMillis) {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "3s")) {
            cluster.network.slow(
                    message -> message.is(GetReplicaResponse.class) || message.is(BatchReplicaResponse.class),
                    Duration.ofMillis(readMillis).toNanos());
            var all = puts(cluster, true, 0, 20);

            cluster.time.run(Duration.ofSeconds(4));

            assertThat(all.getFirst()).isCompleted();
            assertRefused(all.getLast());
        }
    }

    @Test
    void burstBeyondItsTimeout_isPartlyRefused_andLeavesNoOutcomeUnknown() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "3s")) {
            cluster.network.slow(message -> true, Duration.ofMillis(100).toNanos());
            var all = puts(cluster, true, 0, 4_000);

            cluster.time.run(Duration.ofSeconds(4));

            var failed = all.stream()
                    .filter(CompletableFuture::isCompletedExceptionally)
                    .toList();
            assertThat(all).allMatch(CompletableFuture::isDone);
            assertThat(failed).isNotEmpty().hasSizeLessThan(all.size()).allSatisfy(WriteWindowTest::assertRefused);
        }
    }

    @Test
    void stalledWrites_stopTheReadsOfFurtherOnes() {
        try (TestCluster cluster = TestCluster.of(3)) {
            loseAcknowledgements(cluster);
            cluster.engine("a").recordsRead = 0;
            var all = puts(cluster, true, 0, 3_000);
            cluster.time.run(Duration.ofMillis(100));

            assertThat(all).noneMatch(CompletableFuture::isDone);
            // A window of writes reads its keys up to four times, and a window of reads waits behind it.
            assertThat(cluster.engine("a").recordsRead).isStrictlyBetween(16, 6 * RequestWindow.WRITES_MIN);
        }
    }

    @Test
    void newProcess_sendsFewWritesAtOnce() {
        try (TestCluster cluster = TestCluster.of(3)) {
            loseAcknowledgements(cluster);
            var all = puts(cluster, false, 0, 100);
            cluster.time.run(Duration.ofMillis(100));

            assertThat(all).noneMatch(CompletableFuture::isDone);
            assertThat(cluster.text("b").keys()).hasSize(16);
        }
    }
}
