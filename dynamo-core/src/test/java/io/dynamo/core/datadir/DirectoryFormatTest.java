package io.dynamo.core.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testsupport.Golden;
import java.lang.reflect.Field;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares keys and values of a data directory with golden files. A difference needs a new format in {@link NodeIdentity}. */
class DirectoryFormatTest {
    private static final long MILLIS = 1_700_000_000_000L;

    @Test
    void namesOfMetadata_matchTheirGoldenFile() throws IllegalAccessException {
        TreeSet<String> names = new TreeSet<>();
        for (Field constant : MetaKey.class.getFields()) {
            names.add(((MetaKey) constant.get(null)).name());
        }
        Golden.check("meta-keys", String.join("\n", names));
    }

    @Test
    void metadata_matchesItsGoldenBytes() {
        DynamoConfig config = DynamoConfig.empty().with("node.id", "a").with("storage.engine", "memory");
        WriteBatch batch = StoredClusterState.markClean(7);
        NodeIdentity.put(batch, SettingsReader.read(config).require(List.of()), new byte[DirectoryId.BYTES]);
        MetaKey.INCARNATION.put(batch, IncarnationStore.encode(Incarnation.of(MILLIS, 1, 2)));
        new StartupCheckpoint(MILLIS, 3, 0, 0, 0).putInto(batch, MILLIS + 1);
        MetaKey.LOW_WATERMARK.put(batch, LowWatermark.encode(MILLIS));
        for (RecoveryState.State state : RecoveryState.State.values()) {
            MetaKey.RECOVERY.put(batch, new RecoveryState.Progress(state, BitSet.valueOf(new long[] {0x201})).bytes());
        }
        for (StoreMode mode : StoreMode.values()) {
            String name = StoreDefinitions.key("carts", new StoreDefinition(mode, 3, 2));
            MetaKey.STORE.of(name).put(batch, new byte[0]);
        }
        PurgeHistory purges = new PurgeHistory(new MetaStore(new MemoryStorageProvider()
                .configure(new PluginConfig("storage.memory", Map.of()))
                .open()));
        purges.putAdopted(new PurgeProgress(5, 9, 8), batch);

        Golden.check("metadata", batch);
    }

    @Test
    void keyOfARecord_andItsDigest_matchTheirGoldenBytes() {
        StoredKey key = StoredKey.of("carts", "{alice}1".getBytes(UTF_8), 256);
        Dot dot = new Dot(new Actor(1, 2, 3), 4);
        Version expiring = new Version(dot, 77, MILLIS, new WriteId(MILLIS, 42), new byte[] {1});
        VersionSet set = VersionSet.of(CausalContext.EMPTY.with(dot), List.of(expiring));

        Golden.check(
                "record-keys",
                new WriteBatch()
                        .put(KeySpace.RECORDS, key.bytes(), new byte[0])
                        .put(KeySpace.MERKLE, key.treeKey(), StoredDigest.encode(Digest.of(key.bytes(), set), set)));
    }
}
