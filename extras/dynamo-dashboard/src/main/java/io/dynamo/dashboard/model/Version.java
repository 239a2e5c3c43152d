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
 * @param id the dot as text, {@code actor:counter}
 * @param name {@code v1} for the key's first observed version, and so on
 * @param value its JSON, kept as text to save memory; null for a tombstone
 * @param dot the unique id of the write: its coordinator and that node's counter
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
     * A range of consecutive writes of one node, ending at {@code counter}. As a dot, it means only the last write.
     *
     * @param node empty for a write that was retried at another coordinator: such a write has an actor of its own,
     *     which belongs to no node
     * @param from the first counter of the range; null if the range starts at 1
     * @param incarnation 2 after the node's first restart, and so on; null before that
     * @param actor the id under which the node writes; it has a new one in each incarnation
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

        Entry lastWrite() {
            return range(counter, counter);
        }

        /** Removes the given write if it is the last of this range. Empty if no write is left. */
        Optional<Entry> without(Entry write) {
            return actor.equals(write.actor) && counter == write.counter
                    ? Optional.of(range(first(), counter - 1)).filter(rest -> first() < counter)
                    : Optional.of(this);
        }

        private Entry range(long first, long last) {
            return new Entry(node, first == 1 ? null : first, last, incarnation, actor);
        }
    }

    /**
     * Returns the paper's vector clock: the highest counter per actor. If a node wrote counters 1 and 2 concurrently,
     * these clocks wrongly suggest that 2 replaces 1; only {@code seen} shows that they are siblings.
     */
    @JsonProperty
    public List<Entry> clock() {
        return union(seenAndOwnWrites().map(entry -> entry.range(1, entry.counter())));
    }

    Version withCoordinator(String node) {
        return new Version(id, name, value, node, dot, seen, parents, at, context);
    }

    boolean hasSeen(Version other) {
        Entry write = other.dot();
        return seen.stream()
                .anyMatch(entry -> entry.actor().equals(write.actor())
                        && entry.first() <= write.counter()
                        && write.counter() <= entry.counter());
    }

    /**
     * Returns a copy whose writer has also seen the given versions. Those of them that no other has seen become its
     * parents.
     */
    Version withParents(List<Version> read, @Nullable String newContext) {
        List<String> newest = read.stream()
                .filter(version -> read.stream().noneMatch(other -> other.hasSeen(version)))
                .map(Version::id)
                .distinct()
                .toList();
        List<Entry> all = union(Stream.concat(seen.stream(), read.stream().flatMap(Version::seenAndOwnWrites)));
        return new Version(id, name, value, coordinator, dot, all, newest, at, newContext);
    }

    private Stream<Entry> seenAndOwnWrites() {
        return Stream.concat(seen.stream(), Stream.of(dot.lastWrite()));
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
