package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;
import io.dynamo.spi.internal.ExpiredDocument;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One immutable version of a key (Dynamo §4.4).
 *
 * @param dot the version's unique id
 * @param timestamp the time of the write (see {@link HybridClock}); used only by last-write-wins
 * @param expiresAtMillis the wall-clock time at which it expires, unless a sibling changes that; 0 for never
 * @param writeId the id that all attempts of the write share, by which a retry is recognized
 * @param content the value's bytes; null for a tombstone
 * @param tombstoneMetadata if the version deletes a CRDT, the emptied CRDT, which records what was removed so that a
 *     merge does not bring it back. An expired CRDT leaves an {@link ExpiredDocument}; otherwise null
 * @param lifetime where the expiry comes from
 * @param precedence the timestamp with which it competes under last-write-wins. It equals {@code timestamp}, except for
 *     a delete with a context, which must not win over the versions that its caller has not seen
 */
public record Version(
        Dot dot,
        long timestamp,
        long expiresAtMillis,
        WriteId writeId,
        @Nullable Slice content,
        @Nullable Slice tombstoneMetadata,
        Lifetime lifetime,
        long precedence) {

    /**
     * Orders copies of a version that have the same dot but differ; a merge keeps the greatest. There are two causes:
     *
     * <ul>
     *   <li>One replica has replaced an expired value by a tombstone, perhaps too early. The value wins.
     *   <li>All retries of a write share one dot, but each may have read the key again, and so have another timestamp
     *       or other metadata. Any of them will do, as long as all replicas choose the same.
     * </ul>
     */
    static final Comparator<Version> PRECEDENCE = Comparator.comparing((Version one) -> !one.isExpiryTombstone())
            .thenComparingLong(Version::timestamp)
            .thenComparingInt(Version::hashOfRetriedMetadata);

    /** Creates a version without metadata. The array is not copied; null creates a tombstone. */
    public Version(Dot dot, long timestamp, long expiresAtMillis, WriteId writeId, byte @Nullable [] value) {
        this(
                dot,
                timestamp,
                expiresAtMillis,
                writeId,
                value == null ? null : Slice.of(value),
                null,
                Lifetime.UNKNOWN,
                timestamp);
    }

    /** Returns the value's bytes, which the caller must not modify; null for a tombstone. */
    public byte @Nullable [] value() {
        return content == null ? null : content.bytes();
    }

    /** Returns the length of the value, or of a tombstone's metadata. */
    public int valueBytes() {
        Slice bytes = content == null ? tombstoneMetadata : content;
        return bytes == null ? 0 : bytes.length();
    }

    /** Returns a tombstone with the same dot and timestamp, and without metadata. */
    public Version asTombstone() {
        return withContent(null);
    }

    /** Returns the tombstone that readers see after the expiry. That of a document keeps an {@link ExpiredDocument}. */
    Version expired() {
        Slice metadata = content != null && StoredDocuments.isDocument(content)
                ? ExpiredDocument.encode(content.bytes(), writeId)
                        .map(Slice::of)
                        .orElse(null)
                : null;
        return new Version(dot, timestamp, expiresAtMillis, writeId, null, metadata, lifetime, precedence);
    }

    /** Returns the same version with another value, and without tombstone metadata. */
    Version withContent(@Nullable Slice other) {
        return new Version(dot, timestamp, expiresAtMillis, writeId, other, null, lifetime, precedence);
    }

    /** Returns whether this version was created by a retry of its write ({@link Dot#ofRetry}). */
    public boolean isRetry() {
        return dot.actor().isRetry();
    }

    /** Chooses between this version and another copy with the same dot. */
    Version merge(Version other) {
        return PRECEDENCE.compare(this, other) < 0 ? other : this;
    }

    /** Returns 0 unless this is a retry with metadata; only then can copies differ in that metadata. */
    int hashOfRetriedMetadata() {
        if (!isRetry()) {
            return 0;
        }
        // Dropping an expired value must not change the digest of its record.
        int hash = tombstoneMetadata == null || isExpiryTombstone() ? 0 : Arrays.hashCode(tombstoneMetadata.bytes());
        hash ^= lifetime.equals(Lifetime.UNKNOWN) ? 0 : Arrays.hashCode(lifetime.encoded());
        return hash ^ Long.hashCode(timestamp - precedence);
    }

    public boolean isTombstone() {
        return content == null;
    }

    /** Returns whether this tombstone stands for an expired value rather than a delete. */
    public boolean isExpiryTombstone() {
        return isTombstone() && (expiresAtMillis != 0 || !lifetime.equals(Lifetime.UNKNOWN));
    }

    /** Returns when this version expires if it has no siblings; {@link Long#MAX_VALUE} for never. */
    long ownEndMillis() {
        return expiresAtMillis == 0 ? Long.MAX_VALUE : expiresAtMillis;
    }

    /** Returns whether this version has expired. Readers use the key's expiry, {@link VersionSet#expiresAtMillis}. */
    public boolean isExpiredAt(long wallMillis) {
        return expiresAtMillis != 0 && expiresAtMillis <= wallMillis;
    }

    /** Compares by last-write-wins: precedence, then actor, then counter. */
    public boolean winsOver(Version other) {
        int byTime = Long.compare(precedence, other.precedence);
        return byTime != 0 ? byTime > 0 : dot.compareTo(other.dot) > 0;
    }

    @Override
    public int hashCode() {
        return dot.hashCode();
    }

    @Override
    public String toString() {
        return dot + (isTombstone() ? "=deleted" : "=" + valueBytes() + "B");
    }
}
