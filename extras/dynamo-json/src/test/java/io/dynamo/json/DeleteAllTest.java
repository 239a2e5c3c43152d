package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that {@code deleteAll} deletes exactly the keys with its prefix, or throws. */
class DeleteAllTest {
    record Note(String text) {}

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final DynamoConfig CONFIG = DynamoConfig.empty().with("cluster.partitions", 4);

    private static SimulatedCluster start(int nodes, DynamoConfig config) {
        SimulatedCluster cluster = SimulatedCluster.start(1, nodes, config);
        cluster.run(Duration.ofSeconds(3));
        return cluster;
    }

    private static Store<String> notes(SimulatedCluster cluster, String node) {
        return cluster.open(node).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private static void fill(Store<String> store, String prefix, int keys) {
        store.putAll(IntStream.range(0, keys).mapToObj(i -> Map.entry(prefix + i, "v")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{alice}", "alice/"})
    void deleteAll_ofSeveralPages_keepsOtherKeys(String prefix) {
        SimulatedCluster cluster = start(3, CONFIG);
        Store<String> store = notes(cluster, "a");
        store.put("{alice2}", "v");
        store.put("alice", "v");

        fill(store, prefix, 300);
        assertThat(store.deleteAll(prefix)).isEqualTo(300);
        assertThat(store.keys()).containsExactlyInAnyOrder("{alice2}", "alice");

        fill(store, prefix, 300);
        assertThat(cluster.await(store.async().deleteAll(prefix), MINUTE)).isEqualTo(300);
        assertThat(store.keys()).containsExactlyInAnyOrder("{alice2}", "alice");
        assertThat(store.deleteAll(prefix)).isZero();
    }

    @Test
    void deleteAll_ofRecordsAndCounters_letsThemStartOver() {
        SimulatedCluster cluster = start(3, CONFIG);
        Records<Note> records = Records.open(cluster.open("a"), "records", new Note(""));
        Counters counters = Counters.open(cluster.open("a"), "counters");
        for (String key : List.of("a1", "b1", "c1")) {
            records.put(key, new Note(key));
            counters.add(key, 5);
        }

        assertThat(records.deleteAll("a")).isEqualTo(1);
        assertThat(cluster.await(records.async().deleteAll("b"), MINUTE)).isEqualTo(1);
        assertThat(counters.deleteAll("a")).isEqualTo(1);
        assertThat(cluster.await(counters.async().deleteAll("b"), MINUTE)).isEqualTo(1);

        assertThat(records.scan("").map(Map.Entry::getKey)).containsExactly("c1");
        assertThat(counters.scan("")).containsExactly(Map.entry("c1", 5L));
        assertThat(counters.add("a1", 1)).isEqualTo(1);
    }

    @Test
    void emptyPrefix_isRefused() {
        Store<String> store = notes(start(1, CONFIG), "a");
        store.put("k", "v");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> store.deleteAll(""))
                .withMessageContaining("prefix");
        assertThat(store.async().deleteAll("")).isCompletedExceptionally();
        assertThat(store.keys()).containsExactly("k");
    }

    @Test
    void keyThatTheNearestReplicaHasMissed_isFound_althoughRIsOne() {
        SimulatedCluster cluster = start(3, CONFIG.with("quorum.r", 1));
        Store<String> store = notes(cluster, "a");
        store.put("other", "v", Option.w(3));
        cluster.clog("b", "a", Duration.ofMillis(300));
        cluster.clog("c", "a", Duration.ofMillis(300));
        notes(cluster, "b").put("{x}1", "v");

        assertThat(store.deleteAll("{x}")).isEqualTo(1);
        assertThat(store.get("{x}1", Option.r(3)).value()).isEmpty();
    }

    @Test
    void writeQuorumThatIsUnreachable_failsTheCall_althoughTwoPrimariesAnswer() {
        SimulatedCluster cluster = start(4, CONFIG);
        List<String> nodes =
                NodeInspector.of(cluster.open("a")).place("notes", "{x}1").preferenceList();
        Store<String> store = notes(cluster, nodes.get(1));
        cluster.isolate(nodes.get(0), nodes.get(3));
        cluster.run(Duration.ofSeconds(10));
        notes(cluster, nodes.get(0)).put("{x}1", "v");

        assertThatThrownBy(() -> store.deleteAll("{x}"))
                .isInstanceOf(QuorumException.class)
                .hasMessageContainingAll("unreachable", nodes.get(0), nodes.get(3));

        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(10));
        assertThat(store.deleteAll("{x}")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeQuorumThatHasJustBecomeUnreachable_failsTheCall(boolean isAsync) {
        SimulatedCluster cluster = start(4, CONFIG);
        List<String> nodes =
                NodeInspector.of(cluster.open("a")).place("notes", "{x}1").preferenceList();
        Store<String> store = notes(cluster, nodes.get(1));
        cluster.isolate(nodes.get(0), nodes.get(3));
        notes(cluster, nodes.get(0)).put("{x}1", "v"); // No failure detector has noticed the partition yet.

        assertThatThrownBy(() -> {
                    var _ = isAsync ? cluster.await(store.async().deleteAll("{x}"), MINUTE) : store.deleteAll("{x}");
                })
                .hasMessageContainingAll("unreachable", nodes.get(0), nodes.get(3));
    }

    @Test
    void burstOfCalls_isNotRefused() {
        SimulatedCluster cluster = start(3, CONFIG);
        Store<String> store = notes(cluster, "a");
        store.put("{7}x", "v");

        var calls = IntStream.range(0, 200)
                .mapToObj(i -> store.async().deleteAll("{" + i + "}"))
                .toList();

        assertThat(calls.stream().mapToLong(call -> cluster.await(call, MINUTE)).sum())
                .isEqualTo(1);
    }

    @Test
    void failureAfterTheFirstPage_hasAnUnknownOutcome_andASecondCallFinishes() {
        SimulatedCluster cluster = start(3, CONFIG);
        Store<String> store = notes(cluster, "a");
        fill(store, "{x}", 300);

        assertThatThrownBy(() -> TypedStore.of(store).prepareDelete("{x}").block(done -> cluster.isolate("a")))
                .isInstanceOfSatisfying(
                        DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN))
                .hasMessageContaining("must be run again");

        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(10));
        assertThat(store.deleteAll("{x}")).isBetween(1L, 299L);
        assertThat(store.keys()).isEmpty();
    }
}
