package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Store;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import io.dynamo.tests.scripted.TestCluster;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The pages of a scan are bounded, and a scan is complete or fails. */
class ScanTest {

    private static void fill(Store<String> store, int keys, String value) {
        store.putAll(IntStream.range(0, keys).mapToObj(i -> Map.entry("{g}" + (1_000 + i), value)), Option.w(2));
    }

    private static List<Integer> pageSizes(TestCluster cluster) {
        return cluster.network.sent(ScanResponse.class).stream()
                .map(sent -> ((ScanResponse) sent.message()).entries().size())
                .toList();
    }

    @Test
    void page_ofAGroup_isOneRequest_andIsReadOnlyWhenNeeded() {
        try (TestCluster cluster = TestCluster.of(2)) {
            fill(cluster.text("a"), 300, "v");

            assertThat(cluster.text("a").scan("{g}").limit(20)).hasSize(20);

            assertThat(pageSizes(cluster)).containsExactly(32);
        }
    }

    @Test
    void pages_countTombstones_andAnEmptyOneDoesNotEndTheScan() {
        try (TestCluster cluster = TestCluster.of(2)) {
            Store<String> store = cluster.text("a");
            fill(store, 600, "v");
            store.scan("{g}")
                    .limit(599)
                    .forEach(entry -> store.delete(entry.key(), entry.read().context()));
            cluster.network.forget();

            assertThat(store.scan("{g}").map(Entry::key)).containsExactly("{g}1599");

            assertThat(pageSizes(cluster)).containsExactly(32, 256, 256, 56);
        }
    }

    @Test
    void pages_ofLargeValues_areBoundedByBytes() {
        try (TestCluster cluster = TestCluster.of(2)) {
            fill(cluster.text("a"), 7, "x".repeat(100_000));

            assertThat(cluster.text("a").scan("{g}").count()).isEqualTo(7);

            assertThat(pageSizes(cluster)).containsExactly(3, 3, 1);
        }
    }

    @Test
    void scan_thatLosesItsQuorumBetweenPages_fails() {
        try (TestCluster cluster = TestCluster.of(3)) {
            fill(cluster.text("a"), 300, "v");
            Iterator<Entry<String>> scan = cluster.text("a").scan("{g}").iterator();
            scan.next();
            cluster.kill("b", "c");

            assertThatThrownBy(() -> scan.forEachRemaining(entry -> {}))
                    .isInstanceOf(QuorumException.class)
                    .hasMessageContaining("scan of notes in partition");
        }
    }

    @Test
    void scan_showsWritesThatWereAcknowledgedBeforeTheirCommit() {
        try (TestCluster cluster =
                TestCluster.of(1, "stores.notes.durability", "buffered", "stores.notes.unsynced-writes-max", "10")) {
            Store<String> store = cluster.text("a");
            store.put("{g}2", "old");
            store.put("{g}4", "old");
            cluster.time.run(TestCluster.SECOND);
            cluster.engine("a").holdsWrites = true;
            List.of("{g}1", "{g}2", "{g}3", "{g}5").forEach(key -> store.put(key, "new"));

            assertThat(store.scan("{g}").map(entry -> entry.read().value().orElseThrow()))
                    .containsExactly("new", "new", "new", "old", "new");
            assertThat(store.keys()).hasSize(5);
        }
    }
}
