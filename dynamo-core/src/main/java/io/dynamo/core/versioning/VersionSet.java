package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The record of one key: its live versions (siblings) and the causal context of all writes seen (Dynamo §4.4). A dotted
 * version vector set: each value has its own dot, so two concurrent writes through one coordinator both survive (traps
 * T1).
 *
 * <p>Immutable. {@link #merge} is commutative, associative and idempotent, and never looks at a clock.
 */
public final class VersionSet {

    /** The record of an unknown key. */
    public static final VersionSet EMPTY = new VersionSet(CausalContext.EMPTY, new Version[0]);

    private final CausalContext context;
    // Sorted by dot; every dot is in the context.
    private final Version[] versions;
    // Encoded once, however many replicas it is sent to. In a race two threads compute the same bytes.
    private @Nullable Slice encoded;

    private VersionSet(CausalContext context, Version[] versions) {
        this.context = context;
        this.versions = versions;
    }

    /**
     * Creates a set from its parts.
     *
     * @param context the writes seen; each version's dot is added
     * @param versions the live versions, with distinct dots
     */
    public static VersionSet of(CausalContext context, List<Version> versions) {
        List<Dot> more = new ArrayList<>(0);
        Version[] sorted = versions.toArray(Version[]::new);
        if (sorted.length > 1) {
            Arrays.sort(sorted, (a, b) -> a.dot().compareTo(b.dot()));
        }
        for (int i = 0; i < sorted.length; i++) {
            if (i > 0 && sorted[i].dot().equals(sorted[i - 1].dot())) {
                throw new IllegalArgumentException("dot " + sorted[i].dot() + " is in the set twice");
            }
            if (!context.contains(sorted[i].dot())) {
                more.add(sorted[i].dot());
            }
        }
        CausalContext all = more.isEmpty() ? context : context.join(CausalContext.of(List.of(), more));
        return new VersionSet(all, sorted);
    }

    /** Creates a set from its parts and their encoding, which {@link VersionSetCodec} has checked to be canonical. */
    static VersionSet ofEncoded(CausalContext context, Version[] versions, Slice bytes) {
        VersionSet set = new VersionSet(context, versions);
        set.encoded = bytes;
        return set;
    }

    /**
     * Merges two replicas' records (syntactic reconciliation). A version stays if both have it, or if one has it and
     * the other has not seen it. {@link Version#merge} chooses between two forms of one version.
     *
     * @return the merged record; this or the other one if it already is the result
     */
    public VersionSet merge(VersionSet other) {
        if (other.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        List<Version> kept = new ArrayList<>(versions.length + other.versions.length);
        int i = 0;
        int j = 0;
        while (i < versions.length || j < other.versions.length) {
            int order = i == versions.length
                    ? 1
                    : j == other.versions.length ? -1 : versions[i].dot().compareTo(other.versions[j].dot());
            if (order == 0) {
                kept.add(versions[i].merge(other.versions[j]));
                i++;
                j++;
            } else if (order < 0) {
                keepUnseen(versions[i++], other.context, kept);
            } else {
                keepUnseen(other.versions[j++], context, kept);
            }
        }
        CausalContext joined = context.join(other.context);
        Retries.replaceTogether(joined, versions(), kept);
        Retries.replaceTogether(joined, other.versions(), kept);
        if (joined.equals(context) && sameVersions(kept)) {
            return this;
        }
        if (joined.equals(other.context) && other.sameVersions(kept)) {
            return other;
        }
        return new VersionSet(joined, kept.toArray(Version[]::new));
    }

    /**
     * Returns what a reader sees where the last write wins: the version with the highest timestamp, ties by dot. Only for
     * readers. Replicas keep all concurrent versions, because the winner may be replaced by a write with a lower
     * timestamp, whose writer has not seen the others.
     *
     * @return a set of at most one version
     */
    public VersionSet lastWriteOnly() {
        if (versions.length <= 1) {
            return this;
        }
        Version winner = latestAttempt(versions[0]);
        for (Version version : versions) {
            Version latest = latestAttempt(version);
            winner = latest.winsOver(winner) ? latest : winner;
        }
        return new VersionSet(context, new Version[] {winner});
    }

    /**
     * Removes the versions that a new last write replaces although its writer had not seen them.
     *
     * @param named when the write began; a version with a later timestamp stays, as the write may come late
     * @param trusted the highest timestamp that can be right; a version with a later one is replaced, too
     * @return the new version, those that win over it, and those that may be newer
     */
    public VersionSet withoutLosers(Version newest, long named, long trusted) {
        if (versions.length == 1) {
            return this;
        }
        List<Version> kept = new ArrayList<>(1);
        for (Version version : versions) {
            Version latest = latestAttempt(version);
            // The stored versions were written earlier, so an equal timestamp does not save them.
            boolean mayBeNewer = latest.timestamp() > Math.min(named, newest.timestamp());
            if (version == newest || (mayBeNewer && latest.timestamp() <= trusted)) {
                kept.add(version);
            }
        }
        return new VersionSet(context, kept.toArray(Version[]::new));
    }

    /**
     * Returns the retry of a write, if it is live. Its timestamp counts: a first attempt may have been minted long
     * after the write was acknowledged.
     */
    private Version latestAttempt(Version version) {
        for (Version other : versions) {
            if (other.isRetry() && other.writeId().equals(version.writeId())) {
                return other;
            }
        }
        return version;
    }

    /**
     * Adds a version and removes exactly the versions that its writer had seen.
     *
     * @param version the new version, with a new dot
     */
    public VersionSet write(CausalContext seen, Version version) {
        if (context.contains(version.dot()) || seen.contains(version.dot())) {
            throw new IllegalStateException("dot " + version.dot() + " was minted twice: it is already in " + context);
        }
        List<Version> kept = new ArrayList<>(versions.length + 1);
        for (Version old : versions) {
            keepUnseen(old, seen, kept);
        }
        CausalContext joined = context.join(seen);
        Retries.replaceTogether(joined, versions(), kept);
        kept.add(version);
        return of(joined, kept);
    }

    /**
     * Removes entries from the context (see {@link Truncation}). An actor is removed completely or not at all; actors
     * with a live version stay.
     *
     * @param stays selects actors that must stay
     * @return the smaller set; this if nothing is removed
     */
    public VersionSet without(CausalContext pruned, Predicate<Actor> stays) {
        if (pruned.isEmpty()) {
            return this;
        }
        CausalContext rest = context.without(pruned, actor -> hasLiveOf(actor) || stays.test(actor));
        return rest == context ? this : new VersionSet(rest, versions);
    }

    /** Returns whether an actor minted one of the live versions. */
    public boolean hasLiveOf(Actor actor) {
        for (Version version : versions) {
            if (version.dot().actor().equals(actor)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a version was seen and is no longer live.
     *
     * @return false for a live or unknown version
     */
    public boolean isReplaced(Dot dot) {
        for (Version version : versions) {
            if (version.dot().equals(dot)) {
                return false;
            }
        }
        return context.contains(dot);
    }

    /**
     * Returns this set after replacing some of its retries.
     *
     * @param isReplaced decides by the write id of a retry
     * @return this, if nothing is replaced
     */
    public VersionSet replacingRetries(Predicate<WriteId> isReplaced) {
        if (!context.hasRetries()) {
            return this;
        }
        List<Version> rest = new ArrayList<>(versions());
        boolean isAny = rest.removeIf(version -> version.isRetry() && isReplaced.test(version.writeId()));
        return isAny ? new VersionSet(context, rest.toArray(Version[]::new)) : this;
    }

    /** Returns how many siblings a write with this context would leave beside the new version. */
    public int unseenBy(CausalContext seen) {
        int unseen = 0;
        for (Version version : versions) {
            unseen += seen.contains(version.dot()) ? 0 : 1;
        }
        return unseen;
    }

    /** Returns how many bytes of values and tombstone metadata a write with this context would replace. */
    public long valueBytesSeenBy(CausalContext seen) {
        long bytes = 0;
        for (Version version : versions) {
            bytes += seen.contains(version.dot()) ? version.valueBytes() : 0;
        }
        return bytes;
    }

    /** Returns the metadata of the tombstones that a context covers; not to be changed. */
    public List<byte[]> tombstoneMetadataSeenBy(CausalContext seen) {
        List<byte[]> tombstoneMetadata = new ArrayList<>(0);
        for (Version version : versions) {
            if (version.tombstoneMetadata() != null && seen.contains(version.dot())) {
                tombstoneMetadata.add(version.tombstoneMetadata().bytes());
            }
        }
        return tombstoneMetadata;
    }

    /** Returns the causal context. */
    public CausalContext context() {
        return context;
    }

    /**
     * Returns the live versions, including tombstones.
     *
     * @return the versions, sorted by dot
     */
    public List<Version> versions() {
        return Arrays.asList(versions);
    }

    /**
     * Returns the live versions without duplicates: of the versions minted for one write, the retry counts, with its
     * timestamp and expiry.
     */
    public List<Version> distinctWrites() {
        if (versions.length <= 1) {
            return versions();
        }
        List<Version> distinct = new ArrayList<>(versions.length);
        for (Version version : versions) {
            if (distinct.stream().noneMatch(earlier -> earlier.writeId().equals(version.writeId()))) {
                distinct.add(latestAttempt(version));
            }
        }
        return distinct;
    }

    /**
     * Returns this set with empty values, for listing keys and comparing replicas.
     *
     * @return the same versions; tombstones stay tombstones
     */
    public VersionSet withoutValues() {
        Version[] bare = new Version[versions.length];
        for (int i = 0; i < bare.length; i++) {
            Version full = versions[i];
            bare[i] = full.isTombstone()
                    ? (full.isRetry() ? full : full.asTombstone())
                    : new Version(full.dot(), full.timestamp(), full.expiresAtMillis(), full.writeId(), new byte[0]);
        }
        return new VersionSet(context, bare);
    }

    /**
     * Returns when the key expires: with the last of its values (ADR 0029). Where the last write wins, call this on
     * {@link #lastWriteOnly}.
     *
     * @return {@link Long#MAX_VALUE} for never; 0 if there is no value
     */
    public long expiresAtMillis() {
        long last = 0;
        for (Version version : distinctWrites()) {
            if (!version.isTombstone()) {
                last = Math.max(last, version.expiresAtMillis() == 0 ? Long.MAX_VALUE : version.expiresAtMillis());
            }
        }
        return last;
    }

    /**
     * Returns when the next value can be dropped: once both the key and the value itself have expired. The two differ for
     * values that readers do not see, such as the losers where the last write wins.
     *
     * @return {@link Long#MAX_VALUE} for never
     */
    public long nextDropMillis(boolean isLastWriteOnly) {
        long first = Long.MAX_VALUE;
        for (Version version : versions) {
            if (!version.isTombstone() && version.expiresAtMillis() != 0) {
                first = Math.min(first, version.expiresAtMillis());
            }
        }
        return first == Long.MAX_VALUE
                ? first
                : Math.max(first, (isLastWriteOnly ? lastWriteOnly() : this).expiresAtMillis());
    }

    /** Removes the expiring versions if the key has expired, so that a new sibling cannot extend their life. */
    public VersionSet withoutExpired(long wallMillis) {
        return versions.length == 0 || wallMillis < expiresAtMillis()
                ? this
                : of(
                        context,
                        versions().stream()
                                .filter(one -> one.expiresAtMillis() == 0)
                                .toList());
    }

    /** Returns the siblings as readers see them at an instant: all values until the key expires, and then none. */
    public VersionSet asOf(long wallMillis) {
        return asOf(wallMillis, false);
    }

    /**
     * Drops the values of a key that has expired: they become tombstones with the same dot and timestamp. A replica
     * stores the result only once the instant has passed on the clocks of all members (traps T11).
     *
     * @return the set; this if nothing is dropped
     */
    public VersionSet asOf(long wallMillis, boolean isLastWriteOnly) {
        if (wallMillis < nextDropMillis(isLastWriteOnly)) {
            return this;
        }
        Version[] seen = versions.clone();
        for (int i = 0; i < seen.length; i++) {
            Version full = seen[i];
            seen[i] = full.isExpiredAt(wallMillis) ? full.asTombstone() : full;
        }
        return new VersionSet(context, seen);
    }

    /**
     * Returns whether the key is unknown.
     *
     * @return true for {@link #EMPTY}; a deleted key is not empty
     */
    public boolean isEmpty() {
        return versions.length == 0 && context.isEmpty();
    }

    /** Returns whether a reader finds a value. */
    public boolean hasValue() {
        for (Version version : versions) {
            if (!version.isTombstone()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the highest timestamp among the live versions.
     *
     * @return the timestamp; 0 if there are none
     */
    public long highestTimestamp() {
        return highestTimestamp(Long.MAX_VALUE);
    }

    /**
     * Returns the highest timestamp among the versions, ignoring those above a limit.
     *
     * @param limit the highest timestamp that counts
     * @return 0 if there is none
     */
    public long highestTimestamp(long limit) {
        long highest = 0;
        for (Version version : versions) {
            highest = version.timestamp() > limit ? highest : Math.max(highest, version.timestamp());
        }
        return highest;
    }

    /**
     * Returns the encoding of this set, in the format of {@link VersionSetCodec}.
     *
     * @return the bytes; not to be changed
     */
    public byte[] encoded() {
        return encoding().bytes();
    }

    /**
     * Returns the encoding without copying it.
     *
     * @return the bytes, possibly a part of the record or message that this set was read from
     */
    public Slice encoding() {
        Slice bytes = encoded;
        if (bytes == null) {
            bytes = Slice.of(VersionSetCodec.encode(this));
            encoded = bytes;
        }
        return bytes;
    }

    /**
     * Appends the encoding to a buffer. A set that was not yet encoded keeps these bytes as its encoding, so a new
     * version is encoded directly into its record.
     *
     * @param out a buffer with an array and room for {@link #encodedBytes()}; the written bytes must not be changed
     *     later
     */
    public void putInto(ByteBuffer out) {
        Slice bytes = encoded;
        if (bytes == null) {
            int from = out.arrayOffset() + out.position();
            int length = VersionSetCodec.encode(this, out.array(), from) - from;
            out.position(out.position() + length);
            encoded = new Slice(out.array(), from, length);
        } else {
            bytes.putInto(out);
        }
    }

    /** Returns the length of the encoding without creating it. */
    public int encodedBytes() {
        Slice bytes = encoded;
        return bytes == null ? VersionSetCodec.size(this) : bytes.length();
    }

    private static void keepUnseen(Version version, CausalContext seen, List<Version> kept) {
        if (!seen.contains(version.dot())) {
            kept.add(version);
        }
    }

    private boolean sameVersions(List<Version> others) {
        if (others.size() != versions.length) {
            return false;
        }
        for (int i = 0; i < versions.length; i++) {
            if (!versions[i].dot().equals(others.get(i).dot())
                    || Version.PRECEDENCE.compare(versions[i], others.get(i)) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof VersionSet that
                        && context.equals(that.context)
                        && Arrays.equals(versions, that.versions));
    }

    @Override
    public int hashCode() {
        return context.hashCode() * 31 + Arrays.hashCode(versions);
    }

    @Override
    public String toString() {
        return versions() + " seen " + context;
    }
}
