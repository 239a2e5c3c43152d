package io.dynamo.testkit.internal;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a node, which survives restarts. It can be slow or full, hang, and fail to read or write.
 *
 * <p>It keeps two images (copies of its content). A batch of changes is first queued ({@link #enqueue}). After a delay
 * it is written ({@link #write}) to the {@code visible} image, which serves reads. A sync applies it and all earlier
 * batches to the {@code durable} image. A crash keeps the durable image and a random prefix of the unsynced batches.
 *
 * <p>The disk can also lose synced data, in two ways. The storage engine cannot detect a restored <em>snapshot</em>
 * ({@link #restoreDisk}). It does detect a <em>rollback</em> ({@link #rollBack}), because it knows how many commits
 * (synced batches) are missing. A rollback is <em>accepted</em> once the node has recorded it, and is no longer
 * reported from then on.
 */
public final class VirtualDisk {

    private static final int SLOW_FACTOR = 100;

    /** The maximum number of queued writes. It is low by default, so that simulations exercise their rejection. */
    int queueCapacity = 12;
    // Whether the disk stands for the memory engine, and so is erased at each start.
    boolean isInMemory;

    private final SeededRandom random;
    private DiskImage durable = new DiskImage();
    private DiskImage visible = new DiskImage();
    // The durable image from before a rollback; null if there was none, or if the rollback has been accepted.
    private @Nullable DiskImage beforeRollback;
    private final List<WriteBatch> unsynced = new ArrayList<>();
    private @Nullable DiskImage rollbackPoint;
    private @Nullable DiskImage snapshot;
    private long busyUntilNanos;
    private SimulationProfile.Disk profile;
    private int slowness = 1;
    private boolean isFull;
    private boolean isHung;
    private boolean isUnreadable;
    // The completions of the batches that wait until the disk no longer hangs, in their order.
    private final Deque<Runnable> heldCompletions = new ArrayDeque<>();
    private Consumer<WriteBatch> tap = batch -> {};
    private Consumer<WriteBatch> failureTap = batch -> {};
    private Consumer<WriteBatch> rejectionTap = batch -> {};

    public VirtualDisk(VirtualScheduler scheduler, String node, SimulationProfile.Disk profile) {
        this.random = scheduler.random("disk/" + node);
        this.profile = profile;
    }

    /** Observes every batch when it is queued. */
    public void tap(Consumer<WriteBatch> newTap) {
        tap = newTap;
    }

    /** Observes every batch that fails after it was queued. */
    void tapFailures(Consumer<WriteBatch> newTap) {
        failureTap = newTap;
    }

    /** Observes every batch that is rejected because the queue is full. */
    void tapRejections(Consumer<WriteBatch> newTap) {
        rejectionTap = newTap;
    }

    /** Rejects a batch for which the queue has no room, and returns the failure. */
    public StorageException reject(WriteBatch batch) {
        rejectionTap.accept(batch);
        return StorageException.overload("too many writes wait for a virtual disk");
    }

    public void setProfile(SimulationProfile.Disk other) {
        profile = other;
    }

    /** Multiplies the time for each batch; 1 is normal. */
    public void setDelayFactor(int factor) {
        slowness = factor;
    }

    /** Sets whether the disk is full; then every batch fails. */
    public void setFull(boolean full) {
        isFull = full;
    }

    /** Sets whether every read and scan fails with an I/O error. The data stays intact, and writes continue. */
    public void setUnreadable(boolean unreadable) {
        isUnreadable = unreadable;
    }

    void checkReadable() {
        if (isUnreadable) {
            throw new StorageException("a virtual disk reports an input/output error", null);
        }
    }

    public boolean isHung() {
        return isHung;
    }

    /** Sets whether the disk hangs; then it completes no batch. Reads continue, as they do from a cache. */
    public void setHung(boolean hung) {
        isHung = hung;
        while (!isHung && !heldCompletions.isEmpty()) {
            heldCompletions.remove().run();
        }
    }

    /** Runs the completion of a batch now, or when the disk no longer hangs. */
    void whenResponsive(Runnable completion) {
        heldCompletions.add(completion);
        setHung(isHung); // runs the held completions, unless the disk hangs
    }

    /** Queues a batch; returns the time at which it is written. Batches are written in order. */
    public long enqueue(WriteBatch batch, long nowNanos) {
        long delay =
                random.between(profile.delayMin().toNanos(), profile.delayMax().toNanos());
        if (random.happens(profile.slow())) {
            delay *= 1 + random.below(SLOW_FACTOR);
        }
        tap.accept(visible.expandRangeDeletes(batch));
        unsynced.add(batch);
        busyUntilNanos = Math.max(busyUntilNanos, nowNanos + delay * slowness);
        return busyUntilNanos;
    }

    /** Returns the time at which all queued batches are written. */
    long busyUntilNanos() {
        return busyUntilNanos;
    }

    /** Writes a queued batch; returns the failure, if any. A failed batch may still be on the disk after a crash. */
    public @Nullable StorageException write(WriteBatch batch, boolean sync) {
        if (isFull) {
            unsynced.remove(batch);
            failureTap.accept(batch);
            return new StorageException("a virtual disk is full", null);
        }
        if (random.happens(profile.failedWrites())) {
            if (random.happens(0.5)) {
                unsynced.remove(batch);
            }
            failureTap.accept(batch);
            return new StorageException("a virtual disk failed to write, as its profile says", null);
        }
        visible.apply(batch);
        if (sync) {
            sync(batch);
        }
        return null;
    }

    private void sync(WriteBatch last) {
        int count = unsynced.indexOf(last) + 1;
        List<WriteBatch> upToLast = unsynced.subList(0, count);
        upToLast.forEach(durable::apply);
        upToLast.clear();
    }

    public void syncAll() {
        unsynced.forEach(durable::apply);
        unsynced.clear();
    }

    /** Writes and syncs the queued batches, as an engine does when it is closed. */
    void close() {
        syncAll();
        visible = durable.copy();
    }

    public byte @Nullable [] read(KeySpace space, byte[] key) {
        if (random.happens(profile.failedReads())) {
            throw new StorageException("a virtual disk failed to read, as its profile says", null);
        }
        byte[] value = visible.get(space, key);
        if (value != null && space == KeySpace.RECORDS && random.happens(profile.corruptReads())) {
            byte[] corrupt = value.clone();
            corrupt[random.below(corrupt.length)] ^= (byte) (1 << random.below(Byte.SIZE));
            return corrupt;
        }
        return value;
    }

    /** Returns the value that {@link #read} would return, but never injects an error. */
    public byte @Nullable [] visibleValue(KeySpace space, byte[] key) {
        return visible.get(space, key);
    }

    public List<Map.Entry<byte[], byte[]>> scan(KeySpace space, byte[] from, byte @Nullable [] to) {
        return visible.range(space, from, to);
    }

    /** Returns the latest synced value, even if a rollback that is not yet accepted has lost it. */
    public byte @Nullable [] syncedValue(KeySpace space, byte[] key) {
        return (beforeRollback == null ? durable : beforeRollback).get(space, key);
    }

    /** Simulates a power failure. A random number of unsynced batches survives, the earliest first. */
    public void crash() {
        int survivors = random.below(unsynced.size() + 1);
        unsynced.subList(0, survivors).forEach(durable::apply);
        unsynced.clear();
        busyUntilNanos = 0;
        visible = durable.copy();
    }

    /** Writes and syncs a batch at once and without faults, while the node is down. */
    public void writeInitialBatch(WriteBatch batch) {
        durable.apply(batch);
        visible.apply(batch);
    }

    /** Replaces the disk by an empty one. */
    public void wipe() {
        unsynced.clear();
        busyUntilNanos = 0;
        durable = new DiskImage();
        visible = new DiskImage();
        beforeRollback = null;
        rollbackPoint = null;
        snapshot = null;
    }

    public void markRollbackPoint() {
        rollbackPoint = durable.copy();
    }

    /** Returns a crashed disk to its synced state at {@link #markRollbackPoint}, if {@link #canRollBack} holds. */
    public void rollBack() {
        DiskImage older = rollbackPoint;
        if (older != null && canRollBack()) {
            beforeRollback = durable;
            durable = older;
            visible = older.copy();
        }
        rollbackPoint = null;
    }

    /** Returns whether a batch was synced after the rollback point, and any earlier rollback has been accepted. */
    public boolean canRollBack() {
        return rollbackPoint != null && beforeRollback == null && rollbackPoint.commits() < durable.commits();
    }

    /** Returns the number of commits lost in a rollback, which the engine must report when it opens the disk. */
    long missingCommits() {
        if (beforeRollback != null && beforeRollback.commits() <= durable.commits()) {
            // The node has made as many new commits as it had lost. Its first commit after a rollback records that
            // rollback, so there is nothing left to report.
            acceptRollback();
        }
        return beforeRollback == null ? 0 : beforeRollback.commits() - durable.commits();
    }

    /** Returns the number of synced batches. */
    long commits() {
        return durable.commits();
    }

    /** Copies the synced state, like a nightly backup. */
    public void snapshotDisk() {
        snapshot = durable.copy();
    }

    /** Fills this new disk with the synced state of another one. */
    public void copyFrom(VirtualDisk other) {
        durable = other.durable.copy();
        visible = other.durable.copy();
    }

    public boolean hasOlderSnapshot() {
        return snapshot != null && beforeRollback == null && snapshot.commits() < durable.commits();
    }

    /** Replaces the disk by the snapshot, after a crash. The storage engine cannot detect this. */
    public void restoreDisk() {
        DiskImage copy = snapshot;
        if (copy != null && hasOlderSnapshot()) {
            unsynced.clear();
            durable = copy.copy();
            visible = copy.copy();
            rollbackPoint = null;
        }
        snapshot = null;
    }

    /** Makes a rollback permanent, after the storage engine has detected it. */
    void acceptRollback() {
        beforeRollback = null;
    }
}
