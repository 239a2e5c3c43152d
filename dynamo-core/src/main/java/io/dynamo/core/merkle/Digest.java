package io.dynamo.core.merkle;

import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A 128-bit hash of the version metadata of one {@linkplain VersionSet record}, or of many records (Dynamo §4.7). The
 * digest of many records is the XOR of theirs, so a record can be added or removed without reading the others.
 */
public record Digest(long high, long low) {

    /** The digest of no records. */
    public static final Digest NONE = new Digest(0, 0);

    public static final int BYTES = 16;

    /**
     * Version of the digest algorithm. Increment it whenever a record's digest would change; replicas with different
     * formats do not compare.
     */
    public static final byte FORMAT = 1;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /**
     * Computes the digest of a record from its key, its version vector, and the {@linkplain Dot dots} of its current
     * versions. The dots determine the values, timestamps and write ids, so those are left out. The version vector
     * alone would not reveal that a replica has wrongly dropped a sibling.
     *
     * @param key the storage engine's key, which includes the partition and the store
     * @return {@link #NONE} for an empty set
     */
    public static Digest of(byte[] key, VersionSet set) {
        return new RecordHasher().digest(key, set);
    }

    /**
     * Reads a digest written by {@link #bytes()}.
     *
     * @throws IllegalArgumentException if the length is wrong
     */
    public static Digest parse(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("a digest has " + BYTES + " bytes, not " + bytes.length);
        }
        return new Digest((long) LONG.get(bytes, 0), (long) LONG.get(bytes, Long.BYTES));
    }

    /** Adds the records of another digest to this one, or removes them if they are in it. */
    public Digest xor(Digest other) {
        return new Digest(high ^ other.high, low ^ other.low);
    }

    public byte[] bytes() {
        byte[] bytes = new byte[BYTES];
        LONG.set(bytes, 0, high);
        LONG.set(bytes, Long.BYTES, low);
        return bytes;
    }
}
