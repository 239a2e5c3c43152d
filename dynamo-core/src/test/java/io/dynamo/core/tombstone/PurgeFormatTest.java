package io.dynamo.core.tombstone;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.testsupport.Golden;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PurgeFormatTest {

    @Test
    void queuesAndPurgedTombstones_matchTheirGoldenBytes() {
        StorageEngine engine = new MemoryStorageProvider()
                .configure(new PluginConfig("storage.memory", Map.of()))
                .open();
        StoredKey key = StoredKey.of("carts", "alice".getBytes(UTF_8), 256);
        CommitBatch batch = new CommitBatch();

        for (StoredKey.Queue queue : StoredKey.Queue.values()) {
            new DueQueue(engine, queue).move(key, DueQueue.NEVER, 1_700_000_000_000L, batch);
        }
        new PurgedTombstones(new MetaStore(engine)).purged(key.partition(), Map.of(key, new Digest(1, 2)), batch);

        Golden.check("purge", batch.writes());
    }
}
