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
 * Keeps a node's events until a dashboard fetches them. Events that do not fit are counted, so a slow dashboard costs the
 * node neither time nor memory.
 *
 * <p>Thread: events arrive one at a time on any thread; all else is confined to a lane.
 */
final class EventFeed {

    /** A feed takes no more events once it has this many encoded bytes. */
    private static final int BYTES_MAX = 128 << 10;

    /** The most bytes of one key's values that are sent. */
    private static final int VALUE_BYTES_MAX = 16 << 10;

    private final NodeCore core;
    private final String store;
    private final boolean withValues;
    private final EventSubscription subscription;
    private final Queue<Event> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger bytes = new AtomicInteger();
    private final AtomicLong lost = new AtomicLong();

    /** The keys whose latest record was lost. */
    private final Set<String> outdated = new ConcurrentSkipListSet<>();

    private List<String> watched = List.of();
    private List<Event> sent = List.of();
    private long number;
    private long fetchedNanos;

    EventFeed(NodeCore core, String store, boolean withValues) {
        this.core = core;
        this.store = store;
        this.withValues = withValues;
        this.fetchedNanos = core.runtime().nanoTime();
        this.subscription = new EmbeddedSubscription(core, core.events().listenToWatchedKeys(this::add));
    }

    private void add(NodeEvent event) {
        if (bytes.get() < BYTES_MAX) {
            Event message = withoutHiddenValues(EventMapper.message(event));
            bytes.addAndGet(message.getSerializedSize());
            waiting.add(message);
            return;
        }
        lost.incrementAndGet();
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

    /** Hides the tree nodes of stores for which the caller has not shown the right to read. */
    private Event withoutHiddenPath(Event event) {
        boolean mayRead = withValues || !watched.isEmpty();
        List<String> path = event.getReplicasCompared().getPathList().stream()
                .map(node -> mayRead && node.startsWith(store + '/') ? node : "hidden")
                .distinct()
                .toList();
        Event.Builder out = event.toBuilder();
        out.getReplicasComparedBuilder().clearPath().addAllPath(path);
        return out.build();
    }

    /** Returns whether only the size of one of a key's values is sent. */
    static boolean isWithheld(int size, int siblings, boolean withValues) {
        return !withValues || size > VALUE_BYTES_MAX / siblings;
    }

    /** Returns the next batch, or resends the previous one if the caller did not receive it. */
    Batch fetch(AdminRequest request) {
        if (Inspection.reveals(request).isEmpty() && !watched.isEmpty()) {
            // Its caller may lack the right to read the events of these keys.
            throw new IllegalArgumentException("watched keys = 0; allowed: at least 1, or a new feed");
        }
        fetchedNanos = core.runtime().nanoTime();
        if (number == 0 || request.getEvents().getReceived() == number) {
            number++;
            sent = drain();
            watch(request.getEvents().getKeysList());
        }
        return Batch.newBuilder()
                .setNumber(number)
                .setStatus(StatusReporter.brief(core))
                .addAllEvents(sent)
                .build();
    }

    private List<Event> drain() {
        List<Event> events = new ArrayList<>();
        int taken = 0;
        for (Event next = waiting.poll(); next != null; next = waiting.poll()) {
            events.add(next.hasReplicasCompared() ? withoutHiddenPath(next) : next);
            taken += next.getSerializedSize();
        }
        long missed = lost.getAndSet(0);
        bytes.addAndGet(-taken);
        if (missed > 0) {
            events.add(EventMapper.message(new EventsLost(
                    core.id(), Instant.ofEpochMilli(core.runtime().wallMillis()), missed)));
        }
        return events;
    }

    /** Watching a key emits its current record, which also replaces a lost one. */
    private void watch(List<String> keys) {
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
