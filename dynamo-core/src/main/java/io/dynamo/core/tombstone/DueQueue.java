package io.dynamo.core.tombstone;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lists records of a lane by the time at which they are due. An entry is written in the same batch as its record, so
 * that restarts lose none and no scan of all records is needed. An entry only says when to look; the record itself
 * decides. Confined to the lane.
 */
final class DueQueue {

    static final long NEVER = Long.MAX_VALUE;

    private static final int PARTITION_BYTES = 2;
    private static final int TIME = 4;
    private static final int HEAD = TIME + Long.BYTES;
    private static final byte[] NOTHING = {};
    private static final long LOOKAHEAD_MILLIS_MIN = 60_000;
    private static final Horizon UNKNOWN = new Horizon(0, LOOKAHEAD_MILLIS_MIN);

    private final StorageEngine engine;
    private final StoredKey.Queue queue;
    private final PerPartition<Horizon> horizons = new PerPartition<>();

    /** An entry of the queue. */
    record Due(StoredKey key, long millis) {}

    /**
     * Where the next scan of a partition begins, and how far it looks.
     *
     * @param earliestMillis no entry is earlier, so no scan is needed until then, and scans skip the deleted entries
     * @param lookaheadMillis short in a busy partition, where many later entries are deleted; doubles in a quiet one
     */
    private record Horizon(long earliestMillis, long lookaheadMillis) {

        Horizon with(long millis) {
            return new Horizon(Math.max(0, Math.min(earliestMillis, millis)), LOOKAHEAD_MILLIS_MIN);
        }
    }

    DueQueue(StorageEngine engine, StoredKey.Queue queue) {
        this.engine = engine;
        this.queue = queue;
    }

    /** Moves the entry of a record; at {@link #NEVER} it has none. */
    void move(StoredKey key, long fromMillis, long toMillis, CommitBatch batch) {
        if (fromMillis != NEVER && fromMillis != toMillis) {
            batch.writes().delete(KeySpace.MERKLE, entry(key, fromMillis));
        }
        if (toMillis != NEVER) {
            batch.writes().put(KeySpace.MERKLE, entry(key, toMillis), NOTHING);
            // Wait for the commit: an earlier scan would miss the entry.
            batch.follow(hasFailed ->
                    horizons.put(key.partition(), horizon(key.partition()).with(toMillis)));
        }
    }

    /**
     * Returns the entries of a partition that are due at a time, the oldest first.
     *
     * @param after the last entry of the previous page; null for the first page
     * @throws StorageException if the storage cannot be read
     */
    List<Due> due(int partition, long nowMillis, @Nullable Due after, int most) {
        if (!mayBeDue(partition, nowMillis)) {
            return List.of();
        }
        Horizon horizon = horizon(partition);
        byte[] from = after == null
                ? head(partition, horizon.earliestMillis())
                : StoredKey.after(entry(after.key(), after.millis()));
        long endMillis = nowMillis + horizon.lookaheadMillis();
        long firstMillis = endMillis;
        List<Due> due = new ArrayList<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, from, head(partition, endMillis))) {
            while (due.size() < most && scan.hasNext()) {
                Due next = parse(scan.next().getKey());
                firstMillis = Math.min(firstMillis, next.millis());
                if (next.millis() > nowMillis) {
                    break;
                }
                due.add(next);
            }
        }
        if (after == null) {
            long lookaheadMillis = firstMillis == endMillis ? 2 * horizon.lookaheadMillis() : LOOKAHEAD_MILLIS_MIN;
            horizons.put(partition, new Horizon(firstMillis, lookaheadMillis));
        }
        return due;
    }

    /** Returns false if it is known, without a scan, that no entry of a partition is due at a time. */
    boolean mayBeDue(int partition, long nowMillis) {
        return horizon(partition).earliestMillis() <= nowMillis;
    }

    private Horizon horizon(int partition) {
        return Objects.requireNonNullElse(horizons.get(partition), UNKNOWN);
    }

    private byte[] head(int partition, long millis) {
        return ByteBuffer.allocate(HEAD)
                .put(queue.range(partition))
                .putLong(millis)
                .array();
    }

    private byte[] entry(StoredKey key, long millis) {
        int rest = key.bytes().length - PARTITION_BYTES;
        return ByteBuffer.allocate(HEAD + rest)
                .put(head(key.partition(), millis))
                .put(key.bytes(), PARTITION_BYTES, rest)
                .array();
    }

    private static Due parse(byte[] entry) {
        int rest = entry.length - HEAD;
        ByteBuffer key = ByteBuffer.allocate(PARTITION_BYTES + rest)
                .put(entry, 0, PARTITION_BYTES)
                .put(entry, HEAD, rest);
        return new Due(StoredKey.parse(key.array()), ByteBuffer.wrap(entry).getLong(TIME));
    }
}
