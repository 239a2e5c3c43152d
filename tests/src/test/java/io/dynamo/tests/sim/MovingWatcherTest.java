package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves a watcher between three sites that are cut off from each other, with R = W = 1. */
class MovingWatcherTest {
    private static final Codec<String> CODEC = Codec.utf8();
    private static final String KEY = "{g}key";

    private final VirtualCluster cluster = VirtualCluster.start(
            1,
            3,
            DynamoConfig.empty()
                    .with("storage.engine", "rocksdb")
                    .with("stores.notes.r", 1)
                    .with("stores.notes.w", 1));
    private final List<String> calls = new ArrayList<>();
    private String site = "a";

    @Test
    void deletedValue_staysAway_afterASiteThatNeverHadIt() {
        assertDeletedValueStaysAway(
                () -> watcher(false).start("notes", CODEC, Reconciler.siblings(), KEY, this::called));
    }

    @Test
    @Tag("deep")
    void deletedKeyOfAGroup_withoutWakeUps_goesAndStaysAway() {
        assertDeletedValueStaysAway(() ->
                watcher(true).startGroup("notes", CODEC, Reconciler.siblings(), "{g}", (key, read) -> called(read)));
    }

    private Watcher<String> watcher(boolean losesWakeUps) {
        return new Watcher<>(cluster.scheduler(), "watcher", losesWakeUps, () -> List.of(cluster.node(site)));
    }

    private void called(ReadResult<String> read) {
        calls.add(read.value().orElse("none"));
    }

    private void assertDeletedValueStaysAway(Runnable startWatch) {
        Store<String> notes = cluster.open("a").store("notes", CODEC, Reconciler.siblings());
        cluster.isolate("c");
        notes.put(KEY, "old", Option.w(2));
        startWatch.run();
        cluster.isolate("b");
        notes.delete(KEY);
        // Longer than a session lasts.
        cluster.run(Duration.ofSeconds(61));

        for (String next : List.of("c", "b")) {
            site = next;
            cluster.run(Watcher.LIMIT);
        }
        assertThat(calls).containsExactly("old", "none");

        cluster.reconnectAll();
        cluster.settle();
        notes.put(KEY, "new", Option.w(3));
        cluster.run(Watcher.LIMIT);
        assertThat(calls).containsExactly("old", "none", "new");
    }
}
