package io.dynamo.internal.store;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.api.document.Document;
import java.util.Map;

/** Applies the setting {@code stores.NAME.reconciler} to the code that opens a store. */
public final class ConfiguredReconciler {
    private static final Map<Reconciler<?>, String> NAMES = Map.of(
            Reconciler.siblings(),
            "siblings",
            Reconciler.lastWriteWins(),
            "lww",
            AddWinsCart.RECONCILER,
            "add-wins-cart",
            UnionCart.RECONCILER,
            "union-cart",
            Document.RECONCILER,
            "record merge");

    private ConfiguredReconciler() {}

    /** Returns the configured reconciler. Refuses a codec whose values it cannot merge, before any conflict occurs. */
    @SuppressWarnings("unchecked") // the codec shows the type
    public static <V> Reconciler<V> of(String store, String configured, Codec<V> codec) {
        if (!configured.endsWith("-cart")) {
            return configured.equals("lww") ? Reconciler.lastWriteWins() : Reconciler.siblings();
        }
        boolean isUnion = configured.equals("union-cart");
        if (!codec.equals(isUnion ? UnionCart.CODEC : AddWinsCart.CODEC)) {
            throw new IllegalArgumentException(
                    setting(store, configured) + " merges only its own carts: open the store with "
                            + (isUnion ? "UnionCart" : "AddWinsCart") + ".CODEC, or change the setting");
        }
        return (Reconciler<V>) (isUnion ? UnionCart.RECONCILER : AddWinsCart.RECONCILER);
    }

    /**
     * Refuses a reconciler other than the configured one. Tools that copy the stored values may open every store.
     *
     * @param configured the value of the setting; empty if it is not set
     */
    public static void check(String store, String configured, Codec<?> codec, Reconciler<?> reconciler) {
        String given = NAMES.getOrDefault(reconciler, reconciler.getClass().getName());
        boolean isTool = Stores.isRaw(codec, reconciler) || codec == Stores.RESTORED_DOCUMENTS;
        if (!configured.isEmpty() && !configured.equals(given) && !isTool) {
            throw new IllegalArgumentException(
                    setting(store, configured) + " is configured, but the code opens the store with " + given
                            + ": pass the configured reconciler, or remove the setting");
        }
    }

    private static String setting(String store, String configured) {
        return "stores." + store + ".reconciler = " + configured;
    }
}
