package io.dynamo.core.tombstone;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.core.versioning.VersionSet;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last batch of tombstones that was {@linkplain Tombstones purged} in each partition. A primary that
 * missed the purge still has them and would send them to the others again. This replica recognizes them by their
 * digest, rejects them, and asks the other primary to purge them, too. A digest covers its key, so no key is kept.
 * Not thread-safe.
 */
final class PurgedTombstones {

    private final MetaStore meta;
    private final PerPartition<Set<Digest>> purged = new PerPartition<>();

    PurgedTombstones(MetaStore meta) {
        this.meta = meta;
    }

    /** Returns whether a received record was purged here. */
    boolean wasPurged(StoredKey key, VersionSet set) {
        Set<Digest> batch = lastBatch(key.partition());
        return !batch.isEmpty() && batch.contains(Digest.of(key.bytes(), set));
    }

    private Set<Digest> lastBatch(int partition) {
        Set<Digest> known = purged.get(partition);
        if (known == null) {
            known = decode(meta.get(MetaKey.PURGED.of(partition)));
            purged.put(partition, known);
        }
        return known;
    }

    private static Set<Digest> decode(byte @Nullable [] stored) {
        Set<Digest> batch = new LinkedHashSet<>();
        ByteBuffer in = ByteBuffer.wrap(stored == null ? new byte[0] : stored);
        while (in.hasRemaining()) {
            batch.add(new Digest(in.getLong(), in.getLong()));
        }
        return batch;
    }

    /** Stores the last batch of a partition. Tombstones of earlier batches may come back; they are purged again. */
    void purged(int partition, Map<StoredKey, Digest> batch, CommitBatch commitBatch) {
        ByteBuffer out = ByteBuffer.allocate(batch.size() * Digest.BYTES);
        batch.values().forEach(digest -> out.put(digest.bytes()));
        MetaKey.PURGED.of(partition).put(commitBatch.writes(), out.array());
        purged.put(partition, new LinkedHashSet<>(batch.values()));
    }
}
