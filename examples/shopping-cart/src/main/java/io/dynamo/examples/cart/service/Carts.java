package io.dynamo.examples.cart.service;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.cart.AddWinsCart;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and changes shopping carts through an embedded node or a client. Thread-safe, and cheap to create. */
public final class Carts {
    private static final Logger LOG = LoggerFactory.getLogger(Carts.class);
    /** An update keeps the old expiry time unless it sets a new one, so every update passes this. */
    private static final Option KEEP = Option.expiresAfter(Duration.ofDays(30));

    private final Store<AddWinsCart> store;

    public Carts(Dynamo dynamo) {
        store = dynamo.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    public Cart get(String id) {
        return Cart.of(id, store.get(id));
    }

    public Cart add(String id, String sku, int quantity) {
        return addAll(id, Map.of(sku, quantity));
    }

    /** Adds items, even if no primary replica of the cart is reachable. The result is then marked as partial. */
    public Cart addAll(String id, Map<String, Integer> items) {
        try {
            return update(id, cart -> cart.addAll(items), KEEP);
        } catch (QuorumException e) {
            if (e.outcome() != Outcome.NOT_APPLIED) {
                throw e;
            }
            // An addition does not depend on what the cart holds, so fallback nodes may accept it.
            return update(id, cart -> cart.addAll(items), KEEP, Option.pr(0)).asPartial();
        }
    }

    public Cart set(String id, String sku, int quantity) {
        return update(id, cart -> cart.set(sku, quantity), KEEP);
    }

    public Cart remove(String id, String sku) {
        return update(id, cart -> cart.remove(sku), KEEP);
    }

    public Cart delete(String id) {
        store.delete(id);
        return Cart.of(id, Optional.empty());
    }

    /** Moves a guest's items into another cart. It adds before it deletes, so that a failure loses nothing. */
    public Cart move(String guestId, String id) {
        if (guestId.equals(id)) {
            return get(id);
        }
        ReadResult<AddWinsCart> guest = store.get(guestId);
        Cart combined = addAll(id, guest.value().orElse(AddWinsCart.EMPTY).items());
        try {
            store.delete(guestId, guest.context());
        } catch (DynamoException e) {
            // The outcome describes only the delete. A caller that retried the move would add the items twice.
            LOG.warn("Cart {} was moved into {}, but may remain until it expires", guestId, id, e);
        }
        return combined;
    }

    /** Takes the items out of the cart, and returns them. An item that is added meanwhile stays in the cart. */
    public Cart checkOut(String id) {
        ReadResult<AddWinsCart> read = store.get(id);
        store.delete(id, read.context());
        return Cart.of(id, read);
    }

    /** Passes the cart to a listener now and after changes, until the watch is closed. */
    public Watch watch(String id, Consumer<Cart> listener) {
        return store.watch(id, read -> listener.accept(Cart.of(id, read)));
    }

    /** The store reads the cart, merges any siblings, applies the change and writes the result. */
    private Cart update(String id, UnaryOperator<AddWinsCart> change, Option... options) {
        return Cart.of(id, store.update(id, old -> Optional.of(change.apply(old.orElse(AddWinsCart.EMPTY))), options));
    }
}
