package io.dynamo.core.embedded;

import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.core.node.NodeCore;
import io.dynamo.internal.Question.Batch;
import io.dynamo.internal.Question.Events;
import io.dynamo.internal.QuestionCodec;
import java.nio.charset.StandardCharsets;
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

    private record Waiting(NodeEvent event, int bytes) {}

    private final NodeCore core;
    private final String store;
    private final boolean withValues;
    private final EventSubscription subscription;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger bytes = new AtomicInteger();
    private final AtomicLong lost = new AtomicLong();

    /** The keys whose latest record was lost. */
    private final Set<String> outdated = new ConcurrentSkipListSet<>();

    private List<String> watched = List.of();
    private List<NodeEvent> sent = List.of();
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
            NodeEvent shown = event instanceof RecordChanged changed ? shown(changed) : event;
            int size = QuestionCodec.encode(shown, NodeEvent.class).length;
            bytes.addAndGet(size);
            waiting.add(new Waiting(shown, size));
            return;
        }
        lost.incrementAndGet();
        if (event instanceof RecordChanged changed) {
            outdated.add(changed.record().key());
        }
    }

    private RecordChanged shown(RecordChanged changed) {
        LocalRecord all = changed.record();
        List<LocalVersion> versions = all.versions().stream()
                .map(version -> new LocalVersion(
                        version.writtenBy(),
                        version.writtenAt(),
                        version.value().map(value -> shown(value, all.versions().size(), withValues))))
                .toList();
        return new RecordChanged(
                changed.node(),
                changed.at(),
                new LocalRecord(store, all.key(), versions, all.clock(), all.detached(), all.hintFor()));
    }

    /** Hides the tree nodes of stores for which the caller has not shown the right to read. */
    private ReplicasCompared shown(ReplicasCompared all) {
        boolean mayRead = withValues || !watched.isEmpty();
        List<String> path = all.path().stream()
                .map(node -> mayRead && node.startsWith(store + '/') ? node : "hidden")
                .distinct()
                .toList();
        return new ReplicasCompared(
                all.node(), all.at(), all.partition(), all.with(), all.hashesCompared(), path, all.keysDiffering());
    }

    /** Returns one of a key's values, or its size in words. */
    static byte[] shown(byte[] value, int siblings, boolean withValues) {
        return withValues && value.length <= VALUE_BYTES_MAX / siblings
                ? value
                : ("(" + value.length + " bytes)").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the next batch, or the last one again if that has not arrived. */
    Batch fetch(Events question) {
        if (question.reveals().isEmpty() && !watched.isEmpty()) {
            // Its caller may lack the right to read the events of these keys.
            throw new IllegalArgumentException("watched keys = 0; allowed: at least 1, or a new feed");
        }
        fetchedNanos = core.runtime().nanoTime();
        if (number == 0 || question.received() == number) {
            number++;
            sent = drain();
            watch(question.keys());
        }
        return new Batch(number, core.view(), sent);
    }

    private List<NodeEvent> drain() {
        List<NodeEvent> events = new ArrayList<>();
        int taken = 0;
        for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
            events.add(next.event() instanceof ReplicasCompared compared ? shown(compared) : next.event());
            taken += next.bytes();
        }
        long missed = lost.getAndSet(0);
        bytes.addAndGet(-taken);
        if (missed > 0) {
            events.add(new EventsLost(
                    core.id(), Instant.ofEpochMilli(core.runtime().wallMillis()), missed));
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
