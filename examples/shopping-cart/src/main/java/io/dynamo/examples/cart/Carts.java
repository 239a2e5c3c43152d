package io.dynamo.examples.cart;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Reads and changes carts through one node.
 *
 * <p>Thread-safe; every call ends within the request timeout.
 */
final class Carts {

    /** The shortest timeout of a step, however little time the request has left. */
    private static final long STEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The store's timeout ends this much, or a tenth, before the request's, so that the store's error arrives in time.
     */
    private static final long ANSWER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** A cart is compacted when it remembers many writers from before this time. */
    private static final long COMPACT_AFTER_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private static final SecureRandom WRITE_IDS = new SecureRandom();

    private final Store<AddWinsCart> store;
    private final Duration timeout;
    private final LongSupplier nanos;

    Carts(Store<AddWinsCart> store, Duration timeout) {
        this(store, timeout, System::nanoTime);
    }

    /** For tests, with their own clock. */
    Carts(Store<AddWinsCart> store, Duration timeout, LongSupplier nanos) {
        this.store = store;
        this.timeout = timeout;
        this.nanos = nanos;
    }

    CartView read(String id) {
        return CartView.of(id, store.get(id, Option.timeout(left(nanos.getAsLong()))));
    }

    Watch watch(String id, Consumer<CartView> listener) {
        return store.watch(id, cart -> listener.accept(CartView.of(id, cart)), Option.timeout(timeout));
    }

    CartView add(String id, String sku, int quantity, Optional<CartContext> seen) {
        return change(nanos.getAsLong(), id, seen, cart -> cart.add(sku, quantity));
    }

    /** Removes the adds of a sku that the client has seen or, if it sent no context, that the node sees now. */
    CartView remove(String id, String sku, Optional<CartContext> seen) {
        long start = nanos.getAsLong();
        if (seen.isEmpty()) {
            ReadResult<AddWinsCart> result = store.get(id, Option.timeout(left(start)));
            if (!result.value().orElse(AddWinsCart.EMPTY).items().containsKey(sku)) {
                return CartView.of(id, result);
            }
        }
        return change(start, id, seen, cart -> cart.remove(sku));
    }

    /** Deletes a whole cart as the node sees it now, even if its stored bytes cannot be read. */
    CartView delete(String id) {
        WriteResult deleted = store.delete(id, Option.timeout(left(nanos.getAsLong())));
        return CartView.empty(id, deleted.context());
    }

    private CartView change(long start, String id, Optional<CartContext> seen, UnaryOperator<AddWinsCart> change) {
        CartContext written;
        try {
            written = seen.isPresent() ? putOn(id, seen.get(), change, left(start)) : update(id, change, left(start));
        } catch (WriteIdException e) {
            if (e.outcome() != Outcome.NOT_APPLIED) {
                throw e;
            }
            // This clock is behind the cluster's time, which an update learns from its read.
            written = update(id, change, left(start));
        }
        try {
            if (written.cart().document().needsCompaction(System.currentTimeMillis() - COMPACT_AFTER_MILLIS)) {
                // Only an update drops what a cart remembers of old writers.
                store.update(id, UnaryOperator.identity(), Option.timeout(left(start)));
            }
            return CartView.of(id, store.get(id, Option.timeout(left(start))));
        } catch (DynamoException e) {
            // The write has succeeded, so the request has too.
            return CartView.ofWrite(id, written);
        }
    }

    /** Returns the time that the request has left for its next step. */
    private Duration left(long start) {
        long whole = timeout.toNanos();
        long left = whole - Math.min(whole / 10, ANSWER_NANOS_MAX) - (nanos.getAsLong() - start);
        return Duration.ofNanos(Math.max(left, STEP_NANOS_MIN));
    }

    /**
     * Changes the current cart with {@code Store.update}, which loses no concurrent change. Waits only for the given
     * time, because an update may queue behind others of the same cart.
     */
    private CartContext update(String id, UnaryOperator<AddWinsCart> change, Duration limit) {
        CompletionStage<Optional<AddWinsCart>> updated = store.async()
                .update(id, old -> Optional.of(change.apply(old.orElse(AddWinsCart.EMPTY))), Option.timeout(limit));
        Optional<AddWinsCart> cart = await("update of cart " + id, updated, limit);
        // An update returns no context. The next write with this one becomes a sibling, which is safe.
        return new CartContext(Context.none(), cart.orElse(AddWinsCart.EMPTY));
    }

    /**
     * Applies a change to the cart that the client has seen. If others have written since, both versions remain as
     * siblings.
     *
     * <p>The change is made to an old cart, so the store cannot stamp it.
     */
    private CartContext putOn(String id, CartContext seen, UnaryOperator<AddWinsCart> change, Duration limit) {
        AddWinsCart changed = change.apply(seen.cart());
        if (!changed.document().hasPendingChanges()) {
            return seen;
        }
        WriteId write = new WriteId(System.currentTimeMillis(), WRITE_IDS.nextLong());
        AddWinsCart stamped = changed.stamp(write);
        // A new cart must not replace a tombstone, which keeps the deleted items out of concurrent changes.
        Context replaced = seen.cart().equals(AddWinsCart.EMPTY) ? Context.none() : seen.context();
        WriteResult result = store.put(id, stamped, replaced, Option.timeout(limit), Option.writeId(write));
        return new CartContext(result.context(), stamped);
    }

    private <T> T await(String operation, CompletionStage<T> stage, Duration limit) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        try {
            // Slightly longer than the store's own timeout, because the store's error says more.
            return future.get(limit.toNanos() + STEP_NANOS_MIN, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new CompletionException(e.getCause());
        } catch (TimeoutException | CancellationException e) {
            throw timedOut(operation);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw timedOut(operation);
        }
    }

    /** The write may still become visible. */
    private ProblemException timedOut(String operation) {
        String detail = operation + " was not acknowledged within " + timeout.toMillis() + " ms";
        return Problem.failed(503, "Timed out", detail, Outcome.UNKNOWN).exception();
    }
}
