package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the last anti-entropy exchange (a comparison of Merkle trees, Dynamo §4.7) that found a difference, per
 * partition and pair of replicas. Thread-safe.
 */
public final class Comparisons {

    private static final int KEPT_MAX = 1_000;

    /**
     * One exchange.
     *
     * @param a the replica that started it
     * @param at when it ended, in milliseconds since 1970
     * @param path the tree nodes that differed, from the root down
     * @param copied whether {@code a} copied the keys from {@code b} without comparing them, as a new replica does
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
    private final NodeIds ids;
    private long equalCount;

    Comparisons(NodeIds ids) {
        this.ids = ids;
    }

    synchronized Result add(NodeEvent.ReplicasCompared event) {
        Result result = new Result(
                ids.format(event.node()),
                ids.format(event.with()),
                event.partition(),
                event.at().toEpochMilli(),
                event.hashesCompared(),
                event.path(),
                event.keysDiffering(),
                event.copied());
        if (result.keysDiffering() == 0) {
            equalCount++;
            return result;
        }
        String partitionAndPair = result.partition() + " " + result.a() + " " + result.b();
        kept.remove(partitionAndPair);
        kept.put(partitionAndPair, result);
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
    public synchronized long equalCount() {
        return equalCount;
    }
}
