package io.dynamo.core.merkle;

import io.dynamo.core.versioning.StoredDocuments;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes the digest of a record for the storage engine: {@code [digest][time, 8 bytes]}. Until that time, all versions
 * of the record are unexpired values, so a listing of keys can include the key without reading its record. The time is
 * the earliest expiry, or 0 if the record has a tombstone, no value, or a document without a root. It is omitted if it
 * would be "forever".
 */
public final class StoredDigest {
    private StoredDigest() {}

    /** Encodes the digest of a record that is not empty. */
    public static byte[] encode(Digest digest, VersionSet set) {
        long untilMillis = set.hasValue() && !StoredDocuments.lackRoot(set) ? Long.MAX_VALUE : 0;
        for (Version version : set.versions()) {
            if (version.isTombstone()) {
                untilMillis = 0;
            } else if (version.expiresAtMillis() != 0) { // 0 means that it never expires.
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
