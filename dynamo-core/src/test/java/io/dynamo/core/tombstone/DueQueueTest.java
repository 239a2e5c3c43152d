package io.dynamo.core.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A queue finds each entry when it is due, and scans a quiet partition less and less often. */
class DueQueueTest {

    private static final long DAY_MILLIS = 86_400_000;
    private static final StoredKey KEY = StoredKey.of("carts", new byte[] {1}, 1);

    private final StorageEngine engine = new MemoryStorageProvider()
            .configure(new PluginConfig("storage.memory", Map.of()))
            .open();
    private final DueQueue queue = new DueQueue(engine, StoredKey.Queue.PURGE);

    /** Asks each second of a day on which nothing is due; returns the number of scans. */
    private int quietDay() {
        int scans = 0;
        for (long millis = 0; millis < DAY_MILLIS; millis += 1_000) {
            scans += queue.mayBeDue(0, millis) ? 1 : 0;
            assertThat(queue.readDue(0, millis, null, 1)).isEmpty();
        }
        return scans;
    }

    private void add(long millis) {
        CommitBatch batch = new CommitBatch();
        queue.move(KEY, DueQueue.NEVER, millis, batch);
        engine.write(batch.writes(), Durability.BUFFERED, batch::end);
        batch.notifyFollowers();
    }

    @Test
    void quietPartition_isScannedADozenTimesADay() {
        assertThat(quietDay()).isBetween(1, 12);
    }

    @Test
    void entry_addedBeforeAQuietDay_isDueOnTime() {
        add(DAY_MILLIS);
        quietDay();

        assertThat(queue.readDue(0, DAY_MILLIS, null, 1)).containsExactly(new DueQueue.Due(KEY, DAY_MILLIS));
    }

    @Test
    void entry_addedAfterAQuietDay_isDueOnTime() {
        quietDay();
        add(DAY_MILLIS);

        assertThat(queue.readDue(0, DAY_MILLIS, null, 1)).containsExactly(new DueQueue.Due(KEY, DAY_MILLIS));
    }
}
