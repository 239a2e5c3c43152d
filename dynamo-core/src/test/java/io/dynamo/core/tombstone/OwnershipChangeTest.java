package io.dynamo.core.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.WriteId;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.node.LaneData;
import io.dynamo.core.replica.RecordCache;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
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
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Expiry and purging on a node whose role for a key changes. */
class OwnershipChangeTest {

    private static final StoredKey KEY = StoredKey.of("s", new byte[] {1}, 16);
    private static final long EXPIRES_MILLIS = 5_000;

    private final FakeRuntime runtime = new FakeRuntime();
    private final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", new TreeMap<>()))
            .open();
    private final NodeServices node = NodeServices.of(
            SettingsReader.read(DynamoConfig.empty()).require(List.of()),
            runtime,
            engine,
            IncarnationStore.open(runtime, engine, "a", new byte[16]).join());
    private boolean isPrimary = true;
    private final Replica replica = new Replica(node, key -> isPrimary, RecordCache.recent(), actor -> "");
    private final LaneData data = LaneData.of(
            node,
            replica,
            new HintQuota(1 << 20),
            new PurgePolicy(60_000, true, 0, store -> false),
            (_, _, _, _, _) -> {});
    private final Lane lane = new Lane(runtime, replica::commitStaged, failure -> {
        throw new AssertionError(failure);
    });

    @BeforeEach
    void confine() {
        replica.confineTo(lane);
    }

    @Test
    void valueThatExpiresOnAFormerPrimary_isDroppedWhenItIsAPrimaryAgain() {
        onLane(() -> replica.stage(KEY, StoredRecord.NONE, StoredRecord.NONE.merge(value()), Durability.SYNC));
        isPrimary = false;
        onLane(() -> data.expiring()
                .drop(KEY.partition(), EXPIRES_MILLIS, null, node.readLatency().startSlice(), (_, _) -> {}));
        isPrimary = true;
        assertThat(replica.loadUncached(KEY).set().hasValue()).isTrue();
        onLane(() -> data.expiring()
                .drop(KEY.partition(), EXPIRES_MILLIS, null, node.readLatency().startSlice(), (_, _) -> {}));
        assertThat(replica.loadUncached(KEY).set().hasValue()).isFalse();
    }

    /** The stored hint stands for one whose write failed, and which only a restart would reveal. */
    @Test
    void primaryThatAgreesToAPurge_deletesItsHint() {
        onLane(() -> data.handoffs().storeHint(KEY, value(), List.of("b"), 1));
        assertThat(engine.get(KeySpace.HINTS, KEY.bytes())).isNotNull();
        onLane(() -> data.tombstones().syncEpoch(KEY.partition(), 1, List.of(KEY), failure -> {}));
        assertThat(engine.get(KeySpace.HINTS, KEY.bytes())).isNull();
    }

    @Test
    void uncommittedHintOfAPrimary_blocksAPurge() {
        data.handoffs().storeHint(KEY, value(), List.of("b"), 1);
        assertThat(data.tombstones().hasHint(KEY)).isTrue();
    }

    private void onLane(Runnable task) {
        lane.execute(task);
        runtime.advance(1);
    }

    private static VersionSet value() {
        Dot dot = new Dot(new Actor(1, 1, 1), 1);
        return VersionSet.of(
                CausalContext.EMPTY, List.of(new Version(dot, 1, EXPIRES_MILLIS, new WriteId(1, 1), new byte[] {1})));
    }
}
