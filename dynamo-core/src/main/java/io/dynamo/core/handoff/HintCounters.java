package io.dynamo.core.handoff;

import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.Hint;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the hints of one lane. A new hint counts as soon as it is staged. The space of a deleted hint becomes free
 * only when the deletion is durable, so the disk never exceeds {@code hints.bytes}.
 *
 * <p>Thread: the lane; any thread may read the counts.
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
    private Runnable onFirst = () -> {};
    private Runnable onDoubt = () -> {};

    /** A change that is not durable yet, and the bytes that it frees. */
    private record Change(StoredKey key, StoredRecord before, StoredRecord after, long bytesFreed) {}

    /** Counts the hints for one node. Written by the lane only. */
    private static final class Target {
        private volatile HintQuota.Waiting waiting = new HintQuota.Waiting(0, 0);
        // The age of the oldest hint that the current scan has seen. Older ones have been delivered.
        private long metMillis;

        void add(int more, long sinceMillis) {
            HintQuota.Waiting before = waiting;
            long total = before.count() + more;
            long oldest = before.oldestMillis();
            if (total == 0) {
                oldest = 0;
            } else if (more > 0) {
                oldest = earlier(oldest, sinceMillis);
                metMillis = earlier(metMillis, sinceMillis);
            }
            waiting = new HintQuota.Waiting(total, oldest);
        }

        static long earlier(long oldest, long sinceMillis) {
            return oldest == 0 ? sinceMillis : Math.min(oldest, sinceMillis);
        }
    }

    /**
     * Starts at zero.
     *
     * @param recount has counted some of the hints from before the start
     * @param reader reads the stored hint of a key after a failed commit
     */
    HintCounters(HintQuota quota, HintRecount recount, Reader reader) {
        this.quota = quota;
        this.recount = recount;
        this.reader = reader;
        quota.add(this);
    }

    /** Sets a task that runs when the first hint is stored after there was none. */
    void whenNotEmpty(Runnable task) {
        onFirst = task;
    }

    /**
     * Sets a task that runs when the counts become uncertain. Counts that are too low would leave hints undelivered.
     */
    void whenInDoubt(Runnable task) {
        onDoubt = task;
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
        targets.forEach((id, target) -> byTarget.merge(id, target.waiting, HintQuota.Waiting::and));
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
    int partitionFrom(int partition) {
        Integer found = partitions.ceilingKey(partition);
        return found == null ? -1 : found;
    }

    /**
     * Counts a change that is about to be staged.
     *
     * @throws NoRoomException if there is no room for it
     */
    void change(StoredKey key, StoredRecord before, StoredRecord after, CommitBatch batch) {
        boolean isCounted = recount.hasCounted(key);
        long more = size(key, after) - (isCounted ? size(key, before) : 0);
        if (size(key, after) <= size(key, before)) {
            // A change that makes a hint smaller is never rejected.
            quota.add(Math.max(0, more));
        } else if (!quota.reserve(more)) {
            throw new NoRoomException(
                    "no room for another hint: the limit hints.bytes = " + quota.bytesMax() + " bytes is reached");
        }
        recount.counted(key);
        bytes += more;
        count(key, isCounted ? before.hint() : Hint.NONE, after.hint());
        Change change = new Change(key, before, after, Math.max(0, -more));
        staged.put(key, change);
        batch.follow(hasFailed -> ended(change, hasFailed));
    }

    /** Counts a hint that was on disk when the node started. */
    void found(StoredKey key, StoredRecord record) {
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
            recount.counted(key);
            found(key, change.after());
        });
    }

    /** Frees the space of a deleted hint, and corrects the counts if the commit has failed. */
    private void ended(Change change, boolean hasFailed) {
        quota.add(-change.bytesFreed());
        StoredKey key = change.key();
        if (staged.get(key) != change) {
            return;
        }
        staged.remove(key);
        if (hasFailed) {
            StoredRecord read = reader.read(key);
            // If the disk cannot be read, assume that the hint exists, so that scans look for it.
            StoredRecord real = read != null ? read : change.after().hint().isNone() ? change.before() : change.after();
            quota.add(size(key, real) - size(key, change.after()));
            bytes += size(key, real) - size(key, change.after());
            count(key, change.after().hint(), real.hint());
            if (read == null) {
                onDoubt.run();
            }
        }
    }

    /** Reads the hint of a key from the storage engine; returns null if it cannot be read. */
    @FunctionalInterface
    interface Reader {
        @Nullable
        StoredRecord read(StoredKey key);
    }

    /** Starts a scan of all hints. */
    void roundBegins() {
        targets.values().forEach(target -> target.metMillis = 0);
        // The scan may pass these before they are on disk.
        staged.values().forEach(change -> met(change.after()));
    }

    /** Records the age of a hint that the scan has seen. */
    void met(StoredRecord record) {
        for (String id : record.hint().targets()) {
            Target target = targets.get(id);
            if (target != null) {
                target.metMillis =
                        Target.earlier(target.metMillis, record.hint().sinceMillis());
            }
        }
    }

    /** Ends a scan: the oldest hint it has seen is now the oldest of all. */
    void roundEnds() {
        for (Target target : targets.values()) {
            long waiting = target.waiting.count();
            long oldest = target.metMillis == 0 ? target.waiting.oldestMillis() : target.metMillis;
            target.waiting = new HintQuota.Waiting(waiting, waiting == 0 ? 0 : oldest);
        }
    }

    private void count(StoredKey key, Hint before, Hint after) {
        before.targets().forEach(target -> target(target).add(-1, 0));
        after.targets().forEach(target -> target(target).add(1, after.sinceMillis()));
        int more = (after.isNone() ? 0 : 1) - (before.isNone() ? 0 : 1);
        if (more == 0) {
            return;
        }
        int here = partitions.getOrDefault(key.partition(), 0) + more;
        if (here == 0) {
            partitions.remove(key.partition());
        } else {
            partitions.put(key.partition(), here);
        }
        boolean isFirst = count == 0;
        long total = count + more;
        count = total;
        if (isFirst) {
            onFirst.run();
        }
    }

    private Target target(String id) {
        return targets.computeIfAbsent(id, ignored -> new Target());
    }

    static long size(StoredKey key, StoredRecord record) {
        return record.hint().isNone() ? 0 : key.bytes().length + (long) HintCodec.size(record);
    }
}
