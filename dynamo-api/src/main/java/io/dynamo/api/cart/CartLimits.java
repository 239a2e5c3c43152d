package io.dynamo.api.cart;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks the limits that both carts share. */
final class CartLimits {
    private static final int SKU_BYTES_MAX = 256;
    private static final int QUANTITY_MAX = 1_000_000;

    private CartLimits() {}

    static void checkQuantity(int quantity) {
        if (quantity < 1 || quantity > QUANTITY_MAX) {
            throw new IllegalArgumentException("quantity = " + quantity + "; allowed: 1 to " + QUANTITY_MAX);
        }
    }

    /** Checks that all quantities are positive. There is no maximum, because they may be the totals of another cart. */
    static Set<Map.Entry<String, Integer>> checkItems(Map<String, Integer> items) {
        Objects.requireNonNull(items, "items").forEach((sku, quantity) -> {
            if (quantity == null || quantity < 1) {
                throw new IllegalArgumentException("quantity of a SKU = " + quantity + "; allowed: 1 or more");
            }
        });
        return items.entrySet();
    }

    /** Checks the length of a SKU, and that encoding it as UTF-8 does not change it. */
    static void checkSku(String sku) {
        byte[] bytes = Objects.requireNonNull(sku, "sku").getBytes(StandardCharsets.UTF_8);
        if (bytes.length == 0 || bytes.length > SKU_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "sku of " + bytes.length + " bytes; allowed: 1 to " + SKU_BYTES_MAX + " bytes as UTF-8");
        }
        if (!new String(bytes, StandardCharsets.UTF_8).equals(sku)) {
            throw new IllegalArgumentException("sku is not valid Unicode text");
        }
    }

    /** Returns the total quantity of a SKU as an int, or throws if it is too large. */
    static int checkTotal(long total) {
        if (total > Integer.MAX_VALUE) {
            throw new ArithmeticException("total quantity of a SKU = " + total + "; allowed: 1 to " + Integer.MAX_VALUE
                    + "; set a lower quantity, or remove the item");
        }
        return (int) total;
    }
}
