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
 * A persistent queue of records, ordered by the time at which a value expires or a tombstone may be removed. An entry
 * is written in the same batch as its record, so a restart loses none. It only says when to check the record, and the
 * caller decides from the record itself. Not thread-safe.
 *
 * <p>An entry is an engine key without a value: {@code [partition][queue][time][rest of the record's key]}. The queues
 * share the key space of the Merkle trees. Scanning over deleted entries is slow, so each scan is limited to a range of
 * time, its {@link Horizon}.
 */
final class DueQueue {

    static final long NEVER = Long.MAX_VALUE;

    private static final int PARTITION_BYTES = 2;
    private static final int TIME_OFFSET = 4;
    private static final int PREFIX_BYTES = TIME_OFFSET + Long.BYTES;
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
     * @param earliestMillis a lower bound of all entries; scans start here, and none is needed before this time
     * @param lookaheadMillis how far past the current time a scan searches for the next entry; doubles if it finds none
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

    /** Moves the entry of a record to another time. {@link #NEVER} as either time means that there is no entry. */
    void move(StoredKey key, long fromMillis, long toMillis, CommitBatch batch) {
        if (fromMillis != NEVER && fromMillis != toMillis) {
            batch.writes().delete(KeySpace.MERKLE, entry(key, fromMillis));
        }
        if (toMillis != NEVER) {
            batch.writes().put(KeySpace.MERKLE, entry(key, toMillis), NOTHING);
            // Move the start of scans back only after the commit. An earlier scan would not see the entry, and would
            // move the start past it again.
            batch.addFollower(hasFailed ->
                    horizons.put(key.partition(), horizon(key.partition()).with(toMillis)));
        }
    }

    /**
     * Returns the entries of a partition that are due at a time, the oldest first.
     *
     * @param after the last entry of the previous page; null for the first page
     * @throws StorageException if the storage cannot be read
     */
    List<Due> readDue(int partition, long nowMillis, @Nullable Due after, int limit) {
        if (!mayBeDue(partition, nowMillis)) {
            return List.of();
        }
        Horizon horizon = horizon(partition);
        byte[] from = after == null
                ? prefix(partition, horizon.earliestMillis())
                : StoredKey.after(entry(after.key(), after.millis()));
        long endMillis = nowMillis + horizon.lookaheadMillis();
        long firstMillis = endMillis;
        List<Due> due = new ArrayList<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, from, prefix(partition, endMillis))) {
            while (due.size() < limit && scan.hasNext()) {
                Due next = parse(scan.next().getKey());
                firstMillis = Math.min(firstMillis, next.millis());
                if (next.millis() > nowMillis) {
                    break;
                }
                due.add(next);
            }
        }
        if (after == null) {
            // The first page has found the earliest entry, or none before endMillis. The next scan can start there.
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

    private byte[] prefix(int partition, long millis) {
        return ByteBuffer.allocate(PREFIX_BYTES)
                .put(queue.range(partition))
                .putLong(millis)
                .array();
    }

    private byte[] entry(StoredKey key, long millis) {
        int rest = key.bytes().length - PARTITION_BYTES;
        return ByteBuffer.allocate(PREFIX_BYTES + rest)
                .put(prefix(key.partition(), millis))
                .put(key.bytes(), PARTITION_BYTES, rest)
                .array();
    }

    private static Due parse(byte[] entry) {
        int rest = entry.length - PREFIX_BYTES;
        ByteBuffer key = ByteBuffer.allocate(PARTITION_BYTES + rest)
                .put(entry, 0, PARTITION_BYTES)
                .put(entry, PREFIX_BYTES, rest);
        return new Due(StoredKey.parse(key.array()), ByteBuffer.wrap(entry).getLong(TIME_OFFSET));
    }
}
