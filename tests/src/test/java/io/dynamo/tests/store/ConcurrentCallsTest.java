package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.internal.operation.Failures;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent single calls share batches, and each keeps the promises of a call that is alone (ADR 0060). */
class ConcurrentCallsTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final List<String> KEYS = keys(100);

    record Account(String name, @Sum long coins) {}

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "k" + i).toList();
    }

    /** Returns a cluster whose node a has left its cold start behind, and whose keys each hold their own name. */
    private static TestCluster loaded(int nodes, String... settings) {
        TestCluster cluster = TestCluster.of(nodes, settings);
        KEYS.forEach(key -> cluster.text("a").put(key, key));
        cluster.time.run(TestCluster.SECOND);
        cluster.network.forget();
        return cluster;
    }

    private static <T> List<CompletableFuture<T>> start(List<String> keys, Function<String, CompletionStage<T>> call) {
        return keys.stream().map(key -> call.apply(key).toCompletableFuture()).toList();
    }

    private static <T> List<CompletableFuture<T>> finish(TestCluster cluster, List<CompletableFuture<T>> calls) {
        cluster.time.runUntil(() -> calls.stream().allMatch(CompletableFuture::isDone), LIMIT);
        return calls;
    }

    private static <T> List<T> atOnce(TestCluster cluster, Function<String, CompletionStage<T>> call) {
        return finish(cluster, start(KEYS, call)).stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static Duration timeOf(TestCluster cluster, Runnable calls) {
        long startNanos = cluster.time.nowNanos();
        calls.run();
        return Duration.ofNanos(cluster.time.nowNanos() - startNanos);
    }

    /** A key that goes alone takes up to four such messages. */
    private static void assertMostWereBatched(TestCluster cluster) {
        assertThat(cluster.network.sent(GetReplicaRequest.class).size()
                        + cluster.network.sent(PutReplicaRequest.class).size()
                        + cluster.network.sent(CoordinatePutRequest.class).size())
                .as("messages for single keys")
                .isLessThan(KEYS.size() / 2);
        cluster.network.forget();
    }

    @Test
    void aFewCalls_startAtOnce_withoutABatch() {
        try (TestCluster cluster = loaded(3)) {
            Duration one = timeOf(cluster, () -> cluster.text("a").get("k0"));

            Duration four = timeOf(
                    cluster,
                    () -> finish(cluster, start(keys(4), cluster.text("a").async()::get)));

            assertThat(four).isLessThan(one.multipliedBy(3).dividedBy(2));
            assertThat(cluster.network.sent(BatchReplicaRequest.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void gets_shareBatches_andReturnWhatEachWouldAlone(int nodes) {
        try (TestCluster cluster = loaded(nodes)) {
            Store<String> store = cluster.text("a");
            store.put("k50", "sibling", Context.none(), Option.w(3));
            store.delete("k60", Option.w(3));
            store.put("k70", "expiring", Option.expiresAfter(Duration.ofHours(1)), Option.w(3));
            cluster.network.forget();

            List<ReadResult<String>> reads = atOnce(cluster, store.async()::get);

            assertMostWereBatched(cluster);
            for (int i = 0; i < KEYS.size(); i++) {
                ReadResult<String> alone = store.get(KEYS.get(i));
                assertThat(reads.get(i).siblings()).isEqualTo(alone.siblings());
                assertThat(reads.get(i).context().toToken())
                        .isEqualTo(alone.context().toToken());
                assertThat(reads.get(i).expiresAt()).isEqualTo(alone.expiresAt());
                assertThat(reads.get(i).answered())
                        .hasSize(2)
                        .isSubsetOf(cluster.preferenceList(KEYS.get(i)).subList(0, 3));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void putsAndDeletes_shareBatches_andEachGetsItsOwnResult(int nodes) {
        try (TestCluster cluster = loaded(nodes)) {
            Store<String> store = cluster.text("a");

            List<WriteResult> puts = atOnce(cluster, key -> store.async().put(key, "second"));

            assertMostWereBatched(cluster);
            assertThat(puts).extracting(WriteResult::id).doesNotHaveDuplicates();
            for (int i = 0; i < KEYS.size(); i++) {
                List<String> primaries = cluster.preferenceList(KEYS.get(i)).subList(0, 3);
                assertThat(puts.get(i).coordinator()).isIn(primaries);
                assertThat(puts.get(i).acknowledged()).hasSizeGreaterThan(1).isSubsetOf(primaries);
                store.put(
                        KEYS.get(i),
                        "third",
                        Context.ofBytes(puts.get(i).context().toBytes()),
                        Option.w(3));
                assertThat(store.get(KEYS.get(i)).siblings()).containsExactly("third");
            }
            cluster.network.forget();

            var _ = atOnce(cluster, store.async()::delete);

            assertMostWereBatched(cluster);
            assertThat(store.keys()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void updatesAndIncrements_shareBatches(int nodes) {
        try (TestCluster cluster = loaded(nodes)) {
            Records<Account> accounts = Records.open(cluster.node("a"), "accounts", new Account("", 0));
            Counters counters = Counters.open(cluster.node("a"), "counters");
            accounts.putAll(KEYS.stream().map(key -> Map.entry(key, new Account(key, 1))), Option.w(3));
            cluster.network.forget();

            var _ = atOnce(
                    cluster, key -> accounts.async().update(key, old -> new Account(old.name(), old.coins() + 1)));
            assertMostWereBatched(cluster);
            assertThat(accounts.updateAll(KEYS.stream(), old -> new Account(old.name(), old.coins() + 1)))
                    .isEqualTo(100);
            assertMostWereBatched(cluster);
            var _ = atOnce(cluster, key -> counters.async().increment(key, 5));
            assertMostWereBatched(cluster);

            assertThat(KEYS).allSatisfy(key -> {
                assertThat(accounts.get(key)).contains(new Account(key, 3));
                assertThat(counters.get(key)).isEqualTo(5);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "request", "response", "slow sync"})
    void updatesInBatches_stillTakeTurns(String fault) {
        try (TestCluster cluster = loaded(5, "request.timeout", "3s")) {
            long endNanos = cluster.time.nowNanos() + Duration.ofMillis(10).toNanos();
            cluster.network.lose(sent -> cluster.time.nowNanos() < endNanos
                    && switch (fault) {
                        case "request" ->
                            sent.is(CoordinateBatchRequest.class) && sent.from().equals("a");
                        case "response" ->
                            sent.is(CoordinateBatchResponse.class) && sent.to().equals("a");
                        default -> false;
                    });
            if (fault.equals("slow sync")) {
                List.of("a", "b", "c", "d", "e")
                        .forEach(node -> cluster.engine(node).setSyncTime(cluster.time, Duration.ofMillis(400)));
            }
            Option durable = Option.durable(fault.equals("slow sync") ? 2 : 0);
            var updates = List.of("a", "b", "c").stream()
                    .flatMap(node -> start(
                            KEYS,
                            key -> cluster.text(node).async().update(key, old -> old.map(text -> text + "+"), durable))
                            .stream())
                    .toList();

            assertThat(finish(cluster, updates)).noneMatch(CompletableFuture::isCompletedExceptionally);

            assertThat(cluster.network.sent(CoordinateBatchRequest.class)).isNotEmpty();
            assertThat(KEYS)
                    .allSatisfy(key ->
                            assertThat(cluster.text("b").get(key).siblings()).containsExactly(key + "+++"));
        }
    }

    @Test
    void eachCall_keepsItsOptions() {
        // A batch could take the options of its first call, so each half is first once.
        assertOptionsAreKept(key -> key.hashCode() % 2 != 0);
        assertOptionsAreKept(key -> key.hashCode() % 2 == 0);
    }

    private static void assertOptionsAreKept(Predicate<String> isSpecial) {
        try (TestCluster cluster = loaded(3)) {
            AsyncStore<String> store = cluster.text("a").async();

            List<WriteResult> puts = atOnce(
                    cluster,
                    key -> isSpecial.test(key)
                            ? store.put(key, "v", Option.w(3), Option.expiresAfter(Duration.ofHours(1)))
                            : store.put(key, "v"));
            List<ReadResult<String>> reads =
                    atOnce(cluster, key -> store.get(key, Option.r(isSpecial.test(key) ? 3 : 1)));

            for (int i = 0; i < KEYS.size(); i++) {
                boolean hasOptions = isSpecial.test(KEYS.get(i));
                assertThat(puts.get(i).acknowledged()).hasSizeGreaterThan(hasOptions ? 2 : 1);
                assertThat(reads.get(i).answered()).hasSize(hasOptions ? 3 : 1);
                assertThat(reads.get(i).expiresAt().isPresent()).isEqualTo(hasOptions);
            }
        }
    }

    @Test
    void aBadCall_failsAlone() {
        try (TestCluster cluster = loaded(3)) {
            Store<String> store = cluster.text("a");
            Context ofAnotherKey = store.get("k0").context();

            var puts = finish(
                    cluster,
                    start(KEYS, key -> store.async().put(key, "v", key.equals("k50") ? ofAnotherKey : Context.none())));

            assertThat(puts)
                    .filteredOn(CompletableFuture::isCompletedExceptionally)
                    .containsExactly(puts.get(50));
            assertThat(puts.get(50).exceptionNow()).isInstanceOf(InvalidContextException.class);
        }
    }

    @Test
    void aReadInABatch_seesAWriteThatItsCoordinatorOrItsFirstReplicaHasMissed() {
        try (TestCluster cluster = loaded(5)) {
            for (String key : KEYS) {
                List<String> primaries = cluster.preferenceList(key).subList(0, 3);
                String stale = primaries.contains("a") ? "a" : primaries.get(Math.floorMod(key.hashCode(), 3));
                cluster.network.heal();
                cluster.network.lose(
                        sent -> sent.is(PutReplicaRequest.class) && sent.to().equals(stale));
                cluster.text(primaries.stream()
                                .filter(node -> !node.equals(stale))
                                .findFirst()
                                .orElseThrow())
                        .put(key, "newer");
            }

            assertThat(atOnce(cluster, cluster.text("a").async()::get))
                    .allMatch(read -> read.siblings().equals(List.of("newer")));
        }
    }

    @Test
    void sampledBatches_repairAReplicaThatNoQuorumAsks() {
        try (TestCluster cluster = loaded(3, "advanced.read.repair-sample", "1")) {
            cluster.network.slow(sent -> sent.touches("c"), Duration.ofMillis(5).toNanos());
            cluster.network.lose(sent -> sent.is(PutReplicaRequest.class)
                    && sent.from().equals("b")
                    && sent.to().equals("c"));
            cluster.text("b").put("k50", "newer");

            var _ = atOnce(cluster, cluster.text("a").async()::get);
            cluster.time.run(Duration.ofMillis(100));

            assertThat(cluster.values("c", "k50")).containsExactly("newer");
        }
    }

    @Test
    void aSlowBatch_doesNotHoldUpTheCallsBehindIt() {
        try (TestCluster cluster = loaded(3)) {
            cluster.network.lose(sent -> sent.is(BatchReplicaRequest.class));
            var stuck = start(KEYS, cluster.text("a").async()::get);
            cluster.time.runUntil(
                    () -> !cluster.network.sent(BatchReplicaRequest.class).isEmpty(), LIMIT);

            assertThat(timeOf(cluster, () -> cluster.text("a").get("k0"))).isLessThan(Duration.ofMillis(6));

            assertThat(stuck.getLast()).isNotDone();
            assertThat(finish(cluster, stuck).getLast().join().value()).contains("k99");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aPausedReplica_delaysNoCallByMoreThanAHedge(String paused) {
        try (TestCluster cluster = loaded(3)) {
            cluster.network.hold(sent -> sent.touches(paused));

            assertThat(timeOf(
                            cluster,
                            () -> atOnce(
                                    cluster, key -> cluster.text("a").async().put(key, "v"))))
                    .isLessThan(Duration.ofMillis(60));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysWithoutAQuorum_delayTheOthersOnlyBriefly(boolean isWrite) {
        try (TestCluster cluster = loaded(6)) {
            cluster.network.hold(sent -> sent.touches("b") || sent.touches("c"));
            var text = cluster.text("a").async();
            // A write is forwarded unless this node is a primary.
            List<String> keys = KEYS.stream()
                    .filter(key -> !isWrite || primaries(cluster, key).contains("a"))
                    .toList();

            var calls = start(
                    keys, key -> (isWrite ? text.put(key, "v", Context.none()) : text.get(key)).thenApply(_ -> key));
            cluster.time.run(Duration.ofMillis(70));

            assertThat(calls).anyMatch(call -> !call.isDone());
            for (int i = 0; i < keys.size(); i++) {
                boolean hasQuorum = !primaries(cluster, keys.get(i)).containsAll(List.of("b", "c"));
                assertThat(calls.get(i).state() == Future.State.SUCCESS)
                        .as(keys.get(i))
                        .isEqualTo(hasQuorum);
            }
        }
    }

    private static List<String> primaries(TestCluster cluster, String key) {
        return cluster.preferenceList(key).subList(0, 3);
    }

    @Test
    void aPausedSequencer_delaysOnlyItsOwnKeys_andEachUpdateCountsOnce() {
        try (TestCluster cluster = loaded(3)) {
            cluster.network.hold(sent -> sent.touches("b"));

            var updates = start(KEYS, key -> cluster.text("a").async().update(key, old -> old.map(text -> text + "+")));
            cluster.time.run(Duration.ofMillis(100));

            for (int i = 0; i < KEYS.size(); i++) {
                assertThat(updates.get(i).isDone()
                                || cluster.preferenceList(KEYS.get(i))
                                        .getFirst()
                                        .equals("b"))
                        .isTrue();
            }
            // They have waited for the sequencer once, and their retries must not wait for it again.
            cluster.time.run(Duration.ofMillis(150));
            assertThat(updates).allMatch(update -> update.state() == Future.State.SUCCESS);
            cluster.network.deliverHeld(1);
            cluster.time.run(TestCluster.SECOND);
            assertThat(KEYS)
                    .allSatisfy(key -> assertThat(
                                    cluster.text("b").get(key, Option.r(3)).siblings())
                            .containsExactly(key + "+"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void incrementsWhoseBatchIsNotAnswered_areRetried_andCountOnce(int nodes) {
        try (TestCluster cluster = loaded(nodes)) {
            Counters counters = Counters.open(cluster.node("a"), "counters");
            cluster.network.lose(sent -> sent.is(CoordinateBatchResponse.class) || BatchTest.isBatchWrite(sent));

            var _ = atOnce(cluster, key -> counters.async().increment(key, 1));

            assertThat(KEYS)
                    .allSatisfy(
                            key -> assertThat(counters.get(key, Option.r(3))).isOne());
        }
    }

    @Test
    void putsThatNoReplicaConfirms_failAsUnknown_withIdsUnderWhichARetryCountsOnce() {
        try (TestCluster cluster = loaded(3)) {
            Store<String> store = cluster.text("a");
            cluster.network.lose(sent -> sent.is(PutReplicaRequest.class) || BatchTest.isBatchWrite(sent));

            var puts = finish(cluster, start(KEYS, key -> store.async().put(key, "once", Context.none())));
            cluster.network.heal();

            for (int i = 0; i < KEYS.size(); i++) {
                DynamoException failure =
                        (DynamoException) Failures.unwrap(puts.get(i).exceptionNow());
                assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
                store.put(
                        KEYS.get(i),
                        "once",
                        Context.none(),
                        Option.retryOf(failure.writeId().orElseThrow()));
                assertThat(cluster.values("a", KEYS.get(i))).containsExactlyInAnyOrder(KEYS.get(i), "once");
            }
        }
    }

    @Test
    void putsInBatches_storeTheirIds_onlyIfTheyMayBeRetried() {
        try (TestCluster cluster = loaded(3)) {
            AsyncStore<String> store = cluster.text("a").async();
            var _ = atOnce(cluster, key -> store.put(key, "v"));
            assertThat(cluster.engine("a").entries(KeySpace.WRITE_IDS)).isEmpty();
            cluster.network.lose(BatchTest::isBatchWrite);

            var _ = atOnce(cluster, key -> store.put(key, "v", Context.none()));

            assertThat(cluster.engine("a").entries(KeySpace.WRITE_IDS)).hasSizeGreaterThan(90);
        }
    }

    @Test
    void blindPutsOfAKey_keepTheirOrder_evenIfOnlyTheFirstIsBatched() {
        try (TestCluster cluster = loaded(3)) {
            Store<String> store = cluster.node("a").store("flags", Codec.utf8(), Reconciler.lastWriteWins());
            String large = "x".repeat(20_000);
            var first = start(KEYS, key -> store.async().put(key, "first", Context.none()));
            var second = start(KEYS, key -> store.async().put(key, large, Context.none()));

            var _ = finish(cluster, first);
            var _ = finish(cluster, second);

            assertThat(store.scan(""))
                    .hasSize(100)
                    .allMatch(entry -> entry.read().value().equals(Optional.of(large)));
        }
    }

    @Test
    void aWriteBehindTheBatchOfItsKey_keepsItsTimeout() {
        try (TestCluster cluster = loaded(3)) {
            Store<String> store = cluster.text("a");
            cluster.network.lose(BatchTest::isBatchWrite);
            var _ = start(KEYS, key -> store.async().put(key, "first", Context.none()));

            Duration took = timeOf(
                    cluster, () -> store.put("k99", "second", Context.none(), Option.timeout(Duration.ofMillis(50))));

            assertThat(took).isLessThan(Duration.ofMillis(50));
        }
    }

    @Test
    void keysWithANearQuorum_doNotWaitForDistantOnes() {
        try (TestCluster cluster = TestCluster.unstarted(6)) {
            cluster.setZones("a", "b", "c", "d", "e", "f");
            List.of("a", "b", "c", "d", "e", "f").forEach(id -> cluster.start(id));
            cluster.link();
            KEYS.forEach(key -> cluster.text("a").put(key, key));
            cluster.network.slow(
                    sent -> sent.touches("e") || sent.touches("f"),
                    Duration.ofMillis(40).toNanos());
            cluster.time.run(Duration.ofMinutes(1));

            var puts = start(KEYS, key -> cluster.text("a").async().put(key, "v"));
            cluster.time.run(Duration.ofMillis(30));

            for (int i = 0; i < KEYS.size(); i++) {
                int partition = cluster.core("a")
                        .services()
                        .storedKeyOf("notes", KEYS.get(i).getBytes(StandardCharsets.UTF_8))
                        .partition();
                boolean isDistant = Stream.of(cluster.core("a").routing().preferenceList(partition))
                        .limit(3)
                        .map(Peer::id)
                        .toList()
                        .containsAll(List.of("e", "f"));
                assertThat(puts.get(i).isDone()).as(KEYS.get(i)).isEqualTo(!isDistant);
            }
        }
    }

    @Test
    void bulkCalls_leaveTheLimitOfOperationsToOtherCalls() {
        try (TestCluster cluster = loaded(3, "limits.in-flight", "256")) {
            Store<String> store = cluster.text("a");
            var load = store.async()
                    .putAll(keys(5_000).stream().map(key -> Map.entry("new-" + key, key)))
                    .toCompletableFuture();

            while (!load.isDone()) {
                assertThat(store.get("k0").value()).contains("k0");
            }

            assertThat(load).isCompletedWithValue(5_000L);
        }
    }

    @Test
    void whileAPrimaryIsDown_callsSucceed() {
        try (TestCluster cluster = loaded(5)) {
            cluster.kill("b");
            cluster.awaitFailureDetection();

            var _ = atOnce(cluster, key -> cluster.text("a").async().put(key, "v"));

            assertThat(atOnce(cluster, cluster.text("a").async()::get))
                    .allMatch(read -> read.siblings().equals(List.of("v")));
        }
    }

    @Test
    void burstOfGets_waits_upToTwiceTheLimitOfOperations() {
        try (TestCluster cluster = loaded(3, "limits.in-flight", "2000")) {
            var gets = finish(cluster, start(keys(6_000), cluster.text("a").async()::get));

            assertThat(gets.subList(0, 5_500)).noneMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(gets.subList(5_600, 6_000)).allMatch(get -> get.exceptionNow() instanceof OverloadedException);
        }
    }

    @Test
    void getsThatHang_holdUpOthersOnlyBriefly() {
        try (TestCluster cluster = loaded(3, "limits.in-flight", "1200")) {
            cluster.network.lose(ConcurrentCallsTest::isReadOfMissingKey);
            var hanging = start(
                    IntStream.range(0, 1_000).mapToObj(i -> "missing" + i).toList(),
                    cluster.text("a").async()::get);

            assertThat(timeOf(cluster, () -> cluster.text("a").get("k0"))).isLessThan(Duration.ofMillis(600));

            assertThat(hanging).noneMatch(CompletableFuture::isDone);
        }
    }

    private static boolean isReadOfMissingKey(Sent sent) {
        return sent.is(BatchReplicaResponse.class)
                || (sent.message() instanceof GetReplicaRequest get && get.key()[0] == 'm');
    }
}
