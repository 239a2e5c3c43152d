package io.dynamo.core.versioning;

import java.util.List;

/**
 * Computes when each of the concurrent values of a key expires (ADR 0029). It reads no clock. There are two rules:
 *
 * <ol>
 *   <li><b>An inherited expiry gives way to a later choice.</b> If one write shortens the lifetime while another keeps
 *       it, both values expire early. A value that was written after that earlier time is exempt: it would never have
 *       been readable.
 *   <li><b>A value lives as long as a sibling that has extended the key's life in time.</b> Siblings are parts of one
 *       value, so they normally expire together. A sibling from a later life of the key brings nothing back.
 * </ol>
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

    /** Applies the first rule. A choice counts even if its value has been dropped, or replaced by a later life. An expiry that was merely kept in an earlier life does not. */
    private static long shortened(Version value, List<Version> writes) {
        Lifetime lifetime = value.lifetime();
        long end = value.ownEndMillis();
        if (lifetime.isInherited()) {
            for (Version other : writes) {
                if (!other.lifetime().isInherited()
                        || other.lifetime().beganMillis() >= lifetime.previous().millis()) {
                    end = Math.min(
                            end,
                            limit(
                                    value,
                                    other.expiresAtMillis(),
                                    other.lifetime().rank()));
                }
                Lifetime.End previous = other.lifetime().previous();
                // A writer that knew of that end has already taken it into account.
                if (previous.rank() > lifetime.previous().rank()) {
                    end = Math.min(end, limit(value, previous.millis(), previous.rank()));
                }
            }
        }
        return end;
    }

    private static long limit(Version value, long chosenMillis, long rank) {
        return rank > value.lifetime().rank() && writtenMillis(value) < chosenMillis ? chosenMillis : Long.MAX_VALUE;
    }

    /** Applies the second rule to a value that would otherwise expire at {@code endMillis}. */
    private static boolean extendsLife(Version sibling, Version value, long endMillis) {
        Lifetime longer = sibling.lifetime();
        Lifetime shorter = value.lifetime();
        // A writer that has found no value does not depend on an older one, so its later choice holds for its own.
        boolean isUnseen = !shorter.isCutShort()
                && longer.beganMillis() < shorter.beganMillis()
                && !longer.equals(Lifetime.UNKNOWN);
        if ((longer.isInherited() || isUnseen) && longer.rank() < shorter.rank()) {
            return false;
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
