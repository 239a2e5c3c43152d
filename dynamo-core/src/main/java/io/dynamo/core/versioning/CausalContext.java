package io.dynamo.core.versioning;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one key that a reader or replica has seen, as a set of {@linkplain Dot dots}. This is the paper's
 * vector clock (Dynamo §4.4). It is stored as a version vector (for each actor, the counter up to which all dots were
 * seen) and <em>detached dots</em>, which follow a gap. For example, {a:1, a:2, a:5} is the vector [a:2] and the
 * detached dot a:5.
 *
 * <p>Immutable and canonical: each set has exactly one representation, so replicas that agree store the same bytes.
 */
public final class CausalContext {

    public static final CausalContext EMPTY = new CausalContext(new Actor[0], new long[0], new Dot[0]);

    // Sorted by actor; counters[i] belongs to actors[i] and is at least 1.
    private final Actor[] actors;
    private final long[] counters;
    // Sorted; none is covered by the vector or directly follows it.
    private final Dot[] detached;

    private CausalContext(Actor[] actors, long[] counters, Dot[] detached) {
        this.actors = actors;
        this.counters = counters;
        this.detached = detached;
    }

    /**
     * Creates a context from parts in any order.
     *
     * @param vector dots that each stand for all dots of their actor up to that counter
     */
    public static CausalContext of(List<Dot> vector, List<Dot> dots) {
        Builder builder = new Builder(vector.size());
        for (Dot last : sorted(vector)) {
            builder.addEntry(last);
        }
        return builder.build(sorted(dots));
    }

    /** Creates a context from exactly these parts; returns null if they are not canonical. */
    static @Nullable CausalContext ofCanonical(Actor[] actors, long[] counters, Dot[] detached) {
        for (int i = 1; i < actors.length; i++) {
            if (actors[i - 1].compareTo(actors[i]) >= 0) {
                return null;
            }
        }
        CausalContext context =
                actors.length + detached.length == 0 ? EMPTY : new CausalContext(actors, counters, detached);
        for (int i = 0; i < detached.length; i++) {
            int at = context.indexOf(detached[i].actor());
            boolean belongsInVector = detached[i].counter() <= (at < 0 ? 0 : counters[at]) + 1;
            if (belongsInVector || (i > 0 && detached[i - 1].compareTo(detached[i]) >= 0)) {
                return null;
            }
        }
        return context;
    }

    private static Dot[] sorted(List<Dot> dots) {
        Dot[] sorted = dots.toArray(Dot[]::new);
        if (sorted.length > 1) {
            Arrays.sort(sorted);
        }
        return sorted;
    }

    /** Returns whether a write was seen. */
    public boolean contains(Dot dot) {
        int at = indexOf(dot.actor());
        if (at >= 0 && counters[at] >= dot.counter()) {
            return true;
        }
        return detached.length > 0 && Arrays.binarySearch(detached, dot) >= 0;
    }

    /** Returns whether this set has a dot that was created for a retried write ({@link Dot#ofRetry}). */
    boolean hasRetries() {
        for (Actor actor : actors) {
            if (actor.isRetry()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether another context is a subset of this one. */
    public boolean covers(CausalContext other) {
        for (int i = 0; i < other.actors.length; i++) {
            int at = indexOf(other.actors[i]);
            // Contexts are canonical: a vector entry is covered only by a vector entry, never by detached dots.
            if (at < 0 || counters[at] < other.counters[i]) {
                return false;
            }
        }
        for (Dot dot : other.detached) {
            if (!contains(dot)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the union of both sets; one of the two instances if it already is the union. */
    public CausalContext join(CausalContext other) {
        if (covers(other)) {
            return this;
        }
        if (other.covers(this)) {
            return other;
        }
        Builder builder = new Builder(actors.length + other.actors.length);
        int i = 0;
        int j = 0;
        while (i < actors.length || j < other.actors.length) {
            // Merge the two sorted vectors. Once one is exhausted, the entries of the other come next.
            int order = i == actors.length ? 1 : j == other.actors.length ? -1 : actors[i].compareTo(other.actors[j]);
            if (order < 0) {
                builder.addEntry(actors[i], counters[i++]);
            } else if (order > 0) {
                builder.addEntry(other.actors[j], other.counters[j++]);
            } else {
                builder.addEntry(actors[i], Math.max(counters[i++], other.counters[j++]));
            }
        }
        return builder.build(mergeSorted(detached, other.detached));
    }

    /** Returns this set with one more dot. */
    public CausalContext with(Dot dot) {
        int at = indexOf(dot.actor());
        // The usual write is the next one of a known actor.
        if (at >= 0 && dot.counter() == counters[at] + 1 && detached.length == 0) {
            long[] advanced = counters.clone();
            advanced[at]++;
            return new CausalContext(actors, advanced, detached);
        }
        return contains(dot) ? this : join(of(List.of(), List.of(dot)));
    }

    /** Returns an actor's highest counter, whether or not there are gaps below it; 0 if the actor is unknown. */
    public long highestCounter(Actor actor) {
        long highest = counter(actor);
        for (Dot dot : detached) {
            if (dot.actor().equals(actor)) {
                highest = Math.max(highest, dot.counter());
            }
        }
        return highest;
    }

    private long counter(Actor actor) {
        int at = indexOf(actor);
        return at < 0 ? 0 : counters[at];
    }

    /** Returns all actors with at least one dot in the set, sorted. */
    public List<Actor> actors() {
        TreeSet<Actor> all = new TreeSet<>(Arrays.asList(actors));
        for (Dot dot : detached) {
            all.add(dot.actor());
        }
        return new ArrayList<>(all);
    }

    /** Returns the size of this context: vector entries, the paper's (node, counter) pairs, plus detached dots. */
    public int entries() {
        return actors.length + detached.length;
    }

    /** Returns the subset with the dots of the selected actors; this instance if all are selected. */
    public CausalContext only(Predicate<Actor> isSelected) {
        List<Dot> vector = new ArrayList<>(vector());
        vector.removeIf(dot -> !isSelected.test(dot.actor()));
        List<Dot> detachedDots = new ArrayList<>(detached());
        detachedDots.removeIf(dot -> !isSelected.test(dot.actor()));
        return vector.size() + detachedDots.size() == entries() ? this : of(vector, detachedDots);
    }

    /**
     * Shortens this context by removing the actors of {@code pruned} with all their dots. An actor stays if this
     * context has dots of it that are not in {@code pruned}, because the node that decided to prune may not have known
     * them.
     *
     * @param stays selects further actors that must not be removed
     * @return the smaller context; this if nothing is removed
     */
    public CausalContext without(CausalContext pruned, Predicate<Actor> stays) {
        TreeSet<Actor> gone = new TreeSet<>(pruned.actors());
        gone.removeIf(actor -> stays.test(actor) || pruned.counter(actor) < counter(actor));
        for (Dot dot : detached) {
            if (!pruned.contains(dot)) {
                gone.remove(dot.actor());
            }
        }
        return gone.isEmpty() ? this : only(actor -> !gone.contains(actor));
    }

    /** Returns the version vector: for each actor, in order, the dot up to which all were seen. */
    public List<Dot> vector() {
        List<Dot> vector = new ArrayList<>(actors.length);
        for (int i = 0; i < actors.length; i++) {
            vector.add(new Dot(actors[i], counters[i]));
        }
        return vector;
    }

    /** Returns the detached dots, sorted. */
    public List<Dot> detached() {
        return List.of(detached);
    }

    public boolean isEmpty() {
        return actors.length == 0 && detached.length == 0;
    }

    int vectorSize() {
        return actors.length;
    }

    /** Returns the actors of the vector, followed by those with only detached dots. Do not modify the array. */
    Actor[] numberedActors() {
        if (detached.length == 0) {
            return actors;
        }
        Stream<Actor> others = Stream.of(detached).map(Dot::actor).distinct().filter(actor -> indexOf(actor) < 0);
        return Stream.concat(Stream.of(actors), others).toArray(Actor[]::new);
    }

    long counterOf(int index) {
        return counters[index];
    }

    /** Returns the index of an actor's vector entry; negative if there is none. */
    int indexOf(Actor actor) {
        // Contexts have a handful of actors, for which a linear search is faster than a binary one.
        if (actors.length > 8) {
            return Arrays.binarySearch(actors, actor);
        }
        for (int i = 0; i < actors.length; i++) {
            if (actors[i].equals(actor)) {
                return i;
            }
        }
        return -1;
    }

    private static Dot[] mergeSorted(Dot[] a, Dot[] b) {
        if (a.length == 0 || b.length == 0) {
            return a.length == 0 ? b : a;
        }
        Dot[] both = Arrays.copyOf(a, a.length + b.length);
        System.arraycopy(b, 0, both, a.length, b.length);
        Arrays.sort(both);
        return both;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof CausalContext that
                        && Arrays.equals(actors, that.actors)
                        && Arrays.equals(counters, that.counters)
                        && Arrays.equals(detached, that.detached));
    }

    @Override
    public int hashCode() {
        return (Arrays.hashCode(actors) * 31 + Arrays.hashCode(counters)) * 31 + Arrays.hashCode(detached);
    }

    @Override
    public String toString() {
        return vector() + (detached.length == 0 ? "" : "+" + detached());
    }

    /** Collects vector entries in the order of their actors, then adds single dots. */
    private static final class Builder {
        private Actor[] actors;
        private long[] counters;
        private int size;

        Builder(int capacity) {
            actors = new Actor[capacity];
            counters = new long[capacity];
        }

        void addEntry(Dot last) {
            addEntry(last.actor(), last.counter());
        }

        void addEntry(Actor actor, long counter) {
            if (size > 0 && actors[size - 1].equals(actor)) {
                counters[size - 1] = Math.max(counters[size - 1], counter);
                return;
            }
            if (size == actors.length) {
                actors = Arrays.copyOf(actors, size + 4);
                counters = Arrays.copyOf(counters, size + 4);
            }
            actors[size] = actor;
            counters[size++] = counter;
        }

        CausalContext build(Dot[] sortedDots) {
            List<Dot> detachedDots = new ArrayList<>();
            int sortedEntries = size;
            for (Dot dot : sortedDots) {
                absorb(dot, sortedEntries, detachedDots);
            }
            if (size > sortedEntries) {
                sortEntries();
            }
            return new CausalContext(
                    Arrays.copyOf(actors, size), Arrays.copyOf(counters, size), detachedDots.toArray(Dot[]::new));
        }

        /** Extends the vector if the dot directly follows it, and detaches the dot if it follows a gap. */
        private void absorb(Dot dot, int sortedEntries, List<Dot> detachedDots) {
            int at = Arrays.binarySearch(actors, 0, sortedEntries, dot.actor());
            // Entries that earlier dots have appended are not sorted in yet. Only the last can have this actor.
            if (at < 0 && size > sortedEntries && actors[size - 1].equals(dot.actor())) {
                at = size - 1;
            }
            long seen = at < 0 ? 0 : counters[at];
            if (dot.counter() == seen + 1) {
                if (at < 0) {
                    addEntry(dot.actor(), 1);
                } else {
                    counters[at]++;
                }
            } else if (dot.counter() > seen
                    && (detachedDots.isEmpty()
                            || !detachedDots.get(detachedDots.size() - 1).equals(dot))) {
                detachedDots.add(dot);
            }
        }

        private void sortEntries() {
            Dot[] vector = new Dot[size];
            for (int i = 0; i < size; i++) {
                vector[i] = new Dot(actors[i], counters[i]);
            }
            Arrays.sort(vector);
            for (int i = 0; i < size; i++) {
                actors[i] = vector[i].actor();
                counters[i] = vector[i].counter();
            }
        }
    }
}
