package io.dynamo.core.datadir;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records how far the removal of tombstones has come in a partition, according to one disk. Every owner stores the
 * number of a purge round, synced, before it agrees to it. So a disk whose number is lower than that of a committed
 * round is an old copy, and may contain records that all other replicas have purged.
 *
 * @param partition the partition
 * @param voted the number of the last round that this node has answered
 * @param untilMillis the time before which all records purged by that round were written
 * @param ordered the number of the last round whose commit this node has carried out
 */
public record PurgeProgress(int partition, long voted, long untilMillis, long ordered) {

    private static final String EPOCH = "epoch/";
    private static final String ORDER = "order/";

    /**
     * Reads the progress of all partitions in which anything was purged.
     *
     * @throws io.dynamo.spi.StorageException if the storage cannot be read
     */
    public static List<PurgeProgress> stored(StorageEngine engine) {
        Map<Integer, ByteBuffer> voted = read(engine, EPOCH);
        Map<Integer, ByteBuffer> ordered = read(engine, ORDER);
        List<PurgeProgress> all = new ArrayList<>();
        voted.forEach((partition, in) -> {
            ByteBuffer order = ordered.get(partition);
            long epoch = in.getLong();
            long until = in.getLong();
            all.add(new PurgeProgress(partition, epoch, until, order == null ? 0 : order.getLong()));
        });
        return all;
    }

    private static Map<Integer, ByteBuffer> read(StorageEngine engine, String what) {
        byte[] from = what.getBytes(StandardCharsets.UTF_8);
        Map<Integer, ByteBuffer> values = new TreeMap<>();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.META, from, StoredKey.endOf(from))) {
            while (scan.hasNext()) {
                Map.Entry<byte[], byte[]> entry = scan.next();
                String name = new String(entry.getKey(), StandardCharsets.UTF_8);
                values.put(Integer.parseInt(name.substring(what.length())), ByteBuffer.wrap(entry.getValue()));
            }
        }
        return values;
    }

    private static byte[] name(String what, int partition) {
        return (what + partition).getBytes(StandardCharsets.UTF_8);
    }

    /** Stores the number of a round that is being answered. */
    public static void voted(int partition, long epoch, long untilMillis, WriteBatch batch) {
        batch.put(
                KeySpace.META,
                name(EPOCH, partition),
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(epoch)
                        .putLong(untilMillis)
                        .array());
    }

    /** Stores the number of a round whose commit is being carried out. */
    public static void ordered(int partition, long epoch, WriteBatch batch) {
        batch.put(
                KeySpace.META,
                name(ORDER, partition),
                ByteBuffer.allocate(Long.BYTES).putLong(0, epoch).array());
    }
}
