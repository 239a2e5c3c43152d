package io.dynamo.core.coordinator;

import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys that this node stores, one page at a time.
 *
 * <p>A page is answered when all records in it are durable: like a get, it never shows data that a crash could lose. A
 * key whose first write is not yet in the storage engine is not listed.
 */
public final class KeyLister {

    private KeyLister() {}

    /** Receives a page, or the failure: exactly one of the two is not null. */
    @FunctionalInterface
    public interface Answer {
        void answer(@Nullable ListKeysResponse page, @Nullable StorageException failure);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(String store, int partition, byte[] after, int limit) {}

    static void list(StorageEngine engine, Replica replica, Range range, Answer answer) {
        byte[] prefix = StoredKey.storeRange(range.store(), range.partition());
        byte[] from = Arrays.copyOf(prefix, prefix.length + range.after().length + 1);
        System.arraycopy(range.after(), 0, from, prefix.length, range.after().length);
        byte[] first = range.after().length == 0 ? prefix : from;
        List<StoredKey> keys = new ArrayList<>();
        boolean more;
        try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, first, StoredKey.endOf(prefix))) {
            while (scan.hasNext() && keys.size() < range.limit()) {
                keys.add(StoredKey.parse(scan.next().getKey()));
            }
            more = scan.hasNext();
        } catch (StorageException e) {
            answer.answer(null, e);
            return;
        }
        new Page(keys, more, answer).read(replica);
    }

    /** Collects the records of a page. */
    private static final class Page {
        private final List<StoredKey> keys;
        private final boolean more;
        private final Answer answer;
        private final ListKeysResponse.Entry[] entries;
        // Records that are still being read, plus one until all reads have begun.
        private int pending;
        private @Nullable StorageException failed;

        Page(List<StoredKey> keys, boolean more, Answer answer) {
            this.keys = keys;
            this.more = more;
            this.answer = answer;
            this.entries = new ListKeysResponse.Entry[keys.size()];
            this.pending = keys.size() + 1;
        }

        void read(Replica replica) {
            for (int i = 0; i < entries.length; i++) {
                int place = i;
                replica.inspect(keys.get(i), (set, failure) -> collect(place, set, failure));
            }
            countDown();
        }

        private void collect(int place, @Nullable VersionSet set, @Nullable StorageException failure) {
            if (set == null) {
                failed = failure;
            } else {
                entries[place] = new ListKeysResponse.Entry(keys.get(place).key(), set.withoutValues());
            }
            countDown();
        }

        private void countDown() {
            if (--pending > 0) {
                return;
            }
            if (failed == null) {
                answer.answer(new ListKeysResponse(List.of(entries), more), null);
            } else {
                answer.answer(null, failed);
            }
        }
    }
}
