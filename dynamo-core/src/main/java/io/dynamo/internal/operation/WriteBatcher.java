package io.dynamo.internal.operation;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Trace;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Put;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.ByteStore.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Groups the first attempts of puts and deletes. A write that its batch may have applied is then sent alone as a retry,
 * under the same id, and any failure leaves its outcome unknown.
 */
final class WriteBatcher extends Batcher<WriteResult, WriteBatcher.Request> {
    private static final int VALUE_BYTES_MAX = 16 << 10;

    /** A node ends a batch of single calls after the failover delay. That of a bulk call gets half of the time. */
    private static final int BULK_TIMEOUT_DIVISOR = 2;

    /**
     * For each key, the departure of its latest write that has not been sent for good. A write with a context passes
     * no queue of its key, but must not overtake the caller's earlier one: the last write may win.
     */
    private final Map<String, CompletableFuture<Void>> departures = new ConcurrentHashMap<>();

    WriteBatcher(Environment environment, ByteStore store, String name, boolean isBulk) {
        super(environment, store, "put " + name, isBulk);
    }

    CompletableFuture<WriteResult> write(
            String key, Write write, RequestOptions options, long leftNanos, long nowNanos) {
        boolean isOrdered = !isBulk && !write.isByKey();
        CompletableFuture<Void> earlier = isBulk ? null : departures.get(key);
        Request request =
                new Request(key, write, options, nowNanos + leftNanos, isOrdered ? new CompletableFuture<>() : null);
        if (earlier != null) {
            // Only a caller that has not awaited its earlier write gets here, so the timeout counts for more than the
            // order.
            CompletableFuture<Void> due = earlier.copy();
            NodeRuntime.Cancellable late = environment.runtime.schedule(leftNanos / 2, () -> due.complete(null));
            recordDeparture(key, due.thenRun(() -> {
                late.cancel();
                sendAlone(request);
            }));
            return request;
        }
        if (!options.allowsBatch() || write.attempt().isRetry() || write.contentBytes() > VALUE_BYTES_MAX) {
            return submitAlone(request, leftNanos);
        }
        CompletableFuture<WriteResult> result = submit(request, nowNanos);
        if (result instanceof Request && request.departure != null) {
            recordDeparture(key, request.departure);
        }
        return result;
    }

    private void recordDeparture(String key, CompletableFuture<Void> departure) {
        departures.put(key, departure);
        var _ = departure.whenComplete((_, _) -> departures.remove(key, departure));
    }

    @Override
    void onBatchEnded(int requests, boolean hasSucceededFast) {
        if (!isBulk) {
            environment.writes.onBatch(requests, hasSucceededFast);
        }
    }

    @Override
    Function<String, ?> destinations(RequestOptions shared) {
        return store.batchDestinations(shared, /* isWrite= */ true);
    }

    @Override
    CompletableFuture<Runnable> send(List<Request> batch, RequestOptions shared, long leftNanos) {
        List<Put> puts = new ArrayList<>(batch.size());
        batch.forEach(request -> puts.add(new Put(request.key, request.write, request.options.coalescedCalls())));
        CompletableFuture<List<Written<WriteResult>>> sent;
        try {
            sent = store.writeBatch(puts, shared, isBulk ? leftNanos / BULK_TIMEOUT_DIVISOR : leftNanos);
        } catch (RuntimeException refusal) {
            // It may concern only one of the writes, which then gets it from the single-key path.
            return CompletableFuture.completedFuture(() -> {});
        }
        return sent.handle((results, failure) -> () -> {
            boolean isAnswered = failure == null && results.size() == batch.size();
            Written<WriteResult> ofAll = Written.of(failure == null ? Fate.UNKNOWN : Failures.fateAfter(failure));
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).batchFailure = failure == null ? null : Failures.unwrap(failure);
                batch.get(i).deliver(isAnswered ? results.get(i) : ofAll);
            }
        });
    }

    final class Request extends BatchedRequest<WriteResult> {
        private final Write write;
        private final @Nullable CompletableFuture<Void> departure;
        private volatile boolean mayBeApplied;
        private volatile boolean wasBatched;
        private volatile boolean isAbandoned;

        Request(
                String key,
                Write write,
                RequestOptions options,
                long deadlineNanos,
                @Nullable CompletableFuture<Void> departure) {
            super(key, options, deadlineNanos, ByteStore.batchedBytes(key, write.contentBytes()));
            this.write = write;
            this.departure = departure;
        }

        void deliver(Written<WriteResult> written) {
            if (written.result() != null) {
                complete(written.result());
            } else if (written.fate() == Fate.STORED && isBulk) {
                complete(new WriteResult(Context.none(), write.id(), "", List.of(), List.of(), Trace.EMPTY));
            } else {
                mayBeApplied = written.fate() != Fate.NOT_APPLIED;
            }
            wasBatched = written.fate() != Fate.NOT_APPLIED;
            if (mayBeApplied || (wasBatched && isAbandoned)) {
                rememberId();
            }
        }

        /** A caller that gives up learns the write's id, and may retry with it, even if the write has just succeeded. */
        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            isAbandoned = true;
            if (wasBatched) {
                rememberId();
            }
            return super.cancel(mayInterruptIfRunning);
        }

        private void rememberId() {
            if (write.attempt() == Attempt.ANONYMOUS) {
                store.rememberWriteId(key, write.id());
            }
        }

        @Override
        CompletableFuture<WriteResult> sendAlone(long leftNanos) {
            return store.write(key, mayBeApplied ? write.again() : write, options, leftNanos);
        }

        @Override
        boolean isRetry() {
            return mayBeApplied || write.attempt().isRetry();
        }

        @Override
        void fail(Throwable failure) {
            if (!mayBeApplied) {
                completeExceptionally(failure);
            } else if (failure instanceof DynamoException known) {
                completeExceptionally(Failures.asUnknown(write.id(), known));
            } else {
                String message = "the retry of a write in an unconfirmed batch has failed: " + failure.getMessage();
                completeExceptionally(new UnavailableException(message, Outcome.UNKNOWN, write.id(), failure));
            }
        }

        @Override
        void onDeparture() {
            if (departure != null) {
                departure.complete(null);
            }
        }
    }
}
