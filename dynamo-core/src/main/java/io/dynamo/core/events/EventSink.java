package io.dynamo.core.events;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.internal.runtime.NodeRuntime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Delivers the events of one node: directly to its own subscribers (counters and log lines), and through a queue to the
 * application's listeners. An event without a subscriber is never created.
 *
 * <p>Thread-safe.
 */
public final class EventSink {

    private final String node;
    private final NodeRuntime runtime;
    private final List<Subscriber<?>> subscribers = new ArrayList<>();
    private final AtomicReference<List<EventQueue>> queues = new AtomicReference<>(List.of());

    /** Creates an event, given the id of the node and the time. */
    @FunctionalInterface
    public interface Maker<E extends NodeEvent> {
        E make(String node, Instant at);
    }

    private record Subscriber<E extends NodeEvent>(Class<E> type, Consumer<E> consumer) {

        void hear(NodeEvent event) {
            if (type.isInstance(event)) {
                consumer.accept(type.cast(event));
            }
        }
    }

    public EventSink(String node, NodeRuntime runtime) {
        this.node = node;
        this.runtime = runtime;
    }

    /**
     * Subscribes a part of the node to events of one type. The subscriber runs on the emitting thread, so it must be
     * quick. Call this before the node starts.
     */
    public <E extends NodeEvent> void subscribe(Class<E> type, Consumer<E> subscriber) {
        subscribers.add(new Subscriber<>(type, subscriber));
    }

    /**
     * Returns whether events of a type have a subscriber. {@link #emit} checks this itself; call it only to avoid
     * collecting data for an event.
     */
    public boolean isHeard(Class<? extends NodeEvent> type) {
        // Every request calls this: avoid allocating an iterator.
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).type() == type) {
                return true;
            }
        }
        return !all().isEmpty();
    }

    /**
     * Returns whether a listener wants the traces of a key's requests.
     *
     * @param key its {@code toString} is the store's name, a slash and the key
     */
    public boolean isTraced(Object key) {
        List<EventQueue> all = all();
        for (int i = 0; i < all.size(); i++) {
            EventQueue queue = all.get(i);
            if (queue.isForAllKeys() || (queue.isWatching() && queue.watches(key.toString()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any key is watched. */
    public boolean isWatching() {
        return !all().isEmpty() && all().stream().anyMatch(EventQueue::isWatching);
    }

    /** Returns the watched keys in a range of the storage, which excludes its end. */
    public NavigableSet<byte[]> watched(byte[] from, byte[] to) {
        NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        all().stream().flatMap(EventQueue::watched).forEach(keys::add);
        return keys.subSet(from, true, to, false);
    }

    /**
     * Emits an event to the subscribers of its type.
     *
     * @return whether there was a subscriber
     */
    public <E extends NodeEvent> boolean emit(Class<E> type, Maker<E> event) {
        if (!isHeard(type)) {
            return false;
        }
        E made = make(event);
        subscribers.forEach(subscriber -> subscriber.hear(made));
        all().forEach(queue -> queue.add(made));
        return true;
    }

    /**
     * Emits an event to the listeners that watch a key.
     *
     * @param key the store's name, a slash and the key
     */
    public void emitToWatchers(String key, Maker<?> event) {
        for (EventQueue queue : all()) {
            if (queue.watches(key)) {
                queue.add(make(event));
            }
        }
    }

    <E extends NodeEvent> E make(Maker<E> event) {
        return event.make(node, Instant.EPOCH.plus(runtime.wallMicros(), ChronoUnit.MICROS));
    }

    /** Adds a listener, which is called on a thread for application code. */
    public EventQueue listen(Consumer<NodeEvent> listener) {
        return add(new EventQueue(this, listener, runtime.callbacks(), true));
    }

    /** Adds a listener that does not block, and gets no events about keys that it does not watch. */
    public EventQueue listenToWatchedKeys(Consumer<NodeEvent> listener) {
        return add(new EventQueue(this, listener, runtime.answers(), false));
    }

    private EventQueue add(EventQueue queue) {
        queues.updateAndGet(before -> {
            List<EventQueue> more = new ArrayList<>(Objects.requireNonNull(before));
            more.add(queue);
            return List.copyOf(more);
        });
        return queue;
    }

    void remove(EventQueue queue) {
        queues.updateAndGet(before -> Objects.requireNonNull(before).stream()
                .filter(other -> other != queue)
                .toList());
    }

    private List<EventQueue> all() {
        return Objects.requireNonNull(queues.get());
    }
}
