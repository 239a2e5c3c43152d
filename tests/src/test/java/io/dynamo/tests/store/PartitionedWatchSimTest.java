package io.dynamo.tests.store;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches keys on node a, while a or c is partitioned from the writer b. */
class PartitionedWatchSimTest {
    private final VirtualCluster cluster =
            VirtualCluster.start(1, 5, DynamoConfig.empty().with("storage.engine", "memory"));

    private Store<String> notes(String id) {
        return cluster.open(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void primary_thatReachesOnlyTheWatcher_doesNotDelayChangesUntilThePoll() {
        assertChangesArrive(100, "c", List.of("b", "d", "e"), ofSeconds(2));
    }

    @Test
    @Tag("nightly")
    void primary_thatReachesNoMember_delaysTenThousandWatchesByAtMostFiveSeconds() {
        assertChangesArrive(10_000, "c", List.of("a", "b", "d", "e"), ofSeconds(5));
    }

    @Test
    @Tag("deep")
    void watchingPrimary_thatMissesWrites_hearsOfThemFromAnotherPrimary() {
        assertChangesArrive(1_000, "a", List.of("b"), ofSeconds(4));
    }

    @Test
    @Tag("nightly")
    void watchingPrimary_partitionedFromTheWriter_delaysTenThousandWatchesByAtMostFiveSeconds() {
        assertChangesArrive(10_000, "a", List.of("b"), ofSeconds(5));
    }

    private void assertChangesArrive(int keys, String node, List<String> unreachable, Duration limit) {
        List<String> calls = new ArrayList<>();
        List<Watch> watches = IntStream.range(0, keys)
                .mapToObj(i -> notes("a").watch("k" + i, read -> calls.addAll(read.siblings())))
                .toList();
        cluster.run(ofSeconds(2));
        for (String other : unreachable) {
            cluster.disconnect(node, other);
            cluster.disconnect(other, node);
        }
        IntStream.range(0, 100).forEach(i -> notes("b").async().put("k" + (i * keys / 100), "v", Context.none()));
        cluster.run(limit);
        assertThat(calls).hasSize(100);

        watches.forEach(Watch::close);
        cluster.run(ofSeconds(2));
        assertThat(cluster.core("a").longPollCount()).isZero();
    }
}
