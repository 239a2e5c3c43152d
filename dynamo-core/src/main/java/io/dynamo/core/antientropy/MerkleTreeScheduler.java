package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.StorageException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the Merkle tree builds of one {@link Lane}. A small tree is built immediately; a larger one in rate-limited
 * slices between the lane's other tasks. A membership change needs many trees at once, so the partitions are built one
 * after the other, in the order in which they were requested.
 */
final class MerkleTreeScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(MerkleTreeScheduler.class);
    private static final int SLICE_ENTRIES = 512;
    /** The size of the slices that run at once, outside the rate limit. */
    private static final int FIRST_SLICE_ENTRIES = 64;
    /** The approximate size of an entry on disk. */
    private static final int ENTRY_BYTES = 64;

    private final Lane lane;
    private final PartitionTrees trees;
    private final BackgroundRateLimiter limiter;
    private final Set<Integer> building = new LinkedHashSet<>();
    private boolean isClosed;

    MerkleTreeScheduler(Lane lane, PartitionTrees trees, BackgroundRateLimiter limiter) {
        this.lane = lane;
        this.trees = trees;
        this.limiter = limiter;
    }

    /** Returns the trees of a partition by store, or null if none are built yet. Starts a build if one is due. */
    @Nullable
    Map<String, MerkleTree> getOrStartBuild(int partition) {
        if (trees.needsBuild(partition) && building.add(partition)) {
            // The first slice counts the records and the second adds them, which completes a small tree.
            buildSlice(partition, FIRST_SLICE_ENTRIES);
            buildSlice(partition, FIRST_SLICE_ENTRIES);
            if (building.size() == 1 && building.contains(partition)) {
                scheduleNextSlice();
            }
        }
        return trees.treesIfBuilt(partition);
    }

    void close() {
        isClosed = true;
    }

    private void buildSlice(int partition, int entries) {
        try {
            if (building.contains(partition) && (isClosed || trees.buildSlice(partition, entries))) {
                building.remove(partition);
            }
        } catch (StorageException e) {
            LOG.warn("could not build the Merkle tree of partition {}, will try again: {}", partition, e.getMessage());
            building.remove(partition);
        }
    }

    private void scheduleNextSlice() {
        boolean isAllowed = limiter.tryAcquire(SLICE_ENTRIES * ENTRY_BYTES);
        lane.schedule(isAllowed ? 0 : limiter.reserveTurn(SLICE_ENTRIES * ENTRY_BYTES), () -> {
            if (isAllowed) {
                buildSlice(building.iterator().next(), SLICE_ENTRIES);
            }
            if (!building.isEmpty() && !isClosed) {
                scheduleNextSlice();
            }
        });
    }
}
