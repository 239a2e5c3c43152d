package io.dynamo.core.peer;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.Message;

/** Base class of the requests that wait for responses from other nodes. Holds their id, deadline and timer. */
public abstract class PendingRequest {

    /** All pending requests of the {@link Lane} on which this request runs. */
    protected final PendingRequests requests;

    protected final long startNanos;
    protected long deadlineNanos;
    /** The id by which its responses are found; 0 until it is added to {@link #requests}. */
    protected long id;
    /** The time at which {@link #onWake} is to be called. */
    protected long wakeNanos;

    /** Creates a request. The subclass must add it to {@code requests} before it sends anything. */
    protected PendingRequest(PendingRequests requests, long timeoutNanos) {
        this.requests = requests;
        this.startNanos = requests.nanoTime();
        this.deadlineNanos = startNanos + timeoutNanos;
        this.wakeNanos = deadlineNanos;
    }

    /** Handles a response. The network may deliver the same one twice. */
    protected abstract void onResponse(Peer from, Message.Response response);

    /** Handles the timer: {@link #wakeNanos} has passed. */
    protected abstract void onWake(long nowNanos);

    /** Ends the request, as the node closes. */
    public void onClose() {
        requests.remove(this);
    }

    /** Sets the timer to fire after a delay, or at the deadline if that is earlier. */
    protected final void wakeIn(long delayNanos) {
        wakeNanos = Math.min(deadlineNanos, requests.nanoTime() + delayNanos);
        requests.wakeBy(wakeNanos);
    }

    /** Returns whether this request may still send or merge versions of a key that it read before the given time. */
    protected boolean mayHold(StoredKey key, long beforeNanos) {
        return false;
    }

    public final long elapsedNanos() {
        return requests.nanoTime() - startNanos;
    }

    public final long leftNanos() {
        return deadlineNanos - requests.nanoTime();
    }

    /** Sends a message with the id of this request and the time that is left. Returns false if it cannot arrive. */
    protected final boolean send(Peer to, Message.Request message) {
        return to.send(id, Math.max(1, leftNanos() / 1_000), message);
    }
}
