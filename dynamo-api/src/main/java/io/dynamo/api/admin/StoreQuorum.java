package io.dynamo.api.admin;

import java.util.Objects;

/**
 * N, R and W of a store (Dynamo §4.5).
 *
 * @param store the name of the store; empty for all stores without their own quorum settings
 * @param n how many replicas each key has
 * @param r how many of them must respond to a read by default, 1 to N
 * @param w how many of them must acknowledge a write by default, 1 to N
 */
public record StoreQuorum(String store, int n, int r, int w) implements ClusterChange {

    private static final int N_MAX = 50;

    /**
     * Validates N, R and W.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public StoreQuorum {
        Objects.requireNonNull(store, "store");
        check("n", n, N_MAX, "", store);
        check("r", r, n, "n = ", store);
        check("w", w, n, "n = ", store);
    }

    private static void check(String name, int value, int max, String maxLabel, String store) {
        if (value < 1 || value > max) {
            String where = store.isEmpty() ? "all other stores" : "store " + store;
            throw new IllegalArgumentException(
                    name + " = " + value + " for " + where + "; allowed: 1 to " + maxLabel + max);
        }
    }
}
