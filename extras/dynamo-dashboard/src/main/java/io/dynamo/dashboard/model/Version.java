package io.dynamo.dashboard.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.google.protobuf.ByteString;
import io.dynamo.dashboard.backend.ShownRead;
import io.dynamo.dashboard.http.JsonText;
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
 * @param content its value, or the reason why it has none
 * @param dot the unique id of the write: its coordinator and that node's counter
 * @param ancestry the writes that its writer is known to have seen
 * @param parents the ids of the versions that it replaced
 * @param at when it was written, in milliseconds since 1970
 * @param context the context for a put that replaces it; null if it was not written through the dashboard
 */
public record Version(
        String id,
        String name,
        @JsonIgnore Content content,
        String coordinator,
        Entry dot,
        @JsonIgnore Ancestry ancestry,
        List<String> parents,
        long at,
        @Nullable String context) {

    /** The reason why a version has no value. */
    public enum Absence {
        /** It is a tombstone. */
        DELETED,
        EXPIRED,
        /** It is no longer a current version. */
        REPLACED,
        /** A concurrent version wins in a last-write-wins store. */
        OVERRULED,
        /** A read returns no part of it. */
        HIDDEN
    }

    /**
     * The value of a version.
     *
     * @param text the value as it is stored; null if it is absent, or left out of an event
     * @param expiresAt in milliseconds since 1970; null if there is no value, or it never expires
     * @param mergeable the bytes of a document or claim. Its text is only their size, because a read may hide content
     */
    public record Content(
            @Nullable String text,
            @Nullable Absence absence,
            @Nullable Long expiresAt,
            @Nullable ByteString mergeable) {

        static Content absent(Absence reason) {
            return new Content(/* text= */ null, reason, /* expiresAt= */ null, /* mergeable= */ null);
        }
    }

    /** The writes that a writer had seen. Unless {@code isComplete}, it may have seen more. */
    public record Ancestry(List<Entry> seen, boolean isComplete) {}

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

    @JsonProperty
    public @Nullable String text() {
        return content.text();
    }

    /** Returns the value as JSON, for clients that prefer it to {@link #text}. */
    @JsonProperty
    @JsonRawValue
    public @Nullable String value() {
        String text = content.text();
        return text == null ? null : JsonText.compact(text);
    }

    @JsonProperty
    public @Nullable Absence absence() {
        return content.absence();
    }

    @JsonProperty
    public @Nullable Long expiresAt() {
        return content.expiresAt();
    }

    /** Returns the writes that its writer had seen; null if they are unknown. */
    @JsonProperty
    public @Nullable List<Entry> seen() {
        return ancestry.isComplete() ? ancestry.seen() : null;
    }

    /**
     * Returns the paper's vector clock, the highest counter per actor; null if it is unknown. If a node wrote counters 1
     * and 2 concurrently, these clocks wrongly suggest that 2 replaces 1; only {@link #seen} shows that they are
     * siblings.
     */
    @JsonProperty
    public @Nullable List<Entry> clock() {
        return ancestry.isComplete() ? union(seenAndOwnWrites().map(entry -> entry.range(1, entry.counter()))) : null;
    }

    Version withCoordinator(String node) {
        return new Version(id, name, content, node, dot, ancestry, parents, at, context);
    }

    Version withContent(Content other) {
        return new Version(id, name, other, coordinator, dot, ancestry, parents, at, context);
    }

    Version withoutText() {
        return withContent(
                new Content(/* text= */ null, content.absence(), /* expiresAt= */ null, /* mergeable= */ null));
    }

    /** Shows a mergeable value as its part of a read's result. A claim has its own expiry, which is in its text. */
    Version within(ShownRead read) {
        ByteString stored = content.mergeable();
        Long expiresAt = read.isClaim() ? null : content.expiresAt();
        return stored == null
                ? this
                : withContent(read.partOf(stored.toByteArray())
                        .map(text -> new Content(text, /* absence= */ null, expiresAt, /* mergeable= */ null))
                        .orElse(Content.absent(Absence.HIDDEN)));
    }

    /** Returns a copy whose writer has seen the given writes too, and no others. */
    Version withCompleteAncestry(List<Entry> more) {
        Ancestry all =
                new Ancestry(union(Stream.concat(ancestry.seen().stream(), more.stream())), /* isComplete= */ true);
        return new Version(id, name, content, coordinator, dot, all, parents, at, context);
    }

    boolean hasSeen(Version other) {
        Entry write = other.dot();
        return ancestry.seen().stream()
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
        List<Entry> all =
                union(Stream.concat(ancestry.seen().stream(), read.stream().flatMap(Version::seenAndOwnWrites)));
        return new Version(
                id, name, content, coordinator, dot, new Ancestry(all, ancestry.isComplete()), newest, at, newContext);
    }

    private Stream<Entry> seenAndOwnWrites() {
        return Stream.concat(ancestry.seen().stream(), Stream.of(dot.lastWrite()));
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
