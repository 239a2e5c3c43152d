package io.dynamo.internal.operation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Continues an {@link Operation} on the thread that completes its request, and hands it back when the next request has
 * ended. That saves a thread switch, and lets the writes that follow a batch of reads stay together. The step in
 * between must not run the application's code. Thread-safe.
 */
final class Relay<R> extends CompletableFuture<Step<R>> {
    /** The request that the operation waits for. Guarded by this, as is the step in between. */
    private CompletableFuture<?> request;

    private Relay(CompletableFuture<?> request) {
        this.request = request;
    }

    static <T, R> Step<R> of(Step.Await<T, R> await) {
        if (await.request().isDone()) {
            return await;
        }
        Relay<R> relay = new Relay<>(await.request());
        var _ = await.request().whenComplete((answer, failure) -> {
            if (failure == null) {
                relay.run(await, answer);
            } else {
                relay.complete(await);
            }
        });
        return Step.await(relay, step -> step instanceof Step.Await<?, R> next ? afterAnswer(next) : step);
    }

    private static <T, R> Step<R> afterAnswer(Step.Await<T, R> await) {
        return await.request().state() == Future.State.SUCCESS
                ? await.then().apply(await.request().resultNow())
                : await;
    }

    private <T> void run(Step.Await<T, R> await, T answer) {
        Step<R> step;
        try {
            synchronized (this) {
                if (isDone()) {
                    return;
                }
                step = await.then().apply(answer);
                request = step instanceof Step.Await<?, R> next ? next.request() : request;
            }
        } catch (Throwable e) {
            completeExceptionally(e);
            return;
        }
        if (step instanceof Step.Await<?, R> next) {
            var _ = next.request().whenComplete((_, _) -> complete(step));
        } else {
            complete(step);
        }
    }

    /** Waits for the step if it is running, so that the caller that gives up knows whether a write was sent. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean isCancelled;
        CompletableFuture<?> latest;
        synchronized (this) {
            isCancelled = super.cancel(mayInterruptIfRunning);
            latest = request;
        }
        latest.cancel(mayInterruptIfRunning);
        return isCancelled;
    }
}
