package io.dynamo.internal.bulk;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.BulkWriteException;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.bulk.Bulk.Report;
import io.dynamo.internal.bulk.Bulk.Task;
import io.dynamo.internal.operation.CallerTimeout;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.internal.update.SizedChange;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.spi.internal.ByteStore.Scanned;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs one {@code getAll}, {@code putAll} or {@code updateAll}: turns its keys into tasks for a {@link Bulk}, drives that to its end, and
 * converts the report into the caller's result.
 *
 * <p>Each task is an ordinary operation. The tasks of a {@code putAll} are created one at a time as {@code Bulk} asks for
 * them, so its stream may be larger than the heap.
 *
 * <p>{@code Bulk} has no thread. {@link Bulk#advance} does the work that is possible now, and returns a future that
 * signals when to call it again. {@link #block} runs this loop on the caller's thread, and {@link #start} on callback
 * threads. The application's stream is read inside the loop, so it never blocks a thread of the node or of the network.
 *
 * <p>A call ends in one of these ways:
 *
 * <ul>
 *   <li>Every key was attempted. If some have failed, {@code getAll} lists them, and {@code putAll} throws.
 *   <li>The call gives up early, because it makes no progress or its node or client is closed. {@code getAll} knows all
 *       its keys, and lists the remaining ones as failed. {@code putAll} throws {@link BulkWriteException}.
 *   <li>The caller interrupts or cancels the call. It fails, but first waits for its writes in flight. Otherwise a
 *       second run of the same import could be concurrent with them, and create siblings.
 *   <li>The stream throws an exception, or an operation throws one that is not a {@link DynamoException}. The call
 *       waits for its operations in flight, and rethrows it.
 * </ul>
 *
 * @param summary builds the result of a call that has finished or given up
 * @param abandoned builds the failure of a call that was interrupted or cancelled
 */
public record BulkCall<T>(Bulk bulk, Function<Report, T> summary, Function<Report, UnavailableException> abandoned) {

    public static <V> BulkCall<BulkReadResult<V>> getAll(StoreHandle<V> store, List<String> keys, Option... options) {
        Map<String, ReadResult<V>> found = new ConcurrentHashMap<>(keys.size());
        Executor steps = serial(store);
        Iterator<Task> tasks = lazily(
                new LinkedHashSet<>(keys).stream(),
                key -> new Task(
                        key,
                        given -> store.read(key, given).start(steps).thenAccept(read -> found.put(key, read)),
                        /* valueBytes= */ 0));
        Bulk bulk = bulk(store, Verb.GET_ALL, options, tasks);
        return new BulkCall<>(bulk, report -> readResult(keys, found, report), BulkCall::stopReason);
    }

    /** The function of an {@code updateAll} may block, so its steps do not use such an executor. */
    private static Executor serial(StoreHandle<?> store) {
        return new SerialExecutor(store.environment().runtime.callbacks(), store.batching()::flush);
    }

    private static Bulk bulk(StoreHandle<?> store, Verb verb, Option[] options, Iterator<Task> tasks) {
        return new Bulk(
                store.environment(),
                store.name(),
                verb,
                Bulk.Limits.of(store, verb, options),
                options,
                tasks,
                store.batching()::flush);
    }

    private static <V> BulkReadResult<V> readResult(
            List<String> keys, Map<String, ReadResult<V>> found, Report report) {
        Map<String, ReadResult<V>> reads = new LinkedHashMap<>();
        Map<String, DynamoException> failures = new LinkedHashMap<>(report.failures());
        for (String key : keys) {
            ReadResult<V> read = found.get(key);
            if (read != null) {
                reads.put(key, read);
                failures.remove(key); // read after the call was stopped
            } else {
                failures.computeIfAbsent(key, notAttempted -> stopReason(report));
            }
        }
        return new BulkReadResult<>(Collections.unmodifiableMap(reads), Collections.unmodifiableMap(failures));
    }

    public static <V> BulkCall<Long> putAll(
            StoreWriter<V> writer, Stream<? extends Map.Entry<String, ? extends V>> entries, Option... options) {
        Executor steps = serial(writer.store);
        return writeAll(writer.store, options, entries, (String key, V value) -> {
            // The stream may reuse the object, so it is encoded at once.
            byte[] bytes = writer.encodeForPut(key, value);
            return new Task(
                    key, given -> writer.putEncoded(key, value, bytes, given).start(steps), bytes.length);
        });
    }

    /** Prepares the deletes of one page of a {@link PrefixDelete}. The call throws unless all of them succeed. */
    static BulkCall<Long> deleteAll(StoreWriter<?> writer, List<Scanned> found, Option... options) {
        Stream<Task> tasks = found.stream()
                .map(entry -> new Task(
                        entry.key(),
                        given -> writer.delete(entry.key(), DocumentContext.of(entry.read()), given)
                                .start(),
                        /* valueBytes= */ 0));
        Bulk bulk = bulk(writer.store, Verb.DELETE_ALL, options, tasks.iterator());
        return new BulkCall<>(bulk, BulkCall::deleteResult, BulkCall::stopReason);
    }

    private static long deleteResult(Report report) {
        if (!report.failures().isEmpty()) {
            throw report.failures().values().iterator().next();
        }
        if (report.endedEarly()) {
            throw stopReason(report);
        }
        return report.successes();
    }

    /** Prepares an {@code updateAll}. Its result counts the keys that have a value. */
    public static BulkCall<Long> updateAll(
            StoreWriter<Document> writer,
            Stream<String> keys,
            BiFunction<String, Document, Document> change,
            Option... options) {
        AtomicLong missing = new AtomicLong();
        Iterator<Task> tasks = lazily(
                keys,
                key -> new Task(
                        Objects.requireNonNull(key, "key"),
                        given -> writer.update(key, found -> found.map(old -> applyOrFail(change, key, old)), given)
                                .start()
                                .thenAccept(changed -> missing.addAndGet(changed.isEmpty() ? 1 : 0))
                                .exceptionallyCompose(
                                        failure -> Failures.unwrap(failure) instanceof ChangeFailure thrown
                                                ? failKey(
                                                        writer.store,
                                                        key,
                                                        "the function has failed on the value of",
                                                        thrown.failure)
                                                : CompletableFuture.failedFuture(failure)),
                        /* valueBytes= */ 0));
        Bulk bulk = bulk(writer.store, Verb.UPDATE_ALL, options, tasks);
        return new BulkCall<>(
                bulk, report -> writeResult(Verb.UPDATE_ALL, report) - missing.get(), BulkCall::incomplete);
    }

    /** Carries an exception of an {@code updateAll}'s function. If it ended the call, nobody would know which keys are done. */
    private static final class ChangeFailure extends RuntimeException {
        final RuntimeException failure;

        ChangeFailure(RuntimeException failure) {
            super(failure);
            this.failure = failure;
        }
    }

    private static Document applyOrFail(BiFunction<String, Document, Document> change, String key, Document old) {
        try {
            return change.apply(key, old);
        } catch (ValueException | LimitExceededException ofThisKey) {
            throw ofThisKey;
        } catch (RuntimeException e) {
            throw new ChangeFailure(e);
        }
    }

    /** Prepares a {@code putAll} that writes each entry as the update that {@code toChange} returns for it. */
    public static <V> BulkCall<Long> putAllDocuments(
            StoreWriter<Document> writer,
            Stream<? extends Map.Entry<String, ? extends V>> entries,
            BiFunction<String, V, UnaryOperator<Optional<Document>>> toChange,
            Option... options) {
        Executor steps = serial(writer.store);
        return writeAll(writer.store, options, entries, (String key, V value) -> {
            UnaryOperator<Optional<Document>> change = toChange.apply(key, value);
            try {
                Optional<Document> created = change.apply(Optional.empty());
                int bytes = Math.toIntExact(created.orElseThrow().pendingBytes());
                var reusing = new SizedChange<Document>(bytes, old -> old.isEmpty() ? created : change.apply(old));
                return new Task(key, update(writer, key, reusing, steps), bytes);
            } catch (RuntimeException e) {
                // The update runs the change again, and fails.
                return new Task(key, update(writer, key, change, steps), /* valueBytes= */ 0);
            }
        });
    }

    private static Function<Option[], CompletionStage<?>> update(
            StoreWriter<Document> writer, String key, UnaryOperator<Optional<Document>> change, Executor steps) {
        return options -> writer.update(key, change, options)
                .start(steps)
                .exceptionallyCompose(failure -> asFailureOfKey(writer.store, key, Failures.unwrap(failure)));
    }

    /**
     * Converts an {@link IllegalStateException}, which would end the whole call, to a failure of this key alone. It
     * means that the change cannot replace the stored value. The key is read to put that value into the new failure.
     */
    private static <R> CompletionStage<R> asFailureOfKey(StoreHandle<?> store, String key, Throwable failure) {
        if (!(failure instanceof IllegalStateException)) {
            return CompletableFuture.failedFuture(failure);
        }
        return failKey(store, key, "the class of store " + store.name() + " cannot replace the value of", failure);
    }

    private static <R> CompletionStage<R> failKey(StoreHandle<?> store, String key, String problem, Throwable cause) {
        return store.read(key).start().thenApply(read -> {
            throw ((TypedReadResult<?>) read).valueException(problem, cause);
        });
    }

    private static <V> BulkCall<Long> writeAll(
            StoreHandle<?> store,
            Option[] options,
            Stream<? extends Map.Entry<String, ? extends V>> entries,
            BiFunction<String, V, Task> toTask) {
        Iterator<Task> source = lazily(entries, entry -> {
            String key = Objects.requireNonNull(
                    Objects.requireNonNull(entry, "entries").getKey(), "key");
            try {
                return toTask.apply(key, Objects.requireNonNull(entry.getValue(), "value"));
            } catch (LimitExceededException tooLarge) {
                return new Task(key, _ -> CompletableFuture.failedFuture(tooLarge), /* valueBytes= */ 0);
            }
        });
        Bulk bulk = bulk(store, Verb.PUT_ALL, options, source);
        return new BulkCall<>(bulk, report -> writeResult(Verb.PUT_ALL, report), BulkCall::incomplete);
    }

    /** Unlike the iterator of {@code Stream.map}, this does not convert all elements of a {@code flatMap} at once. */
    private static <T> Iterator<Task> lazily(Stream<T> elements, Function<T, Task> toTask) {
        Iterator<T> given = elements.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return given.hasNext();
            }

            @Override
            public Task next() {
                return toTask.apply(given.next());
            }
        };
    }

    private static long writeResult(Verb verb, Report report) {
        if (report.endedEarly()) {
            throw incomplete(report);
        }
        if (!report.failures().isEmpty()) {
            DynamoException first = report.failures().values().iterator().next();
            String message = verb + " failed for " + report.failures().size() + " of its keys (the first: "
                    + first.getMessage() + ")";
            throw incomplete(report, new UnavailableException(message, first.outcome(), null, first));
        }
        return report.successes();
    }

    private static BulkWriteException incomplete(Report report) {
        return incomplete(report, stopReason(report));
    }

    private static BulkWriteException incomplete(Report report, UnavailableException reason) {
        return new BulkWriteException(reason, report.attempted(), report.successes(), report.failures());
    }

    private static UnavailableException stopReason(Report report) {
        return Objects.requireNonNull(report.stopped());
    }

    /** Runs the call, and reads its source on the caller's thread. */
    public T block() {
        long waitNanos = CallerTimeout.withGrace(bulk.stallNanos);
        try {
            Optional<CompletableFuture<Void>> next = bulk.advance(bulk.runtime::isInterrupted);
            while (next.isPresent()) {
                bulk.runtime.await(next.get(), waitNanos);
                next = bulk.advance(bulk.runtime::isInterrupted);
            }
        } catch (InterruptedException e) {
            bulk.runtime.awaitUninterruptibly(bulk.drain(), waitNanos);
            throw abandoned.apply(bulk.stop("the calling thread was interrupted", e));
        } catch (TimeoutException e) {
            return summary.apply(bulk.stop("no result, even after the timeout", e));
        } finally {
            bulk.call.complete(null);
        }
        return summary.apply(bulk.finish());
    }

    /** Starts a call asynchronously. If {@code prepare} throws, the returned stage fails. */
    public static <T> CompletionStage<T> start(Supplier<BulkCall<T>> prepare) {
        return Failures.attempt(() -> prepare.get().runAsync());
    }

    private CompletableFuture<T> runAsync() {
        CompletableFuture<T> result = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                // The future completes as cancelled only after the writes in flight have ended.
                var unused = bulk.drain().thenRun(() -> {
                    UnavailableException report = abandoned.apply(bulk.stop("the call was cancelled", null));
                    completeExceptionally(new CancellationException(report.getMessage()).initCause(report));
                });
                return !isDone() || isCancelled();
            }
        };
        bulk.call.leaveThread();
        bulk.runtime.callbacks().execute(() -> resume(result));
        return bulk.call.endingWith(result);
    }

    private void resume(CompletableFuture<T> result) {
        try {
            Optional<CompletableFuture<Void>> next = bulk.advance(result::isDone);
            if (next.isEmpty()) {
                bulk.call.endingWith(result).complete(summary.apply(bulk.finish()));
            } else {
                var unused = next.get().thenRunAsync(() -> resume(result), bulk.runtime.callbacks());
            }
        } catch (Throwable e) {
            bulk.call.endingWith(result).completeExceptionally(e);
        }
    }
}
