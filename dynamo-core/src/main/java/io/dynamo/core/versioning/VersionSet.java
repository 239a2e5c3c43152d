package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The record of one key: its live versions (siblings) and the causal context of all writes seen (Dynamo §4.4). It is a
 * dotted version vector set: each version has its own {@link Dot}, so two concurrent writes through one coordinator
 * both survive. A version is <em>live</em> until a write replaces it; then only its dot remains, in the context.
 *
 * <p>A write that was retried at another coordinator can have two versions with the same write id: its <em>first
 * attempt</em> and its <em>retry</em>. Readers see only the retry, and replacing either one removes both.
 *
 * <p>Immutable. {@link #merge} is commutative, associative and idempotent, and never looks at a clock.
 */
public final class VersionSet {

    /** The record of an unknown key. */
    public static final VersionSet EMPTY = new VersionSet(CausalContext.EMPTY, new Version[0]);

    private static final Slice NO_BYTES = Slice.of(new byte[0]);

    /** Orders writes by when they began. An id from a fast clock counts only up to the version's timestamp. */
    private static final Comparator<Version> BY_START = Comparator.<Version>comparingLong(
                    version -> Math.min(version.writeId().epochMillis(), HybridClock.millis(version.timestamp())))
            .thenComparing(Version::writeId);

    private final CausalContext context;
    // Sorted by dot; every dot is in the context.
    private final Version[] versions;
    // The cached encoding; null until needed. It needs no lock, because racing threads compute the same bytes.
    private @Nullable Slice encoded;

    private VersionSet(CausalContext context, Version[] versions) {
        this.context = context;
        this.versions = versions;
    }

    /** Creates a set from live versions with distinct dots, and adds those dots to the context. */
    public static VersionSet of(CausalContext context, List<Version> versions) {
        List<Dot> more = new ArrayList<>(1);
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
        // Each with() copies the context, so several dots are added at once.
        CausalContext all = switch (more.size()) {
            case 0 -> context;
            case 1 -> context.with(more.getFirst());
            default -> context.join(CausalContext.of(List.of(), more));
        };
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
     * the other has not seen it. {@link Version#merge} chooses between two copies with the same dot.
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
        // The usual write has replaced all that the other replica has.
        if (!other.context.hasRetries() && isSupersededBy(other)) {
            return other;
        }
        List<Version> kept = new ArrayList<>(versions.length + other.versions.length);
        int i = 0;
        int j = 0;
        while (i < versions.length || j < other.versions.length) {
            // Walk both sorted arrays in step. Once one is exhausted, the versions of the other come next.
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
        Retries.removeOverwrittenAttempts(joined, versions(), kept);
        Retries.removeOverwrittenAttempts(joined, other.versions(), kept);
        if (joined.equals(context) && sameVersions(kept)) {
            return this;
        }
        if (joined.equals(other.context) && other.sameVersions(kept)) {
            return other;
        }
        return new VersionSet(joined, kept.toArray(Version[]::new));
    }

    /** Returns whether another set has seen more than this one, and shares no version with what this one has seen. */
    private boolean isSupersededBy(VersionSet other) {
        for (Version version : other.versions) {
            if (context.contains(version.dot())) {
                return false;
            }
        }
        return other.versions.length > 0 && other.context.covers(context);
    }

    /**
     * Returns what a reader of a last-write-wins store sees: the version with the highest timestamp, with ties broken
     * by dot. Replicas must not store this result. They keep all concurrent versions, because a write that has seen
     * only the winner may replace it with a lower timestamp, and then one of the others may win.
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
     * Removes the concurrent versions that lose to a new write in a last-write-wins store.
     *
     * @param beganAt the timestamp at which the write began. Versions with a later timestamp may stay, as the write
     *     may have been delayed on its way and really be the older one
     * @param trustedMax the highest plausible timestamp; a version above it comes from a wrong clock and is removed
     * @return the new write and its {@link #rivalsOf rivals}
     */
    public VersionSet withoutLosers(Version newest, long beganAt, long trustedMax) {
        if (versions.length == 1) {
            return this;
        }
        List<Version> kept =
                new ArrayList<>(rivalsOf(newest.writeId(), Math.min(beganAt, newest.precedence()), trustedMax)
                        .versions());
        kept.removeIf(version -> version == newest);
        kept.add(newest);
        return of(context, kept);
    }

    /**
     * Returns the versions that stay beside a write in a last-write-wins store. Of the other writes that may be newer,
     * these are at most two: the current winner, and the one that began last (ADR 0036).
     */
    public VersionSet rivalsOf(WriteId id, long beganAt, long trustedMax) {
        List<Version> kept = new ArrayList<>(0);
        Version winner = null;
        Version last = null;
        for (Version version : versions) {
            Version latest = latestAttempt(version);
            // The stored versions were written earlier, so they lose if the timestamps are equal.
            if (latest.precedence() > beganAt && latest.precedence() <= trustedMax) {
                kept.add(version);
                if (!version.writeId().equals(id)) {
                    winner = winner == null || latest.winsOver(winner) ? latest : winner;
                    last = last == null || BY_START.compare(latest, last) > 0 ? latest : last;
                }
            }
        }
        if (winner != null && last != null) {
            // Removing one attempt of a write would remove the other too, so whole writes are selected.
            List<WriteId> ids = List.of(id, winner.writeId(), last.writeId());
            kept.removeIf(version -> !ids.contains(version.writeId()));
        }
        return new VersionSet(context, kept.toArray(Version[]::new));
    }

    /**
     * Returns the live retry of a version's write, or else the version itself. The retry's timestamp takes precedence,
     * because a delayed first attempt may have got its timestamp long after the write was acknowledged.
     */
    private Version latestAttempt(Version version) {
        for (Version other : versions) {
            if (other.isRetry() && other.writeId().equals(version.writeId())) {
                return other;
            }
        }
        return version;
    }

    /** Adds a version, which must have a new dot, and removes exactly the versions that its writer had seen. */
    public VersionSet write(CausalContext seen, Version version) {
        if (context.contains(version.dot()) || seen.contains(version.dot())) {
            throw new IllegalStateException("dot " + version.dot() + " was minted twice: it is already in " + context);
        }
        // The usual write has seen the whole record.
        if (seen.covers(context)) {
            return new VersionSet(seen.with(version.dot()), new Version[] {version});
        }
        List<Version> kept = new ArrayList<>(versions.length + 1);
        for (Version old : versions) {
            keepUnseen(old, seen, kept);
        }
        CausalContext joined = context.join(seen);
        Retries.removeOverwrittenAttempts(joined, versions(), kept);
        kept.add(version);
        return of(joined, kept);
    }

    /**
     * Shortens the context by removing the entries in {@code pruned} (see {@link Truncation}). An actor is removed
     * completely or not at all; actors with a live version stay.
     *
     * @param stays selects actors that must stay
     * @return the smaller set; this if nothing is removed
     */
    public VersionSet without(CausalContext pruned, Predicate<Actor> stays) {
        if (pruned.isEmpty()) {
            return this;
        }
        CausalContext rest = context.without(pruned, actor -> hasLiveVersionOf(actor) || stays.test(actor));
        return rest == context ? this : new VersionSet(rest, versions);
    }

    /** Returns whether an actor created one of the live versions. */
    public boolean hasLiveVersionOf(Actor actor) {
        for (Version version : versions) {
            if (version.dot().actor().equals(actor)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a version was seen and is no longer live. */
    public boolean isReplaced(Dot dot) {
        for (Version version : versions) {
            if (version.dot().equals(dot)) {
                return false;
            }
        }
        return context.contains(dot);
    }

    /**
     * Removes the retries whose write ids are selected, but keeps their dots in the context, so that they count as
     * overwritten. Returns this instance if there are none.
     */
    public VersionSet withoutRetries(Predicate<WriteId> isReplaced) {
        if (!context.hasRetries()) {
            return this;
        }
        List<Version> rest = new ArrayList<>(versions());
        boolean isAny = rest.removeIf(version -> version.isRetry() && isReplaced.test(version.writeId()));
        return isAny ? new VersionSet(context, rest.toArray(Version[]::new)) : this;
    }

    /** Returns how many siblings a write with this context would leave beside the new version. */
    public int countUnseenBy(CausalContext seen) {
        int unseen = 0;
        for (Version version : versions) {
            unseen += seen.contains(version.dot()) ? 0 : 1;
        }
        return unseen;
    }

    /** Returns the versions that a context has not seen. */
    public VersionSet unseenBy(CausalContext seen) {
        List<Version> kept = new ArrayList<>(0);
        versions().forEach(version -> keepUnseen(version, seen, kept));
        return new VersionSet(context, kept.toArray(Version[]::new));
    }

    /** Returns the total size of the values and tombstone metadata. */
    public long valueBytes() {
        return valueBytesSeenBy(context);
    }

    /** Returns how many bytes of values and tombstone metadata a write with this context would replace. */
    public long valueBytesSeenBy(CausalContext seen) {
        long bytes = 0;
        for (Version version : versions) {
            bytes += seen.contains(version.dot()) ? version.valueBytes() : 0;
        }
        return bytes;
    }

    /** Returns the metadata (the emptied CRDT) of each tombstone that a context has seen. Do not modify the arrays. */
    public List<byte[]> tombstoneMetadataSeenBy(CausalContext seen) {
        List<byte[]> tombstoneMetadata = new ArrayList<>(0);
        for (Version version : versions) {
            if (version.tombstoneMetadata() != null && seen.contains(version.dot())) {
                tombstoneMetadata.add(version.tombstoneMetadata().bytes());
            }
        }
        return tombstoneMetadata;
    }

    public CausalContext context() {
        return context;
    }

    /** Returns the live versions, including tombstones, sorted by dot. */
    public List<Version> versions() {
        return Arrays.asList(versions);
    }

    /** Returns one live version per write. If both a first attempt and its retry are live, it is the retry. */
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

    /** Returns a set with only the context of this one. */
    public VersionSet withoutVersions() {
        return new VersionSet(context, EMPTY.versions);
    }

    /**
     * Returns this set with empty values, for listing keys and comparing replicas. Tombstones lose their metadata,
     * except retries: copies of a retry can differ in it, so the comparison needs it.
     */
    public VersionSet withoutValues() {
        Version[] bare = new Version[versions.length];
        for (int i = 0; i < bare.length; i++) {
            Version full = versions[i];
            bare[i] = full.isTombstone() ? (full.isRetry() ? full : full.asTombstone()) : full.withContent(NO_BYTES);
        }
        return new VersionSet(context, bare);
    }

    /**
     * Returns when the key expires, which is when its last value does. In a last-write-wins store, call this on the
     * result of {@link #lastWriteOnly}.
     *
     * @return {@link Long#MAX_VALUE} for never; 0 if there is no value
     */
    public long expiresAtMillis() {
        List<Version> writes = distinctWrites();
        long last = 0;
        for (long end : endsOf(writes, writes)) {
            last = Math.max(last, end);
        }
        return last;
    }

    /** Like {@link SiblingExpiry#ends}, with a shortcut for a single version. */
    static long[] endsOf(List<Version> versions, List<Version> writes) {
        return versions.size() == 1
                ? new long[] {
                    versions.get(0).isTombstone() ? 0 : versions.get(0).ownEndMillis()
                }
                : SiblingExpiry.ends(versions, writes);
    }

    /**
     * Returns when each version can be dropped (replaced by a tombstone); 0 for a tombstone. In a last-write-wins store,
     * that is once both the winner and the version itself have expired.
     */
    public long[] dropMillis(boolean isLastWriteOnly) {
        if (!isLastWriteOnly) {
            return endsOf(versions(), distinctWrites());
        }
        long winnerMillis = lastWriteOnly().expiresAtMillis();
        return Arrays.stream(versions)
                .mapToLong(version -> version.isTombstone() ? 0 : Math.max(winnerMillis, version.ownEndMillis()))
                .toArray();
    }

    /** Returns when the next value can be dropped; {@link Long#MAX_VALUE} for never. */
    public long nextDropMillis(boolean isLastWriteOnly) {
        if (isOnePermanentVersion()) {
            return Long.MAX_VALUE;
        }
        long first = Long.MAX_VALUE;
        for (long end : dropMillis(isLastWriteOnly)) {
            first = end == 0 ? first : Math.min(first, end);
        }
        return first;
    }

    private boolean isOnePermanentVersion() {
        return versions.length == 1 && versions[0].expiresAtMillis() == 0;
    }

    /** If the key has expired, removes all versions but its deletes, so that they do not count as siblings. */
    public VersionSet withoutExpired(long wallMillis) {
        return versions.length == 0 || wallMillis < expiresAtMillis()
                ? this
                : of(
                        context,
                        versions().stream()
                                .filter(one -> one.isTombstone() && !one.isExpiryTombstone())
                                .toList());
    }

    /** Returns the siblings as readers see them at an instant, with tombstones for the expired ones. */
    public VersionSet asOf(long wallMillis) {
        return asOf(wallMillis, /* isLastWriteOnly= */ false);
    }

    /**
     * Drops the values that have expired: they become tombstones with the same dot and timestamp. A replica
     * stores the result only once the instant has passed on the clocks of all members.
     *
     * @return the set; this if nothing is dropped
     */
    public VersionSet asOf(long wallMillis, boolean isLastWriteOnly) {
        if (isOnePermanentVersion()) {
            return this;
        }
        long[] ends = dropMillis(isLastWriteOnly);
        Version[] seen = versions;
        for (int i = 0; i < ends.length; i++) {
            if (ends[i] != 0 && ends[i] <= wallMillis) {
                seen = seen == versions ? versions.clone() : seen;
                seen[i] = versions[i].expired();
            }
        }
        return seen == versions ? this : new VersionSet(context, seen);
    }

    /** Returns whether the key is unknown. The set of a deleted key is not empty. */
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

    /** Returns the highest timestamp among the live versions; 0 if there are none. */
    public long highestTimestamp() {
        return highestTimestamp(Long.MAX_VALUE);
    }

    /** Returns the highest timestamp among the versions that does not exceed a limit; 0 if there is none. */
    public long highestTimestamp(long limit) {
        long highest = 0;
        for (Version version : versions) {
            highest = version.timestamp() > limit ? highest : Math.max(highest, version.timestamp());
        }
        return highest;
    }

    /** Returns this set in the format of {@link VersionSetCodec}. The caller must not modify the array. */
    public byte[] encoded() {
        return encoding().bytes();
    }

    /** Returns the encoding without copying it. It may be a part of the message that this set was read from. */
    public Slice encoding() {
        Slice bytes = encoded;
        if (bytes == null) {
            bytes = Slice.of(VersionSetCodec.encode(this));
            encoded = bytes;
        }
        return bytes;
    }

    /**
     * Returns a new array with the encoding after some free bytes. A set that was not yet encoded keeps that part of the
     * array, which must not be changed, so a new version is encoded directly into its record.
     */
    public byte[] encodedAfter(int freeBytes) {
        Slice bytes = encoded;
        if (bytes == null) {
            byte[] array = VersionSetCodec.encode(this, freeBytes);
            encoded = new Slice(array, freeBytes, array.length - freeBytes);
            return array;
        }
        byte[] array = new byte[freeBytes + bytes.length()];
        System.arraycopy(bytes.array(), bytes.from(), array, freeBytes, bytes.length());
        return array;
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
            Version other = others.get(i);
            if (versions[i] != other
                    && !(versions[i].dot().equals(other.dot())
                            && Version.PRECEDENCE.compare(versions[i], other) == 0)) {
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
