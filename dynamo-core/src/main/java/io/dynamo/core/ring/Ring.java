package io.dynamo.core.ring;

import io.dynamo.spi.internal.Hashes;
import io.dynamo.spi.internal.KeyGroups;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.MessageDigest;

/**
 * The ring of key positions, divided into Q equal partitions (Dynamo §4.2, §6.2 strategy 3).
 *
 * <p>A key's position is the upper half of its MD5 hash. If the key begins with a {@linkplain KeyGroups group}, such as
 * <code>{alice}</code>, only the group is hashed, so that its keys share a partition. Partition p contains the
 * positions from p/Q of the ring (inclusive) to (p+1)/Q (exclusive). Its token is at its end: a key belongs to the
 * first token <em>larger</em> than its position, even if it is exactly on a token. If Q is not a power of two,
 * boundaries are rounded up to the next position.
 */
public final class Ring {

    /** The name of the hash, which is stored in data directories and compared in heartbeats. */
    public static final String HASH = "md5";

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Ring() {}

    /**
     * A key's hash.
     *
     * @param position the upper 64 bits, unsigned: the key's position on the ring
     * @param treePosition the lower 64 bits, unsigned: the key's position in the partition's Merkle tree
     */
    public record Hash(long position, long treePosition) {}

    /** Hashes a key. The tree position comes from the whole key, so a group spreads over its Merkle tree. */
    public static Hash hash(byte[] key) {
        return hash(key, Hashes.md5());
    }

    static Hash hash(byte[] key, MessageDigest md5) {
        byte[] whole = md5.digest(key);
        byte[] group = KeyGroups.of(key);
        byte[] placed = group == null ? whole : md5.digest(group);
        return new Hash((long) LONG.get(placed, 0), (long) LONG.get(whole, Long.BYTES));
    }

    /** Returns a key's position: the upper 64 bits of its hash, unsigned. */
    public static long position(byte[] key) {
        return hash(key).position();
    }

    /** Returns the partition, 0 to Q-1, that contains a {@link #position}. {@code partitions} is Q. */
    public static int partition(long position, int partitions) {
        // Upper half of the 128-bit product position * Q, unsigned: exact for every Q, not only powers of two.
        return (int) Math.unsignedMultiplyHigh(position, partitions);
    }
}
