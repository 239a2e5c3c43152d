package io.dynamo.core.tombstone;

import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes from a restored old disk the records and hints of a partition that other owners may have purged since.
 * Versions written after the last purged record are kept. Works in slices. Confined to the lane.
 */
public final class StaleDataScan implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(StaleDataScan.class);
    private static final int SLICE = 256;

    private final LaneServices services;
    private final Replica replica;
    private final Tombstones tombstones;
    private final PurgeProgress elsewhere;
    private final IntConsumer done;
    private KeySpace space = KeySpace.RECORDS;
    private byte[] next;
    private int dropped;

    /**
     * Starts with the first record of the partition.
     *
     * @param elsewhere the progress of purging on another owner's disk
     * @param done receives the number of records deleted in whole or in part, once that is durable or has failed
     */
    public StaleDataScan(LaneServices services, Tombstones tombstones, PurgeProgress elsewhere, IntConsumer done) {
        this.services = services;
        this.replica = services.replica();
        this.tombstones = tombstones;
        this.elsewhere = elsewhere;
        this.done = done;
        this.next = StoredKey.partitionRange(elsewhere.partition());
    }

    @Override
    public void run() {
        try {
            if (slice()) {
                services.lane().executeLater(this);
            } else if (space == KeySpace.RECORDS) {
                space = KeySpace.HINTS;
                next = StoredKey.partitionRange(elsewhere.partition());
                services.lane().executeLater(this);
            } else {
                // The number is raised last, and synced with the deletions: after an earlier crash the scan starts
                // again.
                tombstones.takeOver(elsewhere, this::end);
            }
        } catch (StorageException e) {
            end(e);
        }
    }

    /** Processes the next records of the current key space; returns whether it has more. */
    private boolean slice() {
        try (StorageEngine.Scan scan =
                services.engine().scan(space, next, StoredKey.endOfPartition(elsewhere.partition()))) {
            for (int looked = 0; looked < SLICE && scan.hasNext(); looked++) {
                Map.Entry<byte[], byte[]> entry = scan.next();
                look(StoredKey.parse(entry.getKey()), entry.getValue());
                next = StoredKey.after(entry.getKey());
            }
            return scan.hasNext();
        }
    }

    private void end(@Nullable StorageException failure) {
        if (failure != null) {
            LOG.warn(
                    "cannot delete the stale records of partition {} now, will retry: {}",
                    elsewhere.partition(),
                    failure.getMessage());
        }
        done.accept(dropped);
    }

    private void look(StoredKey key, byte[] bytes) {
        if (replica.owns(key) != (space == KeySpace.RECORDS)) {
            return;
        }
        StoredRecord record = record(key, bytes);
        VersionSet rest = younger(record.set());
        if (rest != record.set()) {
            dropped++;
            StoredRecord left = rest.isEmpty() ? StoredRecord.NONE : new StoredRecord(rest, null, record.hint());
            replica.stage(key, record, left, Durability.BUFFERED);
        }
    }

    /** Returns an empty record if it is corrupt: it is kept on disk, and never returned to readers. */
    private StoredRecord record(StoredKey key, byte[] bytes) {
        try {
            return replica.look(key);
        } catch (StorageException unread) {
            try {
                return space == KeySpace.RECORDS ? RecordCodec.decode(key, bytes) : HintCodec.decode(key, bytes);
            } catch (StorageException damaged) {
                return StoredRecord.NONE;
            }
        }
    }

    /**
     * Returns the versions written after the last purged record. Their context is dropped: it would delete older
     * versions that other replicas may still have.
     */
    private VersionSet younger(VersionSet set) {
        List<Version> young = set.versions().stream()
                .filter(version -> HybridClock.millis(version.timestamp()) > elsewhere.untilMillis())
                .toList();
        if (young.size() == set.versions().size()) {
            return set;
        }
        return young.isEmpty() ? VersionSet.EMPTY : VersionSet.of(CausalContext.EMPTY, young);
    }
}
