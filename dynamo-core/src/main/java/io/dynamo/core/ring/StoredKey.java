package io.dynamo.core.ring;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key as the storage engine sees it: {@code [partition, 2 bytes][length of the store's name][store][key]}. So a
 * partition is one range of the engine, and a store one range of a partition.
 */
public final class StoredKey {

    /** The longest name of a store, in bytes. */
    public static final int STORE_BYTES_MAX = 64;

    private static final int PARTITION_BYTES = 2;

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
        // The tree position is part of a hash; keys of several stores may share it.
        this.hash = (int) (treePosition >>> Integer.SIZE);
    }

    /**
     * Creates the stored key of an application's key.
     *
     * @param partitions the number of partitions, Q
     */
    public static StoredKey of(String store, byte[] key, int partitions) {
        Ring.Hash place = Ring.hash(key);
        int partition = Ring.partition(place.position(), partitions);
        return new StoredKey(store, partition, join(store, partition, key), place.treePosition());
    }

    /** Returns the engine's form of an application's key, or of a prefix, in a given partition. */
    public static byte[] join(String store, int partition, byte[] key) {
        byte[] prefix = storeRange(store, partition);
        byte[] bytes = Arrays.copyOf(prefix, prefix.length + key.length);
        System.arraycopy(key, 0, bytes, prefix.length, key.length);
        return bytes;
    }

    /**
     * Parses a key of the engine.
     *
     * @param bytes a key of the records space
     */
    public static StoredKey parse(byte[] bytes) {
        return parse(
                bytes,
                Ring.hash(Arrays.copyOfRange(bytes, prefixLength(bytes), bytes.length))
                        .treePosition());
    }

    private static StoredKey parse(byte[] bytes, long treePosition) {
        int prefix = prefixLength(bytes);
        String store = new String(bytes, PARTITION_BYTES + 1, prefix - PARTITION_BYTES - 1, StandardCharsets.UTF_8);
        return new StoredKey(store, partitionOf(bytes), bytes, treePosition);
    }

    /** Returns the prefix of all keys of a store in a partition. */
    public static byte[] storeRange(String store, int partition) {
        byte[] name = store.getBytes(StandardCharsets.UTF_8);
        if (name.length == 0 || name.length > STORE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "store name '" + store + "' must have 1 to " + STORE_BYTES_MAX + " bytes");
        }
        byte[] prefix = new byte[PARTITION_BYTES + 1 + name.length];
        prefix[0] = (byte) (partition >>> 8);
        prefix[1] = (byte) partition;
        prefix[2] = (byte) name.length;
        System.arraycopy(name, 0, prefix, PARTITION_BYTES + 1, name.length);
        return prefix;
    }

    /** Returns the prefix of all keys of a partition. */
    public static byte[] partitionRange(int partition) {
        return new byte[] {(byte) (partition >>> 8), (byte) partition};
    }

    /**
     * Returns the end of a partition's range.
     *
     * @return the first key after it; null for the last possible partition
     */
    public static byte @Nullable [] endOfPartition(int partition) {
        return partition == (1 << (Byte.SIZE * PARTITION_BYTES)) - 1 ? null : partitionRange(partition + 1);
    }

    /**
     * Returns the beginning of a partition's digests in {@code KeySpace.MERKLE}: the name of a store has at least one byte.
     * Smaller keys belong to its {@link Queue}s.
     */
    public static byte[] digestsOf(int partition) {
        return new byte[] {(byte) (partition >>> 8), (byte) partition, 1};
    }

    /** The lists of records in {@code KeySpace.MERKLE} that are due at a later time. */
    public enum Queue {
        /** Records with a value that expires. */
        EXPIRY(0),
        /** Records that are deleted, or have obsolete version-vector entries. */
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

    /**
     * Returns whether a store may have this name.
     *
     * @return false if it is empty or too long
     */
    public static boolean isStoreName(String store) {
        int length = store.getBytes(StandardCharsets.UTF_8).length;
        return length > 0 && length <= STORE_BYTES_MAX;
    }

    /**
     * Returns the first key after all keys with a prefix.
     *
     * @param prefix the prefix; not all 0xff
     */
    public static byte[] endOf(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == (byte) 0xff) {
            last--;
        }
        byte[] end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
    }

    /** Returns the store's name. */
    public String store() {
        return store;
    }

    /**
     * Returns the key's partition.
     *
     * @return 0 to Q-1
     */
    public int partition() {
        return partition;
    }

    /**
     * Returns the engine's key.
     *
     * @return the bytes; not to be changed
     */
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
        ByteBuffer.wrap(tree).putLong(prefix, treePosition);
        System.arraycopy(bytes, prefix, tree, prefix + Long.BYTES, bytes.length - prefix);
        return tree;
    }

    /**
     * Parses a key of the {@code MERKLE} space.
     *
     * @param tree the result of {@link #treeKey()}
     */
    public static StoredKey ofTreeKey(byte[] tree) {
        int prefix = prefixLength(tree);
        byte[] bytes = new byte[tree.length - Long.BYTES];
        System.arraycopy(tree, 0, bytes, 0, prefix);
        System.arraycopy(tree, prefix + Long.BYTES, bytes, prefix, bytes.length - prefix);
        return parse(bytes, ByteBuffer.wrap(tree).getLong(prefix));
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

    @Override
    public String toString() {
        return store + "/" + new String(key(), StandardCharsets.UTF_8);
    }
}
