package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which links a faulty node keeps, and where reads look while disks are full. */
class SickNodeTest {
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 16);

    private final SimulatedCluster cluster = SimulatedCluster.start(1, 5, CONFIG);

    @Test
    void pausedNode_keepsItsLinks() {
        cluster.pause("a", Duration.ofSeconds(20));

        assertThat(cluster.runUntil(() -> !missingAtA().isEmpty(), Duration.ofSeconds(25)))
                .isFalse();
    }

    @Test
    void nodeThatPausesRepeatedly_dropsOnlyTheLinkToADeadMember() {
        cluster.crash("b");
        for (int i = 0; i < 4; i++) {
            cluster.pause("a", Duration.ofSeconds(2));
            cluster.run(Duration.ofSeconds(3));
        }

        assertThat(missingAtA()).containsExactly("b");
    }

    @Test
    void nodeWhoseMessagesNeverArrive_stopsServing() {
        List.of("b", "c", "d", "e").forEach(other -> cluster.disconnect("a", other));
        cluster.run(Duration.ofSeconds(4));

        assertThat(cluster.open("a").health().serving()).isFalse();
    }

    @Test
    void joiningNode_besideOneDeadMemberOfThree_isServing() {
        SimulatedCluster three =
                SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 16));
        three.crash("c");
        String joining = three.join();
        three.run(Duration.ofSeconds(30));

        three.open(joining).store("notes", Codec.utf8(), Reconciler.siblings()).put("key", "note");
        assertThat(three.open(joining).health().serving()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void writesThatWentAroundFullDisks_areReadAndDeleted(int fullDisks) {
        List<String> keys = IntStream.range(0, 40).mapToObj(i -> "key" + i).toList();
        Store<String> notes = cluster.open("a").store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put("first", "note");
        cluster.ids().subList(0, fullDisks).forEach(id -> cluster.fillDisk(id, true));
        cluster.run(Duration.ofSeconds(10));
        keys.forEach(key -> notes.put(key, "note"));

        assertThat(keys).allMatch(key -> notes.get(key).value().isPresent());
        assertThat(notes.getAll(keys).reads().values())
                .hasSameSizeAs(keys)
                .allMatch(read -> read.value().isPresent());
        keys.subList(20, 40).forEach(notes::delete);

        cluster.endFaults();
        for (int round = 0; round < 30; round++) {
            assertThat(keys.stream().filter(key -> notes.get(key).value().isPresent()))
                    .containsExactlyElementsOf(keys.subList(0, 20));
            cluster.run(Duration.ofMillis(100));
        }
    }

    @Test
    void writesThatWentAroundFullDisks_areReadDuringALongHandoff() {
        SimulatedCluster slow = SimulatedCluster.start(1, 5, CONFIG.with("hints.rate", "1KiB"));
        List<String> keys = IntStream.range(0, 100).mapToObj(i -> "key" + i).toList();
        Store<String> notes = slow.open("a").store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put("first", "note");
        List.of("a", "b").forEach(id -> slow.fillDisk(id, true));
        slow.run(Duration.ofSeconds(10));
        keys.forEach(key -> notes.put(key, "note".repeat(500)));

        slow.endFaults();
        slow.run(Duration.ofSeconds(15));

        assertThat(keys.stream().filter(key -> notes.get(key).value().isEmpty()))
                .isEmpty();
        assertThat(slow.open("c").health().ready()).isFalse();
        assertThat(slow.runUntil(() -> slow.open("c").health().ready(), Duration.ofMinutes(5)))
                .isTrue();
    }

    private List<String> missingAtA() {
        return cluster.open("a").health().missing();
    }
}
