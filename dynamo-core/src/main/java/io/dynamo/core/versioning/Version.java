package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One immutable version of a key (Dynamo §4.4).
 *
 * @param timestamp the hybrid-clock timestamp; used only by last-write-wins
 * @param expiresAtMillis the wall-clock time at which it expires, unless a sibling lives longer; 0 for never
 * @param content the value's bytes; null for a tombstone
 * @param tombstoneMetadata the cleared document that a tombstone carries (ADR 0045); null for any other version
 */
public record Version(
        Dot dot,
        long timestamp,
        long expiresAtMillis,
        WriteId writeId,
        @Nullable Slice content,
        @Nullable Slice tombstoneMetadata) {

    /**
     * Orders the forms of one version; a merge keeps the greatest. A value wins over its dropped form. Retries differ
     * if each retry has read the key again (ADR 0003).
     */
    static final Comparator<Version> PRECEDENCE = Comparator.comparing((Version one) -> !one.isDropped())
            .thenComparingLong(Version::timestamp)
            .thenComparingInt(Version::hashOfRetriedTombstoneMetadata);

    /**
     * Creates a version from a whole array.
     *
     * @param value the value's bytes, not to be changed; null for a tombstone
     */
    public Version(Dot dot, long timestamp, long expiresAtMillis, WriteId writeId, byte @Nullable [] value) {
        this(dot, timestamp, expiresAtMillis, writeId, value == null ? null : Slice.of(value), null);
    }

    /**
     * Returns the value's bytes.
     *
     * @return the bytes, possibly a copy, not to be changed; null for a tombstone
     */
    public byte @Nullable [] value() {
        return content == null ? null : content.bytes();
    }

    /** Returns the length of the value, or of a tombstone's metadata. */
    public int valueBytes() {
        Slice bytes = content == null ? tombstoneMetadata : content;
        return bytes == null ? 0 : bytes.length();
    }

    /**
     * Returns this version as readers see it after it has expired.
     *
     * @return a tombstone with the same dot and timestamp
     */
    public Version asTombstone() {
        return new Version(dot, timestamp, expiresAtMillis, writeId, null, null);
    }

    /** Returns whether this version was minted for a retry of its write ({@link Dot#ofRetry}). */
    public boolean isRetry() {
        return dot.actor().isRetry();
    }

    /** Chooses between this version and another form of it. */
    Version merge(Version other) {
        return PRECEDENCE.compare(this, other) < 0 ? other : this;
    }

    int hashOfRetriedTombstoneMetadata() {
        return tombstoneMetadata != null && isRetry() ? Arrays.hashCode(tombstoneMetadata.bytes()) : 0;
    }

    /** Returns whether this version is a tombstone. */
    public boolean isTombstone() {
        return content == null;
    }

    /** Returns whether this tombstone stands for an expired value rather than a delete. */
    public boolean isDropped() {
        return isTombstone() && expiresAtMillis != 0;
    }

    /**
     * Returns whether this version's own lifetime has ended. Readers go by {@link VersionSet#expiresAtMillis}.
     *
     * @return false if it does not expire
     */
    public boolean isExpiredAt(long wallMillis) {
        return expiresAtMillis != 0 && expiresAtMillis <= wallMillis;
    }

    /** Compares by last-write-wins: timestamp, then actor, then counter. */
    public boolean winsOver(Version other) {
        int byTime = Long.compare(timestamp, other.timestamp);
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
