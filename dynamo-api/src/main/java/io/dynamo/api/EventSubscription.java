package io.dynamo.api;

/**
 * The connection between a node and a listener; see {@link DynamoNode#listen}.
 *
 * <p>Thread: any.
 */
public interface EventSubscription extends AutoCloseable {

    /**
     * Subscribes to {@link NodeEvent.RecordChanged} events of a key: one soon, with the current record, and one after
     * each change. Idempotent.
     */
    void watch(String store, String key);

    /** Stops watching a key. */
    void unwatch(String store, String key);

    /** Ends the subscription. The listener may still get the event that is being delivered. Idempotent. */
    @Override
    void close();
}
