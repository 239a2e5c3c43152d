package io.dynamo.api.cart;

import io.dynamo.api.Codec;
import io.dynamo.api.CrdtValue;
import io.dynamo.api.Reconciler;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shopping cart that merges without losing an add and without bringing back a removed item (Dynamo §4.4). It is a
 * CRDT, an observed-remove map without tombstones. Immutable.
 *
 * <ul>
 *   <li>Concurrent adds of one sku add up: two clients that each add 1 make 2.
 *   <li>A remove deletes the adds it has seen; a concurrent add of the same sku survives.
 *   <li>Merging is commutative, associative and idempotent; a repeated write changes nothing.
 * </ul>
 *
 * <p>Changes by {@link #add}, {@link #remove} and {@link #set} are <em>pending</em> until
 * {@link io.dynamo.api.Store#update} stamps them. A cart with pending changes can be read, but neither encoded nor
 * merged:
 *
 * <pre>{@code
 * carts.update("alice", old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add("book", 1)));
 * }</pre>
 *
 * <p>Limits: a sku has 1 to 256 bytes as UTF-8, a call adds 1 to 1,000,000, the quantity of a sku stops at
 * {@link Integer#MAX_VALUE}, an encoded cart has at most 1 MiB. The context needs about ten bytes for each store handle
 * that ever changed the cart.
 *
 * <p>A sku has one entry for each add. When one store handle has more than 32 entries, they are folded into its newest
 * one. A remove that is concurrent with the folding add has not seen the folded entry, so the whole quantity survives
 * it.
 *
 * <p>Source: Dynamo §4.4; traps T23, T24.
 */
public final class AddWinsCart implements CrdtValue<AddWinsCart> {

    /** The empty cart. */
    public static final AddWinsCart EMPTY = new AddWinsCart(new TreeMap<>(), SeenDots.NONE, new TreeMap<>());

    /**
     * Encodes carts in a compact, versioned format. Equal carts have equal bytes.
     *
     * <p>Errors: {@link IllegalStateException} when encoding a cart with pending changes;
     * {@link IllegalArgumentException} when decoding bytes that are not an encoded cart.
     */
    public static final Codec<AddWinsCart> CODEC = new AddWinsCartCodec();

    /**
     * Merges carts with {@link #merge}. Use this constant rather than a method reference: a store that is opened twice
     * needs the same reconciler object, and each evaluation of {@code AddWinsCart::merge} may create a new one.
     */
    public static final Reconciler<AddWinsCart> RECONCILER = AddWinsCart::merge;

    static final int DOTS_PER_ACTOR_MAX = 32;

    /** A pending change of one sku: first remove the entries seen so far, if {@code removed}, then add a quantity. */
    private record Pending(boolean removed, int added) {
        static final Pending NONE = new Pending(false, 0);
    }

    private final SortedMap<String, SortedMap<Dot, Integer>> entries;
    private final SeenDots seen;
    private final SortedMap<String, Pending> pending;

    private AddWinsCart(
            SortedMap<String, SortedMap<Dot, Integer>> entries, SeenDots seen, SortedMap<String, Pending> pending) {
        this.entries = entries;
        this.seen = seen;
        this.pending = pending;
    }

    static AddWinsCart of(SortedMap<String, SortedMap<Dot, Integer>> entries, SeenDots seen) {
        return new AddWinsCart(entries, seen, new TreeMap<>());
    }

    SortedMap<String, SortedMap<Dot, Integer>> entries() {
        return entries;
    }

    SeenDots seen() {
        return seen;
    }

    /**
     * Adds to the quantity of a sku.
     *
     * @param quantity the quantity to add, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart add(String sku, int quantity) {
        Objects.requireNonNull(sku, "sku");
        CartLimits.check(sku, quantity);
        Pending before = pending.getOrDefault(sku, Pending.NONE);
        int added = CartLimits.saturated((long) before.added() + quantity);
        return withPending(sku, new Pending(before.removed(), added));
    }

    /**
     * Removes a sku, with all adds that this cart has seen.
     *
     * @return a cart with the change pending; this cart if it does not contain the sku
     */
    public AddWinsCart remove(String sku) {
        Objects.requireNonNull(sku, "sku");
        CartLimits.skuBytes(sku);
        if (entries.containsKey(sku)) {
            return withPending(sku, new Pending(true, 0));
        }
        return pending.containsKey(sku) ? withPending(sku, Pending.NONE) : this;
    }

    /**
     * Replaces the quantity that this cart has seen. Concurrent adds are still added to it.
     *
     * @param quantity the new quantity, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart set(String sku, int quantity) {
        Objects.requireNonNull(sku, "sku");
        CartLimits.check(sku, quantity);
        return withPending(sku, new Pending(entries.containsKey(sku), quantity));
    }

    /**
     * Returns the items in the cart, including pending changes.
     *
     * @return quantities by sku, sorted by sku, each at least 1; unmodifiable
     */
    public SortedMap<String, Integer> items() {
        SortedMap<String, Integer> items = new TreeMap<>();
        entries.forEach((sku, dots) -> items.put(sku, sum(dots)));
        pending.forEach((sku, change) -> {
            long kept = change.removed() ? 0 : items.getOrDefault(sku, 0);
            if (kept + change.added() == 0) {
                items.remove(sku);
            } else {
                items.put(sku, CartLimits.saturated(kept + change.added()));
            }
        });
        return Collections.unmodifiableSortedMap(items);
    }

    @Override
    public boolean hasPendingChanges() {
        return !pending.isEmpty();
    }

    @Override
    public boolean knows(long actor) {
        return seen.byActor().containsKey(actor);
    }

    @Override
    public AddWinsCart stamp(long actor, long counter) {
        if (counter < 1) {
            throw new IllegalArgumentException("counter = " + counter + "; must be at least 1");
        }
        if (pending.isEmpty()) {
            return this;
        }
        Dot dot = new Dot(actor, counter);
        if (seen.contains(dot)) {
            throw new IllegalStateException("change " + counter + " of actor " + actor + " was stamped already");
        }
        // After a gap in the counters, a concurrent version may have folded the same entries: they would count twice.
        boolean foldable = seen.endsJustBefore(dot);
        SortedMap<String, SortedMap<Dot, Integer>> changed = new TreeMap<>(entries);
        pending.forEach((sku, change) -> {
            SortedMap<Dot, Integer> dots =
                    change.removed() ? new TreeMap<>() : new TreeMap<>(changed.getOrDefault(sku, new TreeMap<>()));
            if (change.added() > 0) {
                dots.put(dot, change.added());
                if (foldable) {
                    fold(dots, dot);
                }
            }
            putOrRemove(changed, sku, dots);
        });
        return of(changed, seen.plus(dot));
    }

    /**
     * Merges two carts; see {@link #RECONCILER}.
     *
     * @return a cart with every add that neither cart has seen removed
     * @throws IllegalStateException if one of them has pending changes
     */
    public static AddWinsCart merge(AddWinsCart a, AddWinsCart b) {
        Objects.requireNonNull(a, "a");
        Objects.requireNonNull(b, "b");
        a.requireStamped();
        b.requireStamped();
        SortedMap<String, SortedMap<Dot, Integer>> merged = new TreeMap<>();
        a.entries.forEach((sku, dots) ->
                putOrRemove(merged, sku, survivors(dots, b.entries.getOrDefault(sku, new TreeMap<>()), b.seen)));
        b.entries.forEach((sku, dots) -> {
            SortedMap<Dot, Integer> both = survivors(dots, a.entries.getOrDefault(sku, new TreeMap<>()), a.seen);
            both.putAll(merged.getOrDefault(sku, new TreeMap<>()));
            putOrRemove(merged, sku, both);
        });
        return of(merged, a.seen.union(b.seen));
    }

    /**
     * Keeps the entries that the other cart has too, or has never seen. If it has seen an entry and lacks it, it was
     * removed.
     */
    private static SortedMap<Dot, Integer> survivors(
            SortedMap<Dot, Integer> mine, Map<Dot, Integer> theirs, SeenDots theySaw) {
        SortedMap<Dot, Integer> kept = new TreeMap<>();
        mine.forEach((dot, quantity) -> {
            Integer same = theirs.get(dot);
            if (same != null) {
                kept.put(dot, Math.max(quantity, same));
            } else if (!theySaw.contains(dot)) {
                kept.put(dot, quantity);
            }
        });
        return kept;
    }

    private static void fold(SortedMap<Dot, Integer> dots, Dot newest) {
        SortedMap<Dot, Integer> own = dots.subMap(new Dot(newest.actor(), 1), newest);
        if (own.size() >= DOTS_PER_ACTOR_MAX) {
            int all = CartLimits.saturated((long) sum(own) + dots.getOrDefault(newest, 0));
            own.clear();
            dots.put(newest, all);
        }
    }

    private static int sum(Map<Dot, Integer> dots) {
        long sum = 0;
        for (int quantity : dots.values()) {
            sum += quantity;
        }
        return CartLimits.saturated(sum);
    }

    private static void putOrRemove(
            Map<String, SortedMap<Dot, Integer>> entries, String sku, SortedMap<Dot, Integer> dots) {
        if (dots.isEmpty()) {
            entries.remove(sku);
        } else {
            entries.put(sku, dots);
        }
    }

    private AddWinsCart withPending(String sku, Pending change) {
        SortedMap<String, Pending> changes = new TreeMap<>(pending);
        if (change.equals(Pending.NONE)) {
            changes.remove(sku);
        } else {
            changes.put(sku, change);
        }
        return new AddWinsCart(entries, seen, changes);
    }

    void requireStamped() {
        if (!pending.isEmpty()) {
            throw new IllegalStateException("the cart has pending changes (" + pending.keySet()
                    + "), which only Store.update can write: change the cart inside Store.update");
        }
    }

    /**
     * Compares the whole state: items, dots seen, and pending changes. Two carts with equal items may have seen
     * different dots.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof AddWinsCart that
                && entries.equals(that.entries)
                && seen.equals(that.seen)
                && pending.equals(that.pending);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * entries.hashCode() + seen.hashCode()) + pending.hashCode();
    }

    @Override
    public String toString() {
        return "AddWinsCart" + items() + (pending.isEmpty() ? "" : " (pending: " + pending.keySet() + ")");
    }
}
