package io.dynamo.internal.watch;

import io.dynamo.api.UnavailableException;
import io.dynamo.api.Watch;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Opens and closes a watch, and tracks its problem: the failure that keeps it from delivering values. Thread-safe. */
abstract class AbstractWatch<V> implements Watch {
    final Watches watches;
    final StoreHandle<V> store;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable RuntimeException problem;

    AbstractWatch(Watches watches, StoreHandle<V> store) {
        this.watches = watches;
        this.store = store;
    }

    /** Stops the reads and long polls of this watch. Called once, when it is closed. */
    abstract void release();

    /** Counts this watch and starts it. Closes it if that fails. */
    final Watch open(Runnable start) {
        watches.registerWatch(toString());
        try {
            start.run();
            return this;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    final void callListener(Runnable call) {
        try {
            if (!hasEnded()) {
                call.run();
            }
        } catch (Throwable e) {
            watches.warn.accept(this + ": the listener threw an exception; the watch continues", e);
        }
    }

    /** Records the current failure. Null, or the end of the watch, clears the problem. */
    final synchronized void setProblem(@Nullable Throwable failure) {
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

    final boolean hasEnded() {
        return isClosed.get() || store.environment().isClosing();
    }

    @Override
    public Optional<RuntimeException> problem() {
        return Optional.ofNullable(
                store.environment().isClosing()
                        ? new UnavailableException(this + ": its node or client is closed")
                        : problem);
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            watches.unregisterWatch();
            release();
            setProblem(null);
        }
    }
}
