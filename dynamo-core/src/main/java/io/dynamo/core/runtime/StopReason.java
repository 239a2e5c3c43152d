package io.dynamo.core.runtime;

import io.dynamo.core.ring.ClusterState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers why a node has stopped serving. Thread-safe. */
public final class StopReason {

    /** The prefix of the stop reason when a bug has stopped the node. */
    public static final String BROKEN = "a broken invariant";

    private static final Logger LOG = LoggerFactory.getLogger(StopReason.class);

    private final String node;
    private volatile boolean isBroken;
    private volatile boolean isRemoved;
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

    public void set(String why) {
        if (reason.isEmpty()) {
            reason = why;
            LOG.error("node {}: stopped serving: {}", node, why);
        }
    }

    /** Stops the node because it is no longer a member, which is not an error. */
    public void removed() {
        if (reason.isEmpty()) {
            reason = ClusterState.removed(node);
            isRemoved = true;
            LOG.info("node {}: {}", node, reason);
        }
    }

    public boolean isRemoved() {
        return isRemoved;
    }

    /**
     * Stops the node after an unexpected exception in one of its tasks, as its state may be inconsistent.
     *
     * @param cause the exception, or the error of a JVM without memory or stack
     */
    public void broken(Throwable cause) {
        // Do this first: with a full heap anything else may fail, even the first use of a string literal.
        isBroken = true;
        if (reason.isEmpty()) {
            // Every client may see the reason, and the message of an exception may name a key.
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
