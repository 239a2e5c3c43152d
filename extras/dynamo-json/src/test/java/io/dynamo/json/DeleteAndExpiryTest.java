package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An expiry does not undo a delete, while the other side of a network partition renews the key (ADR 0029). */
class DeleteAndExpiryTest {
    record Session(String user, Set<String> roles) {}

    private static final Session ANONYMOUS = new Session("", Set.of());
    private static final Session ALICE = new Session("alice", Set.of("admin"));
    private static final Duration LIFETIME = Duration.ofSeconds(20);
    private static final Duration DROPPED = LIFETIME.plusSeconds(3);
    private static final Option BRIEF = Option.expiresAfter(LIFETIME);
    private static final Option HOUR = Option.expiresAfter(Duration.ofHours(1));

    private final SimulatedCluster cluster =
            SimulatedCluster.start(5, 5, DynamoConfig.empty().with("cluster.partitions", 8));
    private final List<String> nodes =
            NodeInspector.of(cluster.open("a")).place("things", "k").preferenceList();
    private final String large = nodes.get(0);
    private final String small = nodes.get(2);

    @Test
    void deletedRecord_staysGone_whenItsSuccessorExpires() {
        sessions(large).put("k", ALICE, HOUR, Option.w(3));
        partition();
        renew(small);
        cluster.run(Duration.ofSeconds(1));
        sessions(large).delete("k");
        sessions(large).put("k", ANONYMOUS, BRIEF);
        heal();
        assertThat(sessions(small).get("k")).contains(ANONYMOUS);

        cluster.run(LIFETIME);
        assertThat(sessions(small).get("k")).isEmpty();
    }

    @Test
    void editThatHasLostToADelete_extendsNoSuccessor_evenBeforeItIsErased() {
        sessions(large).put("k", ALICE, HOUR, Option.w(3));
        partition();
        sessions(large).delete("k");
        sessions(large).put("k", ANONYMOUS, Option.expiresAfter(Duration.ofSeconds(1)));
        renew(small);
        cluster.run(Duration.ofSeconds(1));
        cluster.heal();

        assertThat(sessions(small).get("k", Option.r(3), Option.pr(3), Option.timeout(LIFETIME)))
                .isEmpty();
    }

    @Test
    void deletedRecord_staysGone_ifItIsRenewedAfterItsSuccessorHasExpired() {
        sessions(large).put("k", ALICE, HOUR, Option.w(3));
        partition();
        sessions(large).delete("k");
        sessions(large).put("k", ANONYMOUS, BRIEF);
        cluster.run(DROPPED);
        renew(small);
        heal();

        assertThat(sessions(small).get("k")).isEmpty();
    }

    @Test
    void deletedCounter_regainsNothing_ifItIsRenewedAfterItsSuccessorHasExpired() {
        counters(large).add("k", 100, HOUR, Option.w(3));
        partition();
        counters(large).delete("k");
        counters(large).add("k", 10, BRIEF);
        cluster.run(DROPPED);
        counters(small).add("k", 1, HOUR);
        heal();

        assertThat(counters(large).get("k")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "context", "token"})
    void delete_thatFindsARecordExpired_winsOverItsRenewal(String by) {
        renewOnOneSide();
        Store<Document> documents = cluster.open(small).store("things", Document.CODEC, Document.RECONCILER);
        Context seen = documents.get("k").context();
        switch (by) {
            case "key" -> sessions(small).delete("k");
            case "context" -> documents.delete("k", seen);
            default -> documents.delete("k", Context.fromToken(seen.toToken()));
        }
        heal();

        assertThat(sessions(large).get("k")).isEmpty();
    }

    @Test
    void put_thatFindsARecordExpired_replacesWhatWasRenewed() {
        renewOnOneSide();
        sessions(small).put("k", ANONYMOUS, HOUR);
        heal();

        assertThat(sessions(large).get("k")).contains(ANONYMOUS);
    }

    @Test
    void update_thatFindsARecordExpired_removesNothingFromItsRenewal() {
        renewOnOneSide();
        sessions(small).update("k", session -> new Session(session.user(), Set.of("guest")), HOUR);
        heal();

        assertThat(sessions(large).get("k")).contains(new Session("alice", Set.of("admin", "guest")));
    }

    @Test
    void updateIfPresent_thatFindsARecordExpired_doesNotDeleteItsRenewal() {
        renewOnOneSide();
        assertThat(sessions(small).updateIfPresent("k", _ -> ANONYMOUS)).isEmpty();
        heal();

        assertThat(sessions(large).get("k")).contains(ALICE);
    }

    @Test
    void expiryOfAnEdit_isNoDelete() {
        sessions(large).put("k", ANONYMOUS);
        sessions(large).delete("k");
        sessions(large).put("k", ALICE, BRIEF, Option.w(3));
        partition();
        sessions(small).update("k", session -> new Session("bob", session.roles()));
        renew(large);
        cluster.run(DROPPED);
        heal();

        assertThat(sessions(small).get("k")).map(Session::roles).contains(ALICE.roles());
    }

    /** The first delete comes before the replica has dropped the value, and the second after that. */
    @ParameterizedTest
    @ValueSource(ints = {15_001, 18_000})
    void delete_thatFindsACounterExpired_leavesOnlyTheAddThatItCouldNotKnow(int waitMillis) {
        counters(large).add("k", 100, BRIEF, Option.w(3));
        partition();
        counters(large).add("k", 1, HOUR);
        cluster.run(Duration.ofMillis(waitMillis));
        assertThat(counters(small).get("k")).isZero();
        counters(small).delete("k");
        heal();

        assertThat(counters(large).get("k")).isEqualTo(1);
    }

    @Test
    void record_thatIsPutAfterEachExpiry_doesNotGrow() {
        Store<Document> documents = cluster.open(small).store("things", Document.CODEC, Document.RECONCILER);
        Records<Session> sessions = sessions(large);
        for (int i = 0; i < 60; i++) {
            cluster.run(Duration.ofSeconds(5));
            sessions.put("k", ALICE, Option.expiresAfter(Duration.ofSeconds(2)));
        }

        assertThat(documents.get("k").value().orElseThrow().uncompacted()).isLessThan(50);
    }

    private void renewOnOneSide() {
        sessions(large).put("k", ALICE, BRIEF, Option.w(3));
        partition();
        renew(large);
        cluster.run(DROPPED);
        assertThat(sessions(small).get("k")).isEmpty();
    }

    private void renew(String node) {
        assertThat(sessions(node).updateIfPresent("k", same -> same, HOUR)).contains(ALICE);
    }

    private Records<Session> sessions(String node) {
        return Records.open(cluster.open(node), "things", ANONYMOUS);
    }

    private Counters counters(String node) {
        return Counters.open(cluster.open(node), "things");
    }

    /** Leaves a primary replica on each side. */
    private void partition() {
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(5));
    }

    private void heal() {
        cluster.heal();
        cluster.run(Duration.ofSeconds(10));
    }
}
