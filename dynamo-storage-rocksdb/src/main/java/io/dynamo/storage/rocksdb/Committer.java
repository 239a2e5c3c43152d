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
 * up for the next one, so that many writers share each sync.
 *
 * <p>After a failed commit the content of the log is unknown. The committer then refuses all writes until the engine is
 * opened again.
 */
final class Committer implements Runnable {

    private static final int GROUP_BATCHES_MAX = 1_024;
    private static final int CHANGE_OVERHEAD_BYTES = 64;
    private static final long SYNC_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Pending(
            WriteBatch batch, boolean sync, long bytes, Consumer<@Nullable StorageException> completion) {
        /** Returns whether this marks the end of the queue. A real batch always has a size. */
        boolean isStop() {
            return bytes == 0;
        }
    }

    private static final Pending STOP = new Pending(new WriteBatch(), false, 0, failure -> {});

    private final Path path;
    private final RocksDbSettings settings;
    private final NativeDatabase database;
    private final SequenceFile sequences;
    private final Reclaimer reclaimer;
    // Bounded by submit. Requests to sync or stop are accepted even if it is full.
    private final LinkedBlockingQueue<Pending> queue = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong groups = new AtomicLong();
    private final AtomicLong batches = new AtomicLong();
    private final Thread thread;
    private volatile @Nullable StorageException failure;
    private volatile boolean isSuspended;

    // Created beforehand, because there is no memory for it when it is needed.
    private final StorageException outOfMemory = new StorageException("a commit failed, as the heap was full", null);

    // RocksDB wrote the recovered log to new files when it opened, so everything up to here is synced.
    private final long recovered;
    // Until the rollback is acknowledged, the sequence file is not overwritten, so that the next open finds it again.
    private volatile boolean unacknowledgedRollback;
    private volatile long synced;

    // Used only by the committer's thread, or by the closing thread after that has ended.
    private final List<Pending> group = new ArrayList<>(GROUP_BATCHES_MAX);
    private long last;
    // What this committer has written to the sequence file.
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
            SequenceFile sequences,
            Reclaimer reclaimer,
            LogEnd end) {
        this.reclaimer = reclaimer;
        this.settings = settings;
        this.path = settings.path();
        this.database = database;
        this.sequences = sequences;
        this.recovered = end.recovered();
        this.last = recovered;
        this.synced = Math.min(end.synced(), recovered);
        this.unacknowledgedRollback = end.synced() > recovered;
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
            long bytes = size(batch);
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
     * {@link NativeCallGuard}, and must leave it before waiting for the result. Otherwise a completion that closes the
     * engine would deadlock.
     */
    CompletableFuture<@Nullable StorageException> requestSync() {
        CompletableFuture<@Nullable StorageException> outcome = new CompletableFuture<>();
        WriteBatch nothing = new WriteBatch();
        long bytes = size(nothing);
        queuedBytes.addAndGet(bytes);
        queue.add(new Pending(nothing, true, bytes, outcome::complete));
        return outcome;
    }

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /** Returns the last sequence number that is synced to disk. Every later open finds at least this one. */
    long synced() {
        return Math.max(recovered, synced);
    }

    /** Lets the next commit overwrite the sequence file, so that the next open no longer reports the rollback. */
    void acknowledgeRollback() {
        unacknowledgedRollback = false;
    }

    /** Sets whether batches are refused for a rebuild, including those in the queue. */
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
            // A completion closes the engine: commit the rest here. The loop then finds the stop mark and ends.
            while (collect(queue.poll())) {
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
            synced = last;
            writeSequences();
            sequences.sync();
        }
    }

    private void writeSequences() throws IOException {
        if (!unacknowledgedRollback) {
            sequences.write(synced, last);
            recordedSynced = synced;
            recordedLast = last;
        }
    }

    @Override
    public void run() {
        while (true) {
            try {
                @Nullable Pending first = await();
                if (first != null && first.isStop()) {
                    return;
                }
                if (collect(first)) {
                    commitGroup();
                }
                syncSequencesWhenDue();
            } catch (RuntimeException | Error e) {
                // Most likely the heap is full. The thread must keep running, as every writer waits for its answer.
                failure = failure == null ? outOfMemory : failure;
            }
        }
    }

    private @Nullable Pending await() {
        try {
            return queue.poll(SYNC_EVERY_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // The engine never interrupts this thread. If a completion did, the thread must keep running.
            return null;
        }
    }

    /**
     * Fills the group from the queue, and returns whether it has any batch. Only the queue limits its bytes: a smaller
     * group would cap the throughput of a disk whose syncs are slow.
     */
    private boolean collect(@Nullable Pending first) {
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
                outcome = database.failed(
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
                database.db().write(sync ? database.synced : database.buffered, merged);
            } else if (sync) {
                database.db().syncWal();
            }
        }
        groups.incrementAndGet();
        batches.addAndGet(current.size());
        last = database.db().getLatestSequenceNumber();
        // A synced write also syncs everything before it.
        synced = sync ? last : synced;
        // Before the completions, so that the next open knows of every synced write, and that the database was in use.
        if (synced != recordedSynced || recordedLast == 0) {
            writeSequences();
        }
    }

    private void add(org.rocksdb.WriteBatch merged, WriteBatch.Change change) throws RocksDBException {
        ColumnFamilyHandle handle = database.handle(change.space());
        byte[] value = change.value();
        byte[] end = change.end();
        if (value != null) {
            merged.put(handle, change.key(), value);
        } else if (end == null) {
            merged.delete(handle, change.key());
        } else if (Arrays.compareUnsigned(change.key(), end) < 0) {
            // RocksDB would fail the whole group because of a reversed range.
            merged.deleteRange(handle, change.key(), end);
            reclaimer.deleting(change.space(), change.key(), end);
        }
    }

    private void complete(Pending pending, @Nullable StorageException outcome) {
        try {
            pending.completion().accept(outcome);
        } catch (RuntimeException | Error e) {
            // One completion failed. The other writers still need their answers, even if the report fails too.
            try {
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            } catch (RuntimeException | Error again) {
                e.addSuppressed(again);
            }
        }
    }

    private void syncSequencesWhenDue() {
        long now = System.nanoTime();
        if (now - lastSyncNanos < SYNC_EVERY_NANOS || failure != null) {
            return;
        }
        lastSyncNanos = now;
        try {
            // Brings the older slot up to date too, which counts if the newer one is damaged.
            if (last != recordedLast) {
                writeSequences();
            }
            sequences.sync();
        } catch (IOException e) {
            failure = RocksDbErrors.failed("sync of the sequence file", path, e);
        }
    }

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

    private static long size(WriteBatch batch) {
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
