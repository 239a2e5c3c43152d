package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dynamo.api.BulkWriteException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ValueException;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link Records#updateAll}, and the bulk calls of records beside a stalled disk. */
class BulkUpdateSimTest {
    record Player(String name, int level, @Sum long coins) {}

    private static final Player INITIAL = new Player("", 0, 0);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1, 3, DynamoConfig.empty().with("cluster.partitions", 8).with("write-id.retention", "3s"));
    private final Records<Player> players = Records.open(cluster.open("a"), "players", INITIAL);

    private static Player promote(Player old) {
        return new Player(old.name(), old.level() + 1, old.coins() + 1);
    }

    private static Stream<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "player-" + i);
    }

    private void create(int count) {
        players.putAll(keys(count).map(key -> Map.entry(key, INITIAL)));
    }

    /** Stalls the disks of b and c when the stream reaches a key. */
    private UnaryOperator<String> stallingAt(String last, Duration time) {
        return key -> {
            if (key.equals(last)) {
                cluster.after(Duration.ZERO, () -> List.of("b", "c").forEach(id -> cluster.hangDisk(id, true)));
                cluster.after(time, () -> List.of("b", "c").forEach(id -> cluster.hangDisk(id, false)));
            }
            return key;
        };
    }

    @Test
    void updateAll_changesEachExistingRecordOnce_andKeepsConcurrentUpdates() {
        create(200);
        CompletionStage<Long> other = Records.open(cluster.open("b"), "players", INITIAL)
                .async()
                .updateAll(keys(200), BulkUpdateSimTest::promote);

        assertThat(players.updateAll(keys(210), BulkUpdateSimTest::promote)).isEqualTo(200);

        assertThat(cluster.await(other, LIMIT)).isEqualTo(200);
        assertThat(players.scan("").map(Map.Entry::getValue)).hasSize(200).containsOnly(new Player("", 2, 2));
    }

    @Test
    @Tag("deep")
    void updateAll_besideAStalledDisk_countsNothingTwice() {
        create(300);

        long updated = players.updateAll(
                keys(300).map(stallingAt("player-100", Duration.ofMillis(2_500))), BulkUpdateSimTest::promote);

        assertThat(updated).isEqualTo(300);
        assertThat(players.scan("", Option.r(3)).map(Map.Entry::getValue)).containsOnly(new Player("", 1, 1));
    }

    @Test
    void updateAll_whoseFunctionThrows_reportsThatKey_andGoesOn() {
        create(5);
        players.put("player-2", new Player("banned", 0, 0));

        assertThatExceptionOfType(BulkWriteException.class)
                .isThrownBy(() -> players.updateAll(keys(5), old -> {
                    if (old.name().equals("banned")) {
                        throw new UnsupportedOperationException();
                    }
                    return promote(old);
                }))
                .withMessageStartingWith("updateAll failed for 1 of its keys")
                .satisfies(e -> {
                    assertThat(e.stored()).isEqualTo(4);
                    assertThat(e.failures()).containsOnlyKeys("player-2");
                    assertThat(e.failures().get("player-2"))
                            .isInstanceOf(ValueException.class)
                            .cause()
                            .hasMessageContaining("UnsupportedOperationException");
                    assertThat(e.failures().get("player-2").outcome()).isEqualTo(Outcome.NOT_APPLIED);
                });
    }

    @Test
    @Tag("deep")
    void putAll_whoseRetriesOutwaitTheirWriteIds_storesEveryRecord() {
        Stream<String> keys = keys(1_500).map(stallingAt("player-1000", Duration.ofSeconds(4)));

        assertThat(players.putAll(keys.map(key -> Map.entry(key, new Player(key, 1, 5)))))
                .isEqualTo(1_500);

        assertThat(players.scan(""))
                .hasSize(1_500)
                .allMatch(entry -> entry.getValue().equals(new Player(entry.getKey(), 1, 5)));
    }
}
