package io.dynamo.core.antientropy;

import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Answers one request of a {@link RangeCopy} with the next consecutive records of a partition, once they are durable. A
 * record that cannot be read is left out: the Merkle tree comparison after the copy finds the difference.
 */
final class RangeSender {

    /** The maximum number of records in a range. */
    static final int RECORDS_MAX = 256;

    private final AntiEntropy antiEntropy;
    private final Caller caller;
    private final RangeRequest request;
    private final List<StoredKey> keys = new ArrayList<>();
    // The first key of the following range; empty if this range is the last.
    private byte[] next = new byte[0];
    // Records that are still being read, plus one until all reads have begun.
    private int pending = 1;

    RangeSender(AntiEntropy antiEntropy, Caller caller, RangeRequest request) {
        this.antiEntropy = antiEntropy;
        this.caller = caller;
        this.request = request;
    }

    /**
     * Reads the range, and sends it.
     *
     * @throws StorageException if its keys cannot be read
     */
    void send() {
        findKeys();
        RangeResponse.Entry[] entries = new RangeResponse.Entry[keys.size()];
        TimeSlice slice = antiEntropy.services.startSlice();
        for (int i = 0; i < entries.length; i++) {
            int index = i;
            if (!slice.hasTime()) {
                next = keys.get(index).key();
                break;
            }
            pending++;
            antiEntropy.replica.readUncached(keys.get(index), (set, failure) -> {
                if (set != null && !set.isEmpty()) {
                    entries[index] = new RangeResponse.Entry(keys.get(index).key(), set);
                }
                countDown(entries);
            });
        }
        countDown(entries);
    }

    private void findKeys() {
        byte[] prefix = StoredKey.storeRange(request.store(), request.partition());
        byte[] first = StoredKey.engineKey(request.store(), request.partition(), request.from());
        StorageEngine engine = antiEntropy.services.engine();
        long bytes = 0;
        TimeSlice slice = antiEntropy.services.startSlice();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, first, StoredKey.endOf(prefix))) {
            while (scan.hasNext()) {
                Map.Entry<byte[], byte[]> record = scan.next();
                StoredKey key = StoredKey.parse(record.getKey());
                bytes += record.getKey().length + record.getValue().length;
                if (!slice.hasTime() || keys.size() == RECORDS_MAX || (bytes > request.bytesMax() && !keys.isEmpty())) {
                    next = key.key();
                    return;
                }
                keys.add(key);
            }
        }
    }

    private void countDown(RangeResponse.Entry[] entries) {
        if (--pending == 0) {
            caller.reply(new RangeResponse(
                    Arrays.stream(entries).filter(Objects::nonNull).toList(), next));
        }
    }
}
