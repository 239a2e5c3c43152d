package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lists the hints that fallback nodes store for primary replicas (hinted handoff, Dynamo §4.6). Thread-safe. */
public final class HintTable {

    private static final int KEPT_MAX = 100;

    /**
     * One hint.
     *
     * @param holder the fallback that stores it
     * @param target the primary that it is for
     * @param since when it was stored, in milliseconds since 1970
     */
    record Hint(String holder, String target, String key, long since) {}

    private record Place(String holder, String target, String key) {}

    private final Map<Place, Hint> hints = new LinkedHashMap<>();
    /** The hints that are not shown because their target is reachable. Kept so that their delivery is hidden too. */
    private final Set<Place> transientHints = new LinkedHashSet<>();

    private final NodeIds ids;
    private Runnable listener = () -> {};

    HintTable(NodeIds ids) {
        this.ids = ids;
    }

    /** Sets the listener that is called after each change; it must not block. */
    synchronized void whenChanged(Runnable listener) {
        this.listener = listener;
    }

    /**
     * Records a hint.
     *
     * @param isTransient whether the primary is reachable. A fallback stores a hint for every primary that has not
     *     responded yet, even if it is only slow. Such a hint is delivered almost at once, and is not shown
     */
    synchronized void onHintStored(NodeEvent.HintStored event, boolean isTransient) {
        Place place = new Place(ids.format(event.node()), ids.format(event.target()), event.key());
        if (isTransient) {
            transientHints.add(place);
            if (transientHints.size() > KEPT_MAX) {
                transientHints.remove(transientHints.iterator().next());
            }
            return;
        }
        hints.putIfAbsent(
                place,
                new Hint(place.holder(), place.target(), place.key(), event.at().toEpochMilli()));
        if (hints.size() > KEPT_MAX) {
            hints.remove(hints.keySet().iterator().next());
        }
        listener.run();
    }

    /** Removes a delivered hint. Returns whether the delivery should be shown. */
    synchronized boolean onHintDelivered(NodeEvent.HintDelivered event) {
        String target = ids.format(event.target());
        Place place = new Place(ids.format(event.node()), target, event.key());
        if (transientHints.remove(place)) {
            return false;
        }
        hints.remove(place);
        listener.run();
        return true;
    }

    /** Removes the hints that a holder no longer has: at {@code millis}, it had hints only for {@code targets}. */
    synchronized void removeStale(String holder, Set<String> targets, long millis) {
        hints.values()
                .removeIf(hint ->
                        hint.holder().equals(holder) && !targets.contains(hint.target()) && hint.since() < millis);
    }

    /** Removes the hints of former members, and those for them, because no node reports on these any more. */
    synchronized void retain(List<String> members) {
        hints.values().removeIf(hint -> !members.contains(hint.holder()) || !members.contains(hint.target()));
    }

    /** Returns the last 100 hints, oldest first. */
    synchronized List<Hint> all() {
        return List.copyOf(hints.values());
    }
}
