package io.dynamo.core.peer;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.Message;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Holds the requests of one {@link Lane} that wait for responses from other nodes. Passes each response to its request,
 * and wakes requests on time. Confined to the lane.
 */
public final class PendingRequests {

    private final NodeRuntime runtime;
    private final Lane lane;
    private final int laneNumber;
    private final PendingRequestTable table;
    private final Map<Long, Consumer<Message.Response>> listeners = new LinkedHashMap<>();
    // When the lane's timer fires next; Long.MAX_VALUE if it is not set.
    private long armedNanos = Long.MAX_VALUE;

    /** Request ids start at a random value, so that a late response from before a restart matches no request. */
    public PendingRequests(NodeRuntime runtime, Lane lane, int number, RandomGenerator random) {
        this.runtime = runtime;
        this.lane = lane;
        this.laneNumber = number;
        this.table = new PendingRequestTable(number, random.nextLong() >>> 25);
    }

    /** Returns the lane that a response belongs to. */
    public static int laneOf(long request) {
        return PendingRequestTable.laneOf(request);
    }

    public Lane lane() {
        return lane;
    }

    public int laneNumber() {
        return laneNumber;
    }

    /** Returns the current time on the monotonic clock that deadlines use. */
    public long nanoTime() {
        return runtime.nanoTime();
    }

    /** Gives a request the id by which its responses are found, unless it has one. */
    public void add(PendingRequest request) {
        if (request.id == 0) {
            table.add(request);
        }
    }

    /** Forgets a request that has ended. */
    public void remove(PendingRequest request) {
        if (request.id != 0) {
            table.remove(request);
        }
    }

    /** Passes a response to the request with this id, if it still waits. */
    public void onResponse(Peer from, long id, Message.Response response) {
        from.recordReply();
        PendingRequest request = table.find(id);
        if (request != null) {
            request.onResponse(from, response);
        } else if (!listeners.isEmpty()) {
            listeners.getOrDefault(id, late -> {}).accept(response);
        }
    }

    /**
     * Registers the listener of a {@linkplain io.dynamo.internal.watch long poll}, and returns its request id. Long
     * polls stay out of the table, because every timer of the lane scans the whole table.
     */
    public long listen(Consumer<Message.Response> listener) {
        long id = table.nextId();
        listeners.put(id, listener);
        return id;
    }

    public void stopListening(long id) {
        listeners.remove(id);
    }

    /** Makes the timer fire at the given time at the latest. All requests of the lane share this one timer. */
    public void wakeBy(long nanos) {
        if (nanos < armedNanos) {
            armedNanos = nanos;
            lane.schedule(nanos - runtime.nanoTime(), () -> wake(nanos));
        }
    }

    private void wake(long armedFor) {
        // Timers cannot be cancelled, so ignore one that an earlier timer has replaced.
        if (armedFor != armedNanos) {
            return;
        }
        armedNanos = Long.MAX_VALUE;
        long now = runtime.nanoTime();
        table.forEach(request -> {
            if (request.wakeNanos <= now) {
                request.onWake(now);
            }
        });
        long[] next = {Long.MAX_VALUE};
        table.forEach(request -> next[0] = Math.min(next[0], request.wakeNanos));
        if (next[0] != Long.MAX_VALUE) {
            wakeBy(next[0]);
        }
    }

    /**
     * Returns whether a pending request may still send or merge versions of a key that it read before the given time.
     * As long as one may, purging a tombstone could bring a deleted value back.
     *
     * @return true also for every pending write of the key: it may be a retry of an older one
     */
    public boolean mayHold(StoredKey key, long beforeNanos) {
        boolean[] any = {false};
        table.forEach(request -> any[0] |= request.mayHold(key, beforeNanos));
        return any[0];
    }

    /** Returns whether there is no room for another request. */
    public boolean isFull() {
        return table.isFull();
    }

    public int size() {
        return table.size();
    }

    /** Visits all pending requests; some may end meanwhile. */
    public void forEach(Consumer<PendingRequest> action) {
        table.forEach(action);
    }
}
