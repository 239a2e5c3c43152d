package io.dynamo.core.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.admission.BackgroundThrottle;
import io.dynamo.core.coordinator.FakeRoutingTable;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A membership change asks for the trees of all partitions at once, which must not keep a node from answering. */
class MerkleTreeSchedulerTest {

    private static final int PARTITIONS = 16;
    private static final long MILLI = 1_000_000;

    private final FakeRuntime runtime = new FakeRuntime();
    private final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", Map.of()))
            .open();
    private final PartitionTrees trees = new PartitionTrees(engine, Set.of());
    private final MerkleTreeScheduler scheduler = new MerkleTreeScheduler(
            new Lane(runtime, () -> {}, Throwable::printStackTrace),
            trees,
            new BackgroundRateLimiter(
                    runtime,
                    1L << 30,
                    new BackgroundThrottle(runtime, new NodeStats(), MILLI, FakeRoutingTable::ofNobody),
                    new BackgroundMemory(1 << 20)));

    @Test
    void smallTrees_areBuiltAtOnce() {
        fill(20 * PARTITIONS);

        assertThat(IntStream.range(0, PARTITIONS).mapToObj(scheduler::getOrStartBuild))
                .doesNotContainNull();
    }

    @Test
    void largerTrees_areBuiltLater_oneSliceAtATime() {
        fill(400 * PARTITIONS);

        assertThat(IntStream.range(0, PARTITIONS).mapToObj(scheduler::getOrStartBuild))
                .containsOnlyNulls();
        while (runtime.timers() > 0) {
            assertThat(runtime.timers()).isOne();
            runtime.advance(MILLI);
        }

        assertThat(IntStream.range(0, PARTITIONS)
                        .mapToLong(partition ->
                                trees.treesIfBuilt(partition).get("notes").count())
                        .sum())
                .isEqualTo(400 * PARTITIONS);
    }

    private void fill(int keys) {
        Dot dot = new Dot(new Actor(7, 7, 7), 1);
        VersionSet set = VersionSet.of(
                CausalContext.EMPTY.with(dot), List.of(new Version(dot, 1, 0, new WriteId(1, 1), new byte[1])));
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < keys; i++) {
            StoredKey key = StoredKey.of("notes", ("key-" + i).getBytes(StandardCharsets.UTF_8), PARTITIONS);
            batch.put(KeySpace.MERKLE, key.treeKey(), StoredDigest.encode(Digest.of(key.bytes(), set), set));
        }
        engine.write(batch, Durability.BUFFERED, failure -> assertThat(failure).isNull());
    }
}
