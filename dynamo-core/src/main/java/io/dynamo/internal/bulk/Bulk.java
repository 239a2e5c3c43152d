package io.dynamo.internal.bulk;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.internal.operation.AcceptedCall;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.WriteWindow;
import io.dynamo.internal.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one asynchronous operation for each of many keys, as fast as the cluster accepts them. {@link BulkCall} supplies
 * the tasks, and calls {@link #advance} until the call ends.
 *
 * <p><b>Window.</b> Starting all operations at once would overload the cluster, and no fixed limit suits every cluster
 * and value size. As in TCP's congestion control, the number of single operations in flight is limited by a window that
 * grows a little with each success, and is halved with each retry. Keys in batches count towards a {@link BatchWindow}
 * instead.
 *
 * <p><b>Attempts.</b> A key is first offered to a batch, and becomes a single operation unless the batch succeeds. An
 * attempt that is rejected as overloaded is repeated for as long as the call lasts. One that gets no quorum or no
 * response is retried once, under the same write id if its outcome is unknown. Any other {@link DynamoException} is
 * final for its key. Retries start before new entries.
 *
 * <p><b>Order.</b> A key is <em>open</em> from its first attempt until its final result. The source pauses at a second
 * entry for an open key, so a retry of the earlier entry cannot overtake the later one.
 *
 * <p><b>Stalls.</b> The call has no deadline, because its source may have any length. Instead it is <em>stalled</em>
 * when an operation fails and no key has succeeded for three timeouts. No more operations start, and the call ends
 * unless one of those in flight succeeds.
 *
 * <p><b>Threads.</b> One thread at a time advances the call, and any thread may stop it. The source and the codec run
 * outside the lock. An operation that ends only adds its result to a queue and wakes the advancing thread.
 *
 * @param <R> the result of an operation
 */
final class Bulk<R> {
    private static final int WINDOW_FIRST = 32;
    // Leaves half of the write window to the application's other writes.
    private static final int WINDOW_MAX = WriteWindow.WRITES_MIN / 2;
    private static final int WINDOW_PROBE = 8;
    private static final double GROWTH = 1.0 / 8;
    // More than the two attempts of one key, so that a single unreachable key does not end the call.
    private static final int STALL_TIMEOUTS = 3;
    // A batch is fast if it takes less than the timeout divided by this.
    private static final int FAST_BATCH_DIVISOR = 4;
    private static final long COLLECT_NANOS = Duration.ofMillis(100).toNanos();

    final NodeRuntime runtime;
    final long stallNanos;
    final AcceptedCall call;

    private final StoreHandle<?> store;
    private final Verb verb;
    private final Option[] options;
    private final long timeoutNanos;
    private final Iterator<Task<R>> source;
    private final BiConsumer<String, R> succeeded;

    /** The keys that are in flight or wait for another attempt. */
    private final Set<String> open = new LinkedHashSet<>();

    private final Queue<Retry<R>> retries = new ArrayDeque<>();
    private final Map<String, DynamoException> failures = new LinkedHashMap<>();
    private final BatchWindow batched = new BatchWindow();
    private final DynamoException notSent = new UnavailableException("the call ended before this entry was written");
    /** The results of the operations that have ended, as tasks that {@link #collect} runs under the lock. */
    private final Queue<Runnable> ended = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();
    /** The entry that was read from the source but has not started, for example because its key is still open. */
    private @Nullable Attempt<R> held;
    /** The latest failure, while the call {@linkplain #isStalled is stalled}. */
    private @Nullable DynamoException stall;
    /** The exception that ends the whole call, such as one from the source or the codec. */
    private @Nullable Throwable fatal;

    private double window;
    private boolean isSourceExhausted;
    private volatile boolean isStopped;
    private long attempted;
    private long successes;
    /** When the call last made progress, moved forward by long waits for the source. */
    private long progressNanos;
    /** Whether {@link #giveUp} has widened the window since the last success. */
    private boolean hasProbed;
    /** The pause that the latest retry has asked for. It applies only if nothing else is in flight. */
    private long pauseNanos;

    /**
     * The work for one key.
     *
     * @param single starts the operation of the key
     * @param joinBatch offers the key to a {@link BatchReader} or a {@link io.dynamo.internal.update.BatchWriter}
     *     instead, and returns empty if no batch accepts it
     * @param valueBytes the size of the value in a batch
     */
    record Task<R>(
            String key,
            Function<Option[], CompletionStage<R>> single,
            Supplier<Optional<CompletableFuture<Boolean>>> joinBatch,
            int valueBytes) {
        static <R> Task<R> unbatched(String key, Function<Option[], CompletionStage<R>> single) {
            return new Task<>(key, single, Optional::empty, /* valueBytes= */ 0);
        }
    }

    private enum Stage {
        /** The first attempt, and the only one that may join a batch. */
        FIRST,
        /** The first single operation, after a batch has left the key untouched. */
        AFTER_BATCH,
        /** A repetition after overload, which does not use up the key's one retry. */
        AFTER_OVERLOAD,
        /** The retry after too few replicas or no node has responded. */
        LAST
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Attempt<R>(Task<R> task, Option[] options, Stage stage) {
        String key() {
            return task.key();
        }

        Attempt<R> at(Stage next) {
            return new Attempt<>(task, options, next);
        }
    }

    /** An attempt that waits to start, and the failure to report if the call ends first. */
    private record Retry<R>(Attempt<R> attempt, DynamoException failure) {}

    /** Accounts for the entries that were attempted. {@code stopped} is the reason if the call ended early. */
    record Report(
            long attempted,
            long successes,
            Map<String, DynamoException> failures,
            @Nullable UnavailableException stopped) {
        boolean endedEarly() {
            return stopped != null;
        }
    }

    Bulk(StoreHandle<?> store, Verb verb, Option[] options, Iterator<Task<R>> source, BiConsumer<String, R> succeeded) {
        this.store = store;
        this.runtime = store.environment().runtime;
        this.verb = verb;
        // A read that times out is only repeated, whereas a write gets an unknown outcome.
        this.window = verb == Verb.GET_ALL ? WINDOW_MAX : WINDOW_FIRST;
        this.options = options.clone();
        long givenNanos = store.bytes().timeoutNanos(RequestOptions.of(verb, options), verb == Verb.PUT_ALL);
        this.timeoutNanos = Math.min(givenNanos, Long.MAX_VALUE / STALL_TIMEOUTS);
        this.stallNanos = timeoutNanos * STALL_TIMEOUTS;
        this.source = source;
        this.succeeded = succeeded;
        this.progressNanos = runtime.nanoTime();
        this.call = store.environment().accept(verb + " " + store.name(), /* isPart= */ false, /* retried= */ null);
    }

    /**
     * Handles finished operations and starts more.
     *
     * @param isAbandoned whether the caller no longer wants the result
     * @return a future that signals when to call again, and never completes for an abandoned call; empty at the end
     */
    Optional<CompletableFuture<Void>> advance(BooleanSupplier isAbandoned) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        wake = next;
        long pause = collect();
        if (pause > 0) {
            return Optional.of(runtime.delay(pause));
        }
        call.enterThread();
        try {
            fill(isAbandoned);
        } catch (RuntimeException e) {
            failAll(e);
        }
        call.leaveThread();
        return isAbandoned.getAsBoolean() ? Optional.of(new CompletableFuture<>()) : unlessFinished(next);
    }

    /** Returns the report of a call that {@link #advance} has ended. */
    synchronized Report finish() {
        if (isSourceExhausted) {
            return report(/* stopped= */ null);
        }
        return stop(
                store.environment().isClosing()
                        ? "the node or client is closed"
                        : "no key succeeded for " + STALL_TIMEOUTS + " timeouts",
                stall);
    }

    /**
     * Starts no more operations, and returns a future that completes when no write is in flight. Otherwise the next run
     * of the same import could be concurrent with those writes, and create siblings.
     */
    CompletableFuture<Void> drain() {
        isStopped = true;
        if (!isWriting()) {
            drained.complete(null);
        }
        return drained;
    }

    private synchronized boolean isWriting() {
        collect();
        return verb == Verb.PUT_ALL && inFlight() > 0;
    }

    private void onEnded(Runnable completion) {
        ended.add(completion);
        wake.complete(null);
        if (isStopped) {
            runtime.callbacks().execute(() -> {
                var unused = drain();
            });
        }
    }

    /** Ends the call at once. Operations in flight continue, and are reported as failures. */
    synchronized Report stop(String why, @Nullable Throwable cause) {
        collect();
        isStopped = true;
        return report(
                new UnavailableException(verb + " " + store.name() + ": " + why, Outcome.NOT_APPLIED, null, cause));
    }

    private Report report(@Nullable UnavailableException stopped) {
        Map<String, DynamoException> all = new LinkedHashMap<>(failures);
        Outcome outcome = verb == Verb.PUT_ALL ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        open.forEach(key -> all.put(
                key,
                new UnavailableException(
                        verb + " " + store.name() + "/" + key + ": still in flight when the call ended",
                        outcome,
                        null,
                        null)));
        retries.forEach(retry -> all.put(
                retry.attempt().key(), withEarlierOutcome(retry.attempt().key(), retry.failure())));
        return new Report(attempted, successes, Collections.unmodifiableMap(all), stopped);
    }

    /** Handles finished operations, and returns how long to pause before the next attempt. */
    private synchronized long collect() {
        pauseNanos = 0;
        for (Runnable completion = ended.poll(); completion != null; completion = ended.poll()) {
            completion.run();
        }
        return inFlight() == 0 && mayBegin() ? pauseNanos : 0;
    }

    private synchronized Optional<CompletableFuture<Void>> unlessFinished(CompletableFuture<Void> next) {
        if (isStopped || inFlight() > 0) {
            return Optional.of(next);
        }
        if (fatal != null) {
            throw Failures.unchecked(fatal);
        }
        return Optional.empty();
    }

    private int inFlight() {
        return open.size() - retries.size();
    }

    private boolean isStalled() {
        return stall != null;
    }

    private synchronized boolean mayBegin() {
        boolean isFailing = fatal != null;
        // An entry that was taken before a fatal failure is still written, even if its batch has left it untouched.
        boolean isOwed = !retries.isEmpty() && retries.element().attempt().stage() == Stage.AFTER_BATCH;
        boolean hasSingleRoom = inFlight() - batched.keys() < (int) window;
        // A new entry may join a batch, whereas a retry never does.
        boolean hasBatchRoom = !retries.isEmpty() || batched.hasRoom((int) window);
        return !isStopped && (!isFailing || isOwed) && !isStalled() && hasSingleRoom && hasBatchRoom;
    }

    /** Starts retries and new entries until a window is full, or the next entry has to wait. */
    private void fill(BooleanSupplier isAbandoned) {
        long collectedNanos = runtime.nanoTime();
        while (!isAbandoned.getAsBoolean() && mayBegin()) {
            long startNanos = runtime.nanoTime();
            // The stream of a putAll may be endless, so it is not read after a close.
            if (needsEntry() && !(verb == Verb.PUT_ALL && store.environment().isClosed())) {
                isSourceExhausted = !source.hasNext();
                held = isSourceExhausted ? null : new Attempt<>(source.next(), options, Stage.FIRST);
            }
            Attempt<R> attempt = take(runtime.nanoTime() - startNanos);
            if (attempt == null) {
                return;
            }
            Optional<CompletableFuture<Boolean>> joined =
                    attempt.stage() == Stage.FIRST ? attempt.task().joinBatch().get() : Optional.empty();
            if (joined.isPresent()) {
                awaitBatch(attempt, joined.get());
            } else {
                begin(attempt);
            }
            if (!ended.isEmpty() && runtime.nanoTime() - collectedNanos > COLLECT_NANOS) {
                // Failures must not go unnoticed until a slow source has filled the window.
                return;
            }
        }
    }

    private synchronized void awaitBatch(Attempt<R> attempt, CompletableFuture<Boolean> joined) {
        long startNanos = runtime.nanoTime();
        batched.enter(attempt.task().valueBytes());
        var unused = joined.whenComplete((isStored, failure) -> {
            boolean isFast = runtime.nanoTime() - startNanos < timeoutNanos / FAST_BATCH_DIVISOR;
            onEnded(() -> {
                batched.leave(attempt.task().valueBytes(), failure == null && isStored && isFast);
                if (failure != null) {
                    fail(attempt, failure);
                } else if (isStored) {
                    countSuccess(attempt);
                } else {
                    retries.add(new Retry<>(attempt.at(Stage.AFTER_BATCH), notSent));
                }
            });
        });
    }

    private synchronized boolean needsEntry() {
        return held == null && retries.isEmpty();
    }

    /** Returns the oldest retry, or else the held entry; null if nothing may start now. */
    private synchronized @Nullable Attempt<R> take(long sourceNanos) {
        // A pause of the source says nothing about the cluster, so it counts as half a timeout at most.
        progressNanos += Math.max(0, sourceNanos - timeoutNanos / 2);
        if (isStopped) {
            return null;
        }
        if (!retries.isEmpty()) {
            return retries.remove().attempt();
        }
        Attempt<R> attempt = held;
        if (attempt == null || !open.add(attempt.key())) {
            return null;
        }
        held = null;
        attempted++;
        // Large values also leave half of the limit of bytes to other writes.
        window = Math.min(
                window, 1 + OperationLimit.BYTES_MAX / 2.0 / (attempt.task().valueBytes() + 1));
        return attempt;
    }

    private void begin(Attempt<R> attempt) {
        var unused = Failures.attempt(() -> attempt.task().single().apply(attempt.options()))
                .whenComplete((result, failure) -> onEnded(
                        failure == null
                                ? () -> succeed(attempt, result)
                                : () -> fail(attempt, Failures.unwrap(failure))));
    }

    private void succeed(Attempt<R> attempt, R result) {
        succeeded.accept(attempt.key(), result);
        countSuccess(attempt);
    }

    private void countSuccess(Attempt<R> attempt) {
        open.remove(attempt.key());
        failures.remove(attempt.key());
        hasProbed = false;
        successes++;
        progressNanos = runtime.nanoTime();
        stall = null;
        window = Math.min(WINDOW_MAX, window + GROWTH);
    }

    private void fail(Attempt<R> attempt, Throwable thrown) {
        if (!(thrown instanceof DynamoException failure)) {
            // The call throws this, unless it is stopped first and reports its keys instead.
            giveUp(attempt.key(), new UnavailableException(thrown.toString(), Outcome.NOT_APPLIED, null, thrown));
            failAll(thrown);
            return;
        }
        if (failure instanceof ValueException) {
            // The cluster has answered.
            progressNanos = runtime.nanoTime();
        }
        boolean isOverdue = runtime.nanoTime() - progressNanos >= stallNanos;
        stall = isOverdue || store.environment().isClosed() ? failure : null;
        boolean isLast = attempt.stage() == Stage.LAST;
        if (failure instanceof OverloadedException refusal) {
            retry(isLast ? attempt : attempt.at(Stage.AFTER_OVERLOAD), failure, refusal.retryAfter());
        } else if ((failure instanceof QuorumException || failure instanceof UnavailableException) && !isLast) {
            // The window itself may be the cause: large values fill the queues of the transport.
            // The pause keeps immediate failures from using up the source.
            retry(lastAttempt(attempt, failure), failure, OperationLimit.RETRY_AFTER);
        } else {
            giveUp(attempt.key(), failure);
        }
    }

    private void giveUp(String key, DynamoException failure) {
        open.remove(key);
        failures.put(key, withEarlierOutcome(key, failure));
        if (!hasProbed && runtime.nanoTime() - progressNanos >= timeoutNanos) {
            // A few unreachable keys can fill a small window, so try others before the call ends.
            hasProbed = true;
            window = Math.max(window, WINDOW_PROBE);
        }
    }

    /** Keeps the unknown outcome of an earlier entry of the key, but not its write id, which names another value. */
    private DynamoException withEarlierOutcome(String key, DynamoException failure) {
        DynamoException earlier = failures.get(key);
        if (earlier == null || earlier.outcome() != Outcome.UNKNOWN || failure.outcome() == Outcome.UNKNOWN) {
            return failure;
        }
        return new UnavailableException(
                failure.getMessage() + "; an earlier entry of this key may be stored", Outcome.UNKNOWN, null, failure);
    }

    private synchronized void failAll(Throwable failure) {
        fatal = fatal == null ? failure : fatal;
    }

    private void retry(Attempt<R> attempt, DynamoException failure, Duration pause) {
        window = Math.max(1, window / 2);
        pauseNanos = pause.toNanos();
        retries.add(new Retry<>(attempt, failure));
    }

    /** Builds the last attempt of a key. If the write may be applied, it is retried under the same id. */
    private Attempt<R> lastAttempt(Attempt<R> attempt, DynamoException failure) {
        List<Option> given = new ArrayList<>(List.of(options));
        if (failure.outcome() == Outcome.UNKNOWN) {
            given.add(Option.retryOf(failure.writeId().orElseThrow()));
        }
        return new Attempt<>(attempt.task(), given.toArray(Option[]::new), Stage.LAST);
    }
}
