package io.dynamo.dashboard.model;

import io.dynamo.api.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lists the writes that fallbacks keep for primaries (hinted handoff, Dynamo §4.6).
 *
 * <p>Thread: any.
 */
public final class HintTable {

    private static final int KEPT_MAX = 100;

    /**
     * One write that waits.
     *
     * @param holder the node that keeps it
     * @param target the primary that it is for
     * @param key the key
     * @param since when it was stored, in milliseconds since 1970
     */
    record Hint(String holder, String target, String key, long since) {}

    private record Place(String holder, String target, String key) {}

    private final Map<Place, Hint> hints = new LinkedHashMap<>();
    private final Set<Place> passing = new LinkedHashSet<>();
    private Runnable listener = () -> {};

    /** Calls a listener after each change; it must not block. */
    synchronized void whenChanged(Runnable listener) {
        this.listener = listener;
    }

    /**
     * Takes a hint.
     *
     * @param isPassing whether the primary can be reached: a hint names each one that had not answered yet, and is delivered
     *     within a moment to those that are well. That is not worth showing
     */
    synchronized void stored(NodeEvent.HintStored event, boolean isPassing) {
        Place place = new Place(NodeIds.shown(event.node()), NodeIds.shown(event.target()), event.key());
        if (isPassing) {
            passing.add(place);
            if (passing.size() > KEPT_MAX) {
                passing.remove(passing.iterator().next());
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

    /** Returns false if it is not worth showing. */
    synchronized boolean delivered(NodeEvent.HintDelivered event) {
        String target = NodeIds.shown(event.target());
        Place place = new Place(NodeIds.shown(event.node()), target, event.key());
        if (passing.remove(place)) {
            return false;
        }
        hints.remove(place);
        listener.run();
        return true;
    }

    /** Forgets the hints between two nodes from before an instant, as the holder has said after it that there are none. */
    synchronized void none(String holder, String target, long millis) {
        hints.values()
                .removeIf(
                        hint -> hint.holder().equals(holder) && hint.target().equals(target) && hint.since() < millis);
    }

    /** Returns the last 100, oldest first. */
    synchronized List<Hint> all() {
        return List.copyOf(hints.values());
    }
}
