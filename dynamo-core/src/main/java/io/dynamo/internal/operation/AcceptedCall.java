package io.dynamo.internal.operation;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An operation or a bulk call that {@link Environment#close} waits for. Completes when its work has ended. */
public final class AcceptedCall extends CompletableFuture<Void> {
    private volatile @Nullable Thread thread = Thread.currentThread();

    /** Records that the current thread runs the call, including any application code within it. */
    public void enterThread() {
        thread = Thread.currentThread();
    }

    /** Records that no thread runs the call, because it is waiting. */
    public void leaveThread() {
        thread = null;
    }

    boolean runsOn(Thread other) {
        return thread == other;
    }

    /**
     * Ends this call when a result completes, and returns the result. A future runs its newest dependent first, so
     * calling this just before the completion means that closing waits for the result, but not for its callbacks.
     */
    public <R> CompletableFuture<R> endingWith(CompletableFuture<R> result) {
        var unused = result.whenComplete((done, failure) -> complete(null));
        return result;
    }
}
