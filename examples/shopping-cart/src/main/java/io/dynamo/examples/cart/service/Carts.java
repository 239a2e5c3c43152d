package io.dynamo.examples.cart.service;

import io.dynamo.api.Dynamo;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.cart.AddWinsCart;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reads and changes shopping carts through an embedded node or a client. Thread-safe, and cheap to create. */
public final class Carts {
    private final Store<AddWinsCart> store;

    public Carts(Dynamo dynamo) {
        store = dynamo.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    public Cart get(String id) {
        return Cart.of(id, store.get(id));
    }

    public Cart add(String id, String sku, int quantity) {
        return update(id, cart -> cart.add(sku, quantity));
    }

    public Cart remove(String id, String sku) {
        return update(id, cart -> cart.remove(sku));
    }

    public Cart delete(String id) {
        store.delete(id);
        return Cart.of(id, Optional.empty());
    }

    /** Passes the cart to a listener now and after changes, until the watch is closed. */
    public Watch watch(String id, Consumer<Cart> listener) {
        return store.watch(id, read -> listener.accept(Cart.of(id, read)));
    }

    /** The store reads the cart, merges any siblings, applies the change and writes the result. */
    private Cart update(String id, UnaryOperator<AddWinsCart> change) {
        return Cart.of(id, store.update(id, old -> Optional.of(change.apply(old.orElse(AddWinsCart.EMPTY)))));
    }
}
