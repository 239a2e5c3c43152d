package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Moves a watcher between three sites that are cut off from each other, with R = W = 1. */
class MovingWatcherTest {
    private static final Codec<String> CODEC = Codec.utf8();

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
        Store<String> notes = cluster.open("a").store("notes", CODEC, Reconciler.siblings());
        cluster.isolate("c");
        notes.put("key", "old", Option.w(2));
        Watcher<String> watcher =
                new Watcher<>(cluster.scheduler(), "watcher", false, () -> List.of(cluster.node(site)));
        watcher.start(
                "notes",
                CODEC,
                Reconciler.siblings(),
                "key",
                read -> calls.add(read.value().orElse("none")));
        cluster.isolate("b");
        notes.delete("key");
        // Longer than a session lasts.
        cluster.run(Duration.ofSeconds(61));

        for (String next : List.of("c", "b")) {
            site = next;
            cluster.run(Watcher.LIMIT);
        }
        assertThat(calls).containsExactly("old", "none");

        cluster.repairLinks();
        cluster.settle();
        notes.put("key", "new", Option.w(3));
        cluster.run(Watcher.LIMIT);
        assertThat(calls).containsExactly("old", "none", "new");
    }
}
