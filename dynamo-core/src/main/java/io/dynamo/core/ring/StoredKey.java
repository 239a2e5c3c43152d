package io.dynamo.core.ring;

import io.dynamo.api.DynamoException;
import io.dynamo.spi.internal.KeyHasher;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key as the storage engine sees it: {@code [partition, 2 bytes][length of the store's name][store][key]}. The engine
 * sorts keys, so each partition is a contiguous range, and so is each store within it.
 *
 * <p>This class also builds the keys of {@code KeySpace.MERKLE}, a separate key space of the engine. It holds a digest
 * of each record, sorted by <em>tree position</em>: the hash of the key that locates it in the Merkle tree.
 */
public final class StoredKey {

    /** The longest name of a store, in bytes. */
    public static final int STORE_BYTES_MAX = 64;

    private static final int PARTITION_BYTES = 2;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final String store;
    private final int partition;
    private final byte[] bytes;
    private final long treePosition;
    private final int hash;

    private StoredKey(String store, int partition, byte[] bytes, long treePosition) {
        this.store = store;
        this.partition = partition;
        this.bytes = bytes;
        this.treePosition = treePosition;
        // The tree position is already a hash of the key. Equal keys of different stores share it.
        this.hash = (int) (treePosition >>> Integer.SIZE);
    }

    /** Creates the stored key of an application's key, on a ring with the given number of partitions. */
    public static StoredKey of(String store, byte[] key, int partitions) {
        return factory(store, partitions).apply(key);
    }

    /** Returns a function that does the same for many keys, and is faster. It is not thread-safe. */
    public static Function<byte[], StoredKey> factory(String store, int partitions) {
        KeyHasher hasher = new KeyHasher();
        byte[] name = nameOf(store);
        return key -> {
            KeyHasher.Hash place = hasher.hash(key);
            int partition = Ring.partition(place.position(), partitions);
            return new StoredKey(store, partition, engineKey(name, partition, key), place.treePosition());
        };
    }

    /** Returns the engine's form of an application's key, or of a prefix, in a given partition. */
    public static byte[] engineKey(String store, int partition, byte[] key) {
        return engineKey(nameOf(store), partition, key);
    }

    private static byte[] nameOf(String store) {
        byte[] name = store.getBytes(StandardCharsets.UTF_8);
        if (name.length == 0 || name.length > STORE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "store name '" + store + "' must have 1 to " + STORE_BYTES_MAX + " bytes");
        }
        return name;
    }

    private static byte[] engineKey(byte[] name, int partition, byte[] key) {
        byte[] bytes = new byte[PARTITION_BYTES + 1 + name.length + key.length];
        bytes[0] = (byte) (partition >>> 8);
        bytes[1] = (byte) partition;
        bytes[2] = (byte) name.length;
        System.arraycopy(name, 0, bytes, PARTITION_BYTES + 1, name.length);
        System.arraycopy(key, 0, bytes, bytes.length - key.length, key.length);
        return bytes;
    }

    /** Parses the key under which the engine stores a record. */
    public static StoredKey parse(byte[] bytes) {
        return parse(
                bytes,
                new KeyHasher()
                        .hash(Arrays.copyOfRange(bytes, prefixLength(bytes), bytes.length))
                        .treePosition());
    }

    private static StoredKey parse(byte[] bytes, long treePosition) {
        int prefix = prefixLength(bytes);
        String store = new String(bytes, PARTITION_BYTES + 1, prefix - PARTITION_BYTES - 1, StandardCharsets.UTF_8);
        return new StoredKey(store, partitionOf(bytes), bytes, treePosition);
    }

    /** Returns the prefix of all keys of a store in a partition. */
    public static byte[] storeRange(String store, int partition) {
        return engineKey(store, partition, new byte[0]);
    }

    /** Returns the prefix of all keys of a partition. */
    public static byte[] partitionRange(int partition) {
        return new byte[] {(byte) (partition >>> 8), (byte) partition};
    }

    /** Returns the first key after a partition's range; null for the last possible partition. */
    public static byte @Nullable [] endOfPartition(int partition) {
        return partition == (1 << (Byte.SIZE * PARTITION_BYTES)) - 1 ? null : partitionRange(partition + 1);
    }

    /**
     * Returns the first key of a partition's digests in {@code KeySpace.MERKLE}. Their third byte is the length of a
     * store's name, which is at least 1. Keys with a 0 there belong to the partition's {@link Queue}s.
     */
    public static byte[] firstDigestKey(int partition) {
        return new byte[] {(byte) (partition >>> 8), (byte) partition, 1};
    }

    /** Returns the first key after a partition's {@link Queue}s. */
    public static byte[] endOfQueues(int partition) {
        return new byte[] {(byte) (partition >>> 8), (byte) partition, 0, 2};
    }

    /** Returns the prefix of all indexes in {@code KeySpace.MERKLE}, between the first queues and the first digests. */
    public static byte[] indexRange() {
        return endOfQueues(0);
    }

    /** The queues of records that need cleanup later. Their keys begin with {@code [partition][0][mark]}. */
    public enum Queue {
        /** Records with a value that expires. */
        EXPIRY(0),
        /** Records whose tombstones, or version-vector entries that are no longer needed, are to be removed. */
        PURGE(1);

        private final byte mark;

        Queue(int mark) {
            this.mark = (byte) mark;
        }

        /** Returns the prefix of this queue's entries in a partition. */
        public byte[] range(int partition) {
            return new byte[] {(byte) (partition >>> 8), (byte) partition, 0, mark};
        }

        /** Returns whether a key of the {@code MERKLE} space is an entry of this queue. */
        public boolean contains(byte[] key) {
            return key.length > PARTITION_BYTES + 1 && key[PARTITION_BYTES] == 0 && key[PARTITION_BYTES + 1] == mark;
        }
    }

    /** Returns the partition that a key of the engine belongs to. */
    public static int partitionOf(byte[] key) {
        return (key[0] & 0xff) << Byte.SIZE | (key[1] & 0xff);
    }

    /** Returns the next possible key of the engine: the same with a zero byte appended. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** Returns whether a store may have this name: it must be neither empty nor too long. */
    public static boolean isStoreName(String store) {
        int length = store.getBytes(StandardCharsets.UTF_8).length;
        return length > 0 && length <= STORE_BYTES_MAX;
    }

    /** Returns the first key after all keys with a prefix. The prefix must not consist only of 0xff bytes. */
    public static byte[] endOf(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == (byte) 0xff) {
            last--;
        }
        byte[] end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
    }

    public String store() {
        return store;
    }

    public int partition() {
        return partition;
    }

    /** Returns the engine's key. The caller must not modify the array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the key's position in the partition's Merkle tree. */
    public long treePosition() {
        return treePosition;
    }

    /**
     * Returns the key of the record's digest in the {@code MERKLE} space. These keys sort by {@linkplain
     * #treePosition() tree position}, so a node of the Merkle tree is one range.
     *
     * @return {@code [partition][length][store][tree position, 8 bytes][key]}
     */
    public byte[] treeKey() {
        int prefix = prefixLength(bytes);
        byte[] tree = new byte[bytes.length + Long.BYTES];
        System.arraycopy(bytes, 0, tree, 0, prefix);
        LONG.set(tree, prefix, treePosition);
        System.arraycopy(bytes, prefix, tree, prefix + Long.BYTES, bytes.length - prefix);
        return tree;
    }

    /** Parses a result of {@link #treeKey()}. */
    public static StoredKey ofTreeKey(byte[] tree) {
        int prefix = prefixLength(tree);
        byte[] bytes = new byte[tree.length - Long.BYTES];
        System.arraycopy(tree, 0, bytes, 0, prefix);
        System.arraycopy(tree, prefix + Long.BYTES, bytes, prefix, bytes.length - prefix);
        return parse(bytes, (long) LONG.get(tree, prefix));
    }

    private static int prefixLength(byte[] bytes) {
        return PARTITION_BYTES + 1 + (bytes[PARTITION_BYTES] & 0xff);
    }

    /** Returns the application's key. */
    public byte[] key() {
        return Arrays.copyOfRange(bytes, prefixLength(bytes), bytes.length);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof StoredKey that && hash == that.hash && Arrays.equals(bytes, that.bytes));
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** Returns {@code store/key} exactly. Use {@link #toString} in messages. */
    public String name() {
        return store + "/" + new String(key(), StandardCharsets.UTF_8);
    }

    /** Returns the name with its invisible characters escaped, so that a key cannot forge a log line. */
    @Override
    public String toString() {
        return DynamoException.escape(name());
    }
}
