package io.dynamo.core.tombstone;

import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.spi.StorageException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the entries of dropped stores from the two queues that schedule the removal of expired values and tombstones.
 * The queues are ordered by time, so all entries must be scanned. This only frees space early: an entry without a
 * record is also deleted when it is due. Confined to one {@link Lane}.
 */
public record QueueCleanup(PurgeLane purgeLane, Set<String> stores, List<Integer> partitions) {

    private static final Logger LOG = LoggerFactory.getLogger(QueueCleanup.class);
    private static final int PAGE = 256;

    /** Starts the work, which runs between the lane's other tasks. */
    public void start() {
        for (StoredKey.Queue queue : StoredKey.Queue.values()) {
            clean(new DueQueue(purgeLane.services.engine(), queue), /* partitionIndex= */ 0, /* after= */ null);
        }
    }

    private void clean(DueQueue queue, int partitionIndex, @Nullable Due after) {
        purgeLane.runLocalWork(PAGE, release -> {
            cleanPage(queue, partitionIndex, after);
            release.run();
        });
    }

    private void cleanPage(DueQueue queue, int partitionIndex, @Nullable Due after) {
        LaneServices services = purgeLane.services;
        Replica replica = services.replica();
        try {
            // NEVER / 2 selects all entries, and does not overflow when the queue adds its lookahead.
            List<Due> page = queue.readDue(partitions.get(partitionIndex), DueQueue.NEVER / 2, after, PAGE);
            page.stream()
                    .filter(due -> stores.contains(due.key().store()))
                    .filter(due ->
                            Tombstones.readQueuedRecord(replica, services.engine(), due.key()) == StoredRecord.NONE)
                    .forEach(due -> queue.move(due.key(), due.millis(), DueQueue.NEVER, replica.batch()));
            Due last = page.size() < PAGE ? null : page.get(PAGE - 1);
            int next = last == null ? partitionIndex + 1 : partitionIndex;
            if (next < partitions.size()) {
                replica.whenCommitted(() -> clean(queue, next, last));
            }
        } catch (StorageException e) {
            LOG.warn("the expiry times of the dropped stores {} stay until they are due: {}", stores, e.getMessage());
        }
    }
}
