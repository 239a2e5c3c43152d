package io.dynamo.core.datadir;

/**
 * Tells whether this node may lack writes that it has acknowledged to a claim (ADR 0077). A node that starts with
 * {@code storage.accept-snapshot} may be on a snapshot that no running member can recognize. It is in doubt until
 * anti-entropy has compared all partitions. Thread-safe.
 */
public final class SnapshotCheck {
    private enum State {
        DUE,
        RUNNING,
        PASSED
    }

    private final RecoveryState recovery;
    private volatile State state;

    public SnapshotCheck(boolean mayBeSnapshot, RecoveryState recovery) {
        this.recovery = recovery;
        this.state = mayBeSnapshot ? State.DUE : State.PASSED;
    }

    /** Starts the check if the node needs one. Call it once. */
    public void start() {
        if (state == State.DUE) {
            recovery.checkRedundancy();
            state = State.RUNNING;
        }
    }

    /** Returns whether this node's answer to a claim is in doubt. */
    public boolean isPending() {
        if (state == State.RUNNING && recovery.uncheckedLosses() == 0) {
            state = State.PASSED;
        }
        return state != State.PASSED;
    }
}
