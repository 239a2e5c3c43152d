package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.json.Records;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bulk calls hold themselves back, and account for every key. */
class BulkTest {
    record Note(String text) {}

    private static Stream<Map.Entry<String, String>> entries(int count) {
        return IntStream.range(0, count).mapToObj(i -> Map.entry("k" + i, "v"));
    }

    @Test
    void bulkCalls_beyondTheNodesLimit_failForNoKey() {
        try (TestCluster cluster = TestCluster.of(3, "limits.in-flight", "5")) {
            Store<String> store = cluster.text("a");

            assertThat(store.putAll(entries(300))).isEqualTo(300L);
            assertThat(store.getAll(entries(300).map(Map.Entry::getKey).toList())
                            .reads()
                            .values())
                    .hasSize(300)
                    .allMatch(read -> read.value().isPresent());
        }
    }

    @Test
    void putAll_takesNoMoreEntriesThanItsWindow_whileWritesAreStuck() {
        try (TestCluster cluster = TestCluster.of(1)) {
            AtomicInteger taken = new AtomicInteger();
            cluster.engine("a").holdsWrites = true;
            cluster.text("a").async().putAll(entries(1_000).peek(entry -> taken.incrementAndGet()));
            cluster.time.run(Duration.ofMillis(200));

            assertThat(taken).hasValue(32);
        }
    }

    @Test
    void putAll_onANodeThatStaysFull_givesUp() {
        try (TestCluster cluster = TestCluster.of(1, "limits.in-flight", "1")) {
            assertThat(cluster.core("a").limit().enter()).isTrue();

            var result = catchThrowableOfType(
                    BulkWriteException.class, () -> cluster.text("a").putAll(entries(20)));

            assertThat(result.stored()).isZero();
            assertThat(result.failures().values()).hasSize(20).hasOnlyElementsOfType(OverloadedException.class);
        }
    }

    @Test
    void getAll_onAnUnresponsiveNetwork_endsWithinFourTimeouts_andReportsEveryKey() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "1s")) {
            List<String> keys = entries(100).map(Map.Entry::getKey).toList();
            cluster.network.lose(sent -> sent.is(GetReplicaRequest.class) || sent.is(BatchReplicaRequest.class));
            var result = cluster.text("a").async().getAll(keys).toCompletableFuture();
            cluster.time.run(Duration.ofSeconds(4));

            assertThat(result).isDone();
            assertThat(result.join().failures()).containsOnlyKeys(keys);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lost", "refused", "closed"})
    void putAll_withoutProgress_leavesItsStreamUnread_andAccountsForEachEntryTaken(String fault) {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "1s")) {
            AtomicInteger taken = new AtomicInteger();
            var entries = entries(500).peek(entry -> {
                if (taken.incrementAndGet() == 50) {
                    switch (fault) {
                        case "lost" -> cluster.network.lose(BulkTest::isWrite);
                        case "refused" -> cluster.network.refuse(BulkTest::isWrite);
                        default -> cluster.node("a").close();
                    }
                }
            });

            assertThatThrownBy(() -> cluster.text("a").putAll(entries))
                    .isInstanceOfSatisfying(BulkWriteException.class, e -> {
                        assertThat(e.attempted()).isEqualTo(taken.get()).isLessThan(200);
                        assertThat(e.stored())
                                .isPositive()
                                .isEqualTo(e.attempted() - e.failures().size());
                    });
        }
    }

    @Test
    void putAll_doesNotCountTheWaitForItsStream_asLackOfProgress() {
        try (TestCluster cluster = TestCluster.of(1, "limits.in-flight", "1", "request.timeout", "1s")) {
            OperationLimit limit = cluster.core("a").limit();
            assertThat(limit.enter()).isTrue();
            var slow = entries(2).peek(entry -> cluster.time.run(Duration.ofSeconds(5)));
            var thenRoom = Stream.concat(slow, entries(1).peek(entry -> limit.leave()));

            assertThat(cluster.text("a").putAll(thenRoom)).isEqualTo(3L);
        }
    }

    @Test
    void putAll_whenCancelled_startsNoMoreWrites_andEndsAfterThoseInFlight() {
        try (TestCluster cluster = TestCluster.of(3)) {
            AtomicInteger taken = new AtomicInteger();
            var result = cluster.text("a")
                    .async()
                    .putAll(entries(500).peek(entry -> taken.incrementAndGet()))
                    .toCompletableFuture();
            cluster.time.runUntil(() -> taken.get() > 50, Duration.ofSeconds(5));
            int takenBefore = taken.get();

            assertThat(result.cancel(false)).isTrue();
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(result).isCancelled();
            assertThat(cluster.text("a").keys()).hasSize(takenBefore);
            assertThat(result.handle((done, failure) -> failure).join().getCause())
                    .isInstanceOfSatisfying(BulkWriteException.class, e -> {
                        assertThat(e.attempted()).isEqualTo(takenBefore);
                        assertThat(e.stored()).isEqualTo(takenBefore);
                        assertThat(e.failures()).isEmpty();
                    });
        }
    }

    @Test
    void putAll_cancelledAfterAnInvalidEntry_reportsThatEntry() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(BulkTest::isWrite);
            var result = cluster.text("a")
                    .async()
                    .putAll(Stream.of(Map.entry("k", "v"), Map.entry("", "v")))
                    .toCompletableFuture();
            cluster.time.run(Duration.ofMillis(100));

            result.cancel(false);
            cluster.time.runUntil(result::isDone, Duration.ofSeconds(5));

            assertThat(result.handle((done, failure) -> failure).join().getCause())
                    .isInstanceOfSatisfying(
                            BulkWriteException.class,
                            e -> assertThat(e.failures()).containsOnlyKeys("k", ""));
        }
    }

    @Test
    void putAll_interruptedWhileItReadsItsStream_takesNoFurtherEntry_andWaitsForTheFirst() {
        try (DynamoNode node = DynamoNode.open(DynamoConfig.empty())) {
            Store<String> store = node.store("notes", Codec.utf8(), Reconciler.siblings());

            Throwable thrown = catchThrowable(() -> store.putAll(
                    entries(100).peek(entry -> Thread.currentThread().interrupt())));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOfSatisfying(BulkWriteException.class, e -> {
                assertThat(e.stored()).isOne();
                assertThat(e.failures()).isEmpty();
            });
        }
    }

    @Test
    void putAll_thatReadsItsWholeStreamButStoresNothing_throws() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<String> store = cluster.text("a");
            cluster.network.refuse(sent -> true);

            assertThatThrownBy(() -> store.putAll(entries(3)))
                    .isInstanceOf(BulkWriteException.class)
                    .hasMessageContaining("3 of its keys")
                    .hasCauseInstanceOf(DynamoException.class);
            var async = store.async().putAll(entries(3));
            cluster.time.run(Duration.ofSeconds(20));
            assertThat(async).isCompletedExceptionally();
        }
    }

    @Test
    void bulkCalls_reportEachFailedKey_withItsOutcome() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<String> store = cluster.text("a");
            cluster.network.lose(
                    sent -> isOf(sent, GetReplicaRequest.class, "k3") || isOf(sent, PutReplicaRequest.class, "k7"));

            cluster.network.refuse(sent -> sent.is(BatchReplicaRequest.class));
            var written = catchThrowableOfType(BulkWriteException.class, () -> store.putAll(entries(10)));
            BulkReadResult<String> read = store.getAll(List.of("k2", "k3"));

            assertThat(written.stored()).isEqualTo(8);
            assertThat(written.failures()).containsOnlyKeys("k3", "k7");
            assertThat(written.failures().get("k3").outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(written.failures().get("k7").outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(read.reads()).containsOnlyKeys("k2");
            assertThat(read.failures()).containsOnlyKeys("k3");
        }
    }

    private static boolean isWrite(TestNetwork.Sent sent) {
        return sent.is(PutReplicaRequest.class) || BatchTest.isBatchWrite(sent);
    }

    private static boolean isOf(TestNetwork.Sent sent, Class<? extends Message.KeyRequest> type, String key) {
        return sent.is(type) && Arrays.equals(type.cast(sent.message()).key(), key.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void putAll_retriesAWriteThatTimedOut_underItsId() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "1s")) {
            cluster.network.lose(BulkTest::isWrite);
            CompletableFuture<Long> result =
                    cluster.text("a").async().putAll(entries(1)).toCompletableFuture();
            cluster.time.run(Duration.ofMillis(950));
            VersionSet first = cluster.held("a", "k0");
            cluster.network.heal();
            cluster.time.runUntil(result::isDone, Duration.ofSeconds(5));

            assertThat(result.join()).isEqualTo(1L);
            assertThat(cluster.held("a", "k0").versions())
                    .extracting(Version::writeId)
                    .containsExactly(first.versions().get(0).writeId());
        }
    }

    @Test
    void putAll_ofOneKeyManyTimes_keepsTheLastValue_evenIfWritesAreRefused() {
        try (TestCluster cluster = TestCluster.of(3, "limits.in-flight", "3")) {
            cluster.text("a").putAll(IntStream.range(0, 20).mapToObj(i -> Map.entry("k", "v" + i)));

            assertThat(cluster.text("a").get("k").siblings()).containsExactly("v19");
        }
    }

    @Test
    void putAll_whoseLaterEntryOfAKeySucceeds_reportsNoFailure() {
        assertThat(putAfterAnUnknownOutcome(false)).isEqualTo(1L);
    }

    @Test
    void putAll_whoseLaterEntryOfAKeyIsNotApplied_keepsTheOutcomeUnknown() {
        var failure = catchThrowableOfType(BulkWriteException.class, () -> putAfterAnUnknownOutcome(true))
                .failures()
                .get("k");

        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure.writeId()).isEmpty();
    }

    private static long putAfterAnUnknownOutcome(boolean losesReads) {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "1s")) {
            cluster.network.refuse(sent -> sent.is(BatchReplicaRequest.class));
            // Both attempts of the earlier entry have read the key by then.
            long laterNanos = cluster.time.nowNanos() + Duration.ofMillis(1_900).toNanos();
            cluster.network.lose(sent -> sent.is(GetReplicaRequest.class)
                    ? losesReads && cluster.time.nowNanos() > laterNanos
                    : isWrite(sent)
                            && cluster.time.nowNanos()
                                    <= laterNanos + Duration.ofMillis(150).toNanos());
            return cluster.text("a").putAll(Stream.of(Map.entry("k", "earlier"), Map.entry("k", "later")));
        }
    }

    @Test
    void putAll_withUnreachableKeysInARow_atTheSmallestWindow_writesTheOthers() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "1s")) {
            // The repeated key holds back the other entries until five failures have reduced the window to 1.
            List<String> lost = List.of("u", "v", "w", "x", "y", "u");
            cluster.network.refuse(sent -> sent.is(BatchReplicaRequest.class));
            cluster.network.lose(sent -> lost.stream().anyMatch(key -> isOf(sent, GetReplicaRequest.class, key)));

            var result = catchThrowableOfType(
                    BulkWriteException.class,
                    () -> cluster.text("a")
                            .putAll(Stream.concat(lost.stream().map(key -> Map.entry(key, "v")), entries(50))));

            assertThat(result.stored()).isEqualTo(50);
        }
    }

    @Test
    void getAllOfRecords_whenCancelled_startsNoMoreReads() {
        try (TestCluster cluster = TestCluster.of(3)) {
            var result = Records.open(cluster.node("a"), "records", new Note(""))
                    .async()
                    .getAll(entries(300).map(Map.Entry::getKey).toList(), Option.askAll())
                    .toCompletableFuture();
            cluster.time.runUntil(
                    () -> !cluster.network.sent(GetReplicaRequest.class).isEmpty(), Duration.ofSeconds(5));

            assertThat(result.cancel(false)).isTrue();
            cluster.time.run(Duration.ofSeconds(5));

            assertThat(cluster.network.sent(GetReplicaRequest.class))
                    .noneMatch(sent -> isOf(sent, GetReplicaRequest.class, "k299"));
        }
    }

    @Test
    void putAll_whoseStreamThrows_endsWithThatException_afterTheWritesInFlight() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Stream<Map.Entry<String, String>> entries =
                    Stream.of("1", "2", "three", "4").map(key -> Map.entry("{g}" + Integer.parseInt(key), "v"));

            assertThatThrownBy(() -> cluster.text("a").putAll(entries)).isInstanceOf(NumberFormatException.class);

            assertThat(cluster.core("a").limit().inFlight()).isZero();
            assertThat(cluster.text("a").scan("{g}")).hasSize(2);
        }
    }

    @Test
    void putAll_thatFillsTheTransportsQueue_slowsDownInsteadOfFailing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            OperationLimit limit = cluster.core("a").limit();
            cluster.network.refuse(sent -> BatchTest.isBatchWrite(sent) || (isWrite(sent) && limit.inFlight() > 8));

            assertThat(cluster.text("a").putAll(entries(200))).isEqualTo(200L);
        }
    }

    @Test
    void putAll_ofASlowStream_onAnUnresponsiveNetwork_endsAfterAFewTimeouts() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "1s")) {
            var store = cluster.text("a");
            store.put("first", "value");
            cluster.network.lose(sent -> true);
            var slow = entries(500).peek(entry -> cluster.time.run(Duration.ofMillis(300)));

            assertThatThrownBy(() -> store.putAll(slow))
                    .isInstanceOfSatisfying(
                            BulkWriteException.class,
                            e -> assertThat(e.attempted()).isLessThanOrEqualTo(14));
        }
    }
}
