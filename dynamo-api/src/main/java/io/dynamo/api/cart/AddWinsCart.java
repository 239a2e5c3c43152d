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
 * An immutable shopping cart CRDT whose merge never loses an added item and never resurrects a removed one (Dynamo
 * §4.4). It is a {@link Document} with one counter per SKU (product id).
 *
 * <ul>
 *   <li>Concurrent additions of a SKU are summed: if two clients each add 1, the quantity is 2.
 *   <li>A removal cancels the additions that it has observed. A concurrent addition of the same SKU is kept, within the
 *       limits described in {@link Document}.
 *   <li>Merging is commutative, associative and idempotent; a retried write changes nothing.
 * </ul>
 *
 * <p>Changes by {@link #add}, {@link #remove} and {@link #set} are <em>pending</em> until
 * {@link io.dynamo.api.Store#update} <em>stamps</em> them, that is, assigns them a writer and a timestamp. A cart with
 * pending changes can be read, but neither encoded nor merged:
 *
 * <pre>{@code
 * carts.update("alice", old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add("book", 1)));
 * }</pre>
 *
 * <p>A SKU is 1 to 256 bytes long in UTF-8. One call adds a quantity of 1 to 1,000,000, and the total per SKU is capped
 * at {@link Integer#MAX_VALUE}.
 *
 * @param document the state of the cart
 */
public record AddWinsCart(Document document) implements DocumentValue<AddWinsCart> {
    /** The cart of a missing key. If it is stored, the key reads as missing. */
    public static final AddWinsCart EMPTY = new AddWinsCart(Document.EMPTY);

    /** Encodes carts with {@link Document#CODEC}. */
    public static final Codec<AddWinsCart> CODEC = Codec.of(
            cart -> Document.CODEC.encode(cart.document), bytes -> new AddWinsCart(Document.CODEC.decode(bytes)));

    /**
     * Merges carts with {@link #merge}. Use this constant rather than a method reference: a store that is opened twice
     * needs the same reconciler object, and each evaluation of {@code AddWinsCart::merge} may create a new one.
     */
    public static final Reconciler<AddWinsCart> RECONCILER = AddWinsCart::merge;

    /** Rejects null. */
    public AddWinsCart {
        Objects.requireNonNull(document, "document");
    }

    /**
     * Adds to the quantity of a SKU.
     *
     * @param quantity the quantity to add, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart add(String sku, int quantity) {
        CartLimits.checkQuantity(quantity);
        return with(document.add(path(sku), quantity).renew(""));
    }

    /**
     * Removes a SKU, including all additions that this cart has observed.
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
     * @return quantities by SKU, sorted by SKU, each at least 1; unmodifiable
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
     * @return a cart with every addition that has not been removed in either cart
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
