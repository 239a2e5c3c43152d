package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.tests.repository.PatientNodes;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** An update reads, merges, changes and writes; its function runs again only after NOT_APPLIED. */
class UpdateTest {

    private static Store<AddWinsCart> carts(TestCluster cluster, String node) {
        return cluster.node(node).store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    private static UnaryOperator<Optional<AddWinsCart>> add(String sku) {
        return old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add(sku, 1));
    }

    @Test
    void update_functionRunsAgainOnlyAfterNotApplied() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.kill("b", "c");
            cluster.awaitFailureDetection();
            AtomicInteger calls = new AtomicInteger();

            Optional<AddWinsCart> written = carts(cluster, "a")
                    .update(
                            "k",
                            old -> {
                                if (calls.incrementAndGet() == 2) {
                                    cluster.start("b");
                                    cluster.link();
                                }
                                return add("pen").apply(old);
                            },
                            Option.r(1));

            assertThat(calls).hasValue(2);
            assertThat(written.orElseThrow().items()).containsExactly(java.util.Map.entry("pen", 1));
            assertThat(carts(cluster, "b").get("k").value().orElseThrow().items())
                    .containsExactly(java.util.Map.entry("pen", 1));
        }
    }

    @Test
    void update_neverApplied_givesUpAfterAFewAttempts() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.kill("b", "c");
            cluster.awaitFailureDetection();
            AtomicInteger calls = new AtomicInteger();

            assertThatThrownBy(() -> carts(cluster, "a")
                            .update(
                                    "k",
                                    old -> {
                                        calls.incrementAndGet();
                                        return add("pen").apply(old);
                                    },
                                    Option.r(1)))
                    .isInstanceOfSatisfying(
                            DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(calls).hasValue(3);
        }
    }

    @Test
    void update_afterUnknown_retriesTheSameWriteId() {
        for (boolean async : new boolean[] {false, true}) {
            try (TestCluster cluster = TestCluster.of(3)) {
                refuseNextWrite(cluster);
                AtomicInteger calls = new AtomicInteger();

                update(cluster, async, "k", old -> {
                    calls.incrementAndGet();
                    return add("pen").apply(old);
                });

                assertThat(calls).hasValue(1);
                assertThat(cluster.node("a").stats().failures())
                        .as("the first write")
                        .isOne();
                assertThat(cluster.held("a", "carts", "k").context().vector())
                        .hasSize(1)
                        .allMatch(dot -> dot.counter() == 1);
            }
        }
    }

    @Test
    void update_unknownForMostOfItsTimeout_succeedsAndCountsOnce() {
        for (boolean async : new boolean[] {false, true}) {
            try (TestCluster cluster = TestCluster.of(3, "request.timeout", "2s")) {
                long healed = cluster.time.nowNanos() + Duration.ofMillis(1_800).toNanos();
                cluster.network.refuse(
                        message -> message.is(PutReplicaRequest.class) && cluster.time.nowNanos() < healed);

                update(cluster, async, "k", add("pen"));

                assertThat(carts(cluster, "b").get("k").value().orElseThrow().items())
                        .containsEntry("pen", 1);
            }
        }
    }

    @Test
    void update_whoseWritesFailAtOnce_pausesBetweenThem_andReportsTheLastFailure() {
        try (TestCluster cluster = TestCluster.of(3, "request.timeout", "2s")) {
            cluster.network.refuse(message -> message.is(PutReplicaRequest.class));
            long from = cluster.time.nowNanos();

            assertThatThrownBy(() -> update(cluster, false, "k", add("pen")))
                    .isInstanceOf(QuorumException.class)
                    .hasMessageContaining("may have been applied");

            assertThat(Duration.ofNanos(cluster.time.nowNanos() - from))
                    .isBetween(Duration.ofMillis(1_800), Duration.ofSeconds(2));
            assertThat(cluster.node("a").stats().failures()).isBetween(5L, 10L);
        }
    }

    @Test
    void update_whoseNodeIsClosed_stopsRetryingItsWrite() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<AddWinsCart> carts = carts(cluster, "a");
            cluster.network.lose(message -> message.is(PutReplicaResponse.class));
            Option retry = retryOfFailed(cluster);
            cluster.node("a").close();
            long from = cluster.time.nowNanos();

            assertThatThrownBy(() -> carts.update("k", add("pen"), retry)).hasMessageContaining("is closed");
            assertThat(cluster.time.nowNanos()).isEqualTo(from);
        }
    }

    /** The next write reaches neither other replica, so it fails at once, stored on its coordinator alone. */
    private static void refuseNextWrite(TestCluster cluster) {
        AtomicInteger refused = new AtomicInteger();
        cluster.network.refuse(message -> message.is(PutReplicaRequest.class) && refused.incrementAndGet() <= 2);
    }

    private static void update(
            TestCluster cluster, boolean async, String key, UnaryOperator<Optional<AddWinsCart>> change) {
        if (!async) {
            carts(cluster, "a").update(key, change);
            return;
        }
        CompletableFuture<Optional<AddWinsCart>> done =
                carts(cluster, "a").async().update(key, change).toCompletableFuture();
        cluster.time.runUntil(done::isDone, TestCluster.SECOND.multipliedBy(20));
        done.join();
    }

    @Test
    void update_unknownDuringAConcurrentWrite_mergesWithoutRerunning() {
        try (TestCluster cluster = TestCluster.of(3)) {
            carts(cluster, "a").update("k", add("first"), Option.w(3));
            AtomicInteger calls = new AtomicInteger();
            carts(cluster, "a").update("k", old -> {
                calls.incrementAndGet();
                // Between its read and its write, another node writes.
                carts(cluster, "b").update("k", add("other"), Option.w(3));
                refuseNextWrite(cluster);
                return add("mine").apply(old);
            });

            assertThat(cluster.node("a").stats().failures())
                    .as("it was unknown, and retried")
                    .isOne();
            assertThat(calls).hasValue(1);
            assertThat(cluster.held("a", "carts", "k").versions()).hasSize(2);
            assertThat(carts(cluster, "c").get("k").value().orElseThrow().items())
                    .containsOnlyKeys("first", "mine", "other");
        }
    }

    @Test
    void update_thatStaysUnknown_runsItsFunctionOnce() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(PutReplicaResponse.class));
            AtomicInteger calls = new AtomicInteger();

            assertThatThrownBy(() -> carts(cluster, "a").update("k", old -> {
                        calls.incrementAndGet();
                        return add("pen").apply(old);
                    }))
                    .isInstanceOfSatisfying(
                            DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            assertThat(calls).hasValue(1);
            cluster.network.heal();
            carts(cluster, "a").update("k", add("book"));
            assertThat(carts(cluster, "b").get("k").value().orElseThrow().items())
                    .containsOnlyKeys("book", "pen");
        }
    }

    @Test
    void update_unknownThenRefused_isUnknownAndItsStampIsNotReused() {
        for (boolean async : new boolean[] {false, true}) {
            try (TestCluster cluster = TestCluster.of(3)) {
                carts(cluster, "a").update("k", add("first"), Option.w(3));
                // The write is sent, the local disk fails and the acknowledgements are lost: UNKNOWN. The retry is then
                // refused, because the storage accepts no writes.
                cluster.network.lose(message -> message.is(PutReplicaResponse.class));
                cluster.engine("a").failsWrites = true;
                assertThatThrownBy(() -> update(cluster, async, "k", add("pen")))
                        .satisfies(thrown -> {
                            Throwable known = thrown instanceof DynamoException ? thrown : thrown.getCause();
                            assertThat(((DynamoException) known).outcome()).isEqualTo(Outcome.UNKNOWN);
                        });
                cluster.network.heal();
                cluster.engine("a").failsWrites = false;
                cluster.time.run(TestCluster.SECOND.multipliedBy(3));

                // A local read, so the update does not see pen and could reuse the stamp of that change.
                carts(cluster, "a").update("k", add("book"), Option.r(1));

                assertThat(carts(cluster, "b")
                                .get("k", Option.askAll())
                                .value()
                                .orElseThrow()
                                .items())
                        .as("async " + async)
                        .containsOnlyKeys("book", "first", "pen");
            }
        }
    }

    @Test
    void update_thatNeedsAnUnresponsiveReplica_endsAtItsTimeout() {
        for (boolean async : new boolean[] {false, true}) {
            try (TestCluster cluster = TestCluster.of(3, "request.timeout", "900ms", "quorum.w", "3")) {
                cluster.network.lose(message -> message.touches("c"));
                long from = cluster.time.nowNanos();

                assertThatThrownBy(() -> update(cluster, async, "k", add("pen")))
                        .hasMessageContaining("may have been applied");

                assertThat(Duration.ofNanos(cluster.time.nowNanos() - from))
                        .isBetween(Duration.ofMillis(899), Duration.ofMillis(901));
            }
        }
    }

    @Test
    void update_retriedAfterItsWriteIdHasExpired_saysSoAndChangesNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(PutReplicaResponse.class));
            Option retry = retryOfFailed(cluster);
            cluster.network.heal();
            cluster.time.run(Duration.ofSeconds(11));

            assertThatThrownBy(() -> carts(cluster, "a").update("k", add("pen"), retry))
                    .isInstanceOfSatisfying(
                            WriteIdException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            assertThat(carts(cluster, "b").get("k").value().orElseThrow().items())
                    .containsEntry("pen", 1);
        }
    }

    @Test
    void update_retriedAfterNotApplied_runsItsFunction_andCountsOnce() {
        try (TestCluster cluster = TestCluster.of(3, "quorum.r", "1")) {
            cluster.kill("b", "c");
            cluster.awaitFailureDetection();
            Option retry = retryOfFailed(cluster);
            cluster.start("b");
            cluster.link();

            carts(cluster, "a").update("k", add("pen"), retry);
            carts(cluster, "a").update("k", add("pen"), retry);

            assertThat(carts(cluster, "b").get("k").value().orElseThrow().items())
                    .containsEntry("pen", 1);
        }
    }

    private static Option retryOfFailed(TestCluster cluster) {
        return Option.retryOf(catchThrowableOfType(
                        DynamoException.class, () -> carts(cluster, "a").update("k", add("pen")))
                .writeId()
                .orElseThrow());
    }

    /** The caller of a failed update calls again, and its function finds the value that only one replica has. */
    @Test
    void update_thatChangesNothing_writesIfTheReplicasDisagree() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            assertThatThrownBy(() -> cluster.text("a").update("k", old -> Optional.of("one")))
                    .isInstanceOf(QuorumException.class);

            assertThatThrownBy(() -> cluster.text("a").update("k", old -> Optional.of("one")))
                    .as("success would promise W copies")
                    .isInstanceOf(QuorumException.class);
        }
    }

    @Test
    void update_ofOneKey_oneAtATimePerHandle() {
        try (TestCluster cluster = TestCluster.of(3)) {
            List<CompletableFuture<Optional<AddWinsCart>>> all = new java.util.ArrayList<>();
            for (int i = 0; i < 20; i++) {
                all.add(carts(cluster, "a").async().update("k", add("sku" + i)).toCompletableFuture());
            }
            cluster.time.runUntil(
                    () -> all.stream().allMatch(CompletableFuture::isDone), TestCluster.SECOND.multipliedBy(5));

            assertThat(carts(cluster, "b").get("k").value().orElseThrow().items())
                    .hasSize(20);
            assertThat(cluster.held("a", "carts", "k").versions())
                    .as("each saw the one before it, so there are no siblings")
                    .hasSize(1);
        }
    }

    @Test
    void update_empty_deletes_andTheKeyCanBeUsedAgain() {
        try (TestCluster cluster = TestCluster.of(3)) {
            carts(cluster, "a").update("k", add("pen"));

            assertThat(carts(cluster, "a").update("k", old -> Optional.empty())).isEmpty();
            assertThat(carts(cluster, "b").get("k").value()).isEmpty();
            carts(cluster, "a").update("k", add("book"));
            assertThat(carts(cluster, "c").get("k").value().orElseThrow().items())
                    .containsOnlyKeys("book");
        }
    }

    @Test
    void update_functionThrows_nothingIsWrittenAndTheKeyIsNotStuck() {
        try (TestCluster cluster = TestCluster.of(3)) {
            for (boolean async : new boolean[] {false, true}) {
                assertThatThrownBy(() -> update(cluster, async, "k", old -> {
                            throw new IllegalStateException("my own");
                        }))
                        .satisfies(thrown -> assertThat(thrown.getCause() == null ? thrown : thrown.getCause())
                                .hasMessage("my own"));
                assertThat(cluster.held("a", "carts", "k").isEmpty()).isTrue();
            }
            update(cluster, true, "k", add("pen"));
            assertThat(carts(cluster, "a").get("k").value()).isPresent();
        }
    }

    @Test
    void update_insideItsOwnChange_endsInsteadOfWaitingForItself() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());

            assertThatThrownBy(() -> store.update(
                            "k",
                            old -> store.update(
                                    "k", inner -> Optional.of("inner"), Option.timeout(Duration.ofMillis(100)))))
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContaining("update notes/k");
            assertThat(store.update("k", old -> Optional.of("next"))).contains("next");
        }
    }

    @Test
    void asyncUpdate_ofAnInvalidKey_isRefusedAtOnceAndBlocksNothing() {
        try (LocalCluster cluster = DynamoNode.local(1)) {
            Store<String> store = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
            String tooLong = "k".repeat(2000);

            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(store.async()
                                .update(tooLong, old -> Optional.of("x"))
                                .toCompletableFuture()::join)
                        .cause()
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("limits.key");
            }
        }
    }

    @Test
    void interruptedUpdate_whileQueued_doesNotBlockTheKey() throws InterruptedException {
        // Longer than a busy machine needs to notice the waiting thread.
        try (LocalCluster cluster = DynamoNode.local(1, DynamoConfig.empty().with("request.timeout", "10s"))) {
            Store<AddWinsCart> carts = cluster.node("a").store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
            CountDownLatch entered = new CountDownLatch(1);
            CountDownLatch leave = new CountDownLatch(1);
            Thread holder = new Thread(() -> carts.update("k", old -> {
                entered.countDown();
                awaitUninterrupted(leave);
                return add("pen").apply(old);
            }));
            holder.start();
            entered.await();
            AtomicReference<Throwable> failure = new AtomicReference<>();
            Thread waiter = new Thread(() -> {
                try {
                    carts.update("k", add("never"));
                } catch (DynamoException e) {
                    failure.set(e);
                }
            });
            waiter.start();
            Awaitility.await().until(() -> waiter.getState() == Thread.State.WAITING);
            waiter.interrupt();
            waiter.join();
            leave.countDown();
            holder.join();

            CompletableFuture<Optional<AddWinsCart>> next =
                    carts.async().update("k", add("book")).toCompletableFuture();

            Awaitility.await().until(next::isDone);
            assertThat(next.join().orElseThrow().items()).containsOnlyKeys("book", "pen");
            assertThat(((DynamoException) failure.get()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void cart_thatIsPutOrComesFromAnotherRead_isRefused() {
        try (TestCluster cluster = TestCluster.of(1)) {
            Store<AddWinsCart> carts = carts(cluster, "a");
            AddWinsCart cart = carts.update("k", add("book")).orElseThrow();

            List<ThrowingCallable> calls = List.of(
                    () -> carts.put("k", AddWinsCart.EMPTY),
                    () -> carts.put("k", cart.add("pen", 1), Context.none()),
                    () -> carts.putAll(Stream.of(Map.entry("k", cart))),
                    () -> carts.update("k", old -> Optional.of(cart.add("pen", 1))));

            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContainingAll("addAll(cart.items())", "AddWinsCart.of(cart.items())"));
            assertThat(carts.async().put("k", cart)).isCompletedExceptionally();
            assertThat(carts.get("k").value()).contains(AddWinsCart.of(Map.of("book", 1)));
        }
    }
}
