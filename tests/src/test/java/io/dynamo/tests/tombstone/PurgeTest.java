package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest.Step;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.scripted.TestNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tombstone is purged only when it is proven that no older version is left anywhere. */
@Tag("deep")
class PurgeTest {

    /** Covers the lifetimes of sessions and messages, the clock skew, and a purge round with its wait. */
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(5);

    private static final List<String> ALL = List.of("a", "b", "c");

    private static TestCluster cluster(int nodes) {
        return TestCluster.of(
                nodes, "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s", "session.lifetime", "1m");
    }

    private static boolean isOnDisk(TestCluster cluster, String node, String key) {
        byte[] place =
                StoredKey.of("notes", key.getBytes(StandardCharsets.UTF_8), 256).bytes();
        return cluster.engine(node).get(KeySpace.RECORDS, place) != null;
    }

    private static List<String> holders(TestCluster cluster, String key) {
        return ALL.stream().filter(node -> isOnDisk(cluster, node, key)).toList();
    }

    private static void putAndDelete(TestCluster cluster, String key) {
        Context seen =
                cluster.text("a").put(key, "v", Context.none(), Option.w(3)).context();
        cluster.text("a").delete(key, seen, Option.w(3));
    }

    private static Predicate<TestNetwork.Sent> isStep(Step step) {
        return message -> message.message() instanceof PurgeRequest purge && purge.step() == step;
    }

    private static String firstPrimary(TestCluster cluster, String key) {
        return cluster.preferenceList(key).get(0);
    }

    @Test
    void tombstone_isPurgedOnEveryPrimary_onlyWhenOldEnough() {
        try (TestCluster cluster = cluster(3)) {
            putAndDelete(cluster, "k");
            cluster.time.run(Duration.ofSeconds(59));
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();

            cluster.time.run(LONG_ENOUGH);

            assertThat(holders(cluster, "k")).isEmpty();
            for (String node : ALL) {
                assertThat(cluster.held(node, "k").isEmpty()).isTrue();
                assertThat(cluster.core(node).stats().purged()).isEqualTo(1);
                assertThat(cluster.core(node).purgeBlocked()).isEmpty();
            }
        }
    }

    @Test
    void memberJoiningMidRound_abortsTheRound() {
        try (TestCluster cluster = cluster(3)) {
            putAndDelete(cluster, "k");
            cluster.time.runUntil(
                    () -> cluster.network.sent(PurgeRequest.class).stream().anyMatch(isStep(Step.QUIESCE)),
                    LONG_ENOUGH);

            cluster.node("a").admin().change(MembershipChange.replace("c", "x"));
            cluster.time.run(LONG_ENOUGH);

            assertThat(cluster.network.sent(PurgeRequest.class)).noneMatch(isStep(Step.CONFIRM));
        }
    }

    /** Returns how many records a node has scheduled for a later check. */
    private static int noted(TestCluster cluster, String node) {
        int noted = 0;
        try (StorageEngine.Scan scan = cluster.engine(node).scan(KeySpace.MERKLE, new byte[0], null)) {
            while (scan.hasNext()) {
                // A digest begins with its partition and the length of a store's name, which is never 0.
                noted += scan.next().getKey()[2] == 0 ? 1 : 0;
            }
        }
        return noted;
    }

    @Test
    void recordOfALostPartition_isUnscheduled() {
        try (TestCluster cluster = cluster(3)) {
            cluster.text("a").put("k", "v", Context.none(), Option.w(3), Option.expiresAfter(Duration.ofHours(1)));
            assertThat(ALL).allMatch(node -> noted(cluster, node) == 1);

            cluster.node("a").admin().change(new StoreQuorum("", 1, 1, 1));
            cluster.time.run(Duration.ofMinutes(1));

            assertThat(holders(cluster, "k")).hasSize(1);
            assertThat(ALL.stream().filter(node -> noted(cluster, node) > 0).toList())
                    .isEqualTo(holders(cluster, "k"));
        }
    }

    @Test
    void expiredRecord_isPurgedOnEveryPrimary_onlyAfterItsExpiry() {
        try (TestCluster cluster = cluster(3)) {
            Option hour = Option.expiresAfter(Duration.ofHours(1));
            cluster.text("a").put("k", "v", Context.none(), Option.w(3), hour);
            cluster.time.run(Duration.ofHours(1).minusSeconds(1));
            ALL.forEach(node -> assertThat(cluster.values(node, "k")).containsExactly("v"));
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();

            cluster.time.run(LONG_ENOUGH);

            assertThat(holders(cluster, "k")).isEmpty();
            assertThat(noted(cluster, "a") + noted(cluster, "b") + noted(cluster, "c"))
                    .isZero();
        }
    }

    /**
     * Where the last write wins, the value that lost to the delete is kept beside the tombstone, and purged with it.
     */
    @Test
    void lastWriteWins_tombstoneIsPurgedWithTheLosingValue() {
        try (TestCluster cluster = TestCluster.of(
                3,
                "anti-entropy.interval",
                "1d",
                "tombstones.purge-interval",
                "5s",
                "session.lifetime",
                "1m",
                "stores.notes.mode",
                "lww")) {
            cluster.network.lose(message -> message.touches("a"));
            Store<String> a = cluster.node("a").store("notes", TestCluster.TEXT, Reconciler.lastWriteWins());
            Store<String> b = cluster.node("b").store("notes", TestCluster.TEXT, Reconciler.lastWriteWins());
            b.put("k", "lost", Context.none());
            cluster.time.run(Duration.ofMillis(5));
            a.delete("k", Context.none(), Option.w(1));
            cluster.network.heal();
            a.get("k", Option.askAll());
            cluster.time.run(TestCluster.SECOND);
            assertThat(cluster.values("c", "k")).containsExactly("(deleted)", "lost");

            cluster.time.run(LONG_ENOUGH);

            assertThat(holders(cluster, "k")).isEmpty();
        }
    }

    @Test
    void siblingThatDoesNotExpire_keepsTheRecord() {
        try (TestCluster cluster = cluster(3)) {
            cluster.text("a").put("k", "brief", Context.none(), Option.w(3), Option.expiresAfter(TestCluster.SECOND));
            cluster.text("b").put("k", "lasting", Context.none(), Option.w(3));

            cluster.time.run(LONG_ENOUGH);

            assertThat(cluster.text("c").get("k").siblings()).containsExactlyInAnyOrder("brief", "lasting");
            assertThat(cluster.values("c", "k")).containsExactly("brief", "lasting");
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();
        }
    }

    @Test
    void valueWrittenRepeatedly_isScheduledOnce() {
        try (TestCluster cluster = cluster(3)) {
            Context seen = Context.none();
            for (int i = 0; i < 20; i++) {
                cluster.time.run(TestCluster.SECOND);
                Option minute = Option.expiresAfter(Duration.ofMinutes(1));
                seen = cluster.text("a")
                        .put("k", "v" + i, seen, Option.w(3), minute)
                        .context();
            }
            ALL.forEach(node -> assertThat(noted(cluster, node)).as(node).isOne());
            cluster.text("a").put("k", "lasting", seen, Option.w(3));
            ALL.forEach(node -> assertThat(noted(cluster, node)).as(node).isZero());
        }
    }

    @Test
    void valueReplacingATombstone_staysAndIsUnscheduled() {
        try (TestCluster cluster = cluster(3)) {
            putAndDelete(cluster, "k");
            cluster.text("a").put("k", "w", cluster.text("a").get("k").context(), Option.w(3));

            cluster.time.run(LONG_ENOUGH);

            assertThat(cluster.values("b", "k")).containsExactly("w");
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();
        }
    }

    @Test
    void purgedKey_isRewrittenWithANewActor() {
        try (TestCluster cluster = cluster(3)) {
            Context first =
                    cluster.text("a").put("k", "v", Context.none(), Option.w(3)).context();
            cluster.text("a").delete("k", first, Option.w(3));
            cluster.time.run(LONG_ENOUGH);

            Context second =
                    cluster.text("a").put("k", "w", Context.none(), Option.w(3)).context();

            assertThat(TestCluster.seen(second).actors())
                    .doesNotContainAnyElementsOf(TestCluster.seen(first).actors());
            assertThat(cluster.values("c", "k")).containsExactly("w");
        }
    }

    @Test
    void downMember_blocksPurge_andIsNamed() {
        try (TestCluster cluster = cluster(3)) {
            String asker = firstPrimary(cluster, "k");
            String down = cluster.preferenceList("k").get(2);
            Context seen = cluster.text(asker)
                    .put("k", "v", Context.none(), Option.w(3))
                    .context();
            cluster.kill(down);
            cluster.awaitFailureDetection();
            cluster.text(asker).delete("k", seen);
            cluster.time.run(Duration.ofHours(1));
            assertThat(holders(cluster, "k")).containsExactlyInAnyOrder("a", "b", "c");
            assertThat(cluster.core(asker).purgeBlocked()).containsOnlyKeys(down);

            cluster.start(down);
            cluster.link();
            cluster.time.run(LONG_ENOUGH);

            assertThat(holders(cluster, "k")).isEmpty();
            assertThat(cluster.core(asker).purgeBlocked()).isEmpty();
        }
    }

    @Test
    void nonPrimary_votesToo() {
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3);
            putAndDelete(cluster, key);
            cluster.kill("d");
            cluster.time.run(Duration.ofHours(1));
            assertThat(holders(cluster, key)).hasSize(3);

            cluster.start("d");
            cluster.link();
            cluster.time.run(LONG_ENOUGH);

            assertThat(holders(cluster, key)).isEmpty();
        }
    }

    @Test
    void requestOlderThanTheVote_blocksPurgeUntilItEnds() {
        try (TestCluster cluster = cluster(3)) {
            String asker = firstPrimary(cluster, "k");
            String reader = cluster.preferenceList("k").get(1);
            String third = cluster.preferenceList("k").get(2);
            putAndDelete(cluster, "k");
            cluster.time.run(Duration.ofSeconds(55));
            cluster.network.lose(message ->
                    message.is(GetReplicaRequest.class) && message.from().equals(reader));
            var result = cluster.text(reader).async().get("k", Option.r(3), Option.timeout(Duration.ofMinutes(10)));
            cluster.time.run(LONG_ENOUGH);
            assertThat(holders(cluster, "k")).hasSize(3);
            assertThat(cluster.core(asker).purgeBlocked()).containsOnlyKeys(reader);

            cluster.network.heal();
            cluster.time.run(LONG_ENOUGH);

            assertThat(result.toCompletableFuture()).isDone();
            assertThat(holders(cluster, "k")).isEmpty();
            assertThat(cluster.core(third).stats().purged()).isEqualTo(1);
        }
    }

    @Test
    void pendingHint_blocksPurge() {
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3);
            Context seen =
                    cluster.text("a").put(key, "v", Context.none(), Option.w(3)).context();
            cluster.text("a").delete(key, seen, Option.w(3));
            // The same record becomes a hint for b again, and is not handed off.
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.from().equals("d"));
            cluster.inject(
                    "a",
                    "d",
                    new PutReplicaRequest(
                            "notes",
                            key.getBytes(StandardCharsets.UTF_8),
                            cluster.held("a", key),
                            false,
                            io.dynamo.core.versioning.CausalContext.EMPTY,
                            List.of("b")));
            assertThat(cluster.hints("d").count()).isEqualTo(1);
            cluster.time.run(LONG_ENOUGH);
            assertThat(holders(cluster, key)).hasSize(3);
            assertThat(cluster.core(firstPrimary(cluster, key)).purgeBlocked()).containsOnlyKeys("d");

            cluster.network.heal();
            cluster.time.run(LONG_ENOUGH);

            assertThat(holders(cluster, key)).isEmpty();
        }
    }

    @Test
    void vote_isSynced() {
        try (TestCluster cluster = cluster(3)) {
            TestEngine voter = cluster.engine(cluster.preferenceList("k").get(1));
            putAndDelete(cluster, "k");
            cluster.time.runUntil(
                    () -> !cluster.network.sent(PurgeRequest.class).isEmpty(), LONG_ENOUGH);
            voter.askedFor.clear();

            cluster.time.run(Duration.ofMillis(1));

            assertThat(voter.askedFor).containsOnly(Durability.SYNC);
        }
    }

    @Test
    void restartBetweenTheTwoPhases_abortsTheRound() {
        try (TestCluster cluster = cluster(3)) {
            String third = cluster.preferenceList("k").get(2);
            putAndDelete(cluster, "k");
            cluster.time.runUntil(
                    () -> cluster.network.sent(PurgeRequest.class).stream().anyMatch(isStep(Step.QUIESCE)),
                    LONG_ENOUGH);
            cluster.time.run(Duration.ofSeconds(1));
            cluster.restart(third);
            cluster.time.runUntil(
                    () -> cluster.network.sent(PurgeRequest.class).stream().anyMatch(isStep(Step.CONFIRM)),
                    LONG_ENOUGH);
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(cluster.network.sent(PurgeRequest.class)).noneMatch(isStep(Step.COMMIT));
            cluster.time.run(LONG_ENOUGH);
            assertThat(holders(cluster, "k")).isEmpty();
        }
    }

    @Test
    void primaryThatMissesTheOrder_purgesAtTheNextExchange() {
        try (TestCluster cluster = cluster(3)) {
            for (String asker : List.of("first", "missing")) {
                String key = cluster.keyNotOn("none", 0, asker);
                List<String> list = cluster.preferenceList(key);
                putAndDelete(cluster, key);
                cluster.network.lose(message ->
                        isStep(Step.COMMIT).test(message) && message.to().equals(list.get(2)));
                cluster.time.run(LONG_ENOUGH);
                cluster.network.heal();
                assertThat(holders(cluster, key)).containsExactly(list.get(2));

                int partition = StoredKey.of("notes", key.getBytes(StandardCharsets.UTF_8), 256)
                        .partition();
                cluster.core(asker.equals("first") ? list.get(0) : list.get(2)).compareNow(partition, result -> {});
                cluster.time.run(Duration.ofSeconds(10));

                assertThat(holders(cluster, key)).isEmpty();
                cluster.time.run(LONG_ENOUGH);
                assertThat(holders(cluster, key)).isEmpty();
            }
        }
    }

    @Test
    void writeBeforeTheOrder_isKept() {
        try (TestCluster cluster = cluster(3)) {
            String asker = firstPrimary(cluster, "k");
            putAndDelete(cluster, "k");
            cluster.time.runUntil(
                    () -> cluster.network.sent(PurgeRequest.class).stream().anyMatch(isStep(Step.QUIESCE)),
                    LONG_ENOUGH);
            cluster.time.run(Duration.ofSeconds(10));
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            cluster.text(asker).put("k", "w", Context.none(), Option.w(1));

            cluster.time.run(Duration.ofMinutes(2));
            cluster.network.heal();
            cluster.text(asker).get("k", Option.askAll());
            cluster.time.run(Duration.ofSeconds(1));

            for (String node : ALL) {
                assertThat(cluster.values(node, "k")).contains("w").doesNotContain("v");
            }
        }
    }

    @Test
    void purgingOff_keepsTombstones_butStillVotes() {
        try (TestCluster cluster =
                TestCluster.of(3, "anti-entropy.interval", "1h", "tombstones.purge-interval", "off")) {
            putAndDelete(cluster, "k");

            cluster.time.run(Duration.ofHours(2));

            assertThat(holders(cluster, "k")).hasSize(3);
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();
        }
    }

    /** Delivers an order to purge the current record, without a preceding vote. */
    private static void order(TestCluster cluster, String from, String to, String key, long epoch) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        StoredKey placed = StoredKey.of("notes", name, 256);
        Envelope known = cluster.network.sent(PutReplicaRequest.class).stream()
                .filter(sent -> sent.to().equals(to))
                .reduce((first, last) -> last)
                .orElseThrow()
                .envelope();
        PurgeRequest.Item item =
                new PurgeRequest.Item(name, Digest.of(placed.bytes(), cluster.held(to, key)), CausalContext.EMPTY);
        PurgeRequest order = new PurgeRequest(Step.COMMIT, placed.partition(), epoch, "notes", List.of(item));
        Envelope forged =
                new Envelope(from, known.incarnationId(), known.placement(), known.heard(), 9_999, 1_000_000, order);
        cluster.network.repeat(new TestNetwork.Sent(from, to, forged));
        cluster.time.run(Duration.ofSeconds(1));
    }

    @Test
    void orderToPurgeALiveRecord_isIgnored() {
        try (TestCluster cluster = cluster(3)) {
            List<String> list = cluster.preferenceList("k");
            String primary = list.get(1);
            cluster.text(list.get(0)).put("k", "v", Context.none(), Option.w(3));
            for (long epoch : new long[] {0, 1, 99}) {
                order(cluster, list.get(0), primary, "k", epoch);
                assertThat(cluster.values(primary, "k")).containsExactly("v");
            }
            Context seen = cluster.text(list.get(0)).get("k").context();
            cluster.text(list.get(0)).delete("k", seen, Option.w(3));
            order(cluster, list.get(0), primary, "k", 0);
            assertThat(isOnDisk(cluster, primary, "k"))
                    .as("deleted a moment ago")
                    .isTrue();
        }
    }

    @Test
    void orderWithoutAVote_isIgnored() {
        try (TestCluster cluster = cluster(3)) {
            List<String> list = cluster.preferenceList("k");
            putAndDelete(cluster, "k");
            cluster.network.lose(isStep(Step.PREPARE));
            cluster.time.run(LONG_ENOUGH);
            cluster.text(list.get(0)).put("other", "v", Context.none(), Option.w(3));

            order(cluster, list.get(0), list.get(1), "k", 99);

            assertThat(isOnDisk(cluster, list.get(1), "k")).isTrue();
        }
    }
}
