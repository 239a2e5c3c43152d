package io.dynamo.api.cart;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.DocumentValue;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An immutable shopping cart CRDT whose merge never loses an added item and never resurrects a removed one (Dynamo
 * §4.4). It is a {@link Document} with one path per SKU (product id). The quantity of a SKU is the last value given to
 * {@link #set}, plus all later or concurrent additions.
 *
 * <ul>
 *   <li>Concurrent additions of a SKU are summed: if two clients each add 1, the quantity is 2.
 *   <li>Of two concurrent calls of {@link #set}, the later one wins. A concurrent addition still counts.
 *   <li>A removal cancels the changes that it has observed. A concurrent {@code add} or {@code set} of the same SKU is
 *       kept, within the limits described in {@link Document}.
 *   <li>Merging is commutative, associative and idempotent; a retried write changes nothing.
 * </ul>
 *
 * <p><b>Change a cart only inside {@link io.dynamo.api.Store#update}, and copy it to another key only through its
 * {@link #items}.</b> A cart carries the history of the key from which it was read. Stored under another key, or at a
 * later time, that history would make a merge drop items. Therefore {@code put} and {@code putAll} throw an
 * {@link IllegalArgumentException} for any cart. So does {@code update}, unless its function returns a cart that was
 * derived from its argument, from {@link #EMPTY} or from {@link #of}.
 *
 * <pre>{@code
 * carts.update("alice", old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add("book", 1)));
 *
 * // Add the items of another cart, for example at a login.
 * Map<String, Integer> items = carts.get("guest").value().orElse(AddWinsCart.EMPTY).items();
 * carts.update("alice", old -> Optional.of(old.orElse(AddWinsCart.EMPTY).addAll(items)));
 * }</pre>
 *
 * <p>Changes are <em>pending</em> until {@code update} writes them. A cart with pending changes can be read, but
 * neither encoded nor merged.
 *
 * <p>A SKU is 1 to 256 bytes long in UTF-8. An addition throws an {@link ArithmeticException} if the total of its SKU
 * would exceed {@link Integer#MAX_VALUE}. Concurrent additions can still exceed it; see {@link #quantities}.
 *
 * @param document the state of the cart
 */
public record AddWinsCart(Document document) implements DocumentValue<AddWinsCart> {
    /** The cart of a missing key. If an update returns it, the key reads as missing. */
    public static final AddWinsCart EMPTY = new AddWinsCart(Document.EMPTY);

    /** Encodes carts with {@link Document#CODEC}. */
    public static final Codec<AddWinsCart> CODEC = Codec.of(
            cart -> Document.CODEC.encode(cart.document), bytes -> new AddWinsCart(Document.CODEC.decode(bytes)));

    /** Lets a store merge the siblings of one key. To combine the carts of different keys, use {@link #addAll}. */
    public static final Reconciler<AddWinsCart> RECONCILER =
            (a, b) -> new AddWinsCart(Document.RECONCILER.merge(a.document, b.document));

    private static final Pattern QUANTITY = Pattern.compile("\\d{1,10}");

    /** Rejects null. */
    public AddWinsCart {
        Objects.requireNonNull(document, "document");
    }

    /**
     * Returns a cart with exactly these items. If an update returns it, it replaces the cart that the update has read,
     * and each quantity merges as if it had been {@linkplain #set set}.
     *
     * @param items quantities by SKU, each at least 1, as {@link #items} returns them
     */
    public static AddWinsCart of(Map<String, Integer> items) {
        Document document = Document.EMPTY;
        for (Map.Entry<String, Integer> item : CartLimits.checkItems(items)) {
            document = document.set(path(item.getKey()), item.getValue().toString());
        }
        return EMPTY.renewed(document);
    }

    /**
     * Adds to the quantity of a SKU.
     *
     * @param quantity the quantity to add, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart add(String sku, int quantity) {
        CartLimits.checkQuantity(quantity);
        return addAll(Map.of(Objects.requireNonNull(sku, "sku"), quantity));
    }

    /**
     * Adds to the quantities of several SKUs. Use this to move a guest's items into a user's cart, or to put items back
     * after a failed payment.
     *
     * @param items quantities by SKU, each at least 1, as {@link #items} returns them
     * @return a cart with the changes pending
     */
    public AddWinsCart addAll(Map<String, Integer> items) {
        Document changed = document;
        for (Map.Entry<String, Integer> item : CartLimits.checkItems(items)) {
            String path = path(item.getKey());
            changed = changed.add(path, item.getValue());
            CartLimits.checkTotal(quantity(changed, path));
        }
        return renewed(changed);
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
     * Replaces the quantity that this cart has seen. Of two concurrent calls, the later one by the writers' clocks
     * wins. Concurrent additions are added to the new quantity.
     *
     * <p>If the cart already has this quantity, the call changes nothing, so it does not win over a concurrent change.
     * A web form can therefore safely submit all lines of a cart, including the unchanged ones.
     *
     * <p>Do not call this in an update with {@code Option.pr(0)}, which may not see the stored cart. The quantity would
     * then be added to the additions that the update has missed.
     *
     * @param quantity the new quantity, 1 to 1,000,000
     * @return a cart with the change pending
     */
    public AddWinsCart set(String sku, int quantity) {
        CartLimits.checkQuantity(quantity);
        String path = path(sku);
        return quantity(document, path) == quantity ? this : renewed(document.set(path, Integer.toString(quantity)));
    }

    /**
     * Returns the items in the cart, including pending changes.
     *
     * @return quantities by SKU, sorted by SKU, each at least 1; unmodifiable
     * @throws ArithmeticException if concurrent additions have taken a quantity beyond {@link Integer#MAX_VALUE}
     */
    public SortedMap<String, Integer> items() {
        SortedMap<String, Integer> items = new TreeMap<>();
        quantities().forEach((sku, quantity) -> items.put(sku, CartLimits.checkTotal(quantity)));
        return Collections.unmodifiableSortedMap(items);
    }

    /** {@return the {@link #items} with {@code long} quantities, which concurrent additions do not overflow} */
    public SortedMap<String, Long> quantities() {
        SortedMap<String, Long> quantities = new TreeMap<>();
        for (String sku : document.children("")) {
            long quantity = quantity(document, Document.path("", sku));
            if (quantity > 0) {
                quantities.put(sku, quantity);
            }
        }
        return Collections.unmodifiableSortedMap(quantities);
    }

    private static long quantity(Document document, String path) {
        String set = document.get(path).filter(QUANTITY.asMatchPredicate()).orElse("0");
        return Long.parseLong(set) + document.sum(path);
    }

    /** Wraps a changed document, and rewrites its root so that the change survives a concurrent delete of the key. */
    private AddWinsCart renewed(Document changed) {
        return changed == document ? this : with(changed.renew(""));
    }

    @Override
    public AddWinsCart with(Document document) {
        return new AddWinsCart(document);
    }

    private static String path(String sku) {
        CartLimits.checkSku(sku);
        return Document.path("", sku);
    }

    /** Compares the items. To compare the histories of two carts, compare their {@link #document documents}. */
    @Override
    public boolean equals(Object other) {
        return other instanceof AddWinsCart that && quantities().equals(that.quantities());
    }

    @Override
    public int hashCode() {
        return quantities().hashCode();
    }

    @Override
    public String toString() {
        return "AddWinsCart" + quantities();
    }
}
