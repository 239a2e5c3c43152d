package io.dynamo.core.index;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import io.dynamo.spi.internal.Hashes;
import io.dynamo.spi.internal.IndexTerms;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * This node's index of one store by one field. Thread-safe.
 *
 * <p>Its keys in {@code KeySpace.MERKLE} begin with the store and an id, which differs for each declaration. An
 * <em>entry</em> continues with {@code [record or hint][term][partition][key]}, so the candidates of a
 * {@linkplain IndexTerms term} are one range, in the order of a scan. The last two parts are the <em>position</em>.
 * A <em>mark</em> continues with {@code [0][partition]}, and shows that all records of the partition have their entries.
 */
public final class Index {
    /** The value of every entry and mark. */
    public static final byte[] NOTHING = {};

    private static final byte MARK = 0;
    private static final byte RECORD = 1;
    private static final byte HINT = 2;

    private final String store;
    private final String field;
    private final byte[] prefix;
    private final int partitions;
    private final AtomicInteger builtPartitions = new AtomicInteger();
    // The entries of writes that were acknowledged before their commit, with the number of such commits.
    private final ConcurrentNavigableMap<byte[], Integer> uncommitted =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /** {@code generation} and {@code number} are those of the store's definition. */
    Index(String store, long generation, String field, long number, int partitions) {
        byte[] id = Hashes.sha256().digest((generation + "/" + number + "/" + field).getBytes(StandardCharsets.UTF_8));
        byte[] ofStore = storeRange(store);
        this.store = store;
        this.field = field;
        this.prefix = ByteBuffer.allocate(ofStore.length + Long.BYTES)
                .put(ofStore)
                .put(id, 0, Long.BYTES)
                .array();
        this.partitions = partitions;
    }

    /** Returns the prefix of all indexes of a store. */
    public static byte[] storeRange(String store) {
        byte[] all = StoredKey.indexRange();
        byte[] name = store.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(all.length + 1 + name.length)
                .put(all)
                .put((byte) name.length)
                .put(name)
                .array();
    }

    /** Returns the prefix of the index to which an entry or mark belongs. */
    static byte[] prefixOf(byte[] key) {
        int nameAt = StoredKey.indexRange().length;
        return Arrays.copyOf(key, nameAt + 1 + key[nameAt] + Long.BYTES);
    }

    /** Deletes all keys with a prefix. */
    public static WriteBatch delete(WriteBatch batch, byte[] prefix) {
        return batch.deleteRange(KeySpace.MERKLE, prefix, StoredKey.endOf(prefix));
    }

    public static byte[] position(int partition, byte[] key) {
        return ByteBuffer.allocate(Character.BYTES + key.length)
                .putChar((char) partition)
                .put(key)
                .array();
    }

    public static byte[] keyAt(byte[] position) {
        return Arrays.copyOfRange(position, Character.BYTES, position.length);
    }

    public String store() {
        return store;
    }

    public String field() {
        return field;
    }

    /** Returns the prefix of all entries and marks. The caller must not change it. */
    public byte[] prefix() {
        return prefix;
    }

    /** Returns the terms of all versions. A tombstone can take the field from a sibling, and leave the rest of it. */
    public Set<Long> termsOf(VersionSet set) {
        Set<Long> terms = new TreeSet<>();
        for (Version version : set.versions()) {
            byte[] value = version.value();
            if (value != null) {
                terms.addAll(IndexTerms.of(value, field));
            } else if (version.tombstoneMetadata() != null) {
                terms.add(IndexTerms.ABSENT);
            }
        }
        return terms;
    }

    /** Returns the key of an entry. {@code isOwned} is false for that of a hint. */
    public byte[] entry(long term, StoredKey key, boolean isOwned) {
        return entry(isOwned ? RECORD : HINT, term, position(key.partition(), key.key()));
    }

    private byte[] entry(byte kind, long term, byte[] position) {
        return ByteBuffer.allocate(prefix.length + 1 + Long.BYTES + position.length)
                .put(prefix)
                .put(kind)
                .putLong(term)
                .put(position)
                .array();
    }

    public byte[] mark(int partition) {
        return ByteBuffer.allocate(prefix.length + 1 + Character.BYTES)
                .put(prefix)
                .put(MARK)
                .putChar((char) partition)
                .array();
    }

    /** Reads which partitions have a mark. */
    public BitSet readMarks(StorageEngine engine) {
        BitSet marked = new BitSet();
        try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, mark(0), StoredKey.after(mark(partitions - 1)))) {
            scan.forEachRemaining(
                    mark -> marked.set(ByteBuffer.wrap(mark.getKey()).getChar(prefix.length + 1)));
        }
        return marked;
    }

    /** Counts partitions whose records all have their entries. Each must be counted once. */
    public void countBuilt(int more) {
        builtPartitions.addAndGet(more);
    }

    public int percentBuilt() {
        return (int) (100L * builtPartitions.get() / partitions);
    }

    /** Shows an entry to look-ups before its commit has ended. Returns the action for that end. */
    public Runnable showUncommitted(byte[] entry) {
        uncommitted.merge(entry, 1, Integer::sum);
        return () -> uncommitted.computeIfPresent(entry, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Reads the first {@code limit} positions after the given one that have any of the terms. */
    NavigableSet<byte[]> read(StorageEngine engine, Set<Long> terms, byte[] after, int limit) {
        NavigableSet<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
        for (long term : terms) {
            for (byte kind = RECORD; kind <= HINT; kind++) {
                byte[] from = StoredKey.after(entry(kind, term, after));
                byte[] to = StoredKey.endOf(entry(kind, term, NOTHING));
                // In this order, an entry that is committed meanwhile is in one of the two.
                addFirst(uncommitted.subMap(from, to).entrySet().iterator(), limit, found);
                try (StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, from, to)) {
                    addFirst(scan, limit, found);
                }
            }
        }
        return found;
    }

    private void addFirst(Iterator<? extends Map.Entry<byte[], ?>> entries, int limit, NavigableSet<byte[]> found) {
        for (int count = 0; count < limit && entries.hasNext(); count++) {
            byte[] entry = entries.next().getKey();
            found.add(Arrays.copyOfRange(entry, prefix.length + 1 + Long.BYTES, entry.length));
            if (found.size() > limit) {
                found.pollLast();
            }
        }
    }
}
