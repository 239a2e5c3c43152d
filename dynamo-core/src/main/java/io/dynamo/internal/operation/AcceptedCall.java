package io.dynamo.internal.operation;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An operation or a bulk call that {@link Environment#close} waits for. Completes when its work has ended. */
public final class AcceptedCall extends CompletableFuture<Void> {
    private volatile @Nullable Thread runningThread = Thread.currentThread();

    /** Records that the current thread runs the call, including any application code within it. */
    public void enterThread() {
        runningThread = Thread.currentThread();
    }

    /** Records that no thread runs the call, because it is waiting. */
    public void leaveThread() {
        runningThread = null;
    }

    boolean runsOn(Thread other) {
        return runningThread == other;
    }

    /**
     * Ends this call when {@code result} completes, and returns {@code result}. Call this just before completing it. A
     * future runs its newest callback first, so this call then ends before the application's callbacks run, and closing
     * does not wait for them.
     */
    public <R> CompletableFuture<R> endingWith(CompletableFuture<R> result) {
        var unused = result.whenComplete((done, failure) -> complete(null));
        return result;
    }
}
