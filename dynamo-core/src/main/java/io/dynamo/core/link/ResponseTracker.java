package io.dynamo.core.link;

import java.util.concurrent.atomic.AtomicLong;

/** Tracks how long a member has not answered requests. Thread-safe. */
final class ResponseTracker {

    private static final long NOTHING_WAITS = Long.MIN_VALUE;

    private final AtomicLong sinceNanos = new AtomicLong(NOTHING_WAITS);
    private volatile boolean isDoubted;
    private volatile boolean hasAnswered;

    /** Records a request that the member can answer without other nodes. */
    void asked(long nowNanos) {
        if (sinceNanos.get() == NOTHING_WAITS) {
            sinceNanos.compareAndSet(NOTHING_WAITS, nowNanos);
        }
    }

    /** Records an answer to any request: the member is up. */
    void answered() {
        if (sinceNanos.get() != NOTHING_WAITS) {
            sinceNanos.set(NOTHING_WAITS);
        }
        if (!hasAnswered) {
            hasAnswered = true;
        }
        if (isDoubted) {
            isDoubted = false;
        }
    }

    /** Records a missing answer that may be another node's fault; the member will be probed. */
    void doubted() {
        isDoubted = true;
    }

    boolean isDoubted() {
        return isDoubted;
    }

    /** Forgets earlier answers: only later ones show that the member is back. */
    void listen() {
        hasAnswered = false;
    }

    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Restarts the wait after a pause of this node. */
    void forgive(long nowNanos) {
        long since = sinceNanos.get();
        if (since != NOTHING_WAITS) {
            sinceNanos.compareAndSet(since, nowNanos);
        }
    }

    /** Returns how long the oldest request since the last answer has waited; 0 if there is none. */
    long nanos(long nowNanos) {
        long since = sinceNanos.get();
        return since == NOTHING_WAITS ? 0 : Math.max(1, nowNanos - since);
    }
}
