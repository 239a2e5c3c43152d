package io.dynamo.core.events;

import io.dynamo.api.NodeEvent;
import io.dynamo.spi.NodeRuntime;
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
 * Passes the events of one node on: at once to the node's own subscribers, its counters and log lines; through a queue to the
 * listeners of the application. An event that nobody wants is not made.
 *
 * <p>Thread: any.
 */
public final class EventSink {

    private final String node;
    private final NodeRuntime runtime;
    private final List<Subscriber<?>> subscribers = new ArrayList<>();
    private final AtomicReference<List<EventQueue>> queues = new AtomicReference<>(List.of());

    /** Makes an event, given the id of the node and the time. */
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

    /**
     * Begins without subscribers and listeners.
     *
     * @param node the node's id
     * @param runtime its clock, and the threads for listeners
     */
    public EventSink(String node, NodeRuntime runtime) {
        this.node = node;
        this.runtime = runtime;
    }

    /**
     * Adds a part of the node that wants events of one type. It is called by the thread that tells them, so it must be quick.
     * To be called before the node starts.
     */
    public <E extends NodeEvent> void subscribe(Class<E> type, Consumer<E> subscriber) {
        subscribers.add(new Subscriber<>(type, subscriber));
    }

    /**
     * Returns whether anybody wants events of a type. {@link #tell} asks this itself. Only who collects something for an event
     * asks before.
     */
    public boolean isHeard(Class<? extends NodeEvent> type) {
        // Each request asks this: an iterator would be garbage.
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).type() == type) {
                return true;
            }
        }
        return !all().isEmpty();
    }

    /** Returns whether anybody watches any key. */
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
     * Tells everybody who wants events of this type.
     *
     * @return whether there was anybody
     */
    public <E extends NodeEvent> boolean tell(Class<E> type, Maker<E> event) {
        if (!isHeard(type)) {
            return false;
        }
        E made = make(event);
        subscribers.forEach(subscriber -> subscriber.hear(made));
        all().forEach(queue -> queue.add(made));
        return true;
    }

    /**
     * Tells the listeners that watch a key.
     *
     * @param key the store's name, a slash and the key
     */
    public void tellWatchers(String key, Maker<?> event) {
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
        EventQueue queue = new EventQueue(this, listener, runtime.callbacks());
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
