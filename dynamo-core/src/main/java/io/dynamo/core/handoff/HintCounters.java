package io.dynamo.core.handoff;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.Hint;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the hints of one {@link Lane}, by partition and by {@linkplain Handoff target}. It also charges their size to
 * the node's {@link HintQuota}. A new hint counts as soon as it is {@linkplain Replica staged}. The space of a deleted
 * hint becomes free only when the deletion is durable, so the hints on disk never exceed the setting
 * {@code hints.bytes}.
 *
 * <p>It also tracks the time of each target's oldest hint, with 0 for none. Deleting a hint does not advance that time,
 * because the next oldest is unknown; each complete delivery scan corrects it.
 *
 * <p>After a start, {@link HintRecount} gradually adds the hints on disk. Confined to the lane, but any thread may read
 * the counts.
 */
final class HintCounters {

    private final HintQuota quota;
    private final HintRecount recount;
    private final Reader reader;
    private final Map<String, Target> targets = new ConcurrentSkipListMap<>();
    // Number of hints by partition: scans skip the other partitions.
    private final NavigableMap<Integer, Integer> partitions = new TreeMap<>();
    private final Map<StoredKey, Change> staged = new LinkedHashMap<>();
    private volatile long count;
    // The size of the counted hints.
    private long bytes;
    private Runnable onFirstHint = () -> {};
    private Runnable onUncertain = () -> {};

    /** A change that is not durable yet, and the bytes that it frees. */
    private record Change(StoredKey key, StoredRecord before, StoredRecord after, long bytesFreed) {}

    /** The number of hints for one node, and the time of the oldest. Written by the lane only. */
    private static final class Target {
        private volatile HintQuota.Waiting waiting = new HintQuota.Waiting(0, 0);
        // When the oldest hint that the current scan has seen was stored; 0 if it has seen none.
        private long oldestScannedMillis;

        void add(int delta, long sinceMillis) {
            HintQuota.Waiting before = waiting;
            long total = before.count() + delta;
            long oldest = before.oldestMillis();
            if (total == 0) {
                oldest = 0;
            } else if (delta > 0) {
                oldest = earlier(oldest, sinceMillis);
                oldestScannedMillis = earlier(oldestScannedMillis, sinceMillis);
            }
            waiting = new HintQuota.Waiting(total, oldest);
        }

        static long earlier(long oldest, long sinceMillis) {
            return oldest == 0 ? sinceMillis : Math.min(oldest, sinceMillis);
        }
    }

    /** Creates counters that start at zero. The reader finds out what is on disk after a failed commit. */
    HintCounters(HintQuota quota, HintRecount recount, Reader reader) {
        this.quota = quota;
        this.recount = recount;
        this.reader = reader;
        quota.add(this);
    }

    /** Sets a task that runs when the first hint is stored after there was none. */
    void whenNotEmpty(Runnable task) {
        onFirstHint = task;
    }

    /** Sets a task that runs when a commit has failed and the disk cannot be read, so the counts may be wrong. */
    void whenCountsUncertain(Runnable task) {
        onUncertain = task;
    }

    long count() {
        return count;
    }

    /** Returns whether there are hints, or may be some that are not counted yet. */
    boolean mayHaveAny() {
        return !recount.isDone() || count > 0;
    }

    /** Returns whether all stored hints are counted. */
    boolean isComplete() {
        return recount.isDone();
    }

    void addTo(Map<String, HintQuota.Waiting> byTarget) {
        targets.forEach((id, target) -> byTarget.merge(id, target.waiting, HintQuota.Waiting::plus));
    }

    Iterable<String> targets() {
        return targets.keySet();
    }

    HintQuota.Waiting waitingFor(String target) {
        Target known = targets.get(target);
        return known == null ? new HintQuota.Waiting(0, 0) : known.waiting;
    }

    /** Returns when the oldest hint was stored; 0 if there is none. */
    long oldestMillis() {
        long oldest = 0;
        for (Target target : targets.values()) {
            long since = target.waiting.oldestMillis();
            oldest = since == 0 ? oldest : Target.earlier(oldest, since);
        }
        return oldest;
    }

    /** Returns the first partition with hints, starting at this one; -1 if there is none. */
    int nextPartitionWithHints(int partition) {
        Integer found = partitions.ceilingKey(partition);
        return found == null ? -1 : found;
    }

    /**
     * Counts a change that is about to be staged.
     *
     * @throws NoRoomException if there is no room for it
     */
    void recordChange(StoredKey key, StoredRecord before, StoredRecord after, CommitBatch batch) {
        boolean isCounted = recount.hasCounted(key);
        long delta = size(key, after) - (isCounted ? size(key, before) : 0);
        if (size(key, after) <= size(key, before)) {
            // A hint that does not grow is never rejected. Its delta is positive only if it was not counted before.
            quota.add(Math.max(0, delta));
        } else if (!quota.reserve(delta)) {
            throw new NoRoomException(
                    "no room for another hint: the limit hints.bytes = " + quota.bytesMax() + " bytes is reached");
        }
        recount.markCounted(key);
        bytes += delta;
        count(key, isCounted ? before.hint() : Hint.NONE, after.hint());
        Change change = new Change(key, before, after, Math.max(0, -delta));
        staged.put(key, change);
        batch.addFollower(hasFailed -> onCommitEnded(change, hasFailed));
    }

    /** Counts a hint that was on disk when the node started. */
    void countExisting(StoredKey key, StoredRecord record) {
        quota.add(size(key, record));
        bytes += size(key, record);
        count(key, Hint.NONE, record.hint());
    }

    /** Forgets all hints but the staged ones, and restarts the recount. */
    void reset() {
        recount.restart(partitions.keySet());
        quota.add(-bytes);
        bytes = 0;
        count = 0;
        targets.clear();
        partitions.clear();
        staged.forEach((key, change) -> {
            recount.markCounted(key);
            countExisting(key, change.after());
        });
    }

    /** Frees the space of a deleted hint, and corrects the counts if the commit has failed. */
    private void onCommitEnded(Change change, boolean hasFailed) {
        quota.add(-change.bytesFreed());
        StoredKey key = change.key();
        if (staged.get(key) != change) { // A later change of the key is staged, and its commit decides.
            return;
        }
        staged.remove(key);
        if (hasFailed) {
            StoredRecord read = reader.read(key);
            // If the disk cannot be read, assume whichever state has a hint, so that scans look for it.
            StoredRecord onDisk =
                    read != null ? read : change.after().hint().isNone() ? change.before() : change.after();
            quota.add(size(key, onDisk) - size(key, change.after()));
            bytes += size(key, onDisk) - size(key, change.after());
            count(key, change.after().hint(), onDisk.hint());
            if (read == null) {
                onUncertain.run();
            }
        }
    }

    /** Reads the hint of a key from the storage engine; returns null if it cannot be read. */
    @FunctionalInterface
    interface Reader {
        @Nullable
        StoredRecord read(StoredKey key);
    }

    /** Begins to recompute the time of the oldest hints, as a delivery scan starts. */
    void onScanStarted() {
        targets.values().forEach(target -> target.oldestScannedMillis = 0);
        // The scan may miss staged hints, because they are not on disk yet.
        staged.values().forEach(change -> recordScanned(change.after()));
    }

    /** Records the age of a hint that the scan has seen. */
    void recordScanned(StoredRecord record) {
        for (String id : record.hint().targets()) {
            Target target = targets.get(id);
            if (target != null) {
                target.oldestScannedMillis =
                        Target.earlier(target.oldestScannedMillis, record.hint().sinceMillis());
            }
        }
    }

    /** Ends a scan: the oldest hint it has seen is now the oldest of all. */
    void onScanEnded() {
        for (Target target : targets.values()) {
            long hints = target.waiting.count();
            long oldest = target.oldestScannedMillis == 0 ? target.waiting.oldestMillis() : target.oldestScannedMillis;
            target.waiting = new HintQuota.Waiting(hints, hints == 0 ? 0 : oldest);
        }
    }

    private void count(StoredKey key, Hint before, Hint after) {
        before.targets().forEach(target -> target(target).add(-1, /* sinceMillis= */ 0));
        after.targets().forEach(target -> target(target).add(1, after.sinceMillis()));
        int delta = (after.isNone() ? 0 : 1) - (before.isNone() ? 0 : 1);
        if (delta == 0) {
            return;
        }
        int inPartition = partitions.getOrDefault(key.partition(), 0) + delta;
        if (inPartition == 0) {
            partitions.remove(key.partition());
        } else {
            partitions.put(key.partition(), inPartition);
        }
        boolean isFirst = count == 0;
        long total = count + delta;
        count = total;
        if (isFirst) {
            onFirstHint.run();
        }
    }

    private Target target(String id) {
        return targets.computeIfAbsent(id, ignored -> new Target());
    }

    static long size(StoredKey key, StoredRecord record) {
        return record.hint().isNone() ? 0 : key.bytes().length + (long) HintCodec.size(record);
    }
}
