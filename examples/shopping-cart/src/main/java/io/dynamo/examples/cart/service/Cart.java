package io.dynamo.examples.cart.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.dynamo.api.ReadResult;
import io.dynamo.api.cart.AddWinsCart;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A cart as the service returns it.
 *
 * @param items the quantities by SKU (product id), after merging
 * @param siblings the stored versions before merging; there are several after concurrent changes
 * @param partial whether items may be missing, because no primary replica was reachable; in JSON only if true
 */
public record Cart(
        String cartId,
        Map<String, Long> items,
        List<Sibling> siblings,
        @JsonInclude(Include.NON_DEFAULT) boolean partial) {

    public record Sibling(Map<String, Long> items) {}

    static Cart of(String id, ReadResult<AddWinsCart> read) {
        return of(id, read.value(), read.siblings());
    }

    static Cart of(String id, Optional<AddWinsCart> written) {
        return of(id, written, written.stream().toList());
    }

    private static Cart of(String id, Optional<AddWinsCart> merged, List<AddWinsCart> versions) {
        List<Sibling> siblings = versions.stream()
                .map(version -> new Sibling(version.quantities()))
                .toList();
        return new Cart(id, merged.orElse(AddWinsCart.EMPTY).quantities(), siblings, /* partial= */ false);
    }

    Cart asPartial() {
        return new Cart(cartId, items, siblings, /* partial= */ true);
    }
}
