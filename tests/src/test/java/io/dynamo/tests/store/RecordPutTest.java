package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code Records.put} stores a state, and refuses a record that it cannot read (ADR 0050). */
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
    void import_thatIsRunAgainThroughAnotherNode_doublesNoSum() {
        List<String> keys = List.of("k1", "k2", "k3");
        cluster.run(Duration.ofSeconds(3));
        cluster.isolate("a");
        players("a").putAll(keys.stream().map(key -> Map.entry(key, ALICE)), Option.r(1), Option.w(1));
        players("b").putAll(keys.stream().map(key -> Map.entry(key, ALICE)));
        cluster.reconnectAll();
        assertThat(cluster.settle()).isTrue();

        assertThat(bytes().get("k1", Option.r(3)).siblings()).hasSize(2);
        assertThat(players("c").getAll(keys, Option.r(3)).values()).containsExactly(ALICE, ALICE, ALICE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void putAndPutAll_overARecordOfANewerRelease_areRefusedUntilItIsDeleted(boolean hasNewerFormat) {
        record NewerPlayer(List<String> name, @Sum long coins) {}
        Records.open(cluster.open("b"), "players", new NewerPlayer(List.of(), 0))
                .put("k", new NewerPlayer(List.of("Alice", "Smith"), 500));
        byte[] newer = bytes().get("k").value().orElseThrow();
        newer[2] += (byte) (hasNewerFormat ? 1 : 0);
        bytes().put("k", newer);

        assertThatThrownBy(() -> players("a").put("k", ALICE))
                .isInstanceOf(ValueException.class)
                .hasMessageContaining("undo that");
        var result = catchThrowableOfType(
                BulkWriteException.class,
                () -> players("a").putAll(Stream.of("j", "k", "l").map(key -> Map.entry(key, ALICE))));

        assertThat(result.stored()).isEqualTo(2);
        assertThat(result.failures()).containsOnlyKeys("k");
        assertThat(result.failures().get("k"))
                .isInstanceOf(ValueException.class)
                .hasMessageContaining("undo that");
        assertThat(bytes().get("k").siblings()).containsExactly(newer);

        players("a").delete("k");
        players("a").put("k", ALICE);
        assertThat(players("c").get("k")).contains(ALICE);
    }

    @Test
    void put_ofAnEqualRecord_writesNothing() {
        players("a").put("k", ALICE, Option.w(3));
        Context before = bytes().get("k").context();

        players("b").put("k", ALICE);

        assertThat(bytes().get("k").context()).isEqualTo(before);
    }

    @Test
    void put_ofAnEqualRecord_whileAMemberIsDown_writesOnlyItsTime_andDoesNotGrow() {
        players("a").put("k", ALICE, Option.w(3));
        cluster.crash("c");
        cluster.run(Duration.ofSeconds(5));
        Context before = bytes().get("k").context();
        players("a").put("k", ALICE);
        int size = bytes().get("k").value().orElseThrow().length;

        for (int i = 0; i < 20; i++) {
            players("a").put("k", ALICE);
        }

        assertThat(bytes().get("k").context()).isNotEqualTo(before);
        assertThat(bytes().get("k").value().orElseThrow()).hasSizeLessThan(size + 16);
    }

    @Test
    void put_overASumThatHasOutgrownItsInt_setsItExactly() {
        Player rich = new Player("alice", 3_000_000_000L);
        players("a").put("k", rich);
        Records<SmallPlayer> small = Records.open(cluster.open("b"), "players", new SmallPlayer(0));

        assertThatThrownBy(() -> small.get("k")).hasMessageContaining("declare it long");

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
