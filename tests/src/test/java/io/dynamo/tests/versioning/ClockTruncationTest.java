package io.dynamo.tests.versioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.tests.replica.TestReplica;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clock truncation bounds version vectors, and can bring old values back (Dynamo §4.4, paper row P24, traps T8). */
@Tag("deep")
class ClockTruncationTest {

    private static final String SETTING = "stores.notes.clock-truncation";
    private static final List<String> NODES = List.of("a", "b", "c");

    private static int entries(TestCluster cluster, String node) {
        return cluster.held(node, "k").context().entries();
    }

    /** Reads and overwrites, as most applications do. */
    private static void overwrite(TestCluster cluster, String node, String value) {
        Context seen = cluster.text(node).get("k").context();
        cluster.text(node).put("k", value, seen, Option.w(3));
    }

    @Test
    void coordinatorRestarted200Times_contextStaysBounded_withoutFalseSiblings() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            for (int run = 0; run < 200; run++) {
                overwrite(cluster, "a", "v" + run);
                for (String node : NODES) {
                    assertThat(cluster.values(node, "k")).as(node).containsExactly("v" + run);
                    assertThat(entries(cluster, node)).as(node).isEqualTo(Math.min(run + 1, 10));
                }
                cluster.restart("a");
            }
            assertThat(cluster.node("a").health().live()).isTrue();
        }
    }

    @Test
    void coordinatorRestarted200Times_truncationOff_contextGrows() {
        try (TestCluster cluster = TestCluster.of(3)) {
            for (int run = 0; run < 200; run++) {
                overwrite(cluster, "a", "v" + run);
                cluster.restart("a");
            }
            for (String node : NODES) {
                assertThat(entries(cluster, node)).as(node).isEqualTo(200);
            }
        }
    }

    @Test
    void alternatingCoordinators_truncateEachOthersEntries() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            for (int run = 0; run < 60; run++) {
                String coordinator = NODES.get(run % 3);
                overwrite(cluster, coordinator, "v" + run);
                cluster.restart(NODES.get(run * run % 3));
                for (String node : NODES) {
                    assertThat(cluster.values(node, "k")).as(node).containsExactly("v" + run);
                    assertThat(entries(cluster, node)).as(node).isLessThanOrEqualTo(10);
                }
            }
        }
    }

    /** A client that never reads keeps sending entries that were dropped long ago. */
    @Test
    void contextsWithDroppedEntries_doNotGrowTheRecord() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            Context seen = Context.none();
            for (int run = 0; run < 40; run++) {
                seen = cluster.text("a").put("k", "v" + run, seen, Option.w(3)).context();
                cluster.restart("a");
            }
            for (String node : NODES) {
                assertThat(cluster.values(node, "k")).as(node).containsExactly("v39");
                assertThat(entries(cluster, node)).as(node).isLessThanOrEqualTo(20);
            }
        }
    }

    @Test
    void failedCommits_endIncarnations_whoseEntriesAreDropped() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            for (int run = 0; run < 20; run++) {
                overwrite(cluster, "a", "v" + run);
                cluster.engine("a").failsWrites = true;
                assertThatThrownBy(() -> cluster.text("a").put("other", "lost", Context.none(), Option.w(3)))
                        .isInstanceOf(DynamoException.class);
                cluster.engine("a").failsWrites = false;
                cluster.time.run(Duration.ofSeconds(3));
            }
            overwrite(cluster, "b", "last");
            for (String node : NODES) {
                assertThat(entries(cluster, node)).as(node).isEqualTo(10);
            }
        }
    }

    @Test
    void clockSetBack_laterIncarnationStillSortsLater() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            for (int run = 0; run < 20; run++) {
                overwrite(cluster, "a", "v" + run);
                cluster.setClock("a", Duration.ofHours(-run));
                cluster.restart("a");
            }
            assertThat(entries(cluster, "b")).isEqualTo(10);
            assertThat(cluster.values("b", "k")).containsExactly("v19");
        }
    }

    @Test
    void incarnationNotKnownToHaveEnded_keepsItsEntry() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            for (int run = 0; run < 15; run++) {
                cluster.text("c").put("k", "v" + run, Context.none(), Option.w(3));
                overwrite(cluster, "c", "w" + run);
                cluster.restart("c");
            }
            CausalContext before = cluster.held("a", "k").context();
            cluster.kill("c");
            cluster.restart("a");
            cluster.restart("b");
            Context seen = cluster.text("a").get("k").context();

            for (int i = 0; i < 3; i++) {
                cluster.text("a").put("k", "x" + i, seen, Option.w(2));
            }
            assertThat(cluster.held("a", "k").context().covers(before))
                    .as("c is down, so nobody says that its runs are over")
                    .isTrue();
            assertThat(entries(cluster, "a")).isEqualTo(11);

            cluster.start("c");
            cluster.link();
            overwrite(cluster, "a", "y");
            assertThat(entries(cluster, "a")).isEqualTo(10);
        }
    }

    /** The price. Row P24: "this truncation scheme can lead to inefficiencies in reconciliation". */
    @Test
    void truncatedEntry_staleReplicaBringsBackAnOverwrittenValue() {
        assertThat(afterStaleReplicaReturns(Reconciler.siblings(), SETTING, "10"))
                .containsExactly("new11", "old");
        assertThat(afterStaleReplicaReturns(Reconciler.siblings(), SETTING, "off"))
                .containsExactly("new11");
    }

    /** An old value loses by its timestamp, wherever it comes from. */
    @Test
    void truncatedEntry_inAnLwwStore_bringsNothingBack() {
        assertThat(afterStaleReplicaReturns(Reconciler.lastWriteWins(), SETTING, "10", "stores.notes.mode", "lww"))
                .containsExactly("new11");
    }

    private static List<String> afterStaleReplicaReturns(Reconciler<String> reconciler, String... settings) {
        try (TestCluster cluster = TestCluster.of(3, settings)) {
            leaveStale(cluster, reconciler);
            return open(cluster, reconciler).get("k", Option.askAll()).siblings().stream()
                    .sorted()
                    .toList();
        }
    }

    private static Store<String> open(TestCluster cluster, Reconciler<String> reconciler) {
        return cluster.node("a").store("notes", TestCluster.TEXT, reconciler);
    }

    /**
     * The first write reaches all replicas. The next twelve, each from a new incarnation of the coordinator, do not
     * reach c.
     */
    private static void leaveStale(TestCluster cluster, Reconciler<String> reconciler) {
        WriteResult result = open(cluster, reconciler).put("k", "old", Context.none(), Option.w(3));
        cluster.network.lose(
                message -> message.is(PutReplicaRequest.class) && message.to().equals("c"));
        for (int run = 0; run < 12; run++) {
            cluster.restart("a");
            result = open(cluster, reconciler).put("k", "new" + run, result.context(), Option.w(2));
        }
        cluster.time.run(TestCluster.SECOND);
        cluster.network.heal();
        assertThat(cluster.values("c", "k")).containsExactly("old");
    }

    /** The truncating write still carries the old value's entry, because the record is sent whole. */
    @Test
    void staleReplica_receivingTheTruncatingWrite_keepsNoFalseSibling() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            WriteResult result = cluster.text("a").put("k", "old", Context.none(), Option.w(3));
            cluster.network.lose(message ->
                    message.is(PutReplicaRequest.class) && message.to().equals("c"));
            for (int run = 0; run < 9; run++) {
                cluster.restart("a");
                result = cluster.text("a").put("k", "new" + run, result.context(), Option.w(2));
            }
            cluster.time.run(TestCluster.SECOND);
            cluster.network.heal();
            cluster.restart("a");
            assertThat(cluster.values("c", "k")).containsExactly("old");

            cluster.text("a").put("k", "last", result.context(), Option.w(3));

            assertThat(cluster.node("a").stats().truncations()).isEqualTo(1);
            for (String node : NODES) {
                assertThat(cluster.values(node, "k")).as(node).containsExactly("last");
                assertThat(entries(cluster, node)).as(node).isEqualTo(10);
            }
        }
    }

    /** Traps T8: false conflicts must not be endless. */
    @Test
    void resurrectedValue_isGoneForGoodOnceOverwritten() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            leaveStale(cluster, Reconciler.siblings());
            ReadResult<String> both = cluster.text("a").get("k", Option.askAll());
            assertThat(both.siblings()).hasSize(2);

            // That read's repair is still in flight with the old value, whose entry is the oldest again.
            cluster.text("a").put("k", "merged", both.context(), Option.w(3));

            for (int run = 0; run < 5; run++) {
                cluster.repair("k");
                for (String node : NODES) {
                    assertThat(cluster.values(node, "k")).as(node).hasSize(1);
                }
                cluster.restart("a");
                overwrite(cluster, "a", "v" + run);
            }
            assertThat(entries(cluster, "c")).isLessThanOrEqualTo(10);
        }
    }

    @Test
    void truncatingWrite_isTracedAndCounted() {
        try (TestCluster cluster = TestCluster.of(3, SETTING, "10")) {
            for (int run = 0; run < 10; run++) {
                overwrite(cluster, "a", "v" + run);
                cluster.restart("a");
            }
            Context seen = cluster.text("a").get("k").context();

            WriteResult result = cluster.text("a").put("k", "last", seen, Option.trace());

            assertThat(String.valueOf(result.trace())).contains("forgot 1 entries");
            assertThat(cluster.node("a").stats().truncations()).isEqualTo(1);
        }
    }

    @Test
    void storeWithoutTruncation_dropsNoEntry() {
        Replica replica = TestReplica.on(new TestEngine());
        CausalContext seen = CausalContext.of(List.of(new Dot(new Actor(1, 2, 3), 4)), List.of());
        VersionSet incoming = VersionSet.of(seen, List.of());
        RecordPolicy off = new RecordPolicy(Durability.SYNC, false, Truncation.OFF, false, 0);
        RecordPolicy on = new RecordPolicy(Durability.SYNC, false, 10, false, 0);
        StoredKey key = StoredKey.of("notes", new byte[] {1}, 1);

        replica.merge(key, incoming, seen, off, ReplicaRole.PRIMARY, failure -> {});
        assertThat(replica.peek(key)).isEqualTo(incoming);
        replica.merge(key, incoming, seen, on, ReplicaRole.PRIMARY, failure -> {});
        assertThat(replica.peek(key)).isEqualTo(VersionSet.EMPTY);
    }
}
