package io.dynamo.core.datadir;

import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the partitions whose data may be incomplete, after disk loss or because this node has only just gained them.
 * Their reads are rejected until they are <em>recovered</em>, that is, copied from the other replicas. A new data
 * directory starts as UNKNOWN, and the members' answers make it FIRST_START or DATA_LOST. Any state can change to
 * ROLLED_BACK. DATA_LOST and ROLLED_BACK end in COMPLETE once no incomplete partition is left.
 *
 * <p>The state is stored, so that recovery survives a crash. A change first goes into {@code latest}, which is written
 * in the background. Reads consult {@code published}, which errs on the safe side: a partition becomes incomplete there
 * at once, but complete only when that is on disk.
 *
 * <p>Thread-safe.
 */
public final class RecoveryState {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryState.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is known about a data directory. The numbers are those on disk. */
    public enum State {
        /** The directory is new. No member has said yet whether the node had another one before. */
        UNKNOWN(0),
        /** The node had another directory before, or a damaged one. It must copy its data from the other replicas. */
        DATA_LOST(1),
        /** No member knows an earlier directory: there is nothing to recover. */
        FIRST_START(2),
        /** Recovery is done. Later reports of an earlier directory do not start it again. */
        COMPLETE(3),
        /**
         * The directory is an old copy of itself. It lacks newer writes, and may contain records that the other
         * replicas have deleted, and whose tombstones they have
         * {@linkplain io.dynamo.core.tombstone.Tombstones purged}.
         */
        ROLLED_BACK(4);

        private final int number;

        State(int number) {
            this.number = number;
        }
    }

    /** A state and its incomplete partitions. Immutable, although a {@link BitSet} is not. */
    record Progress(State state, BitSet partitions) {

        static final Progress DONE = new Progress(State.COMPLETE, new BitSet());

        /** Replaces the incomplete partitions. If none is left after a loss or rollback, the state becomes COMPLETE. */
        Progress withIncomplete(BitSet incomplete) {
            boolean isRepaired = incomplete.isEmpty() && (state == State.DATA_LOST || state == State.ROLLED_BACK);
            return isRepaired ? DONE : new Progress(state, incomplete);
        }

        boolean lacks(int partition) {
            return state == State.UNKNOWN || partitions.get(partition);
        }

        Progress without(int partition) {
            BitSet rest = (BitSet) partitions.clone();
            rest.clear(partition);
            return withIncomplete(rest);
        }

        boolean includesRollback(BitSet added) {
            BitSet rest = (BitSet) added.clone();
            rest.andNot(partitions);
            return state == State.ROLLED_BACK && rest.isEmpty();
        }

        Progress withRollback(BitSet added) {
            BitSet all = (BitSet) partitions.clone();
            all.or(added);
            return all.isEmpty() ? DONE : new Progress(State.ROLLED_BACK, all);
        }

        Progress withDamage(BitSet added) {
            BitSet all = (BitSet) partitions.clone();
            all.or(added);
            return new Progress(state == State.UNKNOWN || state == State.ROLLED_BACK ? state : State.DATA_LOST, all);
        }

        byte[] bytes() {
            byte[] bits = partitions.toByteArray();
            byte[] bytes = new byte[1 + bits.length];
            bytes[0] = (byte) state.number;
            System.arraycopy(bits, 0, bytes, 1, bits.length);
            return bytes;
        }

        static Progress parse(byte[] bytes) {
            for (State state : State.values()) {
                if (bytes.length > 0 && state.number == bytes[0]) {
                    return new Progress(state, BitSet.valueOf(Arrays.copyOfRange(bytes, 1, bytes.length)));
                }
            }
            throw new StorageException(
                    "the recovery state in the data directory has an unknown format: start a newer version of this"
                            + " software",
                    null);
        }
    }

    private final NodeRuntime runtime;
    private final MetaStore meta;
    private volatile Progress published;
    private final AtomicReference<Progress> latest;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private final AtomicInteger uncheckedLosses = new AtomicInteger();
    private volatile boolean isStored = true; // false while a loss or an ownership change is not yet on disk
    private volatile boolean wasRolledBack;
    private volatile boolean isPaused;
    private volatile Runnable startRecovery = () -> {};

    /**
     * Reads the stored state. Directories of versions that did not store one need no recovery.
     *
     * @throws StorageException if the storage cannot be read
     */
    public RecoveryState(NodeRuntime runtime, StorageEngine engine) {
        this.runtime = runtime;
        this.meta = new MetaStore(engine);
        byte[] bytes = meta.get(MetaKey.RECOVERY);
        Progress stored = bytes == null ? new Progress(State.FIRST_START, new BitSet()) : Progress.parse(bytes);
        this.published = stored;
        this.wasRolledBack = stored.state() == State.ROLLED_BACK;
        this.latest = new AtomicReference<>(stored);
        uncheckedLosses.set(wasRolledBack || stored.state() == State.DATA_LOST ? 1 : 0);
    }

    /**
     * Adds the state {@link State#UNKNOWN} to the first batch of a new directory. Otherwise, after a crash, the
     * directory would appear to need no recovery.
     *
     * @param gained the partitions that the node has to copy in any case
     */
    public static WriteBatch putUnknown(WriteBatch batch, BitSet gained) {
        return MetaKey.RECOVERY.put(batch, new Progress(State.UNKNOWN, gained).bytes());
    }

    private Progress latest() {
        return Objects.requireNonNull(latest.get());
    }

    public State state() {
        return published.state();
    }

    /** Returns whether a partition may lack data, because this node has lost it or is still copying it. */
    public boolean isIncomplete(int partition) {
        return published.lacks(partition);
    }

    /** Returns whether the node may have lost data that it once had, as opposed to only lacking newly gained data. */
    public boolean isAfterLoss() {
        State state = published.state();
        return state != State.FIRST_START && state != State.COMPLETE;
    }

    /**
     * Returns whether this node may have lost data of a partition, so that it rejects reads. A node that is only
     * copying the partition answers them: until the copy is complete, reads ask it as a fallback, not as a primary.
     */
    public boolean hasLost(int partition) {
        return isIncomplete(partition) && isAfterLoss();
    }

    /** Returns the number of incomplete partitions, which is {@code partitionCount} while the state is unknown. */
    public int incompleteCount(int partitionCount) {
        Progress now = published;
        return now.state() == State.UNKNOWN ? partitionCount : now.partitions().cardinality();
    }

    /** Sets the task that starts recovery. It runs now or as soon as recovery is needed, and may run more than once. */
    public void onRecoveryNeeded(Runnable work) {
        startRecovery = work;
        if (isRecovering()) {
            work.run();
        }
    }

    private boolean isRecovering() {
        return !published.partitions().isEmpty();
    }

    /**
     * Records that this node will own different partitions. The new ones are incomplete until they have been
     * copied.
     *
     * @param owned all partitions that it will own
     * @param gained the ones that it does not own yet
     * @return whether the state is on disk; only then may other nodes learn of it
     */
    public boolean recordOwnershipChange(BitSet owned, BitSet gained) {
        while (true) {
            Progress before = latest();
            BitSet incomplete = (BitSet) before.partitions().clone();
            incomplete.or(gained);
            incomplete.and(owned);
            if (incomplete.equals(before.partitions())) {
                return isStored;
            }
            if (latest.compareAndSet(before, before.withIncomplete(incomplete))) {
                isStored = false;
                published = latest();
                storeLatest();
                return isStored;
            }
        }
    }

    /**
     * Changes {@link State#UNKNOWN} to {@link State#FIRST_START}, after all members said that they know no earlier
     * directory.
     *
     * @param batch receives the change; if it is lost, the members are asked again
     */
    public WriteBatch putFirstStart(WriteBatch batch) {
        Progress before = latest();
        Progress first = new Progress(State.FIRST_START, before.partitions());
        if (before.state() != State.UNKNOWN || !latest.compareAndSet(before, first)) {
            return batch;
        }
        published = first;
        return MetaKey.RECOVERY.put(batch, first.bytes());
    }

    /**
     * Starts recovery because a member knows an earlier directory of this node. Does nothing unless the state is
     * UNKNOWN or FIRST_START, so that repeated reports do not restart recovery.
     *
     * @return whether the state is on disk; only then may the node accept a connection with that member
     */
    public boolean markDataLost(BitSet partitions) {
        Progress before = latest();
        if (before.state() == State.UNKNOWN || before.state() == State.FIRST_START) {
            BitSet all = (BitSet) partitions.clone();
            all.or(before.partitions());
            Progress lost = new Progress(State.DATA_LOST, all).withIncomplete(all);
            if (latest.compareAndSet(before, lost)) {
                uncheckedLosses.incrementAndGet();
                isStored = false;
                published = lost;
                storeLatest();
            }
        }
        return isStored;
    }

    /**
     * Starts recovery because the directory is an old copy of itself, or old in some partitions. Applies in every
     * state, and adds to the partitions that are already incomplete.
     */
    public void markRolledBack(BitSet partitions) {
        Progress before = latest();
        if (!before.includesRollback(partitions)) {
            while (!latest.compareAndSet(before, before.withRollback(partitions))) {
                before = latest();
            }
            isStored = false;
            wasRolledBack = true;
            uncheckedLosses.incrementAndGet();
            // Reject reads at once, before the state is on disk.
            published = latest();
            storeLatest();
        }
    }

    /**
     * Starts recovery because a rebuild of the storage drops damaged records. No partition counts as recovered until
     * {@link #resume}.
     *
     * @param rebuilt the new storage; the state is written into it, so that it never appears complete after a crash
     */
    public void markDamagedAndPause(BitSet partitions, StorageEngine.Sink rebuilt) {
        isPaused = true;
        Progress damaged = Objects.requireNonNull(latest.updateAndGet(before -> before.withDamage(partitions)));
        uncheckedLosses.incrementAndGet();
        isStored = false;
        published = damaged;
        storeLatest();
        rebuilt.put(KeySpace.META, MetaKey.RECOVERY.bytes(), damaged.bytes());
    }

    /** Restarts recovery after the damaged records were deleted. */
    public void resume() {
        isPaused = false;
        startRecovery.run();
    }

    /**
     * Returns whether the directory was found to be an old copy, by this process or by an earlier one that did not
     * finish recovery.
     */
    public boolean wasRolledBack() {
        return wasRolledBack;
    }

    /** Returns the number of data losses after which anti-entropy has yet to check all partitions. Not stored. */
    public int uncheckedLosses() {
        return uncheckedLosses.get();
    }

    /** Has anti-entropy check all partitions, as after a loss, although this node goes on serving them. */
    void checkRedundancy() {
        uncheckedLosses.incrementAndGet();
        startRecovery.run();
    }

    /** Records that anti-entropy has compared all partitions since the given number of losses. */
    public void markLossesChecked(int losses) {
        uncheckedLosses.addAndGet(-losses);
    }

    /** Returns whether the latest state is on disk. */
    public boolean isStored() {
        return isStored;
    }

    /**
     * Returns a batch that stores {@link State#ROLLED_BACK} for the owned partitions, before the node starts.
     * Otherwise, after a crash, the directory would appear complete.
     */
    static WriteBatch putRolledBack(BitSet owned) {
        return MetaKey.RECOVERY.put(new Progress(State.ROLLED_BACK, owned).bytes());
    }

    /**
     * Marks a partition as recovered, after it was compared with all its other primaries. Its reads are answered as
     * soon as that is on disk.
     */
    public void markRecovered(int partition) {
        if (isPaused) {
            return;
        }
        Progress before = latest();
        while (before.partitions().get(partition) && !latest.compareAndSet(before, before.without(partition))) {
            before = latest();
        }
        if (latest() != published) {
            storeLatest();
        }
    }

    /** Stores the latest state, unless a write is running. That write starts another if the state has changed. */
    private void storeLatest() {
        if (!isWriting.compareAndSet(false, true)) {
            return;
        }
        Progress next = latest();
        meta.sync(MetaKey.RECOVERY.put(next.bytes()), () -> onWritten(next), this::retryLater);
    }

    private void retryLater(StorageException failure) {
        LOG.warn("cannot store the progress of recovery, will retry in 1 s: {}", failure.getMessage());
        runtime.schedule(RETRY_NANOS, () -> {
            isWriting.set(false);
            storeLatest();
        });
    }

    private void onWritten(Progress progress) {
        boolean isLatest = latest() == progress;
        // If a newer loss is not on disk yet, publishing this older progress would allow reads of lost partitions.
        if (isStored || isLatest) {
            published = progress;
        }
        if (!isStored && isLatest) {
            isStored = true;
            if (progress.state() != State.UNKNOWN || isRecovering()) {
                startRecovery.run();
            }
        }
        isWriting.set(false);
        if (latest() != progress) {
            storeLatest();
        }
    }
}
