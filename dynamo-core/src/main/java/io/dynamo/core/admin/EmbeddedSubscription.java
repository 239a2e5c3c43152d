package io.dynamo.core.admin;

import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.core.events.EventQueue;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.internal.store.Stores;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Lets a listener watch keys on a node, and end its subscription to the node's events. Thread-safe. */
public final class EmbeddedSubscription implements EventSubscription {

    private final NodeCore core;
    private final EventQueue queue;

    public EmbeddedSubscription(NodeCore core, EventQueue queue) {
        this.core = core;
        this.queue = queue;
    }

    /** Emits the key's current record first. That read is serialized with the writes, so events stay in order. */
    @Override
    public void watch(String store, String key) {
        Stores.checkName(store);
        Objects.requireNonNull(key, "key");
        StoredKey placed = place(store, key);
        queue.watch(placed.name(), placed.bytes());
        var unused = core.read(placed.partition(), data -> {
            queue.emit((node, at) -> new RecordChanged(node, at, data.replica().localRecord(placed)));
            return placed;
        });
    }

    @Override
    public void unwatch(String store, String key) {
        Stores.checkName(store);
        Objects.requireNonNull(key, "key");
        queue.unwatch(place(store, key).name());
    }

    private StoredKey place(String store, String key) {
        return StoredKey.of(
                store, key.getBytes(StandardCharsets.UTF_8), core.services().partitions());
    }

    @Override
    public void close() {
        queue.close();
    }
}
