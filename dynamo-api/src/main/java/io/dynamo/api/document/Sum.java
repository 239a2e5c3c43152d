package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A counter that can be removed: a base of settled adds, and a share for each recent actor. Never changed.
 *
 * @param base the settled adds that no removal has taken. It was computed knowing all of {@code removals}
 * @param removals the counter of the last removal by each recent actor. One that the base does not know takes all of it
 */
record Sum(long base, NavigableMap<Tag, Long> removals, NavigableMap<Tag, Share> shares) {
    static final Sum NONE = new Sum(0, new TreeMap<>(), new TreeMap<>());

    /** The total of an actor's adds after one of its updates. */
    record Total(long counter, long amount) {
        static final Total NONE = new Total(0, 0);

        Total later(Total other) {
            return counter > other.counter || counter == other.counter && amount >= other.amount ? this : other;
        }
    }

    /** What an actor has added, and how much of it a removal has seen. */
    record Share(Total added, Total removed) {
        static final Share NONE = new Share(Total.NONE, Total.NONE);

        long value() {
            return added.amount - removed.amount;
        }

        Share merge(Share other) {
            return new Share(added.later(other.added), removed.later(other.removed));
        }
    }

    long value() {
        return base + total(shares.values());
    }

    private static long total(Collection<Share> shares) {
        return shares.stream().mapToLong(Share::value).sum();
    }

    boolean has(Dot dot) {
        return shares.getOrDefault(actor(dot), Share.NONE).added.counter == dot.counter()
                || removals.getOrDefault(actor(dot), 0L) == dot.counter();
    }

    Sum plus(Dot dot, long amount) {
        NavigableMap<Tag, Share> next = new TreeMap<>(shares);
        Share own = next.getOrDefault(actor(dot), Share.NONE);
        next.put(actor(dot), new Share(new Total(dot.counter(), own.added.amount + amount), own.removed));
        return new Sum(base, removals, next);
    }

    /** Takes all adds; returns this sum if none is left to take. */
    Sum removed(Dot dot) {
        NavigableMap<Tag, Share> taken = new TreeMap<>(shares);
        taken.replaceAll((actor, share) -> new Share(share.added, share.added));
        if (base == 0 && taken.equals(shares)) {
            return this;
        }
        NavigableMap<Tag, Long> next = new TreeMap<>(removals);
        next.put(actor(dot), dot.counter());
        return new Sum(0, next, taken);
    }

    private static Tag actor(Dot dot) {
        return new Tag(dot.endMillis(), dot.random());
    }

    int entriesBefore(Tag time) {
        return removals.headMap(time).size() + shares.headMap(time).size();
    }

    /** Moves the shares of the actors that ended before a time into the base. */
    Sum settled(Tag time) {
        return withBase(base + total(shares.headMap(time).values()), time);
    }

    /** Drops the base, and all from before a time. */
    Sum since(Tag time) {
        return withBase(0, time);
    }

    private Sum withBase(long next, Tag time) {
        return new Sum(next, new TreeMap<>(removals.tailMap(time)), new TreeMap<>(shares.tailMap(time)));
    }

    /** Merges two sums that are settled at the same time. */
    static Sum merge(Sum a, Sum b) {
        NavigableMap<Tag, Long> removals = new TreeMap<>(a.removals);
        b.removals.forEach((actor, counter) -> removals.merge(actor, counter, Math::max));
        NavigableMap<Tag, Share> shares = new TreeMap<>(a.shares);
        b.shares.forEach((actor, share) -> shares.merge(actor, share, Share::merge));
        long ofA = a.removals.equals(removals) ? a.base : 0;
        long ofB = b.removals.equals(removals) ? b.base : 0;
        // Unsigned, so that any base wins over none.
        return new Sum(Long.compareUnsigned(ofA, ofB) >= 0 ? ofA : ofB, removals, shares);
    }
}
