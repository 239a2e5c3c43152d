package io.dynamo.core.admin;

import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.core.node.NodeCore;
import io.dynamo.internal.admin.EventMapper;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse.Batch;
import io.dynamo.proto.Event;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Buffers a node's events until a dashboard fetches them. Events that do not fit are dropped and counted, so a slow
 * dashboard costs the node neither time nor memory. Events are sent in numbered batches. Each fetch acknowledges the
 * last batch received, and an unacknowledged batch is sent again.
 *
 * <p>Thread: events arrive one at a time on any thread; all other methods run on one serial executor.
 */
final class EventFeed {

    /** A feed takes no more events once it has this many encoded bytes. */
    private static final int BYTES_MAX = 128 << 10;

    /** The maximum number of bytes sent for all values of one key. */
    private static final int VALUE_BYTES_MAX = 16 << 10;

    private final NodeCore core;
    private final String store;
    private final boolean withValues;
    private final EventSubscription subscription;
    private final Queue<Event> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingBytes = new AtomicInteger();
    private final AtomicLong droppedEvents = new AtomicLong();

    /** The keys whose latest change has not been reported. */
    private final Set<String> outdated = new ConcurrentSkipListSet<>();

    private List<String> watched = List.of();
    private List<Event> lastBatch = List.of();
    // The number of the batch sent last; 0 before the first fetch.
    private long batchNumber;
    private long fetchedNanos;
    private long storeGeneration;

    EventFeed(NodeCore core, String store, boolean withValues) {
        this.core = core;
        this.store = store;
        this.withValues = withValues;
        this.fetchedNanos = core.runtime().nanoTime();
        this.subscription =
                new EmbeddedSubscription(core, core.services().events().listenToWatchedKeys(this::onEvent));
    }

    private void onEvent(NodeEvent event) {
        if (waitingBytes.get() < BYTES_MAX) {
            Event message = withoutHiddenValues(EventMapper.toProto(event));
            waitingBytes.addAndGet(message.getSerializedSize());
            waiting.add(message);
            return;
        }
        droppedEvents.incrementAndGet();
        if (event instanceof RecordChanged changed) {
            outdated.add(changed.record().key());
        }
    }

    private Event withoutHiddenValues(Event event) {
        Event.Builder out = event.toBuilder();
        int siblings = event.getRecordChanged().getVersionsCount();
        for (int i = 0; i < siblings; i++) {
            Event.Version.Builder version = out.getRecordChangedBuilder().getVersionsBuilder(i);
            int size = version.getValue().size();
            if (version.hasValue() && isWithheld(size, siblings, withValues)) {
                version.clearValue().setWithheldBytes(size);
            }
        }
        return out.build();
    }

    /** Hides the Merkle tree nodes in an anti-entropy event, except those of a store that the caller may read. */
    private Event withoutHiddenPath(Event event) {
        // Read permission for the store was checked only if the caller asked for values or watches keys.
        boolean mayRead = withValues || !watched.isEmpty();
        List<String> path = event.getReplicasCompared().getPathList().stream()
                .map(node -> mayRead && node.startsWith(store + '/') ? node : "hidden")
                .distinct()
                .toList();
        Event.Builder out = event.toBuilder();
        out.getReplicasComparedBuilder().clearPath().addAllPath(path);
        return out.build();
    }

    /** Returns whether a value is withheld, so that only its size is sent. */
    static boolean isWithheld(int size, int siblings, boolean withValues) {
        return !withValues || size > VALUE_BYTES_MAX / siblings;
    }

    /** Returns the next batch, or resends the previous one if the caller did not receive it. */
    Batch fetch(AdminRequest request) {
        if (Inspection.revealedStore(request).isEmpty() && !watched.isEmpty()) {
            // A request for no keys or values needs no read permission, but the batch may hold earlier keys' events.
            throw new IllegalArgumentException("watched keys = 0; allowed: at least 1, or a new feed");
        }
        fetchedNanos = core.runtime().nanoTime();
        if (batchNumber == 0 || request.getEvents().getReceived() == batchNumber) {
            batchNumber++;
            lastBatch = drain();
            updateWatchedKeys(request.getEvents().getKeysList());
        }
        return Batch.newBuilder()
                .setNumber(batchNumber)
                .setStatus(StatusReporter.briefStatus(core))
                .addAllEvents(lastBatch)
                .build();
    }

    private List<Event> drain() {
        List<Event> events = new ArrayList<>();
        int taken = 0;
        for (Event next = waiting.poll(); next != null; next = waiting.poll()) {
            events.add(next.hasReplicasCompared() ? withoutHiddenPath(next) : next);
            taken += next.getSerializedSize();
        }
        long missed = droppedEvents.getAndSet(0);
        waitingBytes.addAndGet(-taken);
        if (missed > 0) {
            events.add(EventMapper.toProto(new EventsLost(
                    core.id(), Instant.ofEpochMilli(core.runtime().wallMillis()), missed)));
        }
        return events;
    }

    /** Sets the watched keys. Outdated keys are watched again, because that emits their current record. */
    private void updateWatchedKeys(List<String> keys) {
        long generation = core.services().stores().generation(store);
        if (generation != storeGeneration) {
            // Dropping a store deletes its records without an event for each.
            storeGeneration = generation;
            outdated.addAll(watched);
        }
        watched.stream().filter(key -> !keys.contains(key)).forEach(key -> subscription.unwatch(store, key));
        keys.stream()
                .filter(key -> outdated.remove(key) || !watched.contains(key))
                .forEach(key -> subscription.watch(store, key));
        outdated.removeIf(key -> !keys.contains(key));
        watched = keys;
    }

    long idleNanos() {
        return core.runtime().nanoTime() - fetchedNanos;
    }

    void close() {
        subscription.close();
    }
}
