package io.dynamo.tests.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch tells newer states from older ones where its session does not help. */
@Tag("deep")
class WatchOrderTest {
    // With pr = 0, a watch can also get its states from fallbacks alone.
    private final VirtualCluster cluster = VirtualCluster.start(
            1,
            5,
            DynamoConfig.empty()
                    .with("storage.engine", "rocksdb")
                    .with("cluster.partitions", 16)
                    .with("quorum.pr", 0));
    // Three primaries, then two fallbacks.
    private final List<String> nodes =
            NodeInspector.of(cluster.open("a")).place("notes", "k").preferenceList();
    private final List<String> calls = new ArrayList<>();
    private String site = nodes.get(4);

    private Store<String> notes() {
        return cluster.open(site).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private Watcher<String> watch() {
        Watcher<String> watcher =
                new Watcher<>(cluster.scheduler(), "watcher", true, () -> List.of(cluster.node(site)));
        watcher.start(
                "notes",
                Codec.utf8(),
                Reconciler.siblings(),
                "k",
                read -> calls.add(String.join("+", read.siblings())));
        return watcher;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void keyPurgedAndWrittenBetweenTwoReads_arrivesWithAnyMemberDown(int down) {
        notes().put("k", "old", Option.w(3));
        watch().pause(ofSeconds(210));
        notes().delete("k");
        cluster.run(ofSeconds(200));
        assertThat(nodes.subList(0, 3)).allMatch(id -> cluster.core(id).stats().purged() == 1);
        cluster.crash(nodes.get(down));
        notes().put("k", "new");
        cluster.run(Watcher.LIMIT.plusSeconds(10));
        notes().put("k", "newer");
        cluster.run(Watcher.LIMIT);

        assertThat(calls).containsExactly("old", "new", "newer");
    }

    /** Equal values prove nothing: with the stale primaries' context, the watch would accept the state in between. */
    @ParameterizedTest
    @CsvSource({"0, new", "3, new", "0, old"})
    void primariesThatNeverHadTheLastState_areNotBelieved(int holder, String last) {
        var old = notes().put("k", "old", Option.w(3)).context();
        List<String> island = List.of(nodes.get(holder), site);
        nodes.stream()
                .filter(id -> !island.contains(id))
                .forEach(id -> island.forEach(other -> {
                    cluster.disconnect(id, other);
                    cluster.disconnect(other, id);
                }));
        cluster.run(ofSeconds(15));
        notes().put("k", last, notes().put("k", "between", old).context());
        Watcher<String> watcher = watch();
        site = nodes.get(1);
        cluster.run(ofSeconds(75));

        assertThat(calls).containsExactly(last);
        assertThat(watcher.isHealthy()).isFalse();
    }

    @Test
    void expiredValue_staysAway_atANodeWhoseClockIsBehind() {
        notes().put("k", "v", Option.expiresAt(cluster.clock().instant().plusSeconds(1)));
        cluster.jumpClock(nodes.get(3), ofSeconds(-8));
        watch();
        cluster.run(ofSeconds(2));
        site = nodes.get(3);
        assertThat(notes().get("k").value()).contains("v");
        cluster.run(ofSeconds(15));

        assertThat(calls).containsExactly("v", "");
    }
}
