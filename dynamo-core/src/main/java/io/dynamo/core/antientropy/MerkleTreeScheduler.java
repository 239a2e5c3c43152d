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
 * Builds the Merkle trees of a lane's partitions: small ones at once, others in slices between the lane's other tasks.
 * A membership change asks for all trees at once, so they are built one after the other, in the order of the requests.
 */
final class MerkleTreeScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(MerkleTreeScheduler.class);
    private static final int SLICE = 512;
    /** The size of the slices that run at once, outside the rate limit. */
    private static final int FIRST_SLICE = 64;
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

    /** Returns the trees of a partition by store; null while they are being built. */
    @Nullable
    Map<String, MerkleTree> ready(int partition) {
        if (trees.isToBeBuilt(partition) && building.add(partition)) {
            // The first slice counts, the second one fills: that is enough for a small tree.
            slice(partition, FIRST_SLICE);
            slice(partition, FIRST_SLICE);
            if (building.size() == 1 && building.contains(partition)) {
                resume();
            }
        }
        return trees.ready(partition);
    }

    void close() {
        isClosed = true;
    }

    private void slice(int partition, int entries) {
        try {
            if (building.contains(partition) && (isClosed || trees.build(partition, entries))) {
                building.remove(partition);
            }
        } catch (StorageException e) {
            LOG.warn("could not build the Merkle tree of partition {}, will try again: {}", partition, e.getMessage());
            building.remove(partition);
        }
    }

    private void resume() {
        boolean isAllowed = limiter.take(SLICE * ENTRY_BYTES);
        lane.schedule(isAllowed ? 0 : limiter.turnNanos(SLICE * ENTRY_BYTES), () -> {
            if (isAllowed) {
                slice(building.iterator().next(), SLICE);
            }
            if (!building.isEmpty() && !isClosed) {
                resume();
            }
        });
    }
}
