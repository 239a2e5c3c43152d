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
 * The requests of one lane that wait for responses of other nodes. Passes each response to its request, and wakes requests
 * on time.
 *
 * <p>Confined to the lane.
 */
public final class PendingRequests {

    private final NodeRuntime runtime;
    private final Lane lane;
    private final int number;
    private final PendingRequestTable table;
    private final Map<Long, Consumer<Message.Response>> listeners = new LinkedHashMap<>();
    private long armedNanos = Long.MAX_VALUE;

    /**
     * @param random draws the first request id: a response to an earlier incarnation then matches no request
     */
    public PendingRequests(NodeRuntime runtime, Lane lane, int number, RandomGenerator random) {
        this.runtime = runtime;
        this.lane = lane;
        this.number = number;
        this.table = new PendingRequestTable(number, random.nextLong() >>> 25);
    }

    /** Returns the lane that a response belongs to. */
    public static int laneOf(long request) {
        return PendingRequestTable.laneOf(request);
    }

    public Lane lane() {
        return lane;
    }

    /** Returns the number of the lane. */
    public int number() {
        return number;
    }

    /** Returns the time by the clock of the requests' deadlines. */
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
        from.replied();
        PendingRequest request = table.find(id);
        if (request != null) {
            request.onResponse(from, response);
        } else if (!listeners.isEmpty()) {
            listeners.getOrDefault(id, late -> {}).accept(response);
        }
    }

    /** Returns an id for a long wait. It takes no slot, as every timer of the lane visits all slots. */
    public long listen(Consumer<Message.Response> listener) {
        long id = table.nextId();
        listeners.put(id, listener);
        return id;
    }

    public void stopListening(long id) {
        listeners.remove(id);
    }

    /**
     * Wakes the requests of this lane at a time, or earlier. One timer serves them all; it is only moved to earlier
     * times.
     */
    public void wakeBy(long nanos) {
        if (nanos < armedNanos) {
            armedNanos = nanos;
            lane.schedule(nanos - runtime.nanoTime(), () -> wake(nanos));
        }
    }

    private void wake(long armedFor) {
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

    /** Returns the number of pending requests. */
    public int size() {
        return table.size();
    }

    /** Visits all pending requests; some may end meanwhile. */
    public void forEach(Consumer<PendingRequest> action) {
        table.forEach(action);
    }
}
