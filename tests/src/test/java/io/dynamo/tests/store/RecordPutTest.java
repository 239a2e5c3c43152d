package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that {@code Records.put} is an update that ignores the old value (ADR 0050). */
class RecordPutTest {
    record Player(String name, @Sum long coins) {}

    record OlderPlayer(String name) {}

    record SmallPlayer(@Sum int coins) {}

    private static final Player ALICE = new Player("alice", 100);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 4));

    @Test
    void concurrentPuts_thatLeaveASumUnchanged_doNotDoubleIt() {
        players("a").put("k", ALICE, Option.w(3));
        Player renamed = new Player("Alice", 100);

        var first = players("a").async().put("k", renamed);
        players("b").put("k", renamed);
        cluster.await(first, Duration.ofSeconds(1));

        assertThat(players("c").get("k")).contains(renamed);
    }

    @Test
    void put_ofAnOlderClass_keepsNewerFields() {
        players("a").put("k", ALICE);

        Records.open(cluster.open("b"), "players", new OlderPlayer("")).put("k", new OlderPlayer("Alice"));

        assertThat(players("c").get("k")).contains(new Player("Alice", 100));
    }

    @Test
    void put_ofAnEqualRecord_writesNothing() {
        players("a").put("k", ALICE, Option.w(3));
        Context before = bytes().get("k").context();

        players("b").put("k", ALICE);

        assertThat(bytes().get("k").context()).isEqualTo(before);
    }

    @Test
    void put_overASumThatHasOutgrownItsInt_keepsItOrSetsItExactly() {
        Player rich = new Player("alice", 3_000_000_000L);
        players("a").put("k", rich);
        Records<SmallPlayer> small = Records.open(cluster.open("b"), "players", new SmallPlayer(0));

        small.put("k", small.get("k").orElseThrow());
        assertThat(players("c").get("k")).contains(rich);

        small.put("k", new SmallPlayer(-5));
        assertThat(players("c").get("k")).contains(new Player("alice", -5));
    }

    @Test
    void refusedPut_overBytesThatAreNotARecord_changesNothing() {
        bytes().put("k", new byte[] {7});

        assertThatThrownBy(() -> players("a").put("k", new Player("alice", Long.MAX_VALUE)))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(bytes().get("k").siblings()).containsExactly(new byte[] {7});
    }

    @Test
    void queuedPutsAndUpdates_overBytesThatAreNotARecord_applyInOrder() {
        bytes().put("k", new byte[] {7});
        Records<Player> players = players("a");

        for (int coins = 1; coins <= 5; coins++) {
            players.async().put("k", new Player("alice", coins));
        }
        players.updateIfPresent("k", old -> new Player(old.name(), old.coins() * 10));

        assertThat(players("c").get("k")).contains(new Player("alice", 50));
    }

    @Test
    void put_withUnknownOutcome_countsOnceWhenRetried() {
        bytes().put("k", new byte[] {7}, Option.w(3));
        cluster.isolate("a");
        DynamoException failure =
                catchThrowableOfType(DynamoException.class, () -> players("a").put("k", ALICE, Option.r(1)));
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        cluster.reconnectAll();
        assertThat(cluster.settle()).isTrue();

        players("a").put("k", ALICE, Option.retryOf(failure.writeId().orElseThrow()));

        assertThat(players("c").get("k")).contains(ALICE);
    }

    private Records<Player> players(String node) {
        return Records.open(cluster.open(node), "players", new Player("", 0));
    }

    private Store<byte[]> bytes() {
        return cluster.open("a").store("players", Codec.bytes(), Reconciler.siblings());
    }
}
