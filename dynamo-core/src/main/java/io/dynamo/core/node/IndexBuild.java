package io.dynamo.core.node;

import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.index.Index;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the entries of the records and hints that one lane had stored before it began to maintain an index. It works in
 * rate-limited slices, and marks each finished partition, so that a restart continues there. Confined to that lane.
 */
final class IndexBuild {
    private static final Logger LOG = LoggerFactory.getLogger(IndexBuild.class);

    private static final int SLICE_STEPS = 256;
    private static final int SLICE_BYTES = 256 << 10;
    private static final int STEP_BYTES = 64;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LaneServices services;
    private final Replica replica;
    private final IndexEntries entries;
    private final BackgroundRateLimiter limiter;
    private final Index index;
    private List<Integer> partitions;
    // For each record that the slice has found staged: deletes the entries that its failed commit would leave over.
    private final List<Runnable> corrections = new ArrayList<>();
    private int sliceSteps;
    private long sliceBytes;

    /**
     * Where the build continues.
     *
     * @param finished the number of finished {@link #partitions}
     * @param from the next key of the engine; empty at the beginning of a partition's records or hints
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Cursor(int finished, KeySpace space, byte[] from) {
        static Cursor startOf(int finished) {
            return new Cursor(finished, KeySpace.RECORDS, new byte[0]);
        }
    }

    IndexBuild(NodeLane lane, List<Integer> partitions, BackgroundRateLimiter limiter, Index index) {
        this.services = lane.services();
        this.replica = services.replica();
        this.entries = lane.indexEntries();
        this.partitions = partitions;
        this.limiter = limiter;
        this.index = index;
    }

    static VersionSet decode(KeySpace space, StoredKey key, byte[] stored) {
        return (space == KeySpace.RECORDS ? RecordCodec.decode(key, stored) : HintCodec.decode(key, stored)).set();
    }

    void start() {
        if (!entries.isMaintained(index)) {
            return;
        }
        try {
            BitSet marked = index.readMarks(services.engine());
            List<Integer> unmarked = partitions.stream()
                    .filter(partition -> !marked.get(partition))
                    .toList();
            index.countBuilt(partitions.size() - unmarked.size());
            partitions = unmarked;
        } catch (StorageException e) {
            services.lane().schedule(RETRY_NANOS, this::start);
            return;
        }
        if (!partitions.isEmpty()) {
            // A key that was staged earlier has no entries, and is not on the disk yet.
            replica.whenCommitted(() -> continueIn(0, Cursor.startOf(0)));
        }
    }

    private void continueIn(long nanos, Cursor cursor) {
        services.lane().schedule(nanos, () -> runSlice(cursor));
    }

    private void runSlice(Cursor from) {
        if (!entries.isMaintained(index)) {
            return;
        }
        Incarnation incarnation = replica.incarnation();
        if (!replica.acceptsWrites()
                || services.node().storage().state().rejectsNewData()
                || entries.isDeleting(index.store())) {
            continueIn(RETRY_NANOS, from);
            return;
        } else if (!limiter.tryAcquire(STEP_BYTES)) {
            continueIn(limiter.reserveTurn(SLICE_BYTES), from);
            return;
        }
        try {
            Cursor to = addSlice(from);
            // Any failed commit ends the incarnation. It may have been this one, or that of a staged record.
            replica.whenCommitted(() -> {
                if (incarnation != null && incarnation.equals(replica.incarnation())) {
                    finishSlice(from, to);
                } else {
                    corrections.forEach(services.lane()::executeLater);
                    continueIn(RETRY_NANOS, from);
                }
            });
        } catch (StorageException e) {
            LOG.warn("cannot build an index of store {}, retrying in 1 s: {}", index.store(), e.getMessage());
            continueIn(RETRY_NANOS, from);
        }
    }

    private Cursor addSlice(Cursor from) {
        TimeSlice time = services.startSlice();
        corrections.clear();
        sliceSteps = 0;
        sliceBytes = 0;
        Cursor cursor = from;
        do {
            cursor = addRange(cursor, time);
        } while (cursor.finished < partitions.size() && cursor.from.length == 0 && hasRoom(time));
        limiter.charge(sliceBytes + (long) STEP_BYTES * sliceSteps);
        return cursor;
    }

    private boolean hasRoom(TimeSlice time) {
        return ++sliceSteps < SLICE_STEPS && sliceBytes < SLICE_BYTES && time.hasTime();
    }

    /** Adds the entries of one partition's records or hints, until the slice is full. */
    private Cursor addRange(Cursor cursor, TimeSlice time) {
        byte[] range = StoredKey.storeRange(index.store(), partitions.get(cursor.finished));
        byte[] from = cursor.from.length == 0 ? range : cursor.from;
        try (StorageEngine.Scan scan = services.engine().scan(cursor.space, from, StoredKey.endOf(range))) {
            while (scan.hasNext()) {
                Map.Entry<byte[], byte[]> stored = scan.next();
                add(cursor.space, StoredKey.parse(stored.getKey()), stored.getValue());
                if (!hasRoom(time)) {
                    return new Cursor(cursor.finished, cursor.space, StoredKey.after(stored.getKey()));
                }
            }
        }
        return cursor.space == KeySpace.RECORDS
                ? new Cursor(cursor.finished, KeySpace.HINTS, new byte[0])
                : Cursor.startOf(cursor.finished + 1);
    }

    private void add(KeySpace space, StoredKey key, byte[] stored) {
        boolean isOwned = space == KeySpace.RECORDS;
        Optional<VersionSet> staged = replica.staged(key, isOwned);
        Set<Long> terms = index.termsOf(staged.orElseGet(() -> decode(space, key, stored)));
        if (staged.isPresent()) {
            corrections.add(() -> entries.deleteUnlessCurrent(index, terms, key, isOwned));
        }
        for (long term : terms) {
            replica.batch().writes().put(KeySpace.MERKLE, index.entry(term, key, isOwned), Index.NOTHING);
        }
        sliceBytes += stored.length;
    }

    private void finishSlice(Cursor from, Cursor to) {
        if (to.finished > from.finished && entries.isMaintained(index)) {
            CommitBatch batch = replica.batch();
            for (int partition : partitions.subList(from.finished, to.finished)) {
                batch.writes().put(KeySpace.MERKLE, index.mark(partition), Index.NOTHING);
            }
            batch.requireDurability(Durability.SYNC);
            index.countBuilt(to.finished - from.finished);
        }
        if (to.finished < partitions.size()) {
            continueIn(0, to);
        }
    }
}
