package io.dynamo.core.antientropy;

import io.dynamo.core.peer.Caller;
import io.dynamo.core.ring.StoredKey;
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

    /** The maximum number of records in a range. Each node handles a range in one task, which delays requests. */
    static final int RECORDS_MAX = 256;

    /** The maximum number of bytes in a range. A larger record is sent alone. */
    static final int BYTES_MAX = 256 << 10;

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
        pending += entries.length;
        for (int i = 0; i < entries.length; i++) {
            int index = i;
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
        try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, first, StoredKey.endOf(prefix))) {
            while (scan.hasNext()) {
                Map.Entry<byte[], byte[]> record = scan.next();
                StoredKey key = StoredKey.parse(record.getKey());
                bytes += record.getKey().length + record.getValue().length;
                if (keys.size() == RECORDS_MAX || (bytes > BYTES_MAX && !keys.isEmpty())) {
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
