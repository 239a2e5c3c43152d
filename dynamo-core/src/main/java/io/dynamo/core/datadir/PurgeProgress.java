package io.dynamo.core.datadir;

import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the progress of tombstone purging in a partition, according to one disk. Every owner stores the number of a
 * purge round, synced, before it agrees to it. So a disk whose number is lower than that of a committed round is an old
 * copy, and may contain records that all other replicas have purged.
 *
 * @param voted the number of the last round that this node has answered
 * @param untilMillis the time before which all records purged by that round were written
 * @param ordered the highest number of a round whose commit this node has carried out
 */
public record PurgeProgress(int partition, long voted, long untilMillis, long ordered) {

    /**
     * Reads the progress of all partitions in which anything was purged.
     *
     * @throws io.dynamo.spi.StorageException if the storage cannot be read
     */
    public static List<PurgeProgress> stored(MetaStore meta) {
        Map<Integer, ByteBuffer> voted = read(meta, MetaKey.PURGE_VOTED);
        Map<Integer, ByteBuffer> ordered = read(meta, MetaKey.PURGE_ORDERED);
        List<PurgeProgress> all = new ArrayList<>();
        voted.forEach((partition, in) -> {
            ByteBuffer order = ordered.get(partition);
            long epoch = in.getLong();
            long until = in.getLong();
            all.add(new PurgeProgress(partition, epoch, until, order == null ? 0 : order.getLong()));
        });
        return all;
    }

    private static Map<Integer, ByteBuffer> read(MetaStore meta, MetaKey key) {
        Map<Integer, ByteBuffer> values = new TreeMap<>();
        meta.getAll(key).forEach((partition, value) -> values.put(Integer.valueOf(partition), ByteBuffer.wrap(value)));
        return values;
    }

    /** Stores the number of a round that is being answered. */
    public static void voted(int partition, long epoch, long untilMillis, WriteBatch batch) {
        MetaKey.PURGE_VOTED
                .of(partition)
                .put(
                        batch,
                        ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(epoch)
                                .putLong(untilMillis)
                                .array());
    }

    /** Stores the number of a round whose commit is being carried out. */
    public static void ordered(int partition, long epoch, WriteBatch batch) {
        MetaKey.PURGE_ORDERED
                .of(partition)
                .put(batch, ByteBuffer.allocate(Long.BYTES).putLong(0, epoch).array());
    }
}
