package io.dynamo.core.events;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.HintRefused;
import io.dynamo.api.inspect.NodeEvent.HintStored;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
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
 * Holds the events for one listener until it takes them, one at a time. A listener that is too slow loses events and
 * receives their count.
 *
 * <p>Thread-safe.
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
    private final boolean isForAllKeys;
    private final Queue<NodeEvent> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong lost = new AtomicLong();
    private final AtomicBoolean isRunning = new AtomicBoolean();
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
        if (count.get() >= WAITING_MAX) {
            lost.incrementAndGet();
            return;
        }
        emitLost();
        count.incrementAndGet();
        waiting.add(event);
        run();
    }

    private boolean isAboutOtherKey(NodeEvent event) {
        return (event instanceof RequestDone done && !watches(done.store(), done.key()))
                || (event instanceof HintStored stored && !watches(stored.store(), stored.key()))
                || (event instanceof HintDelivered delivered && !watches(delivered.store(), delivered.key()))
                || (event instanceof HintRefused refused && !watches(refused.store(), refused.key()))
                || (event instanceof TombstoneRemoved removed && !watches(removed.store(), removed.key()));
    }

    /** The listener learns of a loss where it happened: before the first event after it. */
    private void emitLost() {
        long missed = lost.get() == 0 ? 0 : lost.getAndSet(0);
        if (missed > 0) {
            count.incrementAndGet();
            waiting.add(sink.make((node, at) -> new EventsLost(node, at, missed)));
        }
    }

    private void run() {
        if (isRunning.compareAndSet(false, true)) {
            executor.execute(this::callListener);
        }
    }

    private void callListener() {
        for (int calls = 0; calls < CALLS_PER_TURN; calls++) {
            NodeEvent event = waiting.poll();
            if (event == null) {
                emitLost();
                break;
            }
            count.decrementAndGet();
            call(event);
        }
        isRunning.set(false);
        if (!waiting.isEmpty()) {
            run();
        }
    }

    private void call(NodeEvent event) {
        if (isClosed) {
            return;
        }
        try {
            listener.accept(event);
        } catch (RuntimeException | Error e) {
            LOG.warn("node {}: a listener failed on {}; it still gets the next event", event.node(), event, e);
        }
    }

    /**
     * Watches a key.
     *
     * @param key the store's name, a slash and the key
     * @param stored the key of its record in the storage
     */
    public void watch(String key, byte[] stored) {
        watched.put(key, stored);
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

    /** Stops calling the listener, except for an event that it is about to get. */
    public void close() {
        isClosed = true;
        sink.remove(this);
        waiting.clear();
    }
}
