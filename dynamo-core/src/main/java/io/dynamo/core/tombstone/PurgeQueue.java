package io.dynamo.core.tombstone;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Lists the records of a lane that may be purged later, ordered by time: records with only tombstones and expiring
 * versions, and records with obsolete version-vector entries. Each has one entry, written in the same batch as the
 * record, so that restarts lose none and no scan of all records is needed. An entry only says when to look; the record
 * itself decides. Confined to the lane.
 */
final class PurgeQueue {

    /**
     * Takes the place where digests have the length of the store's name, which is never 0. So entries sort before all
     * digests of their partition, see {@link StoredKey#digestsOf}.
     */
    private static final byte MARK = 0;

    private static final int TIME = 3;
    private static final int HEAD = TIME + Long.BYTES;
    private static final byte[] NOTHING = {};
    private static final long NEVER = Long.MAX_VALUE;

    private final StorageEngine engine;
    private final PurgePolicy policy;

    PurgeQueue(StorageEngine engine, PurgePolicy policy) {
        this.engine = engine;
        this.policy = policy;
    }

    /**
     * Moves the entry of a record that is being staged.
     *
     * @param oldMillis when the record was due before
     * @param dueMillis when it is due now
     */
    void stage(StoredKey key, long oldMillis, long dueMillis, CommitBatch batch) {
        if (!policy.isNoted()) {
            return;
        }
        if (oldMillis != NEVER && oldMillis != dueMillis) {
            batch.writes().delete(KeySpace.MERKLE, entry(key, oldMillis));
        }
        if (dueMillis != NEVER) {
            batch.writes().put(KeySpace.MERKLE, entry(key, dueMillis), NOTHING);
        }
    }

    /** Returns when a record will have been deleted or expired for long enough. */
    long dueMillis(StoredKey key, VersionSet set) {
        if (set.isEmpty()) {
            return NEVER;
        }
        VersionSet visible = policy.visible(key, set);
        long endMillis = HybridClock.millis(visible.highestTimestamp());
        for (Version version : visible.versions()) {
            if (!version.isTombstone() && version.expiresAtMillis() == 0) {
                return NEVER;
            }
            endMillis = Math.max(endMillis, version.expiresAtMillis());
        }
        return endMillis + policy.millis();
    }

    /** Returns whether that time has come, by this node's wall clock. */
    boolean isDue(StoredKey key, VersionSet set, long nowMillis) {
        return dueMillis(key, set) <= nowMillis;
    }

    private static byte[] entry(StoredKey key, long dueMillis) {
        byte[] bytes = key.bytes();
        byte[] entry = new byte[bytes.length + HEAD - TIME + 1];
        System.arraycopy(bytes, 0, entry, 0, TIME - 1);
        entry[TIME - 1] = MARK;
        ByteBuffer.wrap(entry).putLong(TIME, dueMillis);
        System.arraycopy(bytes, TIME - 1, entry, HEAD, bytes.length - TIME + 1);
        return entry;
    }

    private static StoredKey keyOf(byte[] entry) {
        byte[] bytes = new byte[entry.length - HEAD + TIME - 1];
        System.arraycopy(entry, 0, bytes, 0, TIME - 1);
        System.arraycopy(entry, HEAD, bytes, TIME - 1, entry.length - HEAD);
        return StoredKey.parse(bytes);
    }

    /** An entry whose time has come. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Due(StoredKey key, byte[] entry) {}

    /**
     * Returns the entries of a partition whose time has come, the oldest first.
     *
     * @throws StorageException if the storage cannot be read
     */
    List<Due> due(int partition, long nowMillis, int most) {
        byte[] first = Arrays.copyOf(StoredKey.partitionRange(partition), TIME);
        byte[] end = ByteBuffer.allocate(HEAD)
                .put(first)
                .putLong(Math.max(0, nowMillis) + 1)
                .array();
        List<Due> due = new ArrayList<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, first, end)) {
            while (scan.hasNext() && due.size() < most) {
                byte[] entry = scan.next().getKey();
                due.add(new Due(keyOf(entry), entry));
            }
        }
        return due;
    }

    /** Corrects an entry whose time is too early, or whose record no longer needs one. */
    void correct(Due met, long dueMillis, CommitBatch batch) {
        batch.writes().delete(KeySpace.MERKLE, met.entry());
        stage(met.key(), NEVER, dueMillis, batch);
    }
}
