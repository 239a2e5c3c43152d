package io.dynamo.api.inspect;

import io.dynamo.api.DynamoNode;
import java.util.function.Consumer;

/**
 * A listener's subscription to the events of a node.
 *
 * <p>Thread-safe.
 */
public interface EventSubscription extends AutoCloseable {

    /**
     * Subscribes a listener to a node's events. The listener is called on a thread for application code, with one event
     * at a time, in the order in which they happened. The listener may block. If it falls too far behind, events are
     * dropped, and a {@link NodeEvent.EventsLost} event reports how many. An exception that it throws is logged.
     *
     * @return the subscription, which selects the keys to watch; close it to unsubscribe
     * @throws IllegalArgumentException if the node is a wrapper or a proxy
     */
    static EventSubscription open(DynamoNode node, Consumer<NodeEvent> listener) {
        return Inspectable.of(node).listen(listener);
    }

    /**
     * Subscribes to the {@link NodeEvent.RecordChanged} events of a key. An initial event reports the current record,
     * and another follows each change. Idempotent.
     */
    void watch(String store, String key);

    /** Stops watching a key. */
    void unwatch(String store, String key);

    /** Ends the subscription. The listener may still get the event that is being delivered. Idempotent. */
    @Override
    void close();
}
