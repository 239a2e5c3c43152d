package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A session reads its own writes and never goes back in time, through any coordinator or fallback (Dynamo §6.4). */
class SessionTest {

    private static final String KEY = "k";
    private static final Option R1 = Option.r(1);
    private static final Option W1 = Option.w(1);

    /** Starts three primaries, of which only a has the write. */
    private static Context writtenAtA(TestCluster cluster) {
        cluster.network.lose(sent -> sent.is(PutReplicaRequest.class));
        Context seen = cluster.text("a").put(KEY, "one", Context.none(), W1).context();
        cluster.time.run(TestCluster.SECOND);
        return seen;
    }

    @Test
    void readThroughAnotherNode_findsTheSessionsOwnWrite() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);

            assertThat(cluster.text("b").get(KEY, R1).value())
                    .as("without a session")
                    .isEmpty();
            ReadResult<String> result = cluster.text("b").get(KEY, R1, Option.session(seen));

            assertThat(result.value()).contains("one");
            assertThat(result.sessionExpired()).isFalse();
        }
    }

    @Test
    void readInASession_neverGoesBackInTime() {
        try (TestCluster cluster = TestCluster.of(3)) {
            writtenAtA(cluster);
            Context seen = cluster.text("a").get(KEY, R1).context();

            assertThat(cluster.text("c").get(KEY, R1, Option.session(seen)).value())
                    .contains("one");
        }
    }

    @Test
    void staleQuorum_waitsForAnUpToDateReplica() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);
            cluster.network.slow(
                    sent -> sent.touches("a"), Duration.ofMillis(150).toNanos());

            ReadResult<String> result = cluster.text("b").get(KEY, Option.r(2), Option.session(seen));

            assertThat(result.value()).contains("one");
        }
    }

    @Test
    void upToDateReplicaUnreachable_readFails() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);
            cluster.kill("a");
            cluster.awaitFailureDetection();

            QuorumException failure = catchThrowableOfType(
                    QuorumException.class, () -> cluster.text("b").get(KEY, R1, Option.session(seen)));

            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(failure).hasMessageContaining("with all writes of its session");
            assertThat(cluster.text("b").get(KEY, R1).value())
                    .as("without a session")
                    .isEmpty();
        }
    }

    /** All replicas have answered without satisfying the session, so they are asked again until the timeout. */
    @Test
    void writeThatArrivesMeanwhile_isFound() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);
            cluster.network.lose(sent -> sent.touches("a"));
            cluster.time.after(Duration.ofMillis(400).toNanos(), cluster.network::heal);

            ReadResult<String> result = cluster.text("b").get(KEY, R1, Option.session(seen));

            assertThat(result.value()).contains("one");
        }
    }

    @Test
    void unreachableQuorum_failsAtOnce() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);
            cluster.kill("b", "c");
            cluster.awaitFailureDetection();
            long before = cluster.time.nowNanos();

            assertThatThrownBy(() -> cluster.text("a").get(KEY, Option.r(2), Option.session(seen)))
                    .isInstanceOf(QuorumException.class);

            assertThat(Duration.ofNanos(cluster.time.nowNanos() - before)).isLessThan(Duration.ofMillis(10));
        }
    }

    @Test
    void earlierAnswer_stillCounts_afterItsReplicaBecomesUnresponsive() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            String primary = cluster.preferenceList(key).get(0);
            cluster.network.lose(sent -> sent.is(PutReplicaRequest.class));
            Context seen =
                    cluster.text(primary).put(key, "one", Context.none(), W1).context();
            cluster.time.run(TestCluster.SECOND);
            cluster.network.heal();
            cluster.network.refuse(sent -> sent.touches(primary));
            // By then the two others have answered once. They become unresponsive, and the up-to-date replica becomes
            // reachable.
            cluster.time.after(
                    Duration.ofMillis(60).toNanos(), () -> cluster.network.lose(sent -> !sent.touches(primary)));
            cluster.time.after(Duration.ofMillis(400).toNanos(), () -> cluster.network.refuse(sent -> false));

            ReadResult<String> result = cluster.text("d").get(key, Option.r(2), Option.session(seen));

            assertThat(result.value()).contains("one");
        }
    }

    @Test
    void fallbackWithoutTheKey_isAskedOnce() {
        try (TestCluster cluster = TestCluster.of(5)) {
            String key = cluster.keyNotOn("e", 4);
            String primary = cluster.preferenceList(key).get(0);
            cluster.network.lose(sent -> sent.is(PutReplicaRequest.class));
            Context seen =
                    cluster.text(primary).put(key, "one", Context.none(), W1).context();
            cluster.time.run(TestCluster.SECOND);
            cluster.network.heal();
            cluster.network.refuse(sent -> sent.touches(primary));
            cluster.network.forget();

            assertThatThrownBy(() -> cluster.text("e").get(key, R1, Option.session(seen)))
                    .isInstanceOf(QuorumException.class);

            String fallback = cluster.preferenceList(key).get(3);
            assertThat(cluster.network.sent(GetReplicaRequest.class))
                    .filteredOn(sent -> sent.to().equals(fallback))
                    .hasSize(1);
        }
    }

    @Test
    void hintedWrite_isFoundAtTheFallback() {
        try (TestCluster cluster = TestCluster.of(5)) {
            String key = cluster.keyNotOn("e", 4);
            String primary = cluster.preferenceList(key).get(0);
            String spare = cluster.preferenceList(key).get(3);
            cluster.network.lose(
                    sent -> sent.is(PutReplicaRequest.class) && !sent.to().equals(spare));
            Context seen = cluster.text("e")
                    .put(key, "one", Context.none(), Option.w(2))
                    .context();
            cluster.kill(cluster.preferenceList(key).get(0));
            cluster.awaitFailureDetection();
            assertThat(seen).as("minted by " + primary + ", kept by " + spare).isNotNull();

            ReadResult<String> result = cluster.text("e").get(key, R1, Option.session(seen));

            assertThat(result.value()).contains("one");
        }
    }

    @Test
    void update_startsFromTheStateOfItsSession() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);
            cluster.network.heal();

            Optional<String> changed = cluster.text("b")
                    .update(KEY, old -> Optional.of(old.orElse("nothing") + " two"), R1, Option.session(seen));

            assertThat(changed).contains("one two");
        }
    }

    @Test
    void deletedKey_staysDeletedInItsSession() {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.text("a").put(KEY, "one", Context.none(), Option.w(3));
            cluster.network.lose(sent -> sent.is(PutReplicaRequest.class));
            Context seen = cluster.text("a")
                    .delete(KEY, cluster.text("a").get(KEY).context(), W1)
                    .context();

            assertThat(cluster.text("b").get(KEY, R1).value()).contains("one");
            assertThat(cluster.text("b").get(KEY, R1, Option.session(seen)).value())
                    .isEmpty();
        }
    }

    @Test
    void expiredToken_isNotWaitedFor_andIsReported() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = writtenAtA(cluster);
            cluster.kill("a");
            cluster.awaitFailureDetection();
            advanceMostClocks(cluster);

            ReadResult<String> result = cluster.text("b").get(KEY, R1, Option.session(seen));

            assertThat(result.value()).isEmpty();
            assertThat(result.sessionExpired()).isTrue();
        }
    }

    @Test
    void oldButSatisfiedToken_isNotReportedAsExpired() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = cluster.text("a")
                    .put(KEY, "one", Context.none(), Option.w(3))
                    .context();
            advanceMostClocks(cluster);

            assertThat(cluster.text("b").get(KEY, R1, Option.session(seen)).sessionExpired())
                    .isFalse();
        }
    }

    @Test
    void emptyToken_requiresNothing() {
        try (TestCluster cluster = TestCluster.of(3)) {
            assertThat(cluster.text("a")
                            .get(KEY, Option.session(Context.none()))
                            .value())
                    .isEmpty();
            assertThat(cluster.text("a")
                            .get(KEY, Option.session(cluster.text("a").get(KEY).context()))
                            .value())
                    .isEmpty();
        }
    }

    @Test
    void satisfiedSession_needsNoExtraRequest() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Context seen = cluster.text("a")
                    .put(KEY, "one", Context.none(), Option.w(3))
                    .context();
            int before = cluster.network.sent(GetReplicaRequest.class).size();

            cluster.text("b").get(KEY, R1, Option.session(seen));

            assertThat(cluster.network.sent(GetReplicaRequest.class)).hasSize(before);
        }
    }

    @Test
    void wrongUse_isRefusedByName() {
        try (TestCluster cluster = TestCluster.of(3, "stores.short.clock-truncation", "40")) {
            Context other = cluster.text("a").get("other").context();
            assertThatThrownBy(() -> cluster.text("a").get(KEY, Option.session(other)))
                    .isInstanceOf(InvalidContextException.class);
            assertThatThrownBy(() -> cluster.text("a").keys(Option.session(other)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("option session does not apply");
            assertThatThrownBy(() -> cluster.node("a")
                            .store("short", TestCluster.TEXT, io.dynamo.api.Reconciler.<String>siblings())
                            .get(KEY, Option.session(other)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("option session")
                    .hasMessageContaining("stores.short.clock-truncation = 40");
        }
    }

    private static void advanceMostClocks(TestCluster cluster) {
        for (String node : List.of("c", "b")) {
            cluster.setClock(node, Duration.ofHours(2));
            cluster.restart(node);
        }
    }
}
