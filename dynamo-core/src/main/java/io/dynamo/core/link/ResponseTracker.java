package io.dynamo.core.link;

import java.util.concurrent.atomic.AtomicLong;

/** Tracks how long a member has not answered requests. Thread-safe. */
final class ResponseTracker {

    private static final long NO_PENDING_REQUEST = Long.MIN_VALUE;

    // When the oldest request since the last answer was sent.
    private final AtomicLong sinceNanos = new AtomicLong(NO_PENDING_REQUEST);
    private volatile boolean needsProbe;
    private volatile boolean hasAnswered;

    /** Starts the wait for an answer. Not for requests that the member passes on, as another node may delay those. */
    void recordRequest(long nowNanos) {
        if (sinceNanos.get() == NO_PENDING_REQUEST) {
            sinceNanos.compareAndSet(NO_PENDING_REQUEST, nowNanos);
        }
    }

    /** Records an answer to any request: the member is up. */
    void recordAnswer() {
        if (sinceNanos.get() != NO_PENDING_REQUEST) {
            sinceNanos.set(NO_PENDING_REQUEST);
        }
        if (!hasAnswered) {
            hasAnswered = true;
        }
        if (needsProbe) {
            needsProbe = false;
        }
    }

    /** Records a missing answer that may be another node's fault; the member will be probed. */
    void requestProbe() {
        needsProbe = true;
    }

    boolean needsProbe() {
        return needsProbe;
    }

    /** Forgets earlier answers: only later ones show that the member is back. */
    void forgetAnswers() {
        hasAnswered = false;
    }

    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Restarts the wait after a pause of this node. */
    void restartTimeout(long nowNanos) {
        long since = sinceNanos.get();
        if (since != NO_PENDING_REQUEST) {
            sinceNanos.compareAndSet(since, nowNanos);
        }
    }

    /** Returns how long the oldest request since the last answer has waited; 0 if there is none. */
    long unresponsiveNanos(long nowNanos) {
        long since = sinceNanos.get();
        return since == NO_PENDING_REQUEST ? 0 : Math.max(1, nowNanos - since);
    }
}
