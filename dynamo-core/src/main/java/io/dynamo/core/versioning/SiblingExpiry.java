package io.dynamo.core.versioning;

import java.util.List;

/**
 * Computes when each of the concurrent values of a key expires (ADR 0029). It reads no clock. There are two rules:
 *
 * <ol>
 *   <li><b>The later choice ends a value that it overrules.</b> That is a value whose write has only kept the expiry, or
 *       one that a call by key has missed when it created the key. A value that was written after the chosen time is
 *       exempt: it would never have been readable.
 *   <li><b>A value lives as long as a sibling that has extended the key's life in time.</b> A sibling from a later life
 *       of the key brings nothing back.
 * </ol>
 *
 * <p>So values that were ever readable together expire together, and <b>without a write, a key changes only to
 * absent</b>. Otherwise a sibling that records a delete or a removal could expire first, and uncover the old content.
 */
final class SiblingExpiry {
    private SiblingExpiry() {}

    /**
     * Returns the time at which each version expires; {@link Long#MAX_VALUE} for never, and 0 for a tombstone.
     *
     * @param writes those of the versions that readers see, one for each write
     */
    static long[] ends(List<Version> versions, List<Version> writes) {
        long[] own = new long[versions.size()];
        for (int i = 0; i < own.length; i++) {
            own[i] = versions.get(i).isTombstone() ? 0 : shortened(versions.get(i), writes);
        }
        long[] ends = own.clone();
        for (boolean isChanged = true; isChanged; ) {
            isChanged = false;
            for (int i = 0; i < ends.length; i++) {
                for (int other = 0; other < ends.length && own[i] != 0; other++) {
                    Version sibling = versions.get(other);
                    if (ends[other] > ends[i]
                            && extendsLife(sibling, versions.get(i), own[i])
                            && isIn(writes, sibling)) {
                        ends[i] = ends[other];
                        isChanged = true;
                    }
                }
            }
        }
        return ends;
    }

    private static boolean isIn(List<Version> writes, Version version) {
        return writes.stream().anyMatch(write -> write == version);
    }

    /** Applies the first rule. A choice counts even if its value has been dropped, or replaced by a later life. */
    private static long shortened(Version value, List<Version> writes) {
        Lifetime lifetime = value.lifetime();
        long end = value.ownEndMillis();
        for (Version other : writes) {
            Lifetime chosen = other.lifetime();
            if (endsMissed(chosen, lifetime) || (lifetime.isInherited() && !isOver(chosen, lifetime.previous()))) {
                end = Math.min(end, limit(value, other.expiresAtMillis(), chosen.rank()));
            }
            Lifetime.End previous = chosen.previous();
            // A writer that knew of that end has already taken it into account.
            if (lifetime.isInherited() && previous.rank() > lifetime.previous().rank()) {
                end = Math.min(end, limit(value, previous.millis(), previous.rank()));
            }
        }
        return end;
    }

    /** Returns whether a life began with a call by key that found no value, although an older life existed. */
    private static boolean hasMissed(Lifetime younger, Lifetime older) {
        return !younger.isCutShort() && older.beganMillis() < younger.beganMillis() && !older.equals(Lifetime.UNKNOWN);
    }

    /** A default lifetime that was taken after a delete has the rank of that delete, but does not end a blind put. */
    private static boolean endsMissed(Lifetime younger, Lifetime older) {
        return younger.isBinding()
                && hasMissed(younger, older)
                && (older.rank() >= 0 || younger.rank() >= younger.beganMillis());
    }

    /** Returns whether an expiry was merely kept in a life that has since ended, by the same choice or a later one. */
    private static boolean isOver(Lifetime kept, Lifetime.End end) {
        return kept.isInherited()
                && kept.beganMillis() < end.millis()
                && (kept.rank() <= end.rank() || !kept.isBinding());
    }

    private static long limit(Version value, long chosenMillis, long rank) {
        return rank > value.lifetime().rank() && writtenMillis(value) < chosenMillis ? chosenMillis : Long.MAX_VALUE;
    }

    /** Applies the second rule to a value that would otherwise expire at {@code endMillis}. */
    private static boolean extendsLife(Version sibling, Version value, long endMillis) {
        Lifetime longer = sibling.lifetime();
        Lifetime shorter = value.lifetime();
        if ((longer.isInherited() || hasMissed(shorter, longer)) && longer.rank() < shorter.rank()) {
            // The sibling is overruled, so it normally lives longer only if it was written after the value's end.
            return shorter.isBinding() && writtenMillis(sibling) < endMillis;
        }
        // If the sibling's life is the older one, the value's writer has cut it short or has never seen it. Only the
        // sibling's choice of its expiry can then have extended the value, unless its writer has made no choice either.
        long sinceMillis = longer.beganMillis() >= shorter.beganMillis() || shorter.isGuessed()
                ? longer.beganMillis()
                : Math.min(Math.abs(longer.rank()), writtenMillis(sibling));
        return sinceMillis < endMillis;
    }

    private static long writtenMillis(Version version) {
        return Math.max(
                HybridClock.millis(version.timestamp()), version.lifetime().beganMillis());
    }
}
