package io.dynamo.core.config;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.spi.internal.FieldQuery;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of a store's settings that all nodes share: its mode (keep siblings, or last write wins) and its N. Each is
 * undecided until a node that uses or configures the store fills it in (ADR 0044).
 *
 * @param n the store's own N, {@link #DEFAULT_N}, or {@link #UNDECIDED_N}
 * @param generation distinguishes the store from dropped stores of the same name. It is 0 at first, and each drop
 *     raises it to the number of the cluster state that records the drop
 * @param isForDocuments whether an application has opened the store for documents, so that tools refuse other values
 * @param indexes for each field that has ever had an index, how often that was declared or dropped. The index exists
 *     while the number is odd, and the higher number wins a merge (a causal length)
 */
public record StoreDefinition(
        StoreMode mode, int n, long generation, boolean isForDocuments, SortedMap<String, Long> indexes) {

    private static final int REPLICAS_MAX = 50;

    public static final int UNDECIDED_N = 0;

    /** The store follows the default N. Greater than any real N, so that it wins a merge. */
    public static final int DEFAULT_N = 255;

    public static final StoreDefinition NONE = new StoreDefinition(StoreMode.UNDECIDED, UNDECIDED_N);

    public StoreDefinition {
        if (n != DEFAULT_N && (n < 0 || n > REPLICAS_MAX)) {
            throw new IllegalArgumentException("n = " + n + "; allowed: 1 to " + REPLICAS_MAX);
        }
        indexes.keySet().forEach(FieldQuery::checkField);
    }

    public StoreDefinition(StoreMode mode, int n, long generation, boolean isForDocuments) {
        this(mode, n, generation, isForDocuments, Collections.emptySortedMap());
    }

    public StoreDefinition(StoreMode mode, int n, long generation) {
        this(mode, n, generation, /* isForDocuments= */ false);
    }

    public StoreDefinition(StoreMode mode, int n) {
        this(mode, n, /* generation= */ 0);
    }

    /** Returns whether nothing is decided, as after the store was dropped. */
    public boolean isEmpty() {
        return mode == StoreMode.UNDECIDED && n == UNDECIDED_N;
    }

    public boolean hasOwnN() {
        return n != UNDECIDED_N && n != DEFAULT_N;
    }

    /** Fills in the undecided parts from another definition. */
    public StoreDefinition orElse(StoreDefinition other) {
        return new StoreDefinition(
                mode == StoreMode.UNDECIDED ? other.mode : mode,
                n == UNDECIDED_N ? other.n : n,
                generation,
                isForDocuments,
                indexes);
    }

    /** Resets the values that always win a {@link #merge}, the siblings mode and the default N, to undecided. */
    public StoreDefinition withDefaultsUndecided() {
        return new StoreDefinition(
                mode == StoreMode.LWW ? mode : StoreMode.UNDECIDED,
                hasOwnN() ? n : UNDECIDED_N,
                generation,
                isForDocuments,
                indexes);
    }

    public boolean hasIndex(String field) {
        return indexes.getOrDefault(field, 0L) % 2 != 0;
    }

    public List<String> indexedFields() {
        return indexes.keySet().stream().filter(this::hasIndex).toList();
    }

    /** Returns the definition with or without the index of a field. */
    public StoreDefinition withIndex(String field, boolean exists) {
        return hasIndex(field) == exists ? this : withIndexNumber(field, indexes.getOrDefault(field, 0L) + 1);
    }

    public StoreDefinition withIndexNumber(String field, long number) {
        SortedMap<String, Long> changed = new TreeMap<>(indexes);
        changed.put(field, number);
        return new StoreDefinition(mode, n, generation, /* isForDocuments= */ true, changed);
    }

    /**
     * Merges two definitions that were made concurrently; the order does not matter. The siblings mode wins over
     * last-write-wins, because it hides no write. The default N wins over any other, because the data is already placed
     * by it; otherwise the larger N wins. A definition from an earlier generation is ignored.
     */
    public StoreDefinition merge(StoreDefinition other) {
        if (generation != other.generation) {
            return generation > other.generation ? this : other;
        }
        SortedMap<String, Long> merged = new TreeMap<>(indexes);
        other.indexes.forEach((field, number) -> merged.merge(field, number, Math::max));
        return new StoreDefinition(
                mode.compareTo(other.mode) < 0 ? other.mode : mode,
                Math.max(n, other.n),
                generation,
                isForDocuments || other.isForDocuments,
                merged);
    }
}
