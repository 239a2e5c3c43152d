package io.dynamo.core.node;

import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.tombstone.StaleDataScan;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes records that other replicas may have purged, on a node that was started on an old copy of its data directory.
 * Thread: any.
 */
final class StaleDataRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(StaleDataRemoval.class);
    private static final int SLICE = 256;

    private final Runnable done;
    private final AtomicInteger open;
    private final AtomicInteger dropped = new AtomicInteger();

    private StaleDataRemoval(int partitions, Runnable done) {
        this.done = done;
        this.open = new AtomicInteger(partitions);
    }

    /** Starts the removal. If it fails for a partition, the next handshake starts it again. */
    static void begin(StorageEngine engine, NodeLanes lanes, List<PurgeProgress> elsewhere, Runnable done) {
        StaleDataRemoval all = new StaleDataRemoval(elsewhere.size(), done);
        for (PurgeProgress one : elsewhere) {
            NodeLane lane = lanes.of(one.partition());
            LaneData data = lane.data();
            lane.lane()
                    .execute(() -> all.next(lane, new StaleDataScan(engine, data.replica(), data.tombstones(), one)));
        }
    }

    private void next(NodeLane lane, StaleDataScan staleDataScan) {
        try {
            if (staleDataScan.slice(SLICE, failure -> onScanned(staleDataScan, failure))) {
                lane.lane().executeLater(() -> next(lane, staleDataScan));
            }
        } catch (StorageException e) {
            onScanned(staleDataScan, e);
        }
    }

    private void onScanned(StaleDataScan staleDataScan, @Nullable StorageException failure) {
        dropped.addAndGet(staleDataScan.dropped());
        if (failure != null) {
            LOG.warn(
                    "cannot delete the stale records of partition {} now, will retry: {}",
                    staleDataScan.partition(),
                    failure.getMessage());
        }
        if (open.decrementAndGet() == 0) {
            if (dropped.get() > 0) {
                LOG.warn(
                        "the data directory was restored from an old copy: deleted {} records that other replicas may"
                                + " have purged; live ones are copied back",
                        dropped.get());
            }
            done.run();
        }
    }
}
