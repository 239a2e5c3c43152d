package io.dynamo.api.cart;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.DocumentValue;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shopping cart that merges without losing an add and without bringing back a removed item (Dynamo §4.4). It is a
 * {@link Document} with one sum for each sku. Immutable.
 *
 * <ul>
 *   <li>Concurrent adds of one sku add up: two clients that each add 1 make 2.
 *   <li>A remove deletes the adds it has seen; a concurrent add of the same sku survives, as {@link Document} says.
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
 * <p>Limits: a sku has 1 to 256 bytes as UTF-8, a call adds 1 to 1,000,000, and the quantity of a sku stops at
 * {@link Integer#MAX_VALUE}.
 *
 * @param document the state of the cart
 */
public record AddWinsCart(Document document) implements DocumentValue<AddWinsCart> {
    /** The empty cart. */
    public static final AddWinsCart EMPTY = new AddWinsCart(Document.EMPTY);

    /** Encodes carts with {@link Document#CODEC}. */
    public static final Codec<AddWinsCart> CODEC = Codec.of(
            cart -> Document.CODEC.encode(cart.document), bytes -> new AddWinsCart(Document.CODEC.decode(bytes)));

    /**
     * Merges carts with {@link #merge}. Use this constant rather than a method reference: a store that is opened twice
     * needs the same reconciler object, and each evaluation of {@code AddWinsCart::merge} may create a new one.
     */
    public static final Reconciler<AddWinsCart> RECONCILER = AddWinsCart::merge;

    /** Refuses null. */
    public AddWinsCart {
        Objects.requireNonNull(document, "document");
    }

    /**
     * Adds to the quantity of a sku.
     *
     * @param quantity the quantity to add, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart add(String sku, int quantity) {
        CartLimits.checkQuantity(quantity);
        return with(document.add(path(sku), quantity));
    }

    /**
     * Removes a sku, with all adds that this cart has seen.
     *
     * @return a cart with the change pending
     */
    public AddWinsCart remove(String sku) {
        return with(document.remove(path(sku)));
    }

    /**
     * Replaces the quantity that this cart has seen. Concurrent adds are still added to it.
     *
     * @param quantity the new quantity, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart set(String sku, int quantity) {
        return remove(sku).add(sku, quantity);
    }

    /**
     * Returns the items in the cart, including pending changes.
     *
     * @return quantities by sku, sorted by sku, each at least 1; unmodifiable
     */
    public SortedMap<String, Integer> items() {
        SortedMap<String, Integer> items = new TreeMap<>();
        for (String sku : document.children("")) {
            long quantity = document.sum(Document.path("", sku));
            if (quantity > 0) {
                items.put(sku, CartLimits.saturated(quantity));
            }
        }
        return Collections.unmodifiableSortedMap(items);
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
        return new AddWinsCart(Document.RECONCILER.merge(a.document, b.document));
    }

    @Override
    public AddWinsCart with(Document document) {
        return new AddWinsCart(document);
    }

    private static String path(String sku) {
        CartLimits.checkSku(sku);
        return Document.path("", sku);
    }

    @Override
    public String toString() {
        return "AddWinsCart" + items();
    }
}
