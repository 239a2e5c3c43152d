package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.EventLog.Kind;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Passes the events of all nodes to the tables behind the page of one store, to its log, and to its event stream (the
 * {@link Journal}). Most events of a key are shown only if the key is <em>watched</em>, which means that the dashboard
 * has recently used it. Thread-safe; each node emits its events in order.
 */
public final class EventReceiver implements Consumer<NodeEvent> {

    /** A node's initial share of resources for background work. Only a lower share is logged as throttling. */
    private static final double INITIAL_SHARE = 1.0 / 4;

    private final String store;
    private final Journal journal;
    private final EventLog log;
    private final KeyHistories keys;
    private final Traces traces;
    private final HintTable hints;
    private final Comparisons comparisons;
    private final GossipNews gossip;
    private final ClusterBackend backend;
    private final NodeIds ids;
    private final ViewChanges views;
    private final Set<String> throttledNodes = ConcurrentHashMap.newKeySet();

    public EventReceiver(
            String store, Journal journal, EventLog log, KeyHistories keys, Parts parts, ClusterBackend backend) {
        this.backend = backend;
        this.ids = backend.nodeIds();
        this.views = new ViewChanges(log, ids, id -> backend.leaving().contains(id));
        this.store = store;
        this.journal = journal;
        this.log = log;
        this.keys = keys;
        this.traces = parts.traces();
        this.hints = parts.hints();
        this.comparisons = parts.comparisons();
        this.gossip = parts.gossip();
    }

    /** The tables that the events fill. */
    public record Parts(Traces traces, HintTable hints, Comparisons comparisons, GossipNews gossip) {

        public static Parts create(Journal journal, NodeIds ids) {
            return new Parts(new Traces(ids), new HintTable(ids), new Comparisons(ids), new GossipNews(journal, ids));
        }
    }

    @Override
    public void accept(NodeEvent event) {
        if (event instanceof NodeEvent.RequestDone done) {
            onRequestDone(done);
        } else if (event instanceof NodeEvent.RequestServed served) {
            traces.served(served);
        } else if (event instanceof NodeEvent.RecordChanged changed) {
            onRecordChanged(changed);
        } else if (event instanceof NodeEvent.HintStored stored) {
            onHintStored(stored);
        } else if (event instanceof NodeEvent.HintDelivered delivered) {
            onHintDelivered(delivered);
        } else if (event instanceof NodeEvent.ReplicasCompared compared) {
            onReplicasCompared(compared);
        } else if (event instanceof NodeEvent.GossipRound round) {
            gossip.add(round);
        } else if (event instanceof NodeEvent.ClusterChanged changed) {
            gossip.add(changed);
        } else if (event instanceof NodeEvent.MemberChanged changed) {
            views.add(changed);
        } else {
            onOtherEvent(event);
        }
    }

    private void onRequestDone(NodeEvent.RequestDone done) {
        if (!store.equals(done.store())) {
            return;
        }
        boolean isWatched = keys.isWatched(done.key());
        // Replicas report only requests for watched keys, and only if the request has reached them.
        var unused = traces.add(done, replica -> isWatched && backend.reaches(done.node(), replica))
                .thenAccept(shown -> shown.filter(_ -> isWatched).ifPresent(trace -> {
                    journal.append("trace", trace);
                    log.add(trace);
                }));
    }

    private void onRecordChanged(NodeEvent.RecordChanged changed) {
        if (store.equals(changed.record().store())
                && keys.isWatched(changed.record().key())) {
            keys.recordCopy(
                    changed.node(), changed.record(), id -> backend.node(id).isPresent());
        }
    }

    private void onHintStored(NodeEvent.HintStored stored) {
        if (!store.equals(stored.store())) {
            return;
        }
        // If the target is reachable, it was only slow. The hint is then delivered almost at once, and is not shown.
        boolean isTransient = backend.reaches(stored.node(), stored.target());
        hints.onHintStored(stored, isTransient);
        if (!isTransient && keys.isWatched(stored.key())) {
            String holder = ids.format(stored.node());
            String target = ids.format(stored.target());
            log.add(
                    Kind.REPAIR,
                    holder + " stores a hint of " + stored.key() + " for " + target,
                    List.of(holder, target));
        }
    }

    /** A hint delivery, which the page animates. */
    private record Delivered(String from, String to, String key, long at) {}

    private void onHintDelivered(NodeEvent.HintDelivered delivered) {
        if (!store.equals(delivered.store())) {
            return;
        }
        if (hints.onHintDelivered(delivered) && keys.isWatched(delivered.key())) {
            String holder = ids.format(delivered.node());
            String target = ids.format(delivered.target());
            journal.append(
                    "handoff",
                    new Delivered(
                            holder, target, delivered.key(), delivered.at().toEpochMilli()));
            log.add(
                    Kind.REPAIR,
                    holder + " delivered its hint of " + delivered.key() + " to " + target,
                    List.of(holder, target));
        }
    }

    private void onReplicasCompared(NodeEvent.ReplicasCompared compared) {
        Comparisons.Result result = comparisons.add(compared);
        if (result.keysDiffering() > 0) {
            journal.append("comparison", result);
            log.add(Kind.REPAIR, Sentences.comparison(result), List.of(result.a(), result.b()));
        }
    }

    private void onThrottleChanged(String node, double share) {
        if (share >= INITIAL_SHARE) {
            throttledNodes.remove(node);
        } else if (throttledNodes.add(node)) {
            log.add(Kind.NODE, node + " throttles its background work, to keep requests fast", List.of(node));
        }
    }

    private void onOtherEvent(NodeEvent event) {
        String node = ids.format(event.node());
        if (event instanceof NodeEvent.RecoveryChanged recovery && recovery.partitionsLeft() == 0) {
            log.add(Kind.REPAIR, node + " has copied all its partitions", List.of(node));
        } else if (event instanceof NodeEvent.TombstoneRemoved removed && keys.isWatched(removed.key())) {
            log.add(Kind.REPAIR, node + " has purged the tombstone of " + removed.key(), List.of(node));
        } else if (event instanceof NodeEvent.HintRefused refused
                && store.equals(refused.store())
                && keys.isWatched(refused.key())) {
            String target = ids.format(refused.target());
            log.add(
                    Kind.REPAIR,
                    node + " could not deliver its hint of " + refused.key() + " to " + target + ", and will retry: "
                            + refused.reason(),
                    List.of(node, target));
        } else if (event instanceof NodeEvent.ThrottleChanged throttle) {
            onThrottleChanged(node, throttle.share());
        } else if (event instanceof NodeEvent.EventsLost lost) {
            // A count of 0 means that the number of lost events is unknown.
            log.add(
                    Kind.NODE,
                    lost.count() == 0
                            ? "Events of " + node
                                    + " may be missing: it has restarted, or the dashboard could not reach it"
                            : node + " emitted events faster than the dashboard could read them: " + lost.count()
                                    + " are missing",
                    List.of(node));
        }
    }
}
