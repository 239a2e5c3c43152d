package io.dynamo.dashboard.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key (Dynamo §4.4), as the page shows it.
 *
 * @param id identifies the write in the cluster
 * @param name {@code v1} for the key's first observed version, and so on
 * @param value its JSON text, which is much smaller than a tree; null for a tombstone
 * @param dot the write itself: its coordinator, and its number there
 * @param seen the writes that its writer had seen
 * @param parents the ids of the versions that it replaced
 * @param at when it was written, in milliseconds since 1970
 * @param context the context for a put that replaces it; null if it was not written through the dashboard
 */
public record Version(
        String id,
        String name,
        @JsonRawValue @Nullable String value,
        String coordinator,
        Entry dot,
        List<Entry> seen,
        List<String> parents,
        long at,
        @Nullable String context) {

    /**
     * The writes of one node up to a counter; as a dot, only the last of them.
     *
     * @param node empty for a write that was retried at another coordinator, which has a dot of its own
     * @param from the first of the writes, if the one before it was not seen; null for 1
     * @param incarnation 2 after the node's first restart, and so on; null before that
     * @param actor identifies the node and its incarnation in the cluster
     */
    public record Entry(
            String node,
            @Nullable Long from,
            long counter,
            @Nullable Integer incarnation,
            @JsonIgnore String actor) {

        private long first() {
            return from == null ? 1 : from;
        }

        /** Returns the last of these writes. */
        Entry alone() {
            return range(counter, counter);
        }

        /** Returns these writes without the given one, if that is the last of them. */
        Optional<Entry> before(Entry write) {
            return actor.equals(write.actor) && counter == write.counter
                    ? Optional.of(range(first(), counter - 1)).filter(rest -> first() < counter)
                    : Optional.of(this);
        }

        private Entry range(long first, long last) {
            return new Entry(node, first == 1 ? null : first, last, incarnation, actor);
        }
    }

    /** Returns the paper's vector clock. It hides gaps, so it cannot tell two siblings of one coordinator apart. */
    @JsonProperty
    public List<Entry> clock() {
        return union(covered().map(entry -> entry.range(1, entry.counter())));
    }

    Version by(String node) {
        return new Version(id, name, value, node, dot, seen, parents, at, context);
    }

    boolean hasSeen(Version other) {
        Entry write = other.dot();
        return seen.stream()
                .anyMatch(entry -> entry.actor().equals(write.actor())
                        && entry.first() <= write.counter()
                        && write.counter() <= entry.counter());
    }

    /** Returns this version with the knowledge that its writer had also seen the given ones. */
    Version after(List<Version> read, @Nullable String newContext) {
        List<String> newest = read.stream()
                .filter(version -> read.stream().noneMatch(other -> other.hasSeen(version)))
                .map(Version::id)
                .distinct()
                .toList();
        List<Entry> all = union(Stream.concat(seen.stream(), read.stream().flatMap(Version::covered)));
        return new Version(id, name, value, coordinator, dot, all, newest, at, newContext);
    }

    private Stream<Entry> covered() {
        return Stream.concat(seen.stream(), Stream.of(dot.alone()));
    }

    /** Sorts ranges, and joins those that overlap or touch. */
    private static List<Entry> union(Stream<Entry> ranges) {
        Deque<Entry> joined = new ArrayDeque<>();
        ranges.sorted(Comparator.comparing(Entry::node)
                        .thenComparing(Entry::incarnation, Comparator.nullsFirst(Comparator.naturalOrder()))
                        .thenComparingLong(Entry::first))
                .forEachOrdered(next -> {
                    Entry last = joined.peekLast();
                    if (last != null && last.actor().equals(next.actor()) && next.first() <= last.counter() + 1) {
                        joined.removeLast();
                        joined.add(last.range(last.first(), Math.max(last.counter(), next.counter())));
                    } else {
                        joined.add(next);
                    }
                });
        return List.copyOf(joined);
    }
}
