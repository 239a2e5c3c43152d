package io.dynamo.dashboard.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key (Dynamo §4.4), as the page shows it.
 *
 * @param dot identifies the write
 * @param name {@code v1} for the key's first observed version, and so on
 * @param value null for a tombstone
 * @param parents the versions that it replaced
 * @param at when it was written, in milliseconds since 1970
 * @param context the context for a put that replaces it; null if it was not written through the dashboard
 */
public record Version(
        String dot,
        String name,
        @Nullable JsonNode value,
        String coordinator,
        List<Entry> clock,
        List<String> parents,
        long at,
        @Nullable String context) {

    /**
     * One entry of a vector clock.
     *
     * @param incarnation 2 after the node's first restart, and so on; null before that
     * @param actor identifies the node and its incarnation in the cluster
     */
    public record Entry(
            String node,
            long counter,
            @Nullable Integer incarnation,
            @JsonIgnore String actor) {}

    boolean isDeleted() {
        return value == null;
    }

    Version with(List<String> newParents, List<Entry> newClock, @Nullable String newContext) {
        return new Version(dot, name, value, coordinator, newClock, newParents, at, newContext);
    }

    /** Merges clocks: for each actor the highest counter. */
    static List<Entry> merge(List<List<Entry>> clocks) {
        Map<String, Entry> highest = new TreeMap<>();
        for (List<Entry> clock : clocks) {
            for (Entry entry : clock) {
                highest.merge(
                        entry.node() + " " + entry.incarnation() + " " + entry.actor(),
                        entry,
                        (a, b) -> a.counter() < b.counter() ? b : a);
            }
        }
        return List.copyOf(highest.values());
    }
}
