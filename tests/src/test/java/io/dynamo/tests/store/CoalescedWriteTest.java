package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.internal.store.Stores;
import io.dynamo.json.Counters;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.tests.scripted.TestCluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests updates that share a read and a write (ADR 0061), in virtual time. */
class CoalescedWriteTest {
    private static final Option BRIEFLY = Option.timeout(Duration.ofMillis(50));
    private static final Codec<byte[]> UNCOPIED = Codec.of(bytes -> bytes, bytes -> bytes);

    private final TestCluster cluster = TestCluster.of(3, "limits.value", "1KiB");
    private final Store<String> text = cluster.text("a");
    private final Store<Document> sums = cluster.node("a").store("sums", Document.CODEC, Document.RECONCILER);
    private final List<CompletableFuture<?>> calls = new ArrayList<>();
    private final List<String> runs = new ArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Starts an update. The first one gets a read ahead of it, so that all are waiting when their own read begins. */
    private <V> void update(Store<V> store, UnaryOperator<Optional<V>> change, Option... options) {
        if (calls.isEmpty()) {
            cluster.time.run(Duration.ofMillis(5));
            cluster.network.forget();
            store.async().update("k", old -> old);
        }
        calls.add(store.async().update("k", change, options).toCompletableFuture());
    }

    private void append(String letter, Option... options) {
        update(
                text,
                old -> {
                    runs.add(letter);
                    return Optional.of(old.orElse("") + letter);
                },
                options);
    }

    private static UnaryOperator<Optional<Document>> plus(long amount) {
        return old -> Optional.of(old.orElse(Document.EMPTY).add("/n", amount));
    }

    private static <V> Optional<V> refuse(Optional<V> old) {
        throw new IllegalStateException();
    }

    /** Returns for each call its value, or the outcome or class of its failure. */
    private List<Object> results() {
        cluster.time.runUntil(() -> calls.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(10));
        return calls.stream()
                .map(call -> call.<Object>handle((value, failure) -> {
                            if (failure != null) {
                                return failure instanceof DynamoException known ? known.outcome() : failure.getClass();
                            }
                            return value instanceof Optional<?> held && held.isPresent() ? held.get() : "";
                        })
                        .join())
                .toList();
    }

    private WriteId id(int call) {
        return ((DynamoException) catchThrowable(calls.get(call)::join).getCause())
                .writeId()
                .orElseThrow();
    }

    private int writes() {
        return cluster.network.sent(PutReplicaRequest.class).size() / 2;
    }

    private int reads() {
        return cluster.network.sent(GetReplicaRequest.class).size() - 1;
    }

    @Test
    void waitingUpdates_shareOneReadAndOneWrite_andReturnTheirOwnResults() {
        append("a");
        append("b", BRIEFLY);
        append("c", Option.timeoutAtMost(Duration.ofMillis(70)));

        assertThat(results()).containsExactly("a", "ab", "abc");
        assertThat(List.of(reads(), writes())).containsOnly(1);
        assertThat(cluster.values("b", "k")).containsExactly("abc");
    }

    @Test
    void groups_have64Updates_andKeepOneActor() {
        IntStream.range(0, 129).forEach(i -> update(sums, plus(1)));

        Document last = (Document) results().get(128);

        assertThat(writes()).isEqualTo(3);
        assertThat(last.sum("/n")).isEqualTo(129);
        assertThat(last.uncompacted()).isOne();
    }

    @Test
    void putDeleteAndOtherOptions_endAGroup() {
        append("a");
        text.async().put("k", "P");
        append("b");
        append("c", Option.w(3));
        append("d");
        text.async().delete("k");
        append("e");

        assertThat(results()).containsExactly("a", "Pb", "Pbc", "Pbcd", "e");
        assertThat(writes()).isEqualTo(7);
    }

    @Test
    void updateThatArrivesDuringARead_seesWhatWasAcknowledgedBeforeIt() {
        cluster.network.hold(sent -> sent.is(GetReplicaResponse.class));
        calls.add(text.async().update("k", old -> old).toCompletableFuture());
        cluster.time.run(Duration.ofNanos(200_000));
        cluster.text("b").put("k", "P", Context.none());
        // It writes nothing, so no sequencer would refuse its stale read.
        update(text, old -> old);
        append("a");
        cluster.network.deliverHeld(1);

        assertThat(results()).containsExactly("", "P", "Pa");
    }

    @Test
    void updatesBeforeTheFirstChange_shareTheRead_butNotTheOutcomeOfTheWrite() {
        cluster.network.lose(sent -> sent.is(PutReplicaResponse.class));
        update(text, CoalescedWriteTest::refuse);
        update(text, old -> old);
        append("a");
        update(text, old -> old);

        assertThat(results()).containsExactly(IllegalStateException.class, "", Outcome.UNKNOWN, Outcome.UNKNOWN);
        assertThat(reads()).isOne();
    }

    @Test
    void functionThatModifiesItsValueAndThrows_changesNothing() {
        Store<byte[]> raw = cluster.node("a").store("raw", UNCOPIED, Reconciler.siblings());
        update(raw, old -> Optional.of(new byte[] {1}));
        update(raw, old -> {
            old.orElseThrow()[0] = 9;
            return refuse(old);
        });
        update(raw, old -> Optional.of(new byte[] {old.orElseThrow()[0], 2}));

        assertThat(results()).containsExactly(new byte[] {1}, IllegalStateException.class, new byte[] {1, 2});
        assertThat(writes()).isOne();
    }

    @Test
    void valueThatIsTooLarge_failsOnlyItsUpdate_andNoResultRestsOnIt() {
        append("a");
        append("x".repeat(1_024));
        update(text, old -> old);
        update(text, old -> old.orElseThrow().contains("x") ? refuse(old) : old);
        append("b");

        assertThat(results()).containsExactly("a", Outcome.NOT_APPLIED, "a", "a", "ab");
        assertThat(text.get("k").value()).contains("ab");
    }

    @Test
    void forbiddenWrite_isNotRetried_andEachUpdateLearnsWhy() {
        var missing =
                new ByteStore.Siblings(List.of(), Context.none(), true, false, false, List.of(), null, 0, List.of());
        List<ByteStore.Attempt> attempts = new ArrayList<>();
        InvocationHandler readOnly = (proxy, method, arguments) -> switch (method.getName()) {
            case "get" -> CompletableFuture.completedFuture(missing);
            case "write" -> {
                attempts.add(((ByteStore.Write) arguments[1]).attempt());
                yield CompletableFuture.failedFuture(new SecurityException());
            }
            case "reconciler" -> "";
            case "valueBytesMax" -> 1 << 20;
            default -> TestCluster.SECOND.toNanos();
        };
        var bytes = (ByteStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ByteStore.class}, readOnly);
        var node = cluster.core("a");
        Store<String> store = new Stores(node.runtime(), node.limit(), () -> 1, (what, e) -> {}, (name, mode) -> bytes)
                .open("notes", Codec.utf8(), Reconciler.siblings());
        List.of("a", "b", "c").forEach(letter -> update(store, old -> Optional.of(letter)));

        assertThat(results()).containsOnly(SecurityException.class);
        assertThat(attempts).containsOnly(ByteStore.Attempt.FIRST);
    }

    @Test
    void refusedWrite_runsEachFunctionThreeTimes_andEachRetryCounts() {
        cluster.kill("c");
        cluster.awaitFailureDetection();
        List.of("a", "b", "c").forEach(letter -> append(letter, Option.w(3)));

        assertThat(results()).containsOnly(Outcome.NOT_APPLIED);
        assertThat(String.join("", runs)).isEqualTo("abcabcabc");
        append("b", Option.retryOf(id(1)));
        append("c", Option.retryOf(id(2)));
        assertThat(results()).endsWith("b", "bc");
    }

    @Test
    void unknownWrite_givesEachUpdateItsOwnId_whoseRetryCountsOnce() {
        cluster.network.refuse(sent -> sent.is(PutReplicaRequest.class));
        List.of("a", "b", "c").forEach(this::append);
        assertThat(results()).containsOnly(Outcome.UNKNOWN);
        assertThat(List.of(id(0), id(1), id(2))).doesNotHaveDuplicates();

        assertThatThrownBy(() -> text.update("k", CoalescedWriteTest::refuse, Option.retryOf(id(1))))
                .hasMessageContaining(id(1).toString())
                .hasMessageNotContaining(id(0).toString());
        cluster.network.heal();
        List.of(1, 2, 0).forEach(call -> append("never", Option.retryOf(id(call))));

        assertThat(results()).endsWith("ab", "abc", "a");
        assertThat(runs).containsExactly("a", "b", "c");
        assertThat(cluster.values("b", "k")).containsExactly("abc");
    }

    @Test
    void leaderWithAShortTimeout_failsAlone_andOneFollowerRetriesItsWrite() {
        cluster.network.lose(
                sent -> sent.is(PutReplicaRequest.class) && !calls.get(0).isDone());
        update(sums, plus(1), BRIEFLY);
        IntStream.range(0, 9).forEach(i -> update(sums, plus(1)));

        assertThat(results())
                .filteredOn(result -> !(result instanceof Document))
                .containsExactly(Outcome.UNKNOWN);
        assertThat(cluster.node("a").stats().writes()).isLessThanOrEqualTo(2);
        Document next = sums.update("k", plus(1)).orElseThrow();
        assertThat(next.sum("/n")).isEqualTo(11);
        assertThat(next.uncompacted()).isOne();
    }

    @Test
    void followerWithAShortTimeout_endsInTime_andCanRetryAtOnce() {
        cluster.network.hold(sent -> sent.is(PutReplicaResponse.class));
        append("a");
        append("b", BRIEFLY);
        append("c");
        cluster.time.runUntil(calls.get(1)::isDone, Duration.ofMillis(51));
        append("never", Option.retryOf(id(1)));
        cluster.network.deliverHeld(1);

        assertThat(results()).containsExactly("a", Outcome.UNKNOWN, "abc", "ab");
        assertThat(cluster.values("b", "k")).containsExactly("abc");
    }

    @Test
    void updatesThatGiveUpDuringTheRead_leaveTheirPlacesToOthers() {
        cluster.network.slow(sent -> sent.is(GetReplicaResponse.class), 25_000_000);
        append("a");
        IntStream.range(0, 70).forEach(i -> append("x", BRIEFLY));
        append("b");

        assertThat(results()).containsOnly("a", Outcome.NOT_APPLIED, "ab");
        assertThat(writes()).isOne();
    }

    @Test
    void expiry_isKept_untilAnUpdateDeletes() {
        text.put("k", "P", Option.expiresAfter(Duration.ofHours(1)));
        var end = text.get("k").expiresAt().orElseThrow();
        List.of("a", "b").forEach(this::append);
        assertThat(results()).endsWith("Pab");
        assertThat(text.get("k").expiresAt()).contains(end);

        calls.clear();
        update(text, old -> Optional.empty());
        List.of("P", "ab").forEach(this::append);
        assertThat(results()).containsExactly("", "P", "Pab");
        assertThat(text.get("k").expiresAt()).isEmpty();
    }

    @Test
    void updatesWithDifferentExpiry_shareAWrite_andTheLastExpiryApplies() {
        Instant end = Instant.parse("2100-01-01T00:00:00Z");
        append("a", Option.expiresAfter(Duration.ofHours(1)));
        append("b", Option.expiresAt(end));
        append("c");

        assertThat(results()).containsExactly("a", "ab", "abc");
        assertThat(writes()).isEqualTo(1);
        assertThat(text.get("k").expiresAt()).contains(end);
    }

    @Test
    void updateThatExpiresAtOnce_isNotExtendedByTheNext() {
        append("a", Option.expiresAt(Instant.ofEpochMilli(1)));
        append("b", Option.neverExpires());

        assertThat(results()).containsExactly("a", "b");
    }

    @Test
    void keyThatIsCreatedAndDeletedInOneGroup_isMissing() {
        append("a");
        update(text, old -> Optional.empty());

        assertThat(results()).containsExactly("a", "");
        assertThat(text.get("k").value()).isEmpty();
    }

    @Test
    void documentThatIsDeletedInAGroup_doesNotComeBack() {
        Document stale = sums.update("k", plus(1)).orElseThrow();
        update(sums, plus(10));
        update(sums, old -> Optional.empty());
        update(sums, plus(100));

        assertThat(Document.RECONCILER.merge(stale, (Document) results().get(2)).sum("/n"))
                .isEqualTo(100);
        assertThat(writes()).isOne();
    }

    @Test
    void group_whoseFirstChangeFallsBelowTheLowWatermark_countsOnce() {
        Document first = sums.update("k", plus(1)).orElseThrow();
        long later = cluster.core("a").runtime().wallMillis() + 1;
        update(sums, plus(10));
        update(sums, old -> {
            List.of("a", "b", "c")
                    .forEach(id -> cluster.core(id).services().lowWatermark().raise(later));
            return plus(100).apply(old);
        });

        assertThat(Document.RECONCILER
                        .merge(first.compact(later), (Document) results().get(1))
                        .sum("/n"))
                .isEqualTo(111);
    }

    @Test
    @Tag("deep")
    void counter_with2000AddsASecond_countsAll() {
        SimulatedCluster simulated = SimulatedCluster.start(1, 3, DynamoConfig.empty());
        Counters likes = Counters.open(simulated.open("a"), "likes");
        List<Long> totals = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            likes.async().add("post", 1).thenAccept(totals::add);
            simulated.run(Duration.ofNanos(500_000));
        }
        simulated.run(Duration.ofSeconds(1));

        assertThat(totals.stream().distinct().count()).isEqualTo(10_000);
        assertThat(likes.get("post")).isEqualTo(10_000);
    }
}
