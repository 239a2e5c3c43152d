package io.dynamo.internal.update;

import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import java.util.Optional;

/**
 * Enforces that a cart changes only inside an update, and moves between keys only as its items.
 *
 * <p>A cart's history says which changes of its key it has seen, and a merge drops those that it has seen but lacks. A
 * compacted history claims every change before some time, so under another key it would drop that key's items. A put
 * of an older cart, or of the empty one, has the opposite fault: it has not seen the items that it means to replace.
 */
final class CartRule {
    private CartRule() {}

    static void checkPut(Object value) {
        if (value instanceof AddWinsCart) {
            throw refusal("put and putAll do not accept a cart");
        }
    }

    /** Checks what an update's function has returned for the value that it was given. */
    static void checkUpdate(Optional<?> given, Optional<?> returned) {
        if (!documentOf(returned).isDerivedFrom(documentOf(given))) {
            throw refusal("update does not accept a cart that was read or merged elsewhere");
        }
    }

    private static Document documentOf(Optional<?> value) {
        return value.orElse(null) instanceof AddWinsCart cart ? cart.document() : Document.EMPTY;
    }

    private static IllegalArgumentException refusal(String what) {
        return new IllegalArgumentException(what + ", because a cart carries the history of one read of one key."
                + " To add its items, call update(key, old -> Optional.of(old.orElse(AddWinsCart.EMPTY)"
                + ".addAll(cart.items()))). To replace the stored cart, call update(key, old ->"
                + " Optional.of(AddWinsCart.of(cart.items()))). To empty it, call delete");
    }
}
