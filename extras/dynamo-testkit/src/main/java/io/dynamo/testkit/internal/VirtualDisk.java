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
 * The disk of a node, which survives restarts. A crash loses unsynced batches, the latest first. The disk can be slow
 * or full, hang, fail to read or write, and return to an older state.
 */
public final class VirtualDisk {

    private static final int SLOW_FACTOR = 100;

    /** How many writes may wait. It is low by default, so that simulations exercise the refusal. */
    int waitingMax = 12;

    private final SeededRandom random;
    private DiskImage durable = new DiskImage();
    private DiskImage visible = new DiskImage();
    // The latest synced state, while the disk returns an older one.
    private @Nullable DiskImage truth;
    private final List<WriteBatch> unsynced = new ArrayList<>();
    private @Nullable DiskImage remembered;
    private @Nullable DiskImage snapshot;
    private long busyUntilNanos;
    private SimulationProfile.Disk profile;
    private int slowness = 1;
    private boolean isFull;
    private boolean isHung;
    // The completions of the batches that wait until the disk no longer hangs, in their order.
    private final Deque<Runnable> held = new ArrayDeque<>();
    private Consumer<WriteBatch> tap = batch -> {};
    private Consumer<WriteBatch> failureTap = batch -> {};
    private Consumer<WriteBatch> rejectionTap = batch -> {};

    public VirtualDisk(VirtualScheduler scheduler, String node, SimulationProfile.Disk profile) {
        this.random = scheduler.random("disk/" + node);
        this.profile = profile;
    }

    /** Observes every batch that is written. */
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

    /** Changes the delays and errors from now on. */
    public void become(SimulationProfile.Disk other) {
        profile = other;
    }

    /** Multiplies the time for each batch; 1 is normal. */
    public void slow(int factor) {
        slowness = factor;
    }

    /** Sets whether the disk is full; then every batch fails. */
    public void full(boolean full) {
        isFull = full;
    }

    /** Sets whether the disk hangs; then it completes no batch. Reads continue, as they do from a cache. */
    public void hang(boolean hung) {
        isHung = hung;
        while (!isHung && !held.isEmpty()) {
            held.remove().run();
        }
    }

    /** Runs the completion of a batch now, or when the disk no longer hangs. */
    void whenResponsive(Runnable completion) {
        held.add(completion);
        hang(isHung);
    }

    /** Queues a batch; returns the time at which it is written. Batches are written in order. */
    public long accept(WriteBatch batch, long nowNanos) {
        long delay =
                random.between(profile.delayMin().toNanos(), profile.delayMax().toNanos());
        if (random.happens(profile.slow())) {
            delay *= 1 + random.below(SLOW_FACTOR);
        }
        tap.accept(visible.withoutRanges(batch));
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
        List<WriteBatch> first = unsynced.subList(0, count);
        first.forEach(durable::apply);
        first.clear();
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

    /** Returns the value that a read without errors returns. */
    public byte @Nullable [] shown(KeySpace space, byte[] key) {
        return visible.get(space, key);
    }

    public List<Map.Entry<byte[], byte[]>> scan(KeySpace space, byte[] from, byte @Nullable [] to) {
        return visible.range(space, from, to);
    }

    /** Returns the latest synced value, even if the disk returns an older state. */
    public byte @Nullable [] synced(KeySpace space, byte[] key) {
        return (truth == null ? durable : truth).get(space, key);
    }

    /** Cuts the power. A random number of unsynced batches survives, the earliest first. */
    public void crash() {
        int survivors = random.below(unsynced.size() + 1);
        unsynced.subList(0, survivors).forEach(durable::apply);
        unsynced.clear();
        busyUntilNanos = 0;
        visible = durable.copy();
    }

    /** Writes and syncs a batch at once and without faults, while the node is down. */
    public void prepare(WriteBatch batch) {
        durable.apply(batch);
        visible.apply(batch);
    }

    /** Replaces the disk by an empty one. */
    public void wipe() {
        unsynced.clear();
        busyUntilNanos = 0;
        durable = new DiskImage();
        visible = new DiskImage();
        truth = null;
        remembered = null;
        snapshot = null;
    }

    /** Remembers the synced state for {@link #goBack}. */
    public void remember() {
        remembered = durable.copy();
    }

    /** Returns to the state of {@link #remember}, after a crash. Does nothing without a remembered state. */
    public void goBack() {
        DiskImage older = remembered;
        if (older != null && isLaterThanRemembered()) {
            truth = durable;
            durable = older;
            visible = older.copy();
        }
        remembered = null;
    }

    /** Returns whether anything was synced since {@link #remember}. */
    public boolean isLaterThanRemembered() {
        return remembered != null && truth == null && remembered.commits() < durable.commits();
    }

    /**
     * Returns the number of commits that an older state lacks. The storage engine must detect this when it opens the
     * disk.
     */
    long missingCommits() {
        if (truth != null && truth.commits() <= durable.commits()) {
            // The disk was opened before and has since written as many commits as were missing. The first of them
            // recorded the detected rollback.
            acceptRollback();
        }
        return truth == null ? 0 : truth.commits() - durable.commits();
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
    public void copy(VirtualDisk other) {
        durable = other.durable.copy();
        visible = other.durable.copy();
    }

    /** Returns whether there is a snapshot that is older than the disk. */
    public boolean hasOlderSnapshot() {
        return snapshot != null && truth == null && snapshot.commits() < durable.commits();
    }

    /** Replaces the disk by the snapshot, after a crash. The storage engine cannot detect this. */
    public void restoreDisk() {
        DiskImage copy = snapshot;
        if (copy != null && hasOlderSnapshot()) {
            unsynced.clear();
            durable = copy.copy();
            visible = copy.copy();
            remembered = null;
        }
        snapshot = null;
    }

    /** Accepts the older state for good, after the storage engine has detected it. */
    void acceptRollback() {
        truth = null;
    }
}
