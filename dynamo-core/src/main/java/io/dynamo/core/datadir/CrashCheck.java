package io.dynamo.core.datadir;

import io.dynamo.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether this node may lack writes that it has acknowledged to a claim (ADR 0077). A directory that was not
 * closed may be a snapshot of the running node, and too recent for the members to recognize. It is in doubt until
 * anti-entropy has compared all partitions. Thread-safe.
 */
public final class CrashCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CrashCheck.class);

    private enum State {
        DUE,
        STARTING,
        RUNNING,
        PASSED
    }

    private final MetaStore meta;
    private final IncarnationStore incarnations;
    private final RecoveryState recovery;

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
        long closedMillis = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
        // The checkpoint of a new directory has the time 0.
        long lastMillis = incarnations.checkpoint().startedMillis();

        this.state = new AtomicReference<>(lastMillis == 0 || lastMillis == closedMillis ? State.PASSED : State.DUE);
    }

    /** Starts the check if it is due. */
    public void start() {
        if (state.compareAndSet(State.DUE, State.STARTING)) {
            recovery.checkRedundancy();
            state.set(State.RUNNING);
        }
    }

    /** Returns whether this node's answer to a claim is in doubt, and starts the check if it is due. */
    public boolean onClaim() {
        start();
        return !hasPassed();
    }

    /** Returns whether the directory is known to have all acknowledged writes. */
    public boolean hasPassed() {
        if (state.get() == State.RUNNING && recovery.uncheckedLosses() == 0) {
            state.set(State.PASSED);
        }
        return state.get() == State.PASSED;
    }

    /** Call it once the node acknowledges no more writes. {@code done} also runs after a failure. */
    public void recordCleanStop(Runnable done) {
        byte[] started = ByteBuffer.allocate(Long.BYTES)
                .putLong(incarnations.startedMillis())
                .array();
        meta.sync(MetaKey.CLOSED.put(started), done, failure -> {
            LOG.debug("could not record that the data directory is closed: {}", failure.getMessage());
            done.run();
        });
    }
}
