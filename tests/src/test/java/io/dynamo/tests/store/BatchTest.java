package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.WriteId;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Put;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch keeps the promises of single writes, or leaves its keys to them (ADR 0060). */
class BatchTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final TestCluster cluster = TestCluster.of(3, "request.timeout", "1s");
    private final Store<String> store = cluster.text("a");

    record Account(String name, @Sum long coins) {}

    @AfterEach
    void close() {
        cluster.close();
    }

    private static <V> Stream<Map.Entry<String, V>> entries(int count, V value) {
        return IntStream.range(0, count).mapToObj(i -> Map.entry("k" + i, value));
    }

    static boolean isBatchWrite(Sent sent) {
        return sent.message() instanceof BatchReplicaRequest batch && batch.isWrite();
    }

    private Records<Account> accounts(String node) {
        return Records.open(cluster.node(node), "accounts", new Account("", 0));
    }

    private <T> T await(CompletionStage<T> stage) {
        cluster.time.runUntil(stage.toCompletableFuture()::isDone, LIMIT);
        return stage.toCompletableFuture().join();
    }

    private ByteStore bytes() {
        return TypedStore.of(store).writer().store.bytes();
    }

    /** Reads the key k0 as a batch does, and returns its write. */
    private Write prepare(long sinceMillis) {
        Head head = await(bytes().readBatch(List.of("k0"), false, RequestOptions.NONE, LIMIT.toNanos()))
                .get(0)
                .orElseThrow();
        WriteId id = new WriteId(cluster.core("a").services().clock().millis(), 1);
        return new Write(TestCluster.TEXT.encode("batch"), head.context(), null, id, Attempt.FIRST, sinceMillis, null);
    }

    private CompletableFuture<List<Fate>> send(Write write, Option... options) {
        return send(List.of(new Put("k0", write, 0)), LIMIT, options);
    }

    private CompletableFuture<List<Fate>> send(List<Put> puts, Duration timeout, Option... options) {
        Option[] inBulk = Stream.concat(Stream.of(options), Stream.of(RequestOptions.inBulk()))
                .toArray(Option[]::new);
        return bytes().writeBatch(puts, RequestOptions.of(Verb.PUT_ALL, inBulk), timeout.toNanos())
                .thenApply(
                        results -> results.stream().map(ByteStore.Written::fate).toList());
    }

    @Test
    void putAll_ofNewAndOfExistingKeys_sendsOnlyBatches() {
        store.putAll(entries(1_000, "old"));

        assertThat(store.putAll(entries(1_000, "new"))).isEqualTo(1_000L);
        assertThat(cluster.network.sent(Message.KeyRequest.class)).isEmpty();
        assertThat(cluster.network.sent(BatchReplicaRequest.class)).hasSizeLessThan(80);
        assertThat(store.scan(""))
                .hasSize(1_000)
                .allMatch(entry -> entry.read().siblings().equals(List.of("new")));
    }

    private int batchesOf(Runnable calls) {
        int before = cluster.network.sent(BatchReplicaRequest.class).size();
        calls.run();
        return (int) cluster.network.sent(BatchReplicaRequest.class).stream()
                .skip(before)
                .filter(sent -> isBatchWrite(sent) && sent.to().equals("b"))
                .count();
    }

    @Test
    void putAll_thatIsRepeated_isOneBatch_untilTheNodeHasBeenIdle() {
        Runnable load = () -> store.putAll(entries(300, "v"));
        int first = batchesOf(load);
        load.run();

        assertThat(batchesOf(load)).isOne().isLessThan(first);
        cluster.time.run(Duration.ofMinutes(1));
        assertThat(batchesOf(load)).isGreaterThan(2);
    }

    @Test
    void putAll_afterManySmallCalls_stillStartsSmall() {
        IntStream.range(0, 60).forEach(call -> store.putAll(entries(5, "v")));

        assertThat(batchesOf(() -> store.putAll(entries(300, "v")))).isGreaterThan(2);
    }

    @Test
    void concurrentCalls_shareOneAllowance_andEachMakesProgress() {
        store.putAll(entries(500, "v"));
        cluster.network.hold(BatchTest::isBatchWrite);
        List<String> taken = new ArrayList<>();
        for (String call : List.of("x", "y")) {
            store.async()
                    .putAll(IntStream.range(0, 2_000)
                            .mapToObj(i -> Map.entry(call + i, call))
                            .peek(entry -> taken.add(entry.getValue())));
            cluster.time.run(Duration.ofMillis(20));
        }

        assertThat(taken).filteredOn("x"::equals).hasSizeGreaterThan(200);
        assertThat(taken).filteredOn("y"::equals).hasSize(32);
    }

    @Test
    void longKeys_countTowardsTheBytesInBatches() {
        store.putAll(entries(4_000, "v"));
        cluster.network.hold(BatchTest::isBatchWrite);
        List<String> taken = new ArrayList<>();

        store.async()
                .putAll(IntStream.range(0, 4_000)
                        .mapToObj(i -> "%01000d".formatted(i))
                        .peek(taken::add)
                        .map(key -> Map.entry(key, "v")));
        cluster.time.run(Duration.ofMillis(20));

        assertThat(taken.size()).isBetween(2_000, 2_100); // 2 MiB
    }

    @Test
    void putAll_ofAFewKeys_doesNotLinger() {
        long startNanos = cluster.time.nowNanos();
        store.put("single", "v");
        long putNanos = cluster.time.nowNanos() - startNanos;

        store.putAll(entries(5, "v"));

        assertThat(cluster.time.nowNanos() - startNanos - putNanos).isLessThan(putNanos + 1_000_000);
    }

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "k" + i).toList();
    }

    @Test
    @Tag("deep")
    void getAll_ofManyKeys_sendsOnlyBatches_andReturnsWhatGetsDo() {
        store.putAll(entries(900, "v"));
        store.put("k1", "sibling", Context.none());
        store.put("k2", "expiring", Option.expiresAfter(Duration.ofHours(1)));
        cluster.time.run(Duration.ofMillis(50));
        int singleGets = cluster.network.sent(GetReplicaRequest.class).size();
        long counted = cluster.node("a").stats().reads();

        var result = store.getAll(keys(1_000));

        assertThat(cluster.network.sent(GetReplicaRequest.class)).hasSize(singleGets);
        assertThat(cluster.node("a").stats().reads() - counted).isEqualTo(1_000);
        assertThat(result.reads()).hasSize(1_000).allSatisfy((key, read) -> {
            var single = store.get(key);
            assertThat(read.siblings()).isEqualTo(single.siblings());
            assertThat(read.context().toToken()).isEqualTo(single.context().toToken());
            assertThat(read.expiresAt()).isEqualTo(single.expiresAt());
            assertThat(read.answered()).hasSameSizeAs(single.answered());
        });
    }

    @Test
    void scanOfAFewKeys_andSmallGetAll_takeFewRoundTrips() {
        SimulatedCluster simulated =
                SimulatedCluster.start(1, 3, DynamoConfig.empty().with("storage.engine", "memory"));
        Store<String> notes = simulated.open("a").store("notes", Codec.utf8(), Reconciler.lastWriteWins());
        notes.putAll(entries(100, "v"));
        ToDoubleFunction<Runnable> nanos = work -> {
            Duration start = simulated.now();
            work.run();
            return simulated.now().minus(start).toNanos();
        };
        double get = nanos.applyAsDouble(() -> keys(100).forEach(notes::get)) / 100;

        assertThat(nanos.applyAsDouble(() -> assertThat(notes.scan("")).hasSize(100)))
                .isLessThan(40 * get);
        assertThat(nanos.applyAsDouble(() -> notes.getAll(keys(100)))).isLessThan(2.2 * get);
    }

    @Test
    void getAll_repairsAStaleReplica_andReadsPastAStaleCoordinator() {
        cluster.network.lose(sent ->
                sent.message() instanceof PutReplicaRequest put && sent.to().equals(put.key()[1] == '0' ? "a" : "c"));
        cluster.text("b").put("k0", "missed by a");
        cluster.text("b").put("k1", "missed by c");
        int before = cluster.network.sent(PutReplicaRequest.class).size();

        var result = store.getAll(keys(200), Option.r(3));
        cluster.time.run(Duration.ofMillis(5));

        assertThat(result.reads().get("k0").siblings()).containsExactly("missed by a");
        assertThat(cluster.network.sent(PutReplicaRequest.class).stream().skip(before))
                .as("read repairs")
                .anyMatch(sent -> sent.from().equals("a") && sent.to().equals("c"));
    }

    @Test
    void getAll_whoseBatchIsNotAnswered_fallsBackAfterTheFailoverDelay() {
        store.putAll(entries(500, "v"));
        cluster.network.lose(sent -> sent.is(BatchReplicaRequest.class));

        var result = store.async().getAll(keys(500));
        cluster.time.run(Duration.ofMillis(400));

        assertThat(result).isCompleted();
        assertThat(await(result).reads().values())
                .hasSize(500)
                .allMatch(read -> read.siblings().equals(List.of("v")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void getAll_besideASilentReplica_asksAnother_andSendsNoSingleGets(String silent) {
        store.putAll(entries(20, "v"));
        cluster.network.lose(
                sent -> sent.is(BatchReplicaRequest.class) && sent.to().equals(silent));

        var result = store.async().getAll(keys(20));
        cluster.time.run(Duration.ofMillis(60));

        assertThat(result).isCompleted();
        assertThat(await(result).reads().values())
                .hasSize(20)
                .allMatch(read -> !read.answered().contains(silent));
        assertThat(cluster.network.sent(GetReplicaRequest.class)).isEmpty();
    }

    @Test
    void batch_sendsEachPrimaryOneMessage_unlessThatWouldBeTooLarge() {
        assertThat(messagesToWrite("small", /* valueBytes= */ 1)).isEqualTo(2);
        assertThat(messagesToWrite("large", /* valueBytes= */ 8_000)).isEqualTo(4);
    }

    @Test
    void putAll_ofAMegabyteInOneGroup_sendsOnlyBatches() {
        for (int round = 0; round < 3; round++) {
            store.putAll(entries(1_000, "x".repeat(1_024))
                    .map(entry -> Map.entry("{group}" + entry.getKey(), entry.getValue())));
        }

        assertThat(cluster.network.sent(Message.KeyRequest.class)).isEmpty();
    }

    @Test
    void batch_thatTimesOut_stillReportsTheKeysThatHaveTheirQuorum() {
        List<Put> puts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            WriteId id = new WriteId(cluster.core("a").services().clock().millis(), i);
            puts.add(new Put("k" + i, new Write(new byte[8_000], Context.none(), null, id, Attempt.FIRST, 0, null), 0));
        }
        // Each primary gets two messages, and only the one with k0 arrives.
        cluster.network.lose(sent -> sent.message() instanceof BatchReplicaRequest batch
                && batch.entries().stream().noneMatch(entry -> entry.key()[1] == '0'));

        List<Fate> fates = await(send(puts, TestCluster.SECOND));

        assertThat(fates).startsWith(Fate.STORED).contains(Fate.UNKNOWN);
    }

    private long messagesToWrite(String prefix, int valueBytes) {
        List<Put> puts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            WriteId id = new WriteId(cluster.core("a").services().clock().millis(), i);
            puts.add(new Put(
                    prefix + i, new Write(new byte[valueBytes], Context.none(), null, id, Attempt.FIRST, 0, null), 0));
        }
        int before = cluster.network.sent(BatchReplicaRequest.class).size();
        assertThat(await(send(puts, LIMIT))).containsOnly(Fate.STORED);
        return cluster.network.sent(BatchReplicaRequest.class).size() - before;
    }

    @Test
    void putAll_replacesAValueThatItsCoordinatorHasMissed() {
        cluster.network.lose(
                sent -> sent.is(PutReplicaRequest.class) && sent.to().equals("a"));
        cluster.text("b").put("k0", "old");

        store.putAll(entries(1, "new"));

        assertThat(store.get("k0").siblings()).containsExactly("new");
    }

    @Test
    void putAll_followsTheQueuedWritesOfItsKey() {
        cluster.network.hold(sent -> sent.is(GetReplicaRequest.class));
        var earlier = store.async().put("k0", "earlier");
        var later = store.async().putAll(entries(1, "later"));
        cluster.time.run(Duration.ofMillis(50));
        cluster.network.deliverHeld(1);
        await(earlier.thenCompose(written -> later));

        assertThat(store.get("k0").siblings()).containsExactly("later");
    }

    @Test
    void putAll_whoseStreamReusesAnArray_storesEachValue_evenOutsideABatch() {
        Store<byte[]> raw = cluster.node("a").store("raw", Codec.bytes(), Reconciler.siblings());
        cluster.network.refuse(sent -> sent.is(BatchReplicaRequest.class));

        raw.putAll(entries(3, new byte[1]).peek(entry -> entry.getValue()[0]++));

        assertThat(raw.get("k0").value().orElseThrow()).containsExactly(1);
    }

    @Test
    void batch_withoutAQuorum_leavesTheOutcomeUnknown() {
        cluster.network.lose(sent -> isBatchWrite(sent) || sent.is(Message.KeyRequest.class));

        BulkWriteException thrown = catchThrowableOfType(BulkWriteException.class, () -> store.putAll(entries(1, "v")));

        assertThat(thrown).isNotNull();
        assertThat(thrown.failures().values()).singleElement().satisfies(failure -> {
            assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(failure.writeId())
                    .contains(cluster.held("a", "k0").versions().get(0).writeId());
        });
    }

    @Test
    void batch_thatAPrimaryMisses_isDeliveredLater() {
        cluster.network.lose(
                sent -> (isBatchWrite(sent) && sent.to().equals("c")) || sent.is(CompareTreesRequest.class));
        store.putAll(entries(1, "v"));
        cluster.time.run(LIMIT);

        assertThat(cluster.values("c", "k0")).containsExactly("v");
    }

    @Test
    void batch_thatIsServedAfterItsRetry_bringsNothingBack() {
        Write late = prepare(0);
        store.put("k0", "batch", Option.retryOf(late.id()));
        store.put("k0", "newer");

        assertThat(await(send(late))).containsExactly(Fate.UNKNOWN);
        assertThat(store.get("k0").siblings()).containsExactly("newer");
    }

    @Test
    void batch_thatIsServedAfterItsRetry_isNeverReportedAsNotApplied() {
        Write late = prepare(1);
        await(bytes().write("k0", late.again(), RequestOptions.NONE, LIMIT.toNanos()));
        cluster.core("a").services().lowWatermark().raise(2);

        assertThat(await(send(late))).containsExactly(Fate.UNKNOWN);
    }

    @Test
    void putAll_whoseStreamBlocks_stillWritesTheEntriesThatItHasTaken() {
        List<List<String>> storedMeanwhile = new ArrayList<>();

        store.putAll(entries(2, "v").peek(entry -> {
            cluster.time.run(Duration.ofMillis(20));
            storedMeanwhile.add(cluster.values("b", "k0"));
        }));

        assertThat(storedMeanwhile).containsExactly(List.of(), List.of("v"));
    }

    @Test
    void unconfirmedEntry_whoseRetryIsDenied_isNotResent_andReportsTheCause() {
        List<SecurityException> denials = new ArrayList<>();
        InvocationHandler deniesRetries = (proxy, method, arguments) -> {
            if (method.getName().equals("write")) {
                denials.add(new SecurityException("denied"));
                throw denials.get(0);
            }
            return method.invoke(bytes(), arguments);
        };
        var denying = (ByteStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ByteStore.class}, deniesRetries);
        StoreWriter<String> writer = TypedStore.of(store).writer();
        StoreHandle<String> real = writer.store;
        var handle = new StoreHandle<>(real.environment(), denying, real.name(), real.codec(), real.reconciler());
        cluster.network.lose(BatchTest::isBatchWrite);

        var stored =
                writer.forView(handle).put("k0", "v", RequestOptions.inBulk()).start();

        assertThatThrownBy(() -> await(stored))
                .hasRootCauseInstanceOf(SecurityException.class)
                .cause()
                .hasFieldOrPropertyWithValue("outcome", Outcome.UNKNOWN);
        assertThat(denials).hasSize(1);
    }

    @Test
    void batch_doesNotCountAPrimaryWhoseStorageFails() {
        cluster.engine("b").failsWrites = true;

        assertThat(await(send(prepare(0), Option.w(3)))).containsExactly(Fate.UNKNOWN);
    }

    @Test
    void batch_doesNotCountAPrimaryThatHasLostItsDataSince() {
        Write write = prepare(0);
        cluster.network.hold(
                sent -> sent.is(BatchReplicaResponse.class) && sent.from().equals("c"));
        var fates = send(write, Option.w(3));
        cluster.time.run(Duration.ofMillis(50));
        cluster.restartEmpty("b");
        cluster.link();
        cluster.network.deliverHeld(1);

        assertThat(await(fates)).containsExactly(Fate.UNKNOWN);
    }

    @Test
    void batch_withAChangeFromBelowTheLowWatermark_isNotApplied() {
        cluster.core("a").services().lowWatermark().raise(2);

        assertThat(await(send(prepare(1)))).containsExactly(Fate.NOT_APPLIED);
    }

    @Test
    void batch_appliesItsOptions_andWakesWatches() {
        List<ReadResult<String>> seen = new ArrayList<>();
        try (Watch watch = cluster.text("b").watch("k0", seen::add)) {
            cluster.time.run(TestCluster.SECOND);
            store.putAll(entries(1, "v"), Option.expiresAfter(Duration.ofHours(1)), Option.durable(2));
            cluster.time.run(Duration.ofMillis(500));

            assertThat(watch.problem()).isEmpty();
            assertThat(seen).last().matches(read -> read.expiresAt().isPresent());
            assertThat(cluster.network.sent(BatchReplicaRequest.class))
                    .filteredOn(BatchTest::isBatchWrite)
                    .hasSize(2)
                    .allMatch(sent -> ((BatchReplicaRequest) sent.message()).sync());
        }
    }

    @Test
    void importOfRecords_isBatched_andDoublesNoSumWhenItIsRepeated() {
        cluster.network.lose(sent -> isBatchWrite(sent) && sent.to().equals("c"));
        accounts("a").putAll(entries(20, new Account("x", 100)));
        assertThat(cluster.network.sent(Message.KeyRequest.class))
                .isNotEmpty()
                .allMatch(sent -> sent.is(CoordinateBatchRequest.class));

        assertThat(accounts("c").putAll(entries(20, new Account("y", 100)))).isEqualTo(20);

        assertThat(accounts("b").scan("").map(Map.Entry::getValue)).hasSize(20).containsOnly(new Account("y", 100));
    }

    @Test
    void importOfRecords_whoseSequencerDoesNotAnswer_storesEachOnce() {
        cluster.network.lose(sent -> sent.is(CoordinateBatchResponse.class)
                || (sent.is(CoordinateBatchRequest.class) && sent.to().equals("b")));

        assertThat(accounts("a").putAll(entries(20, new Account("x", 100)))).isEqualTo(20);

        assertThat(accounts("b").scan("").map(Map.Entry::getValue)).hasSize(20).containsOnly(new Account("x", 100));
    }

    @Test
    void importOfRecords_keepsTheFieldsThatItsClassLacks() {
        record Named(String name) {}
        accounts("a").put("k0", new Account("x", 100), Option.w(3));

        Records.open(cluster.node("a"), "accounts", new Named("")).putAll(entries(1, new Named("y")));

        assertThat(accounts("a").get("k0")).contains(new Account("y", 100));
    }

    @Test
    void importOfRecords_whoseBatchIsLate_countsOnce() {
        cluster.network.hold(BatchTest::isBatchWrite);

        assertThat(await(accounts("a").async().putAll(entries(1, new Account("x", 100)))))
                .isOne();
        cluster.network.deliverHeld(2);

        assertThat(accounts("b").get("k0", Option.r(3))).contains(new Account("x", 100));
    }

    @Test
    void importOfRecords_thatOutlastsItsBatch_isRetriedUnderItsId() {
        cluster.network.lose(sent -> isBatchWrite(sent) || sent.is(PutReplicaRequest.class));
        cluster.time.after(Duration.ofMillis(1_200).toNanos(), cluster.network::heal);

        assertThat(accounts("a").putAll(entries(1, new Account("x", 100)))).isOne();
        assertThat(accounts("b").get("k0")).contains(new Account("x", 100));
    }

    @Test
    void unconfirmedEntry_keepsItsTurn_untilItIsRetried() {
        cluster.network.lose(BatchTest::isBatchWrite);
        var load = store.async().putAll(entries(1, "v"));
        cluster.time.run(Duration.ofMillis(100));

        store.delete("k0");

        assertThat(load).isCompletedWithValue(1L);
        assertThat(store.get("k0").siblings()).isEmpty();
    }

    @Test
    void unconfirmedRecord_isNotCountedAgain_byAQueuedPut() {
        cluster.network.lose(sent -> isBatchWrite(sent) || sent.is(PutReplicaRequest.class));
        String key = cluster.keyOn("a", 1);
        var load = accounts("a").async().putAll(Stream.of(Map.entry(key, new Account("x", 100))));
        cluster.time.run(Duration.ofMillis(400));
        var queued = accounts("a").async().put(key, new Account("y", 100));
        cluster.time.run(Duration.ofMillis(300));

        assertThat(cluster.network.sent(PutReplicaRequest.class)).isNotEmpty();
        assertThat(cluster.network.sent(GetReplicaRequest.class))
                .as("reads of the queued put")
                .isEmpty();
        cluster.network.heal();
        await(load.thenCompose(loaded -> queued));
        assertThat(accounts("b").get(key, Option.r(3))).contains(new Account("y", 100));
    }

    @Test
    void unconfirmedEntries_beyondTheNodesLimit_areAllResentInTheirTurn() {
        try (TestCluster full = TestCluster.of(3, "request.timeout", "1s", "limits.in-flight", "1")) {
            full.network.lose(BatchTest::isBatchWrite);

            assertThat(full.text("a").putAll(entries(70, "v"))).isEqualTo(70);

            assertThat(full.text("b").scan(""))
                    .hasSize(70)
                    .allMatch(entry -> entry.read().siblings().size() == 1);
            assertThat(full.core("a").limit().inFlight()).isZero();
        }
    }

    @Test
    void batch_thatWouldCarryALargeSibling_isNotApplied() {
        Write small = prepare(0);
        store.put("k0", "x".repeat(500_000));

        assertThat(await(send(small))).containsExactly(Fate.NOT_APPLIED);
    }

    @Test
    void putAll_whoseStreamThrows_stillWritesTheKeysThatLeftTheirBatch() {
        cluster.network.refuse(sent -> sent.is(BatchReplicaRequest.class));
        var entries = Stream.of("1", "two").map(key -> Map.entry("k" + Integer.parseInt(key), "v"));

        assertThatThrownBy(() -> store.putAll(entries)).isInstanceOf(NumberFormatException.class);
        assertThat(store.get("k1").siblings()).containsExactly("v");
    }
}
