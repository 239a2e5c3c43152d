package io.dynamo.internal.operation;

import io.dynamo.api.RequestOptions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The read or write of one key in a {@link Batcher}. Completes with its result, whichever way it is sent. */
abstract class BatchedRequest<R> extends CompletableFuture<R> {
    final String key;
    final RequestOptions options;
    final long deadlineNanos;

    /** The size that this request adds to a batch. */
    final int bytes;

    /** Why its batch has given this request no result, if the whole batch has failed. */
    volatile @Nullable Throwable batchFailure;

    BatchedRequest(String key, RequestOptions options, long deadlineNanos, int bytes) {
        this.key = key;
        this.options = options;
        this.deadlineNanos = deadlineNanos;
        this.bytes = bytes;
    }

    /** Sends this request on the single-key path. */
    abstract CompletableFuture<R> sendAlone(long leftNanos);

    /** Returns whether a batch may have applied this request, so that it is finished before new ones begin. */
    boolean isRetry() {
        return false;
    }

    /** Reports the failure of the single-key path. */
    void fail(Throwable failure) {
        completeExceptionally(failure);
    }

    /** Runs when this request can no longer be overtaken: it has ended, or has been sent alone. */
    void onDeparture() {}
}
