package io.dynamo.core.events;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.core.ring.StoredKey;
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
 * Delivers the events of one node. <em>Subscribers</em> are parts of the node (counters and log lines), and are called
 * directly. <em>Listeners</em> get their events through an {@link EventQueue}, and may <em>watch</em> keys to get
 * details about them. An event that nobody would receive is never created. Thread-safe.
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

        void deliver(NodeEvent event) {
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

    /** Returns whether a type has a subscriber, or there is any listener. {@link #emit} checks this itself. */
    public boolean hasSubscriber(Class<? extends NodeEvent> type) {
        // Every request calls this: avoid allocating an iterator.
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).type() == type) {
                return true;
            }
        }
        return !listenerQueues().isEmpty();
    }

    /** Returns whether a listener wants to trace a key's requests. */
    public boolean isTraced(StoredKey key) {
        List<EventQueue> current = listenerQueues();
        for (int i = 0; i < current.size(); i++) {
            EventQueue queue = current.get(i);
            if (queue.isForAllKeys() || (queue.isWatching() && queue.watches(key.name()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any key is watched. */
    public boolean isWatching() {
        return !listenerQueues().isEmpty() && listenerQueues().stream().anyMatch(EventQueue::isWatching);
    }

    /** Returns the watched keys in a range of storage keys, from {@code from} inclusive to {@code to} exclusive. */
    public NavigableSet<byte[]> watched(byte[] from, byte[] to) {
        NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        listenerQueues().stream().flatMap(EventQueue::watched).forEach(keys::add);
        return keys.subSet(from, true, to, false);
    }

    /** Emits an event to the subscribers of its type and to all listeners. Returns false if there are none. */
    public <E extends NodeEvent> boolean emit(Class<E> type, Maker<E> event) {
        if (!hasSubscriber(type)) {
            return false;
        }
        E made = make(event);
        subscribers.forEach(subscriber -> subscriber.deliver(made));
        listenerQueues().forEach(queue -> queue.add(made));
        return true;
    }

    /** Emits an event to the listeners that watch a key, which is given as {@code store/key}. */
    public void emitToWatchers(String key, Maker<?> event) {
        for (EventQueue queue : listenerQueues()) {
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
        return add(new EventQueue(this, listener, runtime.callbacks(), /* isForAllKeys= */ true));
    }

    /** Adds a listener that must not block. Of the events about keys, it gets only those about its watched keys. */
    public EventQueue listenToWatchedKeys(Consumer<NodeEvent> listener) {
        return add(new EventQueue(this, listener, runtime.answers(), /* isForAllKeys= */ false));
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

    private List<EventQueue> listenerQueues() {
        return Objects.requireNonNull(queues.get());
    }
}
