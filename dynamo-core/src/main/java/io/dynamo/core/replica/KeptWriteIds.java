package io.dynamo.core.replica;

import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the expired write ids that stay stored during an outage (ADR 0004). A retry may wait on the other side of the
 * outage, and only the id of its first attempt shows that it is no new write.
 *
 * <p>Ids expire in <em>periods</em> of {@code write-id.retention}. All periods stay while they contain at most
 * {@link #IDS_MAX} ids. Beyond that, only the periods around the first and the latest change of connectivity stay,
 * because the writes in flight at such a change are the ones that get retried. Not thread-safe.
 */
final class KeptWriteIds {
    static final int IDS_MAX = 1 << 14;

    /** Ids expire after two periods, so those in flight at a change are in one of the next three to expire. */
    private static final int PERIODS_PER_CHANGE = 3;

    /** The ids from {@code first} to {@code last}, both included, in milliseconds since 1970. */
    record Period(long first, long last, long ids, boolean isAtChange) {}

    private final List<Period> periods = new ArrayList<>();
    private long ids;
    private long endMillis;
    private int periodsAtChange;

    /**
     * Keeps the next period, and returns the periods that must be deleted to stay within the limit.
     *
     * @param before the time at which the period ends, exclusive
     * @param added the number of ids that were stored since the last period expired
     */
    List<Period> keep(long before, long added, boolean hasConnectivityChanged) {
        periodsAtChange = hasConnectivityChanged ? PERIODS_PER_CHANGE : Math.max(0, periodsAtChange - 1);
        // An empty period counts as one id, which bounds the list.
        periods.add(new Period(endMillis, before - 1, added + 1, periodsAtChange > 0));
        ids += added + 1;
        endMillis = Math.max(endMillis, before);

        List<Period> dropped = new ArrayList<>(0);
        for (int index = nextToDrop(); index >= 0; index = nextToDrop()) {
            Period period = periods.remove(index);
            ids -= period.ids();
            dropped.add(period);
        }
        return dropped;
    }

    /** Returns the index of a period; -1 if all may stay. */
    private int nextToDrop() {
        if (ids <= IDS_MAX) {
            return -1;
        }
        for (int index = 0; index < periods.size(); index++) {
            if (!periods.get(index).isAtChange()) {
                return index;
            }
        }
        return periods.size() > 2 * PERIODS_PER_CHANGE ? PERIODS_PER_CHANGE : -1;
    }

    /** Ends the outage. The caller deletes all expired ids. */
    void clear() {
        periods.clear();
        ids = 0;
        endMillis = 0;
        periodsAtChange = 0;
    }
}
