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
 * Tracks the partitions whose data may be incomplete after disk loss. Reads of these partitions are rejected until
 * recovery is done. The state is stored, so that a crash during recovery does not end it. See the package for the
 * states.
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
        /** The node had another directory before, or a damaged one: its data has to be copied from the other replicas. */
        DATA_LOST(1),
        /** No member knows an earlier directory: there is nothing to recover. */
        FIRST_START(2),
        /** Recovery is done. Later reports of an earlier directory do not start it again. */
        COMPLETE(3),
        /**
         * The directory is an old copy of itself. It lacks newer writes, and may contain records that the other
         * replicas have purged.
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

        /** Returns the progress with other incomplete partitions. If there are none, recovery is complete. */
        Progress with(BitSet incomplete) {
            boolean isRepaired = incomplete.isEmpty() && (state == State.DATA_LOST || state == State.ROLLED_BACK);
            return isRepaired ? DONE : new Progress(state, incomplete);
        }

        boolean lacks(int partition) {
            return state == State.UNKNOWN || partitions.get(partition);
        }

        Progress without(int partition) {
            BitSet rest = (BitSet) partitions.clone();
            rest.clear(partition);
            return with(rest);
        }

        boolean includesRollback(BitSet more) {
            BitSet rest = (BitSet) more.clone();
            rest.andNot(partitions);
            return state == State.ROLLED_BACK && rest.isEmpty();
        }

        Progress rolledBack(BitSet more) {
            BitSet all = (BitSet) partitions.clone();
            all.or(more);
            return all.isEmpty() ? DONE : new Progress(State.ROLLED_BACK, all);
        }

        Progress damaged(BitSet more) {
            BitSet all = (BitSet) partitions.clone();
            all.or(more);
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
    // The state that reads depend on: a partition counts as recovered only when that is on disk.
    private volatile Progress published;
    private final AtomicReference<Progress> reached;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private final AtomicInteger uncheckedLosses = new AtomicInteger();
    private volatile boolean isStored = true;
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
        this.reached = new AtomicReference<>(stored);
        uncheckedLosses.set(wasRolledBack || stored.state() == State.DATA_LOST ? 1 : 0);
    }

    /**
     * Adds the state {@link State#UNKNOWN} to the first batch of a new directory. Otherwise, after a crash, the
     * directory would pass for one that needs no recovery.
     *
     * @param gained the partitions that the node has to copy in any case
     */
    public static WriteBatch putUnknown(WriteBatch batch, BitSet gained) {
        return MetaKey.RECOVERY.put(batch, new Progress(State.UNKNOWN, gained).bytes());
    }

    private Progress reached() {
        return Objects.requireNonNull(reached.get());
    }

    public State state() {
        return published.state();
    }

    /** Returns whether a partition may lack data, so that its reads are rejected. */
    public boolean isIncomplete(int partition) {
        return published.lacks(partition);
    }

    /**
     * Returns whether incomplete partitions may lack data that this node had before, and not only data that it is
     * gaining.
     */
    public boolean isAfterLoss() {
        State state = published.state();
        return state != State.FIRST_START && state != State.COMPLETE;
    }

    /**
     * Returns the number of incomplete partitions.
     *
     * @param all the number of partitions of the cluster
     */
    public int count(int all) {
        Progress now = published;
        return now.state() == State.UNKNOWN ? all : now.partitions().cardinality();
    }

    /**
     * Sets the task that starts recovery.
     *
     * @param work runs now or as soon as recovery is needed; may run more than once
     */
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
     * Records that this node will own different partitions. Reads of the new ones are rejected until they have been
     * copied.
     *
     * @param owned all partitions that it will own
     * @param gained the ones that it does not own yet
     * @return whether the state is on disk; only then may other nodes learn of it
     */
    public boolean ownersChange(BitSet owned, BitSet gained) {
        while (true) {
            Progress before = reached();
            BitSet incomplete = (BitSet) before.partitions().clone();
            incomplete.or(gained);
            incomplete.and(owned);
            if (incomplete.equals(before.partitions())) {
                return isStored;
            }
            if (reached.compareAndSet(before, before.with(incomplete))) {
                isStored = false;
                published = reached();
                write();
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
        Progress before = reached();
        Progress first = new Progress(State.FIRST_START, before.partitions());
        if (before.state() != State.UNKNOWN || !reached.compareAndSet(before, first)) {
            return batch;
        }
        published = first;
        return MetaKey.RECOVERY.put(batch, first.bytes());
    }

    /**
     * Starts recovery because a member knows an earlier directory of this node. Does nothing if recovery was already
     * done once.
     *
     * @return whether the state is on disk; only then may the node link to that member
     */
    public boolean markDataLost(BitSet partitions) {
        Progress before = reached();
        if (before.state() == State.UNKNOWN || before.state() == State.FIRST_START) {
            BitSet all = (BitSet) partitions.clone();
            all.or(before.partitions());
            Progress lost = new Progress(State.DATA_LOST, all).with(all);
            if (reached.compareAndSet(before, lost)) {
                uncheckedLosses.incrementAndGet();
                isStored = false;
                published = lost;
                write();
            }
        }
        return isStored;
    }

    /**
     * Starts recovery because the directory is an old copy of itself, or old in some partitions. Applies in every
     * state, and adds to the partitions that are already incomplete.
     */
    public void markRolledBack(BitSet partitions) {
        Progress before = reached();
        if (!before.includesRollback(partitions)) {
            while (!reached.compareAndSet(before, before.rolledBack(partitions))) {
                before = reached();
            }
            isStored = false;
            wasRolledBack = true;
            uncheckedLosses.incrementAndGet();
            // Reject reads at once, before the state is on disk.
            published = reached();
            write();
        }
    }

    /**
     * Starts recovery because a rebuild of the storage drops damaged records. No partition counts as recovered until
     * {@link #resume}.
     *
     * @param rebuilt receives the state, so that the new storage never passes for a complete one
     */
    public void markDamagedAndPause(BitSet partitions, StorageEngine.Sink rebuilt) {
        isPaused = true;
        Progress damaged = Objects.requireNonNull(reached.updateAndGet(before -> before.damaged(partitions)));
        uncheckedLosses.incrementAndGet();
        isStored = false;
        published = damaged;
        write();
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

    /** Returns the number of losses after which the owners have yet to compare all partitions. It is not stored. */
    public int uncheckedLosses() {
        return uncheckedLosses.get();
    }

    /** Records that the owners have compared all partitions after some losses. */
    public void checked(int losses) {
        uncheckedLosses.addAndGet(-losses);
    }

    /** Returns whether the latest state is on disk. */
    public boolean isStored() {
        return isStored;
    }

    /**
     * Returns a batch that stores {@link State#ROLLED_BACK} for the owned partitions, before the node starts. Otherwise,
     * after a crash, the directory would pass for a complete one.
     */
    static WriteBatch putRolledBack(BitSet owned) {
        return MetaKey.RECOVERY.put(new Progress(State.ROLLED_BACK, owned).bytes());
    }

    /**
     * Marks a partition as recovered, after it was compared with all its other owners. Its reads are answered as soon
     * as that is on disk.
     */
    public void recovered(int partition) {
        if (isPaused) {
            return;
        }
        Progress before = reached();
        while (before.partitions().get(partition) && !reached.compareAndSet(before, before.without(partition))) {
            before = reached();
        }
        if (reached() != published) {
            write();
        }
    }

    /** Writes the latest state. One write at a time; later changes go with the next one. */
    private void write() {
        if (!isWriting.compareAndSet(false, true)) {
            return;
        }
        Progress next = reached();
        meta.sync(MetaKey.RECOVERY.put(next.bytes()), () -> written(next), this::retryLater);
    }

    private void retryLater(StorageException failure) {
        LOG.warn("cannot store the progress of recovery, will retry in 1 s: {}", failure.getMessage());
        runtime.schedule(RETRY_NANOS, () -> {
            isWriting.set(false);
            write();
        });
    }

    private void written(Progress progress) {
        boolean isLatest = reached() == progress;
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
        if (reached() != progress) {
            write();
        }
    }
}
