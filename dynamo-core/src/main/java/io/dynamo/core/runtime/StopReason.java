package io.dynamo.core.runtime;

import io.dynamo.core.ring.ClusterState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers why a node has stopped serving. Thread-safe. */
public final class StopReason {

    /** Classifies the reasons. Their texts are for people only. */
    public enum Kind {
        /** The node serves. */
        NONE,
        /** A bug has stopped the node, or the JVM ran out of memory or stack space. */
        BROKEN,
        /** The node is no longer a member, which is not an error. */
        REMOVED,
        /** A member has refused the node permanently. */
        REFUSED,
        /** The data directory is a snapshot from before a purge of tombstones. */
        STALE_SNAPSHOT
    }

    static final String BROKEN = "a broken invariant";

    private static final Logger LOG = LoggerFactory.getLogger(StopReason.class);

    private final String node;
    private volatile boolean isBroken; // set without allocating, so it works when the heap is full
    private volatile Kind kind = Kind.NONE;
    private volatile String reason = "";

    StopReason(String node) {
        this.node = node;
    }

    /** Returns the first reason; empty while the node serves. */
    public String get() {
        return reason.isEmpty() && isBroken
                ? BROKEN + ": the JVM ran out of memory or stack space, so no further details are available"
                : reason;
    }

    public boolean isEmpty() {
        return !isBroken && reason.isEmpty();
    }

    /** Returns the kind of the first reason. */
    public Kind kind() {
        return kind == Kind.NONE && isBroken ? Kind.BROKEN : kind;
    }

    public void set(Kind newKind, String newReason) {
        if (reason.isEmpty()) {
            kind = newKind;
            reason = newReason;
            LOG.error("node {}: stopped serving: {}", node, newReason);
        }
    }

    /** Stops the node because it is no longer a member, which is not an error. */
    public void markRemoved() {
        if (reason.isEmpty()) {
            kind = Kind.REMOVED;
            reason = ClusterState.removalReason(node);
            LOG.info("node {}: {}", node, reason);
        }
    }

    public boolean isRemoved() {
        return kind == Kind.REMOVED;
    }

    /**
     * Stops the node after an unexpected exception in one of its tasks, as its state may be inconsistent.
     *
     * @param cause the exception, or the error of a JVM without memory or stack
     */
    public void markBroken(Throwable cause) {
        // Do this first: with a full heap anything else may fail, even the first use of a string literal.
        isBroken = true;
        if (reason.isEmpty()) {
            // Omit the exception's message: it may name a key, and every client can see the reason.
            reason = BROKEN + ": "
                    + (cause instanceof VirtualMachineError
                            ? cause
                            : cause.getClass().getName() + ", see the log");
        }
        if (cause instanceof VirtualMachineError) {
            LOG.error(
                    "node {}: stopped, because the JVM ran out of memory or stack space: restart the node",
                    node,
                    cause);
        } else {
            LOG.error(
                    "node {}: stopped by a broken invariant, which is a bug in this"
                            + " library: please report it, and restart the node",
                    node,
                    cause);
        }
    }
}
