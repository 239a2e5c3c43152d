package io.dynamo.internal.watch;

import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.Watch;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.ByteStore.Siblings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the reads of a {@link WatchLoop} to one listener, one call at a time. While the listener is busy, only the
 * latest read is kept, so the loop never waits for it. Thread-safe.
 */
public final class KeyWatch<V, T> implements Watch {
    private final Watches watches;
    private final StoreHandle<V> store;
    private final String key;
    private final Listener<V, T> listener;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable RuntimeException problem;
    // The remaining fields are guarded by this.
    private @Nullable Throwable readFailure;
    private @Nullable Throwable decodeFailure;
    // The hash of the values that the listener got last.
    private String shown = "";
    private boolean isCalling;
    private @Nullable Runnable deferredOffer;

    /** A listener of converted values. A failure of {@code convert} counts as a failed read, like one of the codec. */
    public record Listener<V, T>(Function<ReadResult<V>, T> convert, Consumer<T> target)
            implements Consumer<ReadResult<V>> {
        @Override
        public void accept(ReadResult<V> read) {
            target.accept(convert.apply(read));
        }
    }

    public KeyWatch(Watches watches, StoreHandle<V> store, String key, Listener<V, T> listener) {
        this.watches = watches;
        this.store = store;
        this.key = key;
        this.listener = listener;
    }

    /** Returns once the listener has the current value. */
    public Watch start(Option... options) {
        watches.enter(toString());
        try {
            new WatchLoop(watches, store, key, options).start(this);
            return this;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Calls the listener on another thread, unless it already has these values. */
    synchronized void offer(Siblings read, String hash) {
        if (isCalling) {
            deferredOffer = () -> offer(read, hash);
        } else if (hash.equals(shown)) {
            decoded(hash);
        } else {
            var call = CompletableFuture.runAsync(
                    () -> show(read, hash), store.environment().runtime.listeners());
            isCalling = true;
            var unused = call.whenComplete((done, failure) -> afterCall(failure));
        }
    }

    /** Calls the listener on this thread. Throws only if the values cannot be decoded. */
    void show(Siblings read, String hash) {
        // Each listener gets its own objects, as it may modify them.
        T value = listener.convert().apply(new TypedReadResult<>(store, key, read).checked());
        decoded(hash);
        try {
            if (!hasEnded()) {
                listener.target().accept(value);
            }
        } catch (Throwable e) {
            watches.warn.accept(this + ": the listener threw an exception; the watch continues", e);
        }
    }

    private synchronized void decoded(String hash) {
        shown = hash;
        decodeFailure = null;
        updateProblem();
    }

    private synchronized void afterCall(@Nullable Throwable failure) {
        isCalling = false;
        decodeFailure = failure;
        updateProblem();
        Runnable next = deferredOffer;
        deferredOffer = null;
        if (next != null) {
            next.run();
        }
    }

    /** Records why the last read has failed, or null if it has succeeded. */
    synchronized void setReadFailure(@Nullable Throwable failure) {
        readFailure = failure;
        updateProblem();
    }

    private synchronized void updateProblem() {
        Throwable failure = readFailure != null ? readFailure : decodeFailure;
        if (failure != null && !hasEnded()) {
            RuntimeException next = Failures.unwrap(failure) instanceof RuntimeException known
                    ? known
                    : new CompletionException(failure);
            if (problem == null) {
                watches.problems.begin(toString(), next);
            }
            problem = next;
        } else if (problem != null) {
            problem = null;
            watches.problems.end(toString(), hasEnded());
        }
    }

    private boolean hasEnded() {
        return isClosed.get() || store.environment().isClosed();
    }

    @Override
    public Optional<RuntimeException> problem() {
        return Optional.ofNullable(
                store.environment().isClosed()
                        ? new UnavailableException(this + ": its node or client is closed")
                        : problem);
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            watches.leave();
            WatchLoop.remove(watches, this);
            updateProblem();
        }
    }

    @Override
    public String toString() {
        return "watch " + store.name() + "/" + key;
    }
}
