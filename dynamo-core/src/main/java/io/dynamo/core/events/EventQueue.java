package io.dynamo.core.events;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.HintRefused;
import io.dynamo.api.inspect.NodeEvent.HintStored;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.internal.ForeignText;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the events for one listener, and calls it on an executor with one event at a time. While the queue is full,
 * events are dropped; the listener later gets an {@link EventsLost} with their number. Thread-safe.
 */
public final class EventQueue {

    private static final Logger LOG = LoggerFactory.getLogger(EventQueue.class);

    /** The maximum number of events that wait for a listener. */
    static final int WAITING_MAX = 8_192;

    /** After this many events the listener's thread serves other callbacks first. */
    private static final int CALLS_PER_TURN = 64;

    private final EventSink sink;
    private final Consumer<NodeEvent> listener;
    private final Executor executor;
    // If false, an event about a key is delivered only if that key is watched.
    private final boolean isForAllKeys;
    private final Queue<NodeEvent> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final AtomicLong lost = new AtomicLong();
    private final AtomicBoolean isDeliveryScheduled = new AtomicBoolean();
    // The watched keys: from "store/key" to the key in the storage engine.
    private final Map<String, byte[]> watched = new ConcurrentSkipListMap<>();
    private volatile boolean isClosed;

    EventQueue(EventSink sink, Consumer<NodeEvent> listener, Executor executor, boolean isForAllKeys) {
        this.sink = sink;
        this.listener = listener;
        this.executor = executor;
        this.isForAllKeys = isForAllKeys;
    }

    /** Queues an event for this listener alone. */
    public void emit(EventSink.Maker<?> event) {
        add(sink.make(event));
    }

    /** Adds an event, or counts it as lost if too many are waiting. */
    void add(NodeEvent event) {
        if (isClosed || (!isForAllKeys && isAboutOtherKey(event))) {
            return;
        }
        if (waitingCount.get() >= WAITING_MAX) {
            lost.incrementAndGet();
            return;
        }
        reportLostEvents();
        waitingCount.incrementAndGet();
        waiting.add(event);
        scheduleDelivery();
    }

    private boolean isAboutOtherKey(NodeEvent event) {
        return (event instanceof RequestDone done && !watches(done.store(), done.key()))
                || (event instanceof HintStored stored && !watches(stored.store(), stored.key()))
                || (event instanceof HintDelivered delivered && !watches(delivered.store(), delivered.key()))
                || (event instanceof HintRefused refused && !watches(refused.store(), refused.key()))
                || (event instanceof TombstoneRemoved removed && !watches(removed.store(), removed.key()));
    }

    /** Queues an event with the number of dropped events, if any, at the position where they are missing. */
    private void reportLostEvents() {
        long missed = lost.get() == 0 ? 0 : lost.getAndSet(0);
        if (missed > 0) {
            waitingCount.incrementAndGet();
            waiting.add(sink.make((node, at) -> new EventsLost(node, at, missed)));
        }
    }

    private void scheduleDelivery() {
        if (isDeliveryScheduled.compareAndSet(false, true)) {
            executor.execute(this::deliverBatch);
        }
    }

    private void deliverBatch() {
        for (int calls = 0; calls < CALLS_PER_TURN; calls++) {
            NodeEvent event = waiting.poll();
            if (event == null) {
                reportLostEvents();
                break;
            }
            waitingCount.decrementAndGet();
            deliver(event);
        }
        isDeliveryScheduled.set(false);
        if (!waiting.isEmpty()) {
            scheduleDelivery();
        }
    }

    private void deliver(NodeEvent event) {
        if (isClosed) {
            return;
        }
        try {
            listener.accept(event);
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "node {}: a listener failed on {}; it still gets the next event",
                    event.node(),
                    ForeignText.oneLine(event.toString()),
                    ForeignText.loggable(e));
        }
    }

    /** Watches a key, given both as {@code store/key} and as the bytes under which the storage engine keeps it. */
    public void watch(String key, byte[] storageKey) {
        watched.put(key, storageKey);
    }

    Stream<byte[]> watched() {
        return watched.values().stream();
    }

    public void unwatch(String key) {
        watched.remove(key);
    }

    boolean isWatching() {
        return !watched.isEmpty();
    }

    boolean isForAllKeys() {
        return isForAllKeys;
    }

    private boolean watches(String store, String key) {
        return isWatching() && watches(store + '/' + key);
    }

    boolean watches(String key) {
        return watched.containsKey(key);
    }

    /** Stops calling the listener. An event whose delivery has already begun may still arrive. */
    public void close() {
        isClosed = true;
        sink.remove(this);
        waiting.clear();
    }
}
