package io.dynamo.api.cart;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The paper's shopping cart, provided for illustration (Dynamo §4.4). Merging takes the union of both carts, and the
 * larger quantity of a SKU that is in both. A newly added SKU is never lost, but <b>a removed item comes back</b> when
 * merged with a cart that still has it. Concurrent additions of the same SKU are not summed. Applications should use
 * {@link AddWinsCart}. Immutable.
 *
 * <p>A SKU is 1 to 256 bytes long in UTF-8. One call adds a quantity of 1 to 1,000,000. It throws an
 * {@link ArithmeticException} if the total of the SKU would exceed {@link Integer#MAX_VALUE}.
 */
public final class UnionCart {

    /** The empty cart. */
    public static final UnionCart EMPTY = new UnionCart(new TreeMap<>());

    /**
     * Encodes carts as a format byte, then each SKU with its quantity. Equal carts have equal bytes.
     *
     * <p>Decoding throws {@link IllegalArgumentException} if the bytes are not an encoded cart.
     */
    public static final Codec<UnionCart> CODEC = Codec.of(UnionCart::encode, UnionCart::decode);

    /** Merges concurrent carts. */
    public static final Reconciler<UnionCart> RECONCILER = UnionCart::merge;

    private static final int FORMAT = 1;

    private final SortedMap<String, Integer> items;

    private UnionCart(SortedMap<String, Integer> items) {
        this.items = Collections.unmodifiableSortedMap(items);
    }

    /**
     * Adds to the quantity of a SKU.
     *
     * @param quantity the quantity to add, 1 to 1,000,000
     */
    public UnionCart add(String sku, int quantity) {
        CartLimits.checkSku(sku);
        CartLimits.checkQuantity(quantity);
        SortedMap<String, Integer> changed = new TreeMap<>(items);
        changed.merge(sku, quantity, (a, b) -> CartLimits.checkTotal((long) a + b));
        return new UnionCart(changed);
    }

    /**
     * Removes a SKU. It comes back if this cart is merged with one that still has it.
     *
     * @return the new cart; this cart if it does not contain the SKU
     */
    public UnionCart remove(String sku) {
        CartLimits.checkSku(sku);
        if (!items.containsKey(sku)) {
            return this;
        }
        SortedMap<String, Integer> changed = new TreeMap<>(items);
        changed.remove(sku);
        return new UnionCart(changed);
    }

    /**
     * Returns the items in the cart.
     *
     * @return quantities by SKU, sorted by SKU, each at least 1; unmodifiable
     */
    public SortedMap<String, Integer> items() {
        return items;
    }

    /**
     * Merges two carts. For use as a {@link io.dynamo.api.Reconciler}.
     *
     * @return the union of both, with the larger quantity of each SKU
     */
    public static UnionCart merge(UnionCart a, UnionCart b) {
        Objects.requireNonNull(a, "a");
        Objects.requireNonNull(b, "b");
        SortedMap<String, Integer> union = new TreeMap<>(a.items);
        b.items.forEach((sku, quantity) -> union.merge(sku, quantity, Math::max));
        return new UnionCart(union);
    }

    private byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            for (Map.Entry<String, Integer> item : items.entrySet()) {
                out.writeUTF(item.getKey());
                out.writeInt(item.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to memory", e);
        }
        return bytes.toByteArray();
    }

    private static UnionCart decode(byte[] bytes) {
        SortedMap<String, Integer> items = new TreeMap<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readByte() != FORMAT) {
                throw new IllegalArgumentException("cart format " + bytes[0] + "; this version reads " + FORMAT);
            }
            while (in.available() > 0) {
                items.put(in.readUTF(), in.readInt());
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed cart: " + e, e);
        }
        return new UnionCart(items);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UnionCart that && items.equals(that.items);
    }

    @Override
    public int hashCode() {
        return items.hashCode();
    }

    @Override
    public String toString() {
        return "UnionCart" + items;
    }
}
