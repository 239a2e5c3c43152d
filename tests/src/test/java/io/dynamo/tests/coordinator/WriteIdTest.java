package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A write that is sent twice is applied once (traps T31). */
class WriteIdTest {

    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final WriteId ID = new WriteId(START_MILLIS, 7);

    @Test
    void writeId_retried_givesTheFirstWriteResultAndMintsNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            WriteResult first = cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID));

            WriteResult again = cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID));

            assertThat(again.context()).isEqualTo(first.context());
            assertThat(again.id()).isEqualTo(first.id()).isEqualTo(ID);
            assertThat(again.coordinator()).isEqualTo(first.coordinator());
            assertThat(cluster.held("a", "k").context().vector()).hasSize(1).allMatch(dot -> dot.counter() == 1);
        }
    }

    @Test
    void firstAttempt_skipsTheLookup_andARetryElsewhereFindsIt() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(GetReplicaRequest.class));
            WriteResult first = cluster.text("a").put("k", "one", Context.none(), Option.writeId(ID));
            cluster.network.lose(message -> false);

            WriteResult again = cluster.text("b").put("k", "one", Context.none(), Option.retryOf(ID));

            assertThat(again.context()).isEqualTo(first.context());
            assertThat(cluster.text("c").get("k").siblings()).containsExactly("one");
        }
    }

    @Test
    void firstAttempt_withAnIdOutsideTheWindow_isRefusedAtOnce() {
        try (TestCluster cluster = TestCluster.of(3)) {
            for (long millis : new long[] {0, START_MILLIS - 11_000, START_MILLIS + 31_000, START_MILLIS * 1_000}) {
                Option name = Option.writeId(new WriteId(millis, 7));
                assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none(), name))
                        .isInstanceOf(WriteIdException.class)
                        .hasMessageContaining("write-id.retention = 10000 ms")
                        .hasMessageContaining("clock.skew-max = 30000 ms");
            }
            assertThat(cluster.text("a").get("k").siblings()).isEmpty();
        }
    }

    @Test
    void writeId_fromTheFuture_isNotRememberedForever() {
        try (TestCluster cluster = TestCluster.of(3)) {
            for (long millis : new long[] {START_MILLIS + 31_000, START_MILLIS * 1_000, Long.MAX_VALUE}) {
                Option name = Option.retryOf(new WriteId(millis, 7));
                assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none(), name))
                        .isInstanceOf(WriteIdException.class)
                        .hasMessageContaining("clock.skew-max = 30000 ms");
                assertThatThrownBy(() -> cluster.text("a").delete("k", Context.none(), name))
                        .isInstanceOf(WriteIdException.class);
            }
            cluster.text("a").put("k", "one", Context.none(), Option.retryOf(new WriteId(START_MILLIS + 20_000, 7)));
            cluster.time.run(Duration.ofMinutes(3));
            for (String node : List.of("a", "b", "c")) {
                assertThat(cluster.engine(node).entries(io.dynamo.spi.KeySpace.WRITE_IDS))
                        .isEmpty();
            }
        }
    }

    /** The clock of the member that created the write id is 30 days ahead. */
    @Test
    void writeId_ofAMemberWithAFastClock_isNotRememberedForever() {
        try (TestCluster cluster = TestCluster.unstarted(4, "write-id.retention", "10s")) {
            // Half of the clocks are wrong, so that the median does not correct them.
            cluster.setClock("c", Duration.ofDays(30));
            cluster.setClock("d", Duration.ofDays(30));
            List.of("a", "b", "c", "d").forEach(id -> cluster.start(id));
            cluster.link();
            WriteId id = new WriteId(START_MILLIS + Duration.ofDays(30).toMillis(), 7);

            cluster.text("d").put(cluster.keyNotOn("d", 3), "one", Context.none(), Option.writeId(id));
            cluster.time.run(Duration.ofMinutes(3));

            for (String node : List.of("a", "b", "c")) {
                assertThat(cluster.engine(node).entries(io.dynamo.spi.KeySpace.WRITE_IDS))
                        .isEmpty();
            }
        }
    }

    @Test
    void writeId_retriedWithNoReplicaReachable_isUnknown() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            assertUnknown(cluster);
            // The first attempt is minted here; now the second cannot even begin.
            cluster.network.lose(message -> message.touches("a"));
            cluster.awaitFailureDetection();

            assertUnknown(cluster);
            assertThat(cluster.values("a", "k")).containsExactly("one");
        }
    }

    @Test
    void writeId_retriedElsewhereAfterBeingRead_isFound() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.is(PutReplicaRequest.class));
            assertUnknown(cluster);
            Context read = cluster.text("a").get("k", Option.r(1)).context();
            cluster.network.lose(message -> message.touches("a"));
            cluster.awaitFailureDetection();

            cluster.text("b").put("k", "one", read, Option.retryOf(ID));

            assertThat(cluster.values("b", "k")).containsExactly("one");
        }
    }

    private static void assertUnknown(TestCluster cluster) {
        assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID)))
                .isInstanceOfSatisfying(QuorumException.class, e -> {
                    assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
                    assertThat(e.writeId()).contains(ID);
                });
    }

    @Test
    void writeId_retriedAfterItsVersionWasReplaced_resurrectsNothing() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            for (String node : List.of("a", "d")) {
                WriteId id = new WriteId(START_MILLIS, node.charAt(0));
                ReadResult<String> before = cluster.text(node).get(key);
                WriteResult first = cluster.text(node).put(key, "old", before.context(), Option.retryOf(id));
                cluster.text(node).put(key, "new", first.context());

                WriteResult again = cluster.text(node).put(key, "old", before.context(), Option.retryOf(id));

                assertThat(TestCluster.seen(again.context())).isEqualTo(TestCluster.seen(first.context()));
                cluster.repair(key);
                assertThat(cluster.values("a", key)).as("through " + node).containsExactly("new");
            }
        }
    }

    @Test
    void plainPut_retriedByTheIdOfItsWriteResult_doesNotComeBack() {
        try (TestCluster cluster = TestCluster.of(3)) {
            WriteResult first = cluster.text("a").put("k", "old", Context.none());
            cluster.text("a").put("k", "new", first.context());

            // The write id was not stored, but its version was replaced recently (ADR 0004).
            cluster.text("a").put("k", "old", Context.none(), Option.retryOf(first.id()));

            assertThat(cluster.values("a", "k")).containsExactly("new");
        }
    }

    @Test
    void writeId_retriedAfterTheCoordinatorRestarted_givesTheFirstWriteResult() {
        try (TestCluster cluster = TestCluster.of(3)) {
            WriteResult first = cluster.text("a").put("k", "old", Context.none(), Option.retryOf(ID));
            cluster.text("a").put("k", "new", first.context());
            cluster.restart("a");

            WriteResult again = cluster.text("a").put("k", "old", Context.none(), Option.retryOf(ID));

            assertThat(TestCluster.seen(again.context())).isEqualTo(TestCluster.seen(first.context()));
            cluster.repair("k");
            assertThat(cluster.values("b", "k")).containsExactly("new");
        }
    }

    @Test
    void writeId_retriedBeforeTheFirstIsDurable_mintsNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.engine("a").holdsWrites = true;
            WriteResult first = cluster.text("a").put("k", "old", Context.none(), Option.retryOf(ID));
            cluster.text("a").put("k", "new", first.context());

            WriteResult again = cluster.text("a").put("k", "old", Context.none(), Option.retryOf(ID));

            cluster.engine("a").releaseWrites();
            assertThat(TestCluster.seen(again.context())).isEqualTo(TestCluster.seen(first.context()));
            cluster.repair("k");
            assertThat(cluster.values("b", "k")).containsExactly("new");
        }
    }

    @Test
    void writeId_retriedAfterTheRecordWasLost_isWrittenAgain() {
        try (TestCluster cluster = TestCluster.of(1, "cache.bytes", "0B")) {
            cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID));
            cluster.engine("a").forgetRecords();

            cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID));

            assertThat(cluster.values("a", "k")).as("acknowledged means held").containsExactly("one");
        }
    }

    @Test
    void forwardedPut_answerLost_isRetriedAndMintedOnce() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            int[] answers = {0};
            cluster.network.lose(message -> message.is(CoordinatePutResponse.class) && answers[0]++ == 0);

            WriteResult result = cluster.text("d").put(key, "one", Context.none());

            assertThat(cluster.network.sent(CoordinatePutRequest.class))
                    .hasSize(2)
                    .allMatch(sent -> sent.to().equals(result.coordinator()));
            assertThat(cluster.text("a").get(key).siblings()).containsExactly("one");
            assertThat(cluster.held(result.coordinator(), key).context()).isEqualTo(TestCluster.seen(result.context()));
        }
    }

    /** To a clock that runs ahead, a retry looks too old. */
    @Test
    void forwardedRetry_tooOldForOnePrimary_goesToTheNext() {
        for (String wrong : List.of("a", "b", "c")) {
            try (TestCluster cluster = TestCluster.unstarted(4, "write-id.retention", "10s")) {
                cluster.setClock(wrong, Duration.ofSeconds(20));
                List.of("a", "b", "c", "d").forEach(id -> cluster.start(id));
                cluster.link();
                String key = cluster.keyNotOn("d", 3);

                cluster.text("d").put(key, "one", Context.none(), Option.retryOf(ID));

                assertThat(cluster.text("d").get(key).siblings()).containsExactly("one");
            }
        }
    }

    /** All primaries' clocks run ahead. The node that forwards the write retries it itself. */
    @Test
    void forwardedPut_answerLostAndRetryTooOldForAllPrimaries_isAppliedOnce() {
        try (TestCluster cluster = TestCluster.unstarted(4, "write-id.retention", "10s")) {
            for (String node : List.of("a", "b", "c")) {
                cluster.setClock(node, Duration.ofSeconds(20));
                cluster.start(node);
            }
            cluster.start("d");
            cluster.link();
            String key = cluster.keyNotOn("d", 3);
            int[] answers = {0};
            cluster.network.lose(message -> message.is(CoordinatePutResponse.class) && answers[0]++ == 0);

            cluster.text("d").put(key, "one", Context.none());

            assertThat(cluster.text("a").get(key).siblings()).containsExactly("one");
        }
    }

    @Test
    void forwardedPut_coordinatorLost_nextOneReadsBeforeItMints() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            String[] firstAsked = {""};
            cluster.network.lose(message -> {
                if (firstAsked[0].isEmpty() && message.is(CoordinatePutRequest.class)) {
                    firstAsked[0] = message.to();
                }
                return message.from().equals(firstAsked[0]) && message.is(CoordinatePutResponse.class);
            });

            WriteResult result =
                    cluster.text("d").put(key, "one", Context.none(), Option.timeout(Duration.ofSeconds(2)));

            assertThat(result.coordinator()).isNotEqualTo(firstAsked[0]);
            cluster.network.heal();
            cluster.repair(key);
            assertThat(cluster.held("a", key).versions()).as("minted once").hasSize(1);
            assertThat(cluster.held("a", key).context().vector()).hasSize(1);
        }
    }

    @Test
    void forwardedPut_firstCoordinatorUnresponsive_replacedValueStaysReplaced() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            String first = cluster.preferenceList(key).get(0);
            cluster.network.lose(message -> message.touches(first) && !message.is(CoordinatePutRequest.class));
            WriteResult old = cluster.text("d").put(key, "old", Context.none());
            assertThat(cluster.values(first, key)).containsExactly("old");
            cluster.text(old.coordinator()).put(key, "new", old.context());
            cluster.network.heal();

            assertThat(cluster.text(first).get(key, Option.r(3)).siblings()).containsExactly("new");
        }
    }

    @Test
    void writeId_retriedAtAnotherCoordinator_mergedToOneVersion() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.touches("a"));
            cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID), Option.w(1));
            cluster.text("b").put("k", "one", Context.none(), Option.retryOf(ID), Option.w(1));
            cluster.network.heal();

            cluster.repair("k");
            for (String node : List.of("a", "b", "c")) {
                ReadResult<String> result = cluster.text(node).get("k");
                assertThat(result.siblings()).as("seen from " + node).containsExactly("one");
                assertThat(result.value()).contains("one");
            }
            cluster.text("c").put("k", "two", cluster.text("c").get("k").context(), Option.w(3));
            assertThat(cluster.values("a", "k")).as("both copies are replaced").containsExactly("two");
        }
    }

    @Test
    void firstAttempt_thatArrivesAfterItsRetryWasReplaced_doesNotComeBack() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.touches("a"));
            cluster.text("a").put("k", "old", Context.none(), Option.writeId(ID), Option.w(1));
            WriteResult retry = cluster.text("b").put("k", "old", Context.none(), Option.retryOf(ID));
            cluster.text("b").put("k", "new", retry.context());
            cluster.network.heal();

            assertThat(cluster.text("c").get("k", Option.r(3)).siblings()).containsExactly("new");
        }
    }

    @Test
    void writeId_olderThanTheWindow_isRefused() {
        try (TestCluster cluster = TestCluster.of(4, "write-id.retention", "10s")) {
            String key = cluster.keyNotOn("d", 3);
            cluster.text("a").put(key, "one", Context.none(), Option.retryOf(ID));
            cluster.time.run(Duration.ofSeconds(11));

            for (String node : List.of("a", "d")) {
                assertThatThrownBy(() -> cluster.text(node).put(key, "one", Context.none(), Option.retryOf(ID)))
                        .as("through " + node)
                        .isInstanceOf(WriteIdException.class)
                        .hasMessageContaining("write-id.retention is 10000 ms");
            }
            assertThat(cluster.held("a", key).context().vector()).hasSize(1);
        }
    }

    @Test
    void writeId_withinTheWindow_isRememberedAfterOthersWereForgotten() {
        try (TestCluster cluster = TestCluster.of(1, "write-id.retention", "10s")) {
            cluster.time.run(Duration.ofSeconds(25));
            WriteId late = new WriteId(START_MILLIS + 25_000, 1);
            WriteResult first = cluster.text("a").put("k", "old", Context.none(), Option.retryOf(late));
            cluster.text("a").put("k", "new", first.context());
            cluster.time.run(Duration.ofSeconds(9));

            cluster.text("a").put("k", "old", Context.none(), Option.retryOf(late));

            assertThat(cluster.values("a", "k")).containsExactly("new");
            cluster.time.run(Duration.ofSeconds(60));
            assertThat(cluster.engine("a").entries(io.dynamo.spi.KeySpace.WRITE_IDS))
                    .as("bounded by time")
                    .isEmpty();
        }
    }

    @Test
    void interruptedPut_retriedAfterItsVersionWasReplaced_mintsNothing() {
        for (int nodes : new int[] {1, 3}) {
            try (TestCluster cluster = TestCluster.of(nodes)) {
                // On one node the write is done before the interrupt; on three it is still waiting for the others.
                assertInterruptedPutIsKnown(cluster, "a", "k");
            }
        }
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            // All replicas are asked once, so that the same one stays the fastest.
            cluster.text("d").get(key, Option.askAll());
            cluster.time.run(TestCluster.SECOND);
            assertInterruptedPutIsKnown(cluster, "d", key);
        }
    }

    private static void assertInterruptedPutIsKnown(TestCluster cluster, String node, String key) {
        WriteId[] id = {null};
        cluster.interrupting(
                node,
                () -> assertThatThrownBy(() -> cluster.text(node).put(key, "old", Context.none()))
                        .isInstanceOfSatisfying(UnavailableException.class, e -> {
                            assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
                            id[0] = e.writeId().orElseThrow();
                        })
                        .hasMessageContaining("interrupted"));
        ReadResult<String> result = cluster.text(node).get(key);
        assertThat(result.value()).as("it went on").contains("old");
        cluster.text(node).put(key, "new", result.context());

        cluster.text(node).put(key, "old", Context.none(), Option.retryOf(id[0]));

        assertThat(cluster.text(node).get(key, Option.askAll()).siblings()).containsExactly("new");
    }

    @Test
    void writeId_usedForAnotherKey_isRefused() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            String other = cluster.keyNextTo(key);
            cluster.text("a").put(key, "one", Context.none(), Option.retryOf(ID));

            assertThatThrownBy(() -> cluster.text("a").put(other, "one", Context.none(), Option.retryOf(ID)))
                    .isInstanceOf(WriteIdException.class)
                    .hasMessageContaining(ID.toString())
                    .hasMessageEndingWith(
                            "was used for another key and cannot be used for notes/" + other + ": use a new one");
            assertThat(cluster.held("a", other).isEmpty()).isTrue();
        }
    }

    @Test
    void put_acksLost_outcomeUnknown_thenRetrySucceedsOnce() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(message -> message.to().equals("a"));
            QuorumException[] unknown = {null};
            assertThatThrownBy(() -> cluster.text("a").put("k", "one", Context.none()))
                    .isInstanceOfSatisfying(QuorumException.class, e -> unknown[0] = e);
            cluster.network.heal();
            WriteId id = unknown[0].writeId().orElseThrow();

            WriteResult again = cluster.text("a").put("k", "one", Context.none(), Option.retryOf(id), Option.w(3));

            assertThat(again.id()).isEqualTo(id);
            for (String node : List.of("a", "b", "c")) {
                assertThat(cluster.held(node, "k").versions()).as(node).hasSize(1);
                assertThat(cluster.held(node, "k").context()).isEqualTo(TestCluster.seen(again.context()));
            }
            assertThat(cluster.network.sent(PutReplicaRequest.class))
                    .allSatisfy(sent -> assertThat(
                                    ((PutReplicaRequest) sent.message()).set().versions())
                            .extracting(version -> version.writeId())
                            .containsExactly(id));
        }
    }

    /** A refusal, or the dot of a retry in the write result, would show that the other store had this write. */
    @Test
    void writeId_usedInAnotherStore_isLikeANewOne() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Store<String> shop = cluster.node("a").store("shop", TestCluster.TEXT, Reconciler.siblings());
            WriteResult stored = cluster.text("a").put("k", "one", Context.none(), Option.writeId(ID));
            WriteResult replaced = cluster.text("a").put("k", "two", stored.context());
            cluster.text("a").put("k", "three", replaced.context());

            for (WriteId id : List.of(replaced.id(), ID)) {
                Context writeResult = shop.put("k", "mine", Context.none(), Option.writeId(id))
                        .context();
                assertThat(TestCluster.seen(writeResult).contains(Dot.ofRetry(id)))
                        .isFalse();
            }

            cluster.text("a").put("k", "one", Context.none(), Option.retryOf(ID));
            assertThat(cluster.text("a").get("k").siblings()).containsExactly("three");
        }
    }

    @Test
    void writeIds_ofOneNode_haveNoCommonStep() {
        try (TestCluster cluster = TestCluster.of(1)) {
            long[] ids = IntStream.range(0, 3)
                    .mapToLong(i -> cluster.text("a")
                            .put("k" + i, "v", Context.none())
                            .id()
                            .random())
                    .toArray();

            assertThat(ids[2] - ids[1]).isNotEqualTo(ids[1] - ids[0]);
        }
    }
}
