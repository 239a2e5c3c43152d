package io.dynamo.internal.watch;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Watch;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.internal.ByteStore.Siblings;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the reads of a {@link WatchLoop} to one listener, one call at a time. While the listener is busy, only the
 * latest read is kept, so the loop never waits for it. Thread-safe.
 */
public final class KeyWatch<V, T> extends AbstractWatch<V> {
    private final String key;
    private final Listener<V, T> listener;
    // The remaining fields are guarded by this.
    private @Nullable Throwable readFailure;
    private @Nullable Throwable decodeFailure;
    // The hash of the values that the listener received last; empty before its first call.
    private String deliveredHash = "";
    private boolean isListenerRunning;
    private @Nullable Runnable deferredOffer; // the latest offer that arrived while the listener was running

    /** Converts each read and passes it to {@code target}. If {@code convert} throws, the read counts as failed. */
    public record Listener<V, T>(Function<ReadResult<V>, T> convert, Consumer<T> target)
            implements Consumer<ReadResult<V>> {
        @Override
        public void accept(ReadResult<V> read) {
            target.accept(convert.apply(read));
        }
    }

    public KeyWatch(Watches watches, StoreHandle<V> store, String key, Listener<V, T> listener) {
        super(watches, store);
        this.key = key;
        this.listener = listener;
    }

    /** Starts the watch, and returns once the listener has received the current value. */
    public Watch start(Option... options) {
        return open(() -> new WatchLoop(watches, store, key, options).start(this));
    }

    /** Calls the listener on another thread, unless it already has these values. */
    synchronized void offer(Siblings read, String hash) {
        if (isListenerRunning) {
            deferredOffer = () -> offer(read, hash);
        } else if (hash.equals(deliveredHash)) {
            recordDecoded(hash);
        } else {
            var call = CompletableFuture.runAsync(
                    () -> deliver(read, hash), store.environment().runtime.listeners());
            isListenerRunning = true;
            var unused = call.whenComplete((done, failure) -> afterCall(failure));
        }
    }

    /** Calls the listener on this thread. Throws only if the values cannot be decoded. */
    void deliver(Siblings read, String hash) {
        // Each listener gets its own objects, as it may modify them.
        T value = listener.convert().apply(new TypedReadResult<>(store, key, read).decodeNow());
        recordDecoded(hash);
        callListener(() -> listener.target().accept(value));
    }

    private synchronized void recordDecoded(String hash) {
        deliveredHash = hash;
        decodeFailure = null;
        updateProblem();
    }

    private synchronized void afterCall(@Nullable Throwable failure) {
        isListenerRunning = false;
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
        setProblem(readFailure != null ? readFailure : decodeFailure);
    }

    @Override
    void release() {
        WatchLoop.remove(watches, this);
    }

    @Override
    public String toString() {
        return "watch " + store.name() + "/" + DynamoException.escape(key);
    }
}
