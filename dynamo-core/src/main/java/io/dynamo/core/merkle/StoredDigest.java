package io.dynamo.core.merkle;

import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes the digest of a record for the storage engine: {@code [digest][time, 8 bytes]}. Before that time all versions
 * of the record have a value, so a listing of keys need not read the record. "Forever" is left out.
 */
public final class StoredDigest {
    private StoredDigest() {}

    /** Encodes the digest of a record that is not empty. */
    public static byte[] encode(Digest digest, VersionSet set) {
        long untilMillis = set.hasValue() ? Long.MAX_VALUE : 0;
        for (Version version : set.versions()) {
            if (version.isTombstone()) {
                untilMillis = 0;
            } else if (version.expiresAtMillis() != 0) {
                untilMillis = Math.min(untilMillis, version.expiresAtMillis());
            }
        }
        return untilMillis == Long.MAX_VALUE
                ? digest.bytes()
                : ByteBuffer.allocate(Digest.BYTES + Long.BYTES)
                        .put(digest.bytes())
                        .putLong(untilMillis)
                        .array();
    }

    /**
     * Returns the digest.
     *
     * @throws IllegalArgumentException if the length is wrong
     */
    public static Digest digest(byte[] stored) {
        return Digest.parse(hasTime(stored) ? Arrays.copyOf(stored, Digest.BYTES) : stored);
    }

    /** Returns whether the record has values, and neither a tombstone nor an expired value. */
    public static boolean hasOnlyValues(byte[] stored, long wallMillis) {
        return !hasTime(stored) || wallMillis < ByteBuffer.wrap(stored).getLong(Digest.BYTES);
    }

    private static boolean hasTime(byte[] stored) {
        return stored.length == Digest.BYTES + Long.BYTES;
    }
}
