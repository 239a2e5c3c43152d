package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the last exchange that found a difference, by partition and pair of replicas (anti-entropy, Dynamo §4.7).
 *
 * <p>Thread-safe.
 */
public final class Comparisons {

    private static final int KEPT_MAX = 1_000;

    /**
     * One exchange.
     *
     * @param a the replica that started it
     * @param at when it ended, in milliseconds since 1970
     * @param path the tree nodes that differed, from the root down
     * @param copied whether {@code a} copied the keys from {@code b} without comparing them, as a new owner does
     */
    public record Result(
            String a,
            String b,
            int partition,
            long at,
            long hashesCompared,
            List<String> path,
            long keysDiffering,
            boolean copied) {}

    private final Map<String, Result> kept = new LinkedHashMap<>();
    private long equal;

    synchronized Result add(NodeEvent.ReplicasCompared event) {
        Result result = new Result(
                NodeIds.format(event.node()),
                NodeIds.format(event.with()),
                event.partition(),
                event.at().toEpochMilli(),
                event.hashesCompared(),
                event.path(),
                event.keysDiffering(),
                event.copied());
        if (result.keysDiffering() == 0) {
            equal++;
            return result;
        }
        String place = result.partition() + " " + result.a() + " " + result.b();
        kept.remove(place);
        kept.put(place, result);
        if (kept.size() > KEPT_MAX) {
            kept.remove(kept.keySet().iterator().next());
        }
        return result;
    }

    /** Returns the exchanges that found a difference, oldest first. */
    public synchronized List<Result> differing() {
        return List.copyOf(kept.values());
    }

    /** Returns how many exchanges found no difference. */
    public synchronized long equal() {
        return equal;
    }
}
