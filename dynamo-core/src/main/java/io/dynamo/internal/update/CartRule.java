package io.dynamo.internal.update;

import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import java.util.Optional;

/**
 * Enforces that a cart changes only inside an update, and that only its items are copied to another key.
 *
 * <p>A cart's history records which changes of its key it has seen. A merge treats an item as removed if the cart has
 * seen it but does not contain it. A compacted history (one whose old entries were dropped) claims to have seen every
 * change before some time, so under another key it would remove that key's items. A put of an older or empty cart has
 * the opposite problem: it has not seen the items that it should replace, so a merge would bring them back.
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

    private static IllegalArgumentException refusal(String problem) {
        return new IllegalArgumentException(problem + ", because a cart carries the history of one read of one key."
                + " To add its items, call update(key, old -> Optional.of(old.orElse(AddWinsCart.EMPTY)"
                + ".addAll(cart.items()))). To replace the stored cart, call update(key, old ->"
                + " Optional.of(AddWinsCart.of(cart.items()))). To empty it, call delete");
    }
}
