package io.dynamo.core.datadir;

import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether this node may lack writes that it has acknowledged to a claim (ADR 0077). A directory that was not
 * closed may be a snapshot of the running node, and too recent for the members to recognize. It is in doubt until
 * anti-entropy has compared all partitions. Only a node that has served a claim starts that check, or records a clean
 * stop. Thread-safe.
 */
public final class CrashCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CrashCheck.class);
    private static final long NOT_CLOSED = 0;

    private enum State {
        DUE,
        STARTING,
        RUNNING,
        PASSED
    }

    private final MetaStore meta;
    private final IncarnationStore incarnations;
    private final RecoveryState recovery;
    private final AtomicBoolean servesClaims;
    private final AtomicReference<State> state;

    /**
     * Reads how the last process has ended.
     *
     * @throws StorageException if the storage cannot be read
     */
    public CrashCheck(MetaStore meta, IncarnationStore incarnations, RecoveryState recovery) {
        this.meta = meta;
        this.incarnations = incarnations;
        this.recovery = recovery;
        byte[] stored = meta.get(MetaKey.CLOSED);
        long closedMillis =
                stored == null ? NOT_CLOSED : ByteBuffer.wrap(stored).getLong();
        // The checkpoint of a new directory has the time 0.
        long lastMillis = incarnations.checkpoint().startedMillis();
        this.servesClaims = new AtomicBoolean(stored != null);
        this.state = new AtomicReference<>(lastMillis == 0 || lastMillis == closedMillis ? State.PASSED : State.DUE);
    }

    /** Starts the check if it is due. */
    public void start() {
        if (servesClaims.get() && state.compareAndSet(State.DUE, State.STARTING)) {
            recovery.checkRedundancy();
            state.set(State.RUNNING);
        }
    }

    /** Notes that this node serves the read of a claim, and returns whether its answer is in doubt. */
    public boolean onClaim() {
        if (!servesClaims.get() && !servesClaims.getAndSet(true)) {
            meta.sync(closed(NOT_CLOSED), () -> {}, CrashCheck::logFailure);
        }
        start();
        return !hasPassed();
    }

    private boolean hasPassed() {
        if (state.get() == State.RUNNING && recovery.uncheckedLosses() == 0) {
            state.set(State.PASSED);
        }
        return state.get() == State.PASSED;
    }

    /** Returns whether {@link #recordCleanStop} would spare the next process a check. */
    public boolean hasStopToRecord() {
        return servesClaims.get() && hasPassed();
    }

    /** Call it once the node acknowledges no more writes. {@code done} also runs after a failure. */
    public void recordCleanStop(Runnable done) {
        meta.sync(closed(incarnations.startedMillis()), done, failure -> {
            logFailure(failure);
            done.run();
        });
    }

    private static WriteBatch closed(long startedMillis) {
        return MetaKey.CLOSED.put(
                ByteBuffer.allocate(Long.BYTES).putLong(startedMillis).array());
    }

    private static void logFailure(StorageException failure) {
        LOG.debug("could not store whether the data directory is closed: {}", failure.getMessage());
    }
}
