package io.dynamo.spi.internal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.DigestException;
import java.security.MessageDigest;

/** Hashes keys with MD5, by which nodes and clients place them on the ring. Reuse it for many keys. Not thread-safe. */
public final class KeyHasher {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final MessageDigest md5 = Hashes.md5();
    private final byte[] digest = new byte[2 * Long.BYTES];

    /** Creates a hasher. */
    public KeyHasher() {}

    /**
     * A key's hash.
     *
     * @param position the upper 64 bits, unsigned: the key's position on the ring
     * @param treePosition the lower 64 bits, unsigned: the key's position in the partition's Merkle tree
     */
    public record Hash(long position, long treePosition) {}

    /**
     * {@return the hash of a key} A key with a {@linkplain KeyGroups group} gets the position of that group. The tree
     * position comes from the whole key, so a group spreads over its Merkle tree.
     */
    public Hash hash(byte[] key) {
        digest(key);
        long treePosition = (long) LONG.get(digest, Long.BYTES);
        byte[] group = KeyGroups.of(key);
        if (group != null) {
            digest(group);
        }
        return new Hash((long) LONG.get(digest, 0), treePosition);
    }

    /** {@return the partition, 0 to Q-1, that contains a position} {@code partitions} is Q. */
    public static int partition(long position, int partitions) {
        // Upper half of the 128-bit product position * Q, unsigned: exact for every Q, not only powers of two.
        return (int) Math.unsignedMultiplyHigh(position, partitions);
    }

    private void digest(byte[] input) {
        md5.update(input);
        try {
            md5.digest(digest, 0, digest.length);
        } catch (DigestException e) {
            throw new IllegalStateException("an MD5 hash has " + digest.length + " bytes", e);
        }
    }
}
