package io.dynamo.core.ring;

import io.dynamo.spi.internal.KeyGroups;
import io.dynamo.spi.internal.KeyHasher;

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

    private Ring() {}

    /** Returns a key's position: the upper 64 bits of its hash, unsigned. */
    public static long position(byte[] key) {
        return new KeyHasher().hash(key).position();
    }

    /** Returns the partition, 0 to Q-1, that contains a {@link #position}. {@code partitions} is Q. */
    public static int partition(long position, int partitions) {
        return KeyHasher.partition(position, partitions);
    }
}
