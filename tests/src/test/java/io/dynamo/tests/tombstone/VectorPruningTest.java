package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest.Step;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Version-vector entries of ended incarnations are pruned only when it is proven that no version needs them. */
@Tag("deep")
class VectorPruningTest {

    /** Covers the lifetime of a session, the clock skew, and a pruning round with its wait. */
    static final Duration LONG_ENOUGH = Duration.ofMinutes(2);

    private static final List<String> ALL = List.of("a", "b", "c");

    static TestCluster cluster(int nodes, String... more) {
        String[] settings = {
            "anti-entropy.interval", "1d",
            "tombstones.purge-interval", "5s",
            "advanced.version-vector.prune-threshold", "4",
            "session.lifetime", "1m",
            "clock.skew-max", "1s",
            "message.lifetime", "5s"
        };
        String[] all = new String[settings.length + more.length];
        System.arraycopy(settings, 0, all, 0, settings.length);
        System.arraycopy(more, 0, all, settings.length, more.length);
        return TestCluster.of(nodes, all);
    }

    /** Overwrites a key once in each of several incarnations of a node; the last one keeps running. */
    static void runs(TestCluster cluster, String node, String key, int count) {
        for (int run = 1; run <= count; run++) {
            overwrite(cluster, node, key, node + run);
            if (run < count) {
                cluster.restart(node);
            }
        }
    }

    static void overwrite(TestCluster cluster, String node, String key, String value) {
        cluster.text(node).put(key, value, cluster.text(node).get(key).context(), Option.w(3));
    }

    static int entries(TestCluster cluster, String node, String key) {
        return cluster.held(node, key).context().entries();
    }

    private static Predicate<TestNetwork.Sent> isStep(Step step) {
        return message -> message.message() instanceof PurgeRequest purge && purge.step() == step;
    }

    private static long pruned(TestCluster cluster, String node) {
        return cluster.core(node).stats().pruned();
    }

    private static String firstPrimary(TestCluster cluster, String key) {
        return cluster.preferenceList(key).get(0);
    }

    private static int partition(String key) {
        return StoredKey.of("notes", key.getBytes(StandardCharsets.UTF_8), 256).partition();
    }

    @Test
    void entriesOfEndedIncarnations_arePrunedOnEveryPrimary_onlyWhenOldEnough() {
        try (TestCluster cluster = cluster(3)) {
            runs(cluster, "b", "k", 5);
            cluster.time.run(Duration.ofSeconds(50));
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();

            cluster.time.run(LONG_ENOUGH);

            CausalContext last = cluster.held("a", "k").context();
            assertThat(last.entries()).isEqualTo(1);
            for (String node : ALL) {
                assertThat(cluster.held(node, "k").encoded())
                        .isEqualTo(cluster.held("a", "k").encoded());
                assertThat(cluster.values(node, "k")).containsExactly("b5");
                assertThat(pruned(cluster, node)).isEqualTo(1);
                assertThat(cluster.core(node).stats().purged()).isZero();
                assertThat(cluster.core(node).purgeBlocked()).isEmpty();
            }
            cluster.network.forget();
            cluster.time.run(LONG_ENOUGH);
            assertThat(cluster.network.sent(PurgeRequest.class))
                    .as("it is not looked at again")
                    .isEmpty();
        }
    }

    @Test
    void restartWithAClockThatIsBehind_prunesNoWriteThatMayStillBeRetried() {
        try (TestCluster cluster =
                cluster(3, "write-id.retention", "40s", "advanced.version-vector.prune-threshold", "1")) {
            cluster.time.run(LONG_ENOUGH);
            overwrite(cluster, "b", "k", "recent");
            cluster.setClock("b", Duration.ofHours(-1));
            cluster.restart("b");
            overwrite(cluster, "b", "k", "later");
            cluster.setClock("b", Duration.ZERO);
            cluster.restart("b");

            cluster.time.run(Duration.ofSeconds(35));
            assertThat(entries(cluster, "a", "k")).isEqualTo(2);
            cluster.time.run(LONG_ENOUGH);
            assertThat(entries(cluster, "a", "k")).isEqualTo(1);
        }
    }

    @Test
    void currentIncarnation_keepsItsCounter_andTheNextDrawsANewActor() {
        try (TestCluster cluster = cluster(3)) {
            runs(cluster, "a", "k", 5);
            List<Actor> before = cluster.held("a", "k").context().actors();
            cluster.time.run(LONG_ENOUGH);
            Actor present = before.get(4);
            assertThat(cluster.held("a", "k").context().actors()).containsExactly(present);

            overwrite(cluster, "a", "k", "again");
            assertThat(cluster.held("b", "k").context().highestCounter(present)).isEqualTo(2);
            cluster.restart("a");
            overwrite(cluster, "a", "k", "anew");
            assertThat(cluster.held("b", "k").context().actors())
                    .hasSize(2)
                    .contains(present)
                    .doesNotContainAnyElementsOf(before.subList(0, 4));
        }
    }

    @Test
    void entryOfARunningNode_withoutALiveVersion_keepsItsCounter() {
        try (TestCluster cluster = cluster(3)) {
            runs(cluster, "a", "k", 5);
            Actor running = cluster.held("a", "k").context().actors().get(4);
            overwrite(cluster, "b", "k", "other");
            cluster.time.run(LONG_ENOUGH);
            assertThat(pruned(cluster, "a")).isEqualTo(1);

            overwrite(cluster, "a", "k", "again");

            assertThat(cluster.held("a", "k").context().highestCounter(running)).isEqualTo(2);
        }
    }

    @Test
    void entryOfALiveVersion_stays() {
        try (TestCluster cluster = cluster(3)) {
            cluster.text("a").put("k", "sibling", Context.none(), Option.w(3));
            Actor lives = cluster.held("a", "k").context().actors().get(0);
            Context others = Context.none();
            for (int run = 0; run < 5; run++) {
                cluster.restart("a");
                others = cluster.text("a")
                        .put("k", "w" + run, others, Option.w(3))
                        .context();
            }
            assertThat(entries(cluster, "b", "k")).isEqualTo(6);

            cluster.time.run(LONG_ENOUGH);

            for (String node : ALL) {
                assertThatCode(() -> cluster.held(node, "k")).doesNotThrowAnyException();
                assertThat(cluster.values(node, "k")).containsExactly("sibling", "w4");
                assertThat(cluster.held(node, "k").context().highestCounter(lives))
                        .isEqualTo(1);
                assertThat(entries(cluster, node, "k")).isEqualTo(2);
            }
        }
    }

    @Test
    void downMember_blocksPruning_andIsNamed() {
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3);
            runs(cluster, firstPrimary(cluster, key), key, 5);
            cluster.kill("d");
            cluster.time.run(Duration.ofHours(1));
            assertThat(entries(cluster, firstPrimary(cluster, key), key)).isEqualTo(5);
            assertThat(cluster.core(firstPrimary(cluster, key)).purgeBlocked()).containsOnlyKeys("d");

            cluster.start("d");
            cluster.link();
            cluster.time.run(LONG_ENOUGH);

            assertThat(entries(cluster, firstPrimary(cluster, key), key)).isEqualTo(1);
            assertThat(cluster.core(firstPrimary(cluster, key)).purgeBlocked()).isEmpty();
        }
    }

    @Test
    void pendingHint_blocksPruning() {
        try (TestCluster cluster = cluster(4)) {
            String key = cluster.keyNotOn("d", 3);
            String first = firstPrimary(cluster, key);
            runs(cluster, first, key, 5);
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.from().equals("d"));
            cluster.inject(
                    first,
                    "d",
                    new PutReplicaRequest(
                            "notes",
                            key.getBytes(StandardCharsets.UTF_8),
                            cluster.held(first, key),
                            false,
                            CausalContext.EMPTY,
                            List.of(cluster.preferenceList(key).get(1))));
            assertThat(cluster.hints("d").count()).isEqualTo(1);
            cluster.time.run(LONG_ENOUGH);
            assertThat(entries(cluster, first, key)).isEqualTo(5);
            assertThat(cluster.core(first).purgeBlocked()).containsOnlyKeys("d");

            cluster.network.heal();
            cluster.time.run(LONG_ENOUGH);

            assertThat(entries(cluster, first, key)).isEqualTo(1);
        }
    }

    @Test
    void divergentPrimary_blocksPruning() {
        try (TestCluster cluster = cluster(3)) {
            String first = firstPrimary(cluster, "k");
            String behind = cluster.preferenceList("k").get(2);
            runs(cluster, first, "k", 2);
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals(behind));
            for (int run = 3; run <= 6; run++) {
                cluster.restart(first);
                Context seen = cluster.text(first).get("k", Option.r(1)).context();
                cluster.text(first).put("k", "w" + run, seen, Option.w(2));
            }
            cluster.time.run(LONG_ENOUGH);
            assertThat(entries(cluster, first, "k")).isEqualTo(6);
            assertThat(cluster.core(first).purgeBlocked()).containsKey(behind);
            assertThat(cluster.values(behind, "k"))
                    .as("what it alone does not know to be over")
                    .hasSize(1);

            cluster.network.heal();
            cluster.time.run(LONG_ENOUGH);

            ALL.forEach(node -> assertThat(cluster.values(node, "k")).containsExactly("w6"));
            ALL.forEach(node -> assertThat(entries(cluster, node, "k")).isEqualTo(1));
        }
    }

    /** Such a record always has a commit pending somewhere, and differs between primaries. */
    @Test
    void recordUnderConstantWrites_isStillPruned() {
        try (TestCluster cluster = cluster(3)) {
            runs(cluster, "a", "k", 5);
            for (int second = 0; second < 120; second++) {
                cluster.text("b")
                        .put("k", "w" + second, cluster.text("b").get("k").context(), Option.w(2));
                cluster.time.run(TestCluster.SECOND);
            }
            for (String node : ALL) {
                assertThat(cluster.held(node, "k").context().actors()).as(node).hasSize(2);
                assertThat(cluster.values(node, "k")).containsExactly("w119");
            }
        }
    }

    @Test
    void primaryThatMissesTheOrder_prunesAtTheNextExchange() {
        for (int asker : new int[] {0, 2}) {
            try (TestCluster cluster = cluster(3)) {
                List<String> list = cluster.preferenceList("k");
                String missing = list.get(2);
                runs(cluster, "a", "k", 5);
                cluster.network.lose(message ->
                        isStep(Step.COMMIT).test(message) && message.to().equals(missing));
                cluster.time.runUntil(() -> pruned(cluster, list.get(1)) == 1, LONG_ENOUGH);
                cluster.time.run(TestCluster.SECOND);
                cluster.network.heal();
                assertThat(entries(cluster, missing, "k")).isEqualTo(5);
                // The primary sends its unpruned record, and the others do not take the entries back.
                cluster.text(missing)
                        .put(
                                "k",
                                "w",
                                cluster.text(missing).get("k", Option.r(1)).context(),
                                Option.w(3));
                cluster.text(list.get(1)).get("k", Option.askAll());
                cluster.time.run(TestCluster.SECOND);
                assertThat(entries(cluster, list.get(0), "k")).isLessThanOrEqualTo(2);

                cluster.core(list.get(asker)).compareNow(partition("k"), result -> {});
                cluster.time.run(Duration.ofSeconds(10));

                for (String node : ALL) {
                    assertThat(cluster.held(node, "k").encoded())
                            .as(node)
                            .isEqualTo(cluster.held(missing, "k").encoded());
                    assertThat(entries(cluster, node, "k")).isLessThanOrEqualTo(2);
                    assertThat(cluster.values(node, "k")).containsExactly("w");
                }
                assertThat(pruned(cluster, missing)).isEqualTo(1);
            }
        }
    }

    @Test
    void recoveryThatCopiesPrunedEntriesFirst_endsOnlyWithTheNewestVersion() {
        try (TestCluster cluster = cluster(3)) {
            String first = firstPrimary(cluster, "k");
            String wiped = cluster.preferenceList("k").get(1);
            String behind = cluster.preferenceList("k").get(2);
            runs(cluster, first, "k", 5);
            Predicate<TestNetwork.Sent> missed = isStep(Step.COMMIT)
                    .or(message -> message.is(PutReplicaRequest.class))
                    .and(message -> message.to().equals(behind));
            cluster.network.lose(missed);
            cluster.time.runUntil(() -> pruned(cluster, first) == 1, LONG_ENOUGH);
            cluster.text(first).put("k", "newest", cluster.text(first).get("k").context());
            cluster.network.lose(missed.or(message -> message.message() instanceof CompareTreesRequest compare
                    && compare.partition() == partition("k")
                    && message.to().equals(first)));
            cluster.restartEmpty(wiped);
            cluster.time.run(Duration.ofSeconds(30));

            cluster.network.lose(missed);
            cluster.time.runUntil(
                    () -> cluster.core(wiped).nodeHealth().recoveryProgress().isEmpty(), LONG_ENOUGH);

            assertThat(pruned(cluster, wiped)).isEqualTo(1);
            assertThat(cluster.values(wiped, "k")).containsExactly("newest");
        }
    }

    @Test
    void oldToken_restoresEntriesOnlyAfterARestart_andTheyArePrunedAgain() {
        try (TestCluster cluster = cluster(3)) {
            runs(cluster, "a", "k", 5);
            Context token = cluster.text("a").get("k").context();
            cluster.time.run(LONG_ENOUGH);
            assertThat(entries(cluster, "a", "k")).isEqualTo(1);

            for (String node : ALL) {
                cluster.text(node).put("k", "by " + node, token, Option.w(3));
                cluster.time.run(TestCluster.SECOND);
            }
            cluster.text("b").put("k", "w", cluster.text("b").get("k").context(), Option.w(3));
            for (String node : ALL) {
                assertThat(entries(cluster, node, "k")).as(node).isLessThanOrEqualTo(3);
            }

            ALL.forEach(cluster::restart);
            cluster.text("c").put("k", "x", token, Option.w(3));
            assertThat(entries(cluster, "a", "k")).isGreaterThan(6);
            cluster.time.run(LONG_ENOUGH);

            for (String node : ALL) {
                assertThat(entries(cluster, node, "k")).as(node).isLessThanOrEqualTo(4);
                assertThat(cluster.values(node, "k")).containsExactly("w", "x");
            }
        }
    }

    /** A session does not wait for pruned entries, whose incarnations ended more than a session lifetime ago. */
    @Test
    void sessionFromBeforePruning_isServed_andNeverGoesBack() {
        try (TestCluster cluster = cluster(3)) {
            runs(cluster, "a", "k", 5);
            cluster.time.run(Duration.ofSeconds(40));
            overwrite(cluster, "b", "k", "w");
            Context token = cluster.text("b").get("k").context();
            cluster.time.runUntil(() -> pruned(cluster, "c") == 1, LONG_ENOUGH);
            assertThat(entries(cluster, "c", "k")).isEqualTo(2);

            ReadResult<String> result = cluster.text("c").get("k", Option.r(1), Option.session(token));

            assertThat(result.value()).contains("w");
            assertThat(result.sessionExpired())
                    .as("it may be older than what it covers no more")
                    .isTrue();
            ReadResult<String> next = cluster.text("c").get("k", Option.r(1), Option.session(result.context()));
            assertThat(next.sessionExpired()).isFalse();
        }
    }

    @Test
    void pruningOff_keepsEntries_butStillVotes() {
        try (TestCluster cluster = cluster(3, "advanced.version-vector.prune-threshold", "off")) {
            runs(cluster, "a", "k", 5);
            cluster.time.run(LONG_ENOUGH);
            assertThat(entries(cluster, "a", "k")).isEqualTo(5);
            assertThat(cluster.network.sent(PurgeRequest.class)).isEmpty();

            cluster.restart(firstPrimary(cluster, "k"), "advanced.version-vector.prune-threshold", "4");
            overwrite(cluster, firstPrimary(cluster, "k"), "k", "w");
            cluster.time.run(LONG_ENOUGH);

            ALL.forEach(node -> assertThat(entries(cluster, node, "k")).isLessThanOrEqualTo(2));
        }
    }

    @Test
    void restartBetweenTheTwoPhases_restartsTheRound() {
        try (TestCluster cluster = cluster(3)) {
            String first = firstPrimary(cluster, "k");
            String third = cluster.preferenceList("k").get(2);
            runs(cluster, "a", "k", 5);
            cluster.time.runUntil(
                    () -> cluster.network.sent(PurgeRequest.class).stream().anyMatch(isStep(Step.QUIESCE)),
                    LONG_ENOUGH);
            cluster.time.run(TestCluster.SECOND);
            cluster.restart(third);
            cluster.time.runUntil(
                    () -> cluster.network.sent(PurgeRequest.class).stream().anyMatch(isStep(Step.CONFIRM)),
                    LONG_ENOUGH);
            cluster.time.run(TestCluster.SECOND);
            assertThat(cluster.network.sent(PurgeRequest.class)).noneMatch(isStep(Step.COMMIT));

            cluster.time.run(LONG_ENOUGH);

            assertThat(entries(cluster, first, "k")).isLessThanOrEqualTo(2);
        }
    }
}
