package io.dynamo.tests.versioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.ConfigException;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In lww stores the highest timestamp wins on all replicas, and wrong clocks lose no new write (traps T22). */
class LastWriteWinsTest {

    private static final String[] LWW = {"stores.notes.mode", "lww"};

    private static Store<String> store(TestCluster cluster, String node) {
        return cluster.node(node).store("notes", TestCluster.TEXT, Reconciler.lastWriteWins());
    }

    private static void repair(TestCluster cluster) {
        store(cluster, "a").get("k", Option.askAll());
        cluster.time.run(TestCluster.SECOND);
    }

    /** Drops all messages and restarts b, so that it cannot correct its clock when it writes. */
    private static Context writeWithClockAhead(TestCluster cluster, Duration ahead) {
        cluster.network.lose(message -> true);
        cluster.kill("b");
        cluster.setClock("b", ahead);
        cluster.start("b");
        return store(cluster, "b")
                .put("k", "future", Context.none(), Option.w(1))
                .context();
    }

    @Test
    void lww_concurrentWrites_highestTimestampWinsEverywhere() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            cluster.network.lose(message -> message.touches("a"));
            store(cluster, "b").put("k", "earlier", Context.none());
            cluster.time.run(Duration.ofMillis(5));
            store(cluster, "a").put("k", "latest", Context.none(), Option.w(1));
            cluster.network.heal();

            repair(cluster);

            for (String node : List.of("a", "b", "c")) {
                assertThat(store(cluster, node).get("k", Option.r(1)).siblings())
                        .as(node)
                        .containsExactly("latest");
            }
        }
    }

    @Test
    void lww_staleReplicaRespondsLast_readReturnsTheWinner() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            store(cluster, "a").put("k", "old", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.to().equals("c") && message.is(PutReplicaRequest.class));
            store(cluster, "a").put("k", "new", Context.none());
            cluster.network.slow(
                    message -> message.touches("c"), Duration.ofMillis(5).toNanos());

            assertThat(store(cluster, "a").get("k", Option.r(3)).value()).contains("new");
        }
    }

    /** The first attempt is minted after "new", but its retry shows that the write began earlier. */
    @Test
    void lww_firstAttemptArrivesLate_doesNotRemoveANewerWrite() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            WriteId early = new WriteId(cluster.core("a").runtime().wallMillis(), 7);
            cluster.time.run(Duration.ofMillis(5));
            store(cluster, "b").put("k", "new", Context.none(), Option.w(3));
            cluster.network.lose(message -> message.touches("a"));
            store(cluster, "b").put("k", "old", Context.none(), Option.retryOf(early));
            store(cluster, "a").put("k", "old", Context.none(), Option.writeId(early), Option.w(1));
            cluster.network.heal();

            assertThat(store(cluster, "c").get("k", Option.r(3)).value()).contains("new");
        }
    }

    /** All ids are older than all stored versions, as with a backlog or a slow clock. */
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "-1, false", "-1, true"})
    void lww_busyKey_storesAtMostThreeWrites(int stepMillis, boolean isRetry) {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            cluster.time.run(TestCluster.SECOND);
            long began = cluster.core("a").runtime().wallMillis() - 500;
            for (int i = 0; i < 30; i++) {
                WriteId id = new WriteId(began + (long) i * stepMillis, i);
                Option attempt = isRetry ? Option.retryOf(id) : Option.writeId(id);
                store(cluster, "a").put("k", "v" + i, Context.none(), attempt, Option.w(3));
            }

            assertThat(cluster.values("b", "k")).hasSizeLessThanOrEqualTo(3);
            assertThat(store(cluster, "c").get("k").value()).contains(isRetry ? "v0" : "v29");
        }
    }

    @ParameterizedTest
    @CsvSource({"put, new", "delete,", "expire,"})
    void lww_manyFirstAttemptsArriveLate_theNewerWriteStillWins(String kind, String expected) {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            long early = cluster.core("a").runtime().wallMillis();
            cluster.time.run(Duration.ofMillis(5));
            Store<String> b = store(cluster, "b");
            switch (kind) {
                case "put" -> b.put("k", "new", Context.none());
                case "delete" -> b.delete("k", Context.none());
                default -> b.put("k", "new", Context.none(), Option.expiresAfter(TestCluster.SECOND));
            }
            cluster.time.run(Duration.ofSeconds(2));
            cluster.network.lose(message -> message.touches("a"));
            for (int i = 0; i < 5; i++) {
                WriteId id = new WriteId(early, i);
                b.put("k", "old", Context.none(), Option.retryOf(id));
                store(cluster, "a").put("k", "old", Context.none(), Option.writeId(id), Option.w(1));
            }
            cluster.network.heal();
            cluster.link();

            assertThat(store(cluster, "c").get("k", Option.r(3)).value().orElse(null))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1KiB, 100, false, limits.siblings-bytes",
        "4KiB, 1, false, limits.siblings-max",
        "4KiB, 100, true, is full"
    })
    void lww_limits_countTheLosersThatStay(String bytes, String siblings, boolean isFull, String message) {
        try (TestCluster cluster = TestCluster.of(
                1,
                "limits.value",
                "1KiB",
                "limits.siblings-bytes",
                bytes,
                "limits.siblings-max",
                siblings,
                "advanced.limits.siblings-warn",
                "1")) {
            Store<String> store = store(cluster, "a");
            Option late = Option.writeId(new WriteId(cluster.core("a").runtime().wallMillis(), 7));
            cluster.time.run(Duration.ofMillis(5));
            store.put("k", "a".repeat(600), Context.none());
            cluster.engine("a").isFull = isFull;

            assertThatThrownBy(() -> store.put("k", "b".repeat(600), Context.none(), late))
                    .hasMessageContaining(message)
                    .hasMessageContaining(isFull ? "" : ": raise the limit, because a last-write-wins key");
            store.put("k", "c".repeat(600), Context.none());
            assertThat(cluster.values("a", "k")).containsExactly("c".repeat(600));
        }
    }

    @Test
    void lww_equalTimestamps_everyNodePicksTheSame() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            cluster.network.lose(message -> true);
            var one = store(cluster, "a").async().put("k", "one", Context.none(), Option.w(1));
            var two = store(cluster, "b").async().put("k", "two", Context.none(), Option.w(1));
            cluster.time.run(Duration.ofMillis(1));
            assertThat(one.toCompletableFuture()).isCompleted();
            assertThat(two.toCompletableFuture()).isCompleted();
            assertThat(cluster.held("a", "k").highestTimestamp())
                    .isEqualTo(cluster.held("b", "k").highestTimestamp());
            cluster.network.heal();

            repair(cluster);

            List<String> winner = store(cluster, "a").get("k", Option.r(1)).siblings();
            assertThat(winner).hasSize(1);
            for (String node : List.of("b", "c")) {
                assertThat(store(cluster, node).get("k", Option.r(1)).siblings())
                        .as(node)
                        .isEqualTo(winner);
            }
        }
    }

    /** Two machines with one clock: the second write begins after the first one was acknowledged. */
    @Test
    void lww_blindWritesWithinOneMillisecond_theLaterOneWins() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            for (int i = 0; i < 20; i++) {
                cluster.network.lose(message -> true);
                var earlier = store(cluster, i % 2 == 0 ? "a" : "b").async();
                var later = store(cluster, i % 2 == 0 ? "b" : "a").async();
                var first = earlier.put("k", "earlier", Context.none(), Option.w(1));
                cluster.time.run(Duration.ofNanos(100_000));
                assertThat(first.toCompletableFuture()).isCompleted();
                var second = later.put("k", "later", Context.none(), Option.w(1));
                cluster.time.run(Duration.ofMillis(1));
                assertThat(second.toCompletableFuture()).isCompleted();
                cluster.network.heal();

                repair(cluster);

                assertThat(store(cluster, "c").get("k", Option.r(3)).value()).contains("later");
            }
        }
    }

    @Test
    void lww_restartedNode_doesNotBeatLaterWrites() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            store(cluster, "a").put("other", "so that the node has stored a timestamp", Context.none());
            cluster.restart("a");
            cluster.network.lose(message -> message.touches("a"));
            store(cluster, "a").put("k", "earlier", Context.none(), Option.w(1));
            cluster.time.run(Duration.ofMillis(5));
            store(cluster, "b").put("k", "later", Context.none());
            cluster.network.heal();

            repair(cluster);

            assertThat(store(cluster, "a").get("k", Option.r(3)).value()).contains("later");
        }
    }

    @Test
    void lww_clockSetBack_newWriteStillWins() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            store(cluster, "a").put("k", "old", Context.none(), Option.w(3));
            cluster.setClock("a", Duration.ofSeconds(-20));
            cluster.restart("a");

            store(cluster, "a").put("k", "new", Context.none());
            repair(cluster);

            assertThat(store(cluster, "b").get("k").value()).contains("new");
        }
    }

    @Test
    void lww_writeAfterARead_winsOverAClockThatIsAhead() {
        try (TestCluster cluster = TestCluster.unstarted(3, LWW)) {
            cluster.setClock("b", Duration.ofSeconds(20));
            List.of("a", "b", "c").forEach(id -> cluster.start(id));
            cluster.link();
            cluster.network.lose(message -> message.to().equals("c"));
            store(cluster, "b").put("k", "old", Context.none());
            Context seen = store(cluster, "a").get("k", Option.r(1)).context();
            cluster.network.heal();
            assertThat(cluster.held("c", "k").isEmpty()).isTrue();
            long old = cluster.held("b", "k").highestTimestamp();

            // c has not seen that version: only the context shows how high the new timestamp has to be.
            store(cluster, "c").put("k", "new", Context.fromToken(seen.toToken()));
            assertThat(cluster.held("c", "k").highestTimestamp()).isGreaterThan(old);
            repair(cluster);

            assertThat(cluster.values("b", "k")).containsExactly("new");
            assertThat(cluster.values("c", "k")).containsExactly("new");
        }
    }

    @Test
    void lww_replicas_neverRejectForATimestamp() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            writeWithClockAhead(cluster, Duration.ofDays(365));
            cluster.network.heal();
            cluster.link();

            repair(cluster);

            for (String node : List.of("a", "b", "c")) {
                assertThat(cluster.values(node, "k")).as(node).containsExactly("future");
            }
        }
    }

    /** A clock was 30 days ahead for a while: its keys can be replaced and deleted by all nodes, itself included. */
    @Test
    void lww_clockWasFarAhead_writesThatHaveSeenItsVersions_replaceThem() {
        for (String node : List.of("a", "b")) {
            for (boolean isDelete : new boolean[] {false, true}) {
                try (TestCluster cluster = TestCluster.of(3, LWW)) {
                    writeWithClockAhead(cluster, Duration.ofDays(30));
                    cluster.network.heal();
                    cluster.setClock("b", Duration.ZERO);
                    cluster.restart("b");
                    repair(cluster);

                    Context seen = store(cluster, node).get("k").context();
                    if (isDelete) {
                        store(cluster, node).delete("k", Context.fromToken(seen.toToken()));
                    } else {
                        store(cluster, node).put("k", "new", Context.fromToken(seen.toToken()));
                    }
                    repair(cluster);

                    for (String reader : List.of("a", "b", "c")) {
                        assertThat(cluster.values(reader, "k")).containsExactly(isDelete ? "(deleted)" : "new");
                        assertThat(HybridClock.millis(cluster.held(reader, "k").highestTimestamp()))
                                .as("the key has right timestamps again")
                                .isLessThanOrEqualTo(
                                        cluster.core(reader).runtime().wallMillis());
                    }
                }
            }
        }
    }

    /** A blind write replaces what its coordinator stores, also a version from the future. */
    @Test
    void lww_clockWasFarAhead_blindWritesAndFreshKeysAreTaken() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            writeWithClockAhead(cluster, Duration.ofMinutes(5));
            cluster.network.heal();
            cluster.setClock("b", Duration.ZERO);
            cluster.restart("b");
            repair(cluster);

            store(cluster, "b").put("fresh", "value", Context.none());
            assertThat(HybridClock.millis(cluster.held("b", "fresh").highestTimestamp()))
                    .as("a clock that is right again is trusted again")
                    .isLessThanOrEqualTo(cluster.core("b").runtime().wallMillis());
            for (String node : List.of("a", "b", "c")) {
                store(cluster, node).put("k", "by " + node, Context.none());
                repair(cluster);
                assertThat(store(cluster, "a").get("k", Option.r(3)).value()).contains("by " + node);
            }
        }
    }

    /** The writer had seen only the version from the future. That version stays replaced, and the unseen one wins. */
    @Test
    void lww_winnerReplacedByALowerTimestamp_earlierLoserSurvives() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            Context seen = writeWithClockAhead(cluster, Duration.ofDays(30));
            var replaced = store(cluster, "c").async().put("k", "replaced", seen, Option.w(1));
            cluster.time.run(Duration.ofMillis(5));
            var last = store(cluster, "a").async().put("k", "last", Context.none(), Option.w(1));
            cluster.time.run(Duration.ofMillis(5));
            assertThat(replaced.toCompletableFuture()).isCompleted();
            assertThat(last.toCompletableFuture()).isCompleted();
            // "last" loses to "future" on two replicas before they hear that "future" was replaced.
            cluster.network.lose(message -> message.touches("c"));
            cluster.time.run(TestCluster.SECOND);
            repair(cluster);
            cluster.network.heal();
            cluster.link();

            repair(cluster);

            for (String node : List.of("a", "b", "c")) {
                assertThat(store(cluster, node).get("k", Option.r(3)).value()).contains("last");
            }
        }
    }

    @Test
    void lww_delete_winsLikeAWrite() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            store(cluster, "a").put("k", "one", Context.none());
            store(cluster, "b").delete("k", Context.none());

            assertThat(store(cluster, "c").get("k").value()).isEmpty();
            store(cluster, "c").put("k", "two", Context.none());
            assertThat(store(cluster, "a").get("k").value()).contains("two");
        }
    }

    @Test
    void lww_deleteWithAContext_removesOnlyWhatItsReadHasSeen() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            store(cluster, "a").put("k", "book");
            Context old = store(cluster, "a").get("k").context();
            store(cluster, "b").put("k", "book, pen");
            cluster.time.run(TestCluster.SECOND);

            store(cluster, "a").delete("k", old);
            store(cluster, "c").delete("k", Context.fromToken(old.toToken()));
            assertThat(store(cluster, "c").get("k").value()).contains("book, pen");

            store(cluster, "a").delete("k", store(cluster, "a").get("k").context());
            assertThat(store(cluster, "c").get("k").value()).isEmpty();
        }
    }

    @Test
    void lww_deleteWithAContext_keepsAWriteFromTheOtherSide_butNotOneThatHadLost() {
        try (TestCluster cluster = TestCluster.of(3, LWW)) {
            cluster.network.lose(message -> message.touches("a"));
            store(cluster, "a").put("k", "loser", Context.none(), Option.w(1));
            cluster.time.run(Duration.ofMillis(5));
            store(cluster, "b").put("k", "seen");
            store(cluster, "b").put("other", "seen");
            Context seen = store(cluster, "b").get("other").context();
            cluster.time.run(Duration.ofMillis(5));
            store(cluster, "a").put("other", "unseen", Context.none(), Option.w(1));
            cluster.time.run(Duration.ofMillis(5));
            store(cluster, "b").delete("k", store(cluster, "b").get("k").context());
            store(cluster, "b").delete("other", seen);
            cluster.network.heal();

            assertThat(store(cluster, "c").get("k", Option.r(3)).value()).isEmpty();
            assertThat(store(cluster, "c").get("other", Option.r(3)).value()).contains("unseen");
        }
    }

    /** Otherwise each blind put would add a sibling that no read shows, until the key is full. */
    @Test
    void lastWriteWins_onAStoreThatKeepsSiblings_refused() {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.text("a");
            cluster.restart("a");

            assertThatThrownBy(() -> store(cluster, "a"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("store notes is defined with mode = siblings");
        }
    }

    @Test
    void lww_openedWithoutAReconciler_takesAnyNumberOfBlindPuts() {
        try (TestCluster cluster = TestCluster.of(1, LWW)) {
            Store<String> store = cluster.node("a").store("notes", TestCluster.TEXT);
            for (int put = 1; put <= 101; put++) {
                store.put("k", "value " + put, Context.none());
            }

            assertThat(store.get("k").siblings()).containsExactly("value 101");
        }
    }

    @Test
    void lww_announcementIsLost_theNextHeartbeatsRepeatIt() {
        try (TestCluster cluster = TestCluster.of(2)) {
            AtomicBoolean isLost = new AtomicBoolean(true);
            cluster.network.lose(message -> isLost.get());
            store(cluster, "a");
            cluster.time.run(Duration.ofMillis(10));
            isLost.set(false);
            assertThat(cluster.node("b").admin().stores()).isEmpty();

            cluster.time.run(Duration.ofSeconds(2));

            assertThat(cluster.node("b").admin().stores()).containsExactly(new StoreView("notes", StoreMode.LWW, 3));
        }
    }

    @Test
    void lww_otherReconciler_refused() {
        try (TestCluster cluster = TestCluster.of(1, LWW)) {
            assertThatThrownBy(() -> cluster.node("a").store("notes", TestCluster.TEXT, (a, b) -> a))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("store notes is defined with mode = lww")
                    .hasMessageContaining("lastWriteWins");
        }
        assertThatThrownBy(
                        () -> TestCluster.of(1, "stores.notes.mode", "lww", "stores.notes.reconciler", "add-wins-cart"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("stores.notes.reconciler = add-wins-cart")
                .hasMessageContaining("stores.notes.mode = lww");
    }
}
