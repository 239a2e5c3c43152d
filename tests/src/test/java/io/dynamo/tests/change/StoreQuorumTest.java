package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageException;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** N, R and W of stores change on a running cluster. */
class StoreQuorumTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static Membership change(TestCluster cluster, String through, StoreQuorum quorum) {
        CompletableFuture<Membership> change =
                cluster.node(through).admin().change(quorum).toCompletableFuture();
        cluster.time.runUntil(change::isDone, LIMIT);
        return change.join();
    }

    private static int readers(TestCluster cluster, String id) {
        return cluster.text(id).get("k", Option.trace()).trace().required();
    }

    private static int writers(TestCluster cluster, String id) {
        return cluster.text(id)
                .put("k", "value", Context.none(), Option.trace())
                .trace()
                .required();
    }

    /** The Merkle trees of the former primaries must not include the deleted records. */
    @Test
    @Tag("deep")
    void nLoweredAndRaised_besideALargerStore_copiesAgain() {
        List<String> nodes = List.of("a", "b", "c");
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "3")) {
            Store<String> large = cluster.node("a").store("notes-large", Codec.utf8(), Reconciler.siblings());
            for (int number = 0; number < 2_000; number++) {
                large.put("key" + number, "value", Context.none());
            }
            for (int number = 0; number < 10; number++) {
                cluster.text("a").put("key" + number, "value", Context.none());
            }

            change(cluster, "a", new StoreQuorum("notes", 1, 1, 1));
            cluster.time.run(LIMIT);
            change(cluster, "a", new StoreQuorum("notes", 3, 2, 2));

            for (String id : nodes) {
                for (int number = 0; number < 10; number++) {
                    assertThat(cluster.text(id).get("key" + number, Option.r(1)).value())
                            .as(id)
                            .contains("value");
                }
            }
        }
    }

    @Test
    void rAndW_changeOnAllNodes_andMoveNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            assertThat(readers(cluster, "b")).isEqualTo(2);

            Membership now = change(cluster, "a", new StoreQuorum("notes", 3, 1, 3));

            assertThat(now.phase()).isEqualTo(Phase.STABLE);
            assertThat(now.number()).isEqualTo(1);
            assertThat(now.quorum("notes")).isEqualTo(new StoreQuorum("notes", 3, 1, 3));
            for (String id : List.of("a", "b", "c")) {
                assertThat(readers(cluster, id)).isEqualTo(1);
                assertThat(writers(cluster, id)).isEqualTo(3);
            }
            assertThat(cluster.text("a")
                            .get("k", Option.r(2), Option.trace())
                            .trace()
                            .required())
                    .as("a request's own option goes first")
                    .isEqualTo(2);
        }
    }

    @Test
    void changeOfTheDefaults_leavesConfiguredStoresAlone() {
        try (TestCluster cluster = TestCluster.of(3, "stores.small.n", "2")) {
            Membership now = change(cluster, "a", new StoreQuorum("", 3, 3, 1));

            assertThat(readers(cluster, "b")).isEqualTo(3);
            assertThat(now.quorums()).containsExactly(new StoreQuorum("", 3, 3, 1), new StoreQuorum("small", 2, 2, 2));
        }
    }

    @Test
    void changeOfTheDefaults_keepsAnExplicitROrW() {
        try (TestCluster cluster = TestCluster.of(
                3,
                "cluster.partitions",
                "4",
                "stores.notes.w",
                "2",
                "stores.orders.r",
                "3",
                "stores.fixed.n",
                "3",
                "stores.fixed.w",
                "3")) {
            for (int n : List.of(3, 4)) {
                Membership now = change(cluster, "a", new StoreQuorum("", n, 3, 3));

                assertThat(now.quorum("notes")).isEqualTo(new StoreQuorum("notes", n, 3, 2));
                assertThat(now.quorum("orders")).isEqualTo(new StoreQuorum("orders", n, 3, 3));
                assertThat(now.quorum("fixed").w()).isEqualTo(3);
                assertThat(writers(cluster, "b")).isEqualTo(2);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"r, 1, w, 3, 5, 3, 3", "r, 2, w, 2, 6, 2, 2", "w, 2, pw, 0, 3, 1, 3", "pr, 2, pw, 2, 5, 3, 3"})
    void newDefaults_thatEndTheOverlapOfAStore_areRefusedUntilItHasItsOwnQuorum(
            String one, String oneValue, String other, String otherValue, int n, int r, int w) {
        try (TestCluster cluster = TestCluster.of(
                3, "cluster.partitions", "4", "stores.notes." + one, oneValue, "stores.notes." + other, otherValue)) {
            StoreQuorum wanted = new StoreQuorum("", n, r, w);
            assertThat(refusal(cluster, wanted)).hasMessageContainingAll("store notes", "reads see the last write");
            assertThatThrownBy(() -> change(cluster, "a", wanted)).hasMessageContaining("store notes");

            StoreQuorum own = new StoreQuorum("notes", 3, 2, 2);
            change(cluster, "a", own);

            assertThat(change(cluster, "a", wanted).quorums()).containsExactly(wanted, own);
        }
    }

    @Test
    void largerN_thatEndsTheOverlapOfTheDefaultPrAndPw_isRefused() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "4", "quorum.pr", "2", "quorum.pw", "2")) {
            for (String store : List.of("", "notes")) {
                assertThat(refusal(cluster, new StoreQuorum(store, 5, 3, 3)))
                        .hasMessageContainingAll("pr + pw = 4", "change pr or pw first");
            }
        }
    }

    @Test
    void defaultN_belowASettingOfAStore_isRefusedAndNamesTheStore() {
        StoreQuorum single = new StoreQuorum("", 1, 1, 1);
        for (String setting : List.of("r", "w", "pw")) {
            try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "4", "stores.notes." + setting, "2")) {
                assertThat(refusal(cluster, single)).hasMessageContainingAll("store notes", setting + " = 2");
                assertThatThrownBy(() -> change(cluster, "a", single)).hasMessageContaining("store notes");

                change(cluster, "a", new StoreQuorum("notes", 3, 2, 2));
                assertThat(change(cluster, "a", single).quorum("notes").w()).isEqualTo(2);
            }
        }
    }

    @Test
    void change_withoutAMajority_isUnavailable() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "4")) {
            cluster.kill("b");
            cluster.kill("c");

            assertThatThrownBy(() -> change(cluster, "a", new StoreQuorum("", 3, 1, 1)))
                    .cause()
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
        }
    }

    @Test
    void nextPrimaries_suitTheConfiguredNOfEachStore_onEveryNodeAndInLaterStates() {
        List<Move> forDefaultN;
        try (TestCluster cluster = TestCluster.of(6, "cluster.partitions", "64")) {
            forDefaultN = movesIfBLeaves(cluster, "a");
        }
        try (TestCluster cluster = TestCluster.of(6, "cluster.partitions", "64", "stores.large.n", "4")) {
            List<Move> forBoth = movesIfBLeaves(cluster, "a");
            assertThat(forBoth).isNotEqualTo(forDefaultN);

            change(cluster, "a", new StoreQuorum("", 3, 3, 1));

            assertThat(movesIfBLeaves(cluster, "a")).isEqualTo(forBoth);
            assertThat(movesIfBLeaves(cluster, "c")).isEqualTo(forBoth);
        }
    }

    private static List<Move> movesIfBLeaves(TestCluster cluster, String through) {
        return plan(cluster, through, MembershipChange.leave("b")).join().moves().stream()
                .filter(move -> move.stores().contains(""))
                .map(move -> new Move(move.partition(), List.of(), move.from(), move.to(), 0, 0))
                .toList();
    }

    @Test
    void returningOrRestartedNode_prefersTheChangeToItsConfiguration() {
        try (TestCluster cluster = TestCluster.of(3, "quorum.n", "2")) {
            cluster.kill("c");
            cluster.awaitFailureDetection();

            change(cluster, "a", new StoreQuorum("", 2, 1, 1));
            cluster.start("c");
            cluster.link();
            cluster.time.run(TestCluster.SECOND);
            assertThat(readers(cluster, "c")).isEqualTo(1);

            assertThat(change(cluster, "b", new StoreQuorum("", 3, 3, 3)).phase())
                    .isEqualTo(Phase.STABLE);
            cluster.restart("a");
            assertThat(writers(cluster, "a")).isEqualTo(3);
            cluster.restart("b", "quorum.n", "3");
            assertThat(writers(cluster, "b")).isEqualTo(3);
        }
    }

    @Test
    void largerN_copiesExistingData_beforeNewPrimariesServeReads() {
        try (TestCluster cluster = TestCluster.of(3, "quorum.n", "1")) {
            for (int i = 0; i < 50; i++) {
                cluster.text("a").put("key" + i, "value" + i, Context.none());
            }

            change(cluster, "a", new StoreQuorum("notes", 3, 1, 2));

            for (int i = 0; i < 50; i++) {
                for (String id : List.of("a", "b", "c")) {
                    assertThat(cluster.values(id, "key" + i)).containsExactly("value" + i);
                }
            }
        }
    }

    @Test
    void largerN_whileRecordsAreCopied_writeNeedsTheNextPrimaries() {
        try (TestCluster cluster = TestCluster.of(3, "quorum.n", "1", "cluster.partitions", "8")) {
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            ClusterAdmin admin = cluster.node("a").admin();
            admin.change(new StoreQuorum("notes", 3, 2, 2));
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(admin.members().phase()).isEqualTo(Phase.COPYING);

            String primary = cluster.preferenceList("k").get(0);
            WriteResult result = cluster.text(primary).put("k", "value", Context.none());

            assertThat(result.acknowledged()).hasSizeGreaterThanOrEqualTo(2);
        }
    }

    @Test
    void smallerN_keepsRecordsHeldOnlyByAFormerPrimary() {
        try (TestCluster cluster = TestCluster.of(3)) {
            List<String> primaries = cluster.preferenceList("k");
            cluster.network.lose(message ->
                    !message.to().equals(primaries.get(2)) && !message.from().equals(primaries.get(2)));
            cluster.text(primaries.get(2)).put("k", "value", Context.none(), Option.w(1));
            cluster.network.lose(message -> false);

            change(cluster, "a", new StoreQuorum("notes", 1, 1, 1));

            cluster.time.run(TestCluster.SECOND);
            assertThat(cluster.values(primaries.get(0), "k")).containsExactly("value");
            CompletableFuture<LocalRecord> former = cluster.node(primaries.get(2))
                    .inspect()
                    .record("notes", "k")
                    .toCompletableFuture();
            cluster.time.runUntil(former::isDone, LIMIT);
            assertThat(former.join().versions()).isEmpty();
            assertThat(cluster.text("b").get("k").siblings()).containsExactly("value");
        }
    }

    @Test
    void smallerN_formerPrimariesDeleteTheirRecords() {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "8")) {
            cluster.text("a").put("k", "value", Context.none(), Option.w(3));

            change(cluster, "a", new StoreQuorum("notes", 1, 1, 1));
            cluster.time.run(LIMIT);

            assertThat(List.of("a", "b", "c"))
                    .filteredOn(
                            id -> !cluster.engine(id).entries(KeySpace.RECORDS).isEmpty())
                    .containsExactly(cluster.preferenceList("k").get(0));
        }
    }

    @Test
    void impossibleNumbers_areRefused_andNamed() {
        assertThatThrownBy(() -> new StoreQuorum("notes", 3, 4, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("r = 4 for store notes; allowed: 1 to n = 3");
        assertThatThrownBy(() -> new StoreQuorum("notes", 3, 1, 0))
                .hasMessage("w = 0 for store notes; allowed: 1 to n = 3");
        assertThatThrownBy(() -> new StoreQuorum("", 0, 1, 1))
                .hasMessage("n = 0 for all other stores; allowed: 1 to 50");
        try (TestCluster cluster = TestCluster.of(3, "stores.notes.pw", "2", "stores.old.clock-truncation", "10")) {
            assertThat(refusal(cluster, new StoreQuorum("notes", 1, 1, 1)))
                    .hasMessage("n = 1; allowed: at least pw = 2, as configured");
            assertThat(refusal(cluster, new StoreQuorum("old", 6, 1, 1)))
                    .hasMessage("n = 6; allowed: at most 5, half of clock-truncation");
            assertThat(refusal(cluster, new StoreQuorum("no name", 3, 1, 1))).hasMessageContaining("letters, digits");
        }
    }

    private static CompletableFuture<Membership> plan(TestCluster cluster, String through, ClusterChange change) {
        CompletableFuture<Membership> plan =
                cluster.node(through).admin().plan(change).toCompletableFuture();
        cluster.time.runUntil(plan::isDone, LIMIT);
        return plan;
    }

    private static Throwable refusal(TestCluster cluster, StoreQuorum wanted) {
        return plan(cluster, "a", wanted)
                .handle((moves, failure) -> failure.getCause())
                .getNow(null);
    }

    @Test
    void configuredN_neverChangedByCommand_mustStillMatch() {
        try (TestCluster cluster = TestCluster.of(3)) {
            change(cluster, "a", new StoreQuorum("other", 2, 1, 1));
            cluster.text("a").put("k", "value", Context.none());
            cluster.kill("c");

            assertThatThrownBy(() -> cluster.start("c", "quorum.n", "2"))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("quorum.n = 2 is configured");
        }
    }
}
