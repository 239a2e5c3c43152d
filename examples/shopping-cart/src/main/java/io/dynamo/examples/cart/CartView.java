package io.dynamo.examples.cart;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.dynamo.api.Context;
import io.dynamo.api.ReadResult;
import io.dynamo.api.cart.AddWinsCart;
import java.util.List;
import java.util.SortedMap;

/**
 * The response for a cart.
 *
 * @param items quantities by sku, with siblings merged
 * @param siblings the concurrent versions before merging
 * @param context the context for the next write
 */
@JsonPropertyOrder({"cartId", "items", "siblings", "context"})
record CartView(String cartId, SortedMap<String, Integer> items, List<Version> siblings, String context) {

    /** One stored version. */
    record Version(SortedMap<String, Integer> items) {}

    static CartView of(String id, ReadResult<AddWinsCart> result) {
        AddWinsCart merged = result.value().orElse(AddWinsCart.EMPTY);
        List<Version> siblings = result.siblings().stream()
                .map(cart -> new Version(cart.items()))
                .toList();
        return new CartView(id, merged.items(), siblings, new CartContext(result.context(), merged).toText(id));
    }

    static CartView empty(String id, Context context) {
        AddWinsCart none = AddWinsCart.EMPTY;
        return new CartView(id, none.items(), List.of(), new CartContext(context, none).toText(id));
    }

    /** Returns the written cart, for a write that succeeded but whose result could not be read again. */
    static CartView ofWrite(String id, CartContext written) {
        SortedMap<String, Integer> items = written.cart().items();
        return new CartView(id, items, List.of(new Version(items)), written.toText(id));
    }
}
