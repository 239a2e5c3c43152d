package io.dynamo.storage.rocksdb;

import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/**
 * Writes batches to RocksDB in groups, on a single thread. While one group is being synced to disk, new batches queue
 * up for the next one, so that many writers share each sync. Each batch has a completion, a callback that receives null
 * on success, or else the failure.
 *
 * <p>RocksDB gives each change in its write-ahead log a sequence number. The committer records the last synced one in
 * the {@link SequenceFile} before it runs the completions, and syncs that file once per second. If the log ends before
 * that number at the next open, synced writes have been lost, which is called a <em>rollback</em>.
 *
 * <p>After a failed commit the content of the log is unknown. The committer then refuses all writes until the engine is
 * opened again.
 */
final class Committer implements Runnable {

    private static final int GROUP_BATCHES_MAX = 1_024;
    private static final int CHANGE_OVERHEAD_BYTES = 64;
    private static final long SYNC_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Pending(
            WriteBatch batch, boolean sync, long bytes, Consumer<@Nullable StorageException> completion) {
        /** Returns whether this marks the end of the queue. A real batch, even if empty, has over 0 bytes. */
        boolean isStop() {
            return bytes == 0;
        }
    }

    private static final Pending STOP = new Pending(new WriteBatch(), /* sync= */ false, /* bytes= */ 0, failure -> {});

    private final Path path;
    private final RocksDbSettings settings;
    private final NativeDatabase database;
    private final SequenceFile sequenceFile;
    private final Reclaimer reclaimer;
    // Bounded by submit. Requests to sync or stop are accepted even if it is full.
    private final LinkedBlockingQueue<Pending> queue = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong groups = new AtomicLong();
    private final AtomicLong batches = new AtomicLong();
    private final Thread thread;
    private volatile @Nullable StorageException failure; // null until a commit fails
    private volatile boolean isSuspended;

    // Allocated in advance, because it is needed when the heap is full.
    private final StorageException outOfMemory = new StorageException("a commit failed, as the heap was full", null);

    // The last sequence number at open. RocksDB flushes the recovered log, so everything up to it is synced.
    private final long recoveredSequence;
    // True until the node has recorded a rollback. Meanwhile the sequence file is left as it is, so that the next open
    // detects the rollback again.
    private volatile boolean unacknowledgedRollback;
    private volatile long syncedSequence;

    // Used only by the committer's thread, or by the closing thread once the committer has stopped.
    private final List<Pending> group = new ArrayList<>(GROUP_BATCHES_MAX);
    private long lastSequence;
    // The values that this committer last wrote to the sequence file; 0 before its first write.
    private long recordedSynced;
    private long recordedLast;
    private long lastSyncNanos = System.nanoTime();

    /**
     * The end of the log when the engine was opened.
     *
     * @param recovered the last sequence number that RocksDB recovered
     * @param synced the last sequence number that was synced before, according to the sequence file
     */
    record LogEnd(long recovered, long synced) {}

    Committer(
            RocksDbSettings settings,
            NativeDatabase database,
            SequenceFile sequenceFile,
            Reclaimer reclaimer,
            LogEnd end) {
        this.reclaimer = reclaimer;
        this.settings = settings;
        this.path = settings.path();
        this.database = database;
        this.sequenceFile = sequenceFile;
        this.recoveredSequence = end.recovered();
        this.lastSequence = recoveredSequence;
        this.syncedSequence = Math.min(end.synced(), recoveredSequence);
        this.unacknowledgedRollback = end.synced() > recoveredSequence;
        thread = new Thread(null, this, "dynamo-rocksdb-committer " + path, 0, false);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /**
     * Queues a batch. If the queue is full or a commit has failed, refuses it through its completion. The caller has
     * entered the {@link NativeCallGuard}.
     */
    void submit(WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
        StorageException refusal = refusal();
        if (refusal == null) {
            long bytes = estimateBytes(batch);
            long before = queuedBytes.getAndAdd(bytes);
            // An empty queue accepts even a batch that is larger than the limit.
            boolean fits = before == 0 || before + bytes <= settings.queuedBytesMax();
            if (fits && queue.size() < settings.queuedBatchesMax()) {
                queue.add(new Pending(batch, durability == Durability.SYNC, bytes, completion));
                return;
            }
            queuedBytes.addAndGet(-bytes);
            refusal = StorageException.overload(
                    "too many writes are waiting for the disk at " + path + ": " + queue.size() + " batches with "
                            + before
                            + " bytes (advanced.storage.rocksdb.max-queued-batches = " + settings.queuedBatchesMax()
                            + ", max-queued-bytes = " + settings.queuedBytesMax()
                            + " bytes); nothing was written: retry later, or write more slowly");
        }
        completion.accept(refusal);
    }

    /**
     * Requests a sync of everything submitted so far, even if the queue is full. The caller has entered the
     * {@link NativeCallGuard}, and must leave it before waiting for the result: an earlier completion may close the
     * engine, and closing waits until all callers have left the guard.
     */
    CompletableFuture<@Nullable StorageException> requestSync() {
        CompletableFuture<@Nullable StorageException> outcome = new CompletableFuture<>();
        WriteBatch nothing = new WriteBatch();
        long bytes = estimateBytes(nothing);
        queuedBytes.addAndGet(bytes);
        queue.add(new Pending(nothing, /* sync= */ true, bytes, outcome::complete));
        return outcome;
    }

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /** Returns the last sequence number that is synced to disk. It survives a crash or a power failure. */
    long syncedSequence() {
        return Math.max(recoveredSequence, syncedSequence);
    }

    /** Lets the next commit overwrite the sequence file, so that the next open no longer reports the rollback. */
    void acknowledgeRollback() {
        unacknowledgedRollback = false;
    }

    /** Suspends or resumes writes. While a damaged database is being rebuilt, new and queued batches are refused. */
    void setSuspended(boolean suspended) {
        isSuspended = suspended;
    }

    boolean hasFailed() {
        return failure != null;
    }

    long groups() {
        return groups.get();
    }

    long batches() {
        return batches.get();
    }

    double queueFill() {
        return Math.max(
                (double) queuedBytes.get() / settings.queuedBytesMax(),
                (double) queue.size() / settings.queuedBatchesMax());
    }

    long queuedBytes() {
        return queuedBytes.get();
    }

    /** Commits the queued batches and ends the thread. No batch may be submitted afterwards. */
    void stop() {
        if (isCurrentThread()) {
            // Called from a completion, so the thread cannot be joined. Commit the rest here; run() then ends at STOP.
            while (fillGroup(queue.poll())) {
                commitGroup();
            }
            queue.add(STOP);
            return;
        }
        queue.add(STOP);
        Uninterruptibles.await(thread::join);
    }

    /** Syncs the log and then the sequence file to disk. Called after {@link #stop}. */
    void syncAll() throws RocksDBException, IOException {
        if (failure == null) {
            database.db().syncWal();
            syncedSequence = lastSequence;
            writeSequenceFile();
            sequenceFile.sync();
        }
    }

    private void writeSequenceFile() throws IOException {
        if (!unacknowledgedRollback) {
            sequenceFile.write(syncedSequence, lastSequence);
            recordedSynced = syncedSequence;
            recordedLast = lastSequence;
        }
    }

    @Override
    public void run() {
        while (true) {
            try {
                @Nullable Pending first = awaitBatch();
                if (first != null && first.isStop()) {
                    return;
                }
                if (fillGroup(first)) {
                    commitGroup();
                }
                syncSequenceFileIfDue();
            } catch (RuntimeException | Error e) {
                // Most likely the heap is full. The thread must keep running, as every writer waits for its answer.
                failure = failure == null ? outOfMemory : failure;
            }
        }
    }

    private @Nullable Pending awaitBatch() {
        try {
            return queue.poll(SYNC_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // The engine never interrupts this thread. If a completion did, the thread must keep running.
            return null;
        }
    }

    /**
     * Fills the group from the queue, and returns whether it has any batch. A group has no byte limit besides that of
     * the queue, because smaller groups would reduce the throughput of a disk with slow syncs.
     */
    private boolean fillGroup(@Nullable Pending first) {
        @Nullable Pending next = first;
        while (next != null) {
            group.add(next);
            boolean full = group.size() >= GROUP_BATCHES_MAX;
            Pending peeked = queue.peek();
            next = full || peeked == null || peeked.isStop() ? null : queue.poll();
        }
        return !group.isEmpty();
    }

    private void commitGroup() {
        List<Pending> current = new ArrayList<>(group);
        group.clear();
        @Nullable StorageException outcome = refusal();
        if (outcome == null) {
            try {
                commit(current);
            } catch (RocksDBException | IOException | RuntimeException | Error e) {
                outcome = database.recordFailure(
                        "commit of " + current.size() + " batches (they may or may not have been written)", e);
                failure = outcome;
            }
        }
        for (Pending pending : current) {
            queuedBytes.addAndGet(-pending.bytes());
            complete(pending, outcome);
        }
    }

    private void commit(List<Pending> current) throws RocksDBException, IOException {
        boolean sync = false;
        try (org.rocksdb.WriteBatch merged = new org.rocksdb.WriteBatch()) {
            for (Pending pending : current) {
                sync |= pending.sync();
                for (WriteBatch.Change change : pending.batch().changes()) {
                    add(merged, change);
                }
            }
            if (merged.count() > 0) {
                database.db().write(sync ? database.syncedWriteOptions : database.bufferedWriteOptions, merged);
                // Checked after the write, which throws if the background work has failed for any other reason.
                if (database.hasStoppedWaitingForSpace()) {
                    failure = new StorageException("a compaction failed in " + path + RocksDbErrors.DISK_FULL, null);
                }
            } else if (sync) {
                database.db().syncWal();
            }
        }
        groups.incrementAndGet();
        batches.addAndGet(current.size());
        lastSequence = database.db().getLatestSequenceNumber();
        // A synced write also syncs everything before it.
        syncedSequence = sync ? lastSequence : syncedSequence;
        // Written before the completions run, so that the next open can detect the loss of any synced write. The first
        // commit is recorded even if it is not synced, to show that the database is no longer new.
        if (syncedSequence != recordedSynced || recordedLast == 0) {
            writeSequenceFile();
        }
    }

    private void add(org.rocksdb.WriteBatch merged, WriteBatch.Change change) throws RocksDBException {
        ColumnFamilyHandle handle = database.handle(change.space());
        byte[] value = change.value();
        byte[] end = change.end();
        // A change with a value is a put. Without one, it deletes a key, or a range if it has an end.
        if (value != null) {
            merged.put(handle, change.key(), value);
        } else if (end == null) {
            merged.delete(handle, change.key());
        } else if (Arrays.compareUnsigned(change.key(), end) < 0) {
            // A reversed range is skipped, because RocksDB would fail the whole group for it.
            merged.deleteRange(handle, change.key(), end);
            reclaimer.recordRangeDeletion(change.space(), change.key(), end);
        }
    }

    private void complete(Pending pending, @Nullable StorageException outcome) {
        try {
            pending.completion().accept(outcome);
        } catch (RuntimeException | Error e) {
            // The other writers still need their answers, so report the failure without letting anything propagate.
            try {
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            } catch (RuntimeException | Error handlerFailure) {
                e.addSuppressed(handlerFailure);
            }
        }
    }

    private void syncSequenceFileIfDue() {
        long now = System.nanoTime();
        if (now - lastSyncNanos < SYNC_INTERVAL_NANOS || failure != null) {
            return;
        }
        lastSyncNanos = now;
        try {
            // Unsynced commits are normally not recorded at once, so record the last of them now.
            if (lastSequence != recordedLast) {
                writeSequenceFile();
            }
            sequenceFile.sync();
        } catch (IOException e) {
            failure = RocksDbErrors.failed("sync of the sequence file", path, e);
        }
    }

    /** Returns why writes are currently refused, or null if they are accepted. */
    private @Nullable StorageException refusal() {
        if (isSuspended) {
            return new StorageException("the engine at " + path + " is being rebuilt; nothing was written", null);
        }
        StorageException first = failure;
        return first == null
                ? null
                : new StorageException(
                        "the engine at " + path
                                + " accepts no writes after a failed write (nothing was"
                                + " written): open the engine again; cause: "
                                + first.getMessage(),
                        first);
    }

    private static long estimateBytes(WriteBatch batch) {
        long bytes = CHANGE_OVERHEAD_BYTES;
        for (WriteBatch.Change change : batch.changes()) {
            byte[] value = change.value();
            byte[] end = change.end();
            bytes += change.key().length + CHANGE_OVERHEAD_BYTES;
            bytes += value == null ? 0 : value.length;
            bytes += end == null ? 0 : end.length;
        }
        return bytes;
    }
}
