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
 * Runs one asynchronous operation for each of many keys, within a window. The window grows with each success, and is
 * halved when an operation has to be retried. When no key has succeeded for a few timeouts, no more operations start,
 * and the call ends unless one of those in flight succeeds.
 *
 * <p>A key may first try a batch, within a window of its own. It becomes a single operation unless the batch succeeds.
 *
 * <p>One thread at a time advances the call, and any thread may stop it. The source and the codec run outside the lock.
 * Operations report their end through a queue.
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
    private final Iterator<Task<R>> source;
    private final BiConsumer<String, R> succeeded;

    // The keys that are in flight or wait for another attempt. Reading the source pauses at a second entry for such a
    // key.
    private final Set<String> open = new LinkedHashSet<>();
    private final Queue<Retry<R>> again = new ArrayDeque<>();
    private final Map<String, DynamoException> failures = new LinkedHashMap<>();
    private final BatchWindow batched = new BatchWindow();
    private final DynamoException notSent = new UnavailableException("the call ended before this entry was written");
    private final Queue<Runnable> ended = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();
    private @Nullable Attempt<R> held;
    // The latest failure, while the call makes no progress.
    private @Nullable DynamoException stall;
    private @Nullable Throwable fatal;
    private double window;
    private boolean isExhausted;
    private volatile boolean isStopped;
    private boolean hasProbed;
    private long attempted;
    private long successes;
    private long progressNanos;
    private long pauseNanos;

    /**
     * The work for one key.
     *
     * @param single starts the operation of the key
     * @param joinBatch offers the key to a {@link BatchReader} or a {@link io.dynamo.internal.update.BatchWriter} instead
     * @param valueBytes the size of the value in a batch
     */
    record Task<R>(
            String key,
            Function<Option[], CompletionStage<R>> single,
            Supplier<@Nullable CompletableFuture<Boolean>> joinBatch,
            int valueBytes) {
        static <R> Task<R> unbatched(String key, Function<Option[], CompletionStage<R>> single) {
            return new Task<>(key, single, () -> null, 0);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Attempt<R>(Task<R> task, Option[] options, boolean isLast) {
        String key() {
            return task.key();
        }
    }

    private record Retry<R>(Attempt<R> attempt, DynamoException failure) {}

    /** Accounts for the entries that were attempted. {@code stopped} is the reason if the call ended early. */
    record Report(
            long attempted,
            long successes,
            Map<String, DynamoException> failures,
            @Nullable UnavailableException stopped) {}

    Bulk(StoreHandle<?> store, Verb verb, Option[] options, Iterator<Task<R>> source, BiConsumer<String, R> succeeded) {
        this.store = store;
        this.runtime = store.environment().runtime;
        this.verb = verb;
        // A read that times out is only repeated, whereas a write gets an unknown outcome.
        this.window = verb == Verb.GET_ALL ? WINDOW_MAX : WINDOW_FIRST;
        this.options = options.clone();
        long timeoutNanos = store.bytes().timeoutNanos(RequestOptions.of(verb, options), verb == Verb.PUT_ALL);
        this.stallNanos = Math.min(timeoutNanos, Long.MAX_VALUE / STALL_TIMEOUTS) * STALL_TIMEOUTS;
        this.source = source;
        this.succeeded = succeeded;
        this.progressNanos = runtime.nanoTime();
        this.call = store.environment().accept(verb + " " + store.name(), false, null);
    }

    /**
     * Handles finished operations and starts more.
     *
     * @param isAbandoned whether the caller no longer wants the result
     * @return a future that signals when to call again, and never completes for an abandoned call; null at the end
     */
    @Nullable
    CompletableFuture<Void> advance(BooleanSupplier isAbandoned) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        wake = next;
        long pause = collect();
        if (pause > 0) {
            return runtime.delay(pause);
        }
        call.thread = Thread.currentThread();
        try {
            fill(isAbandoned);
        } catch (RuntimeException e) {
            failAll(e);
        }
        call.thread = null;
        return isAbandoned.getAsBoolean() ? new CompletableFuture<>() : unlessFinished(next);
    }

    /** Returns the report of a call that {@link #advance} has ended. */
    synchronized Report finish() {
        if (isExhausted) {
            return report(null);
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
        again.forEach(
                retry -> all.put(retry.attempt().key(), ofKey(retry.attempt().key(), retry.failure())));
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

    private synchronized @Nullable CompletableFuture<Void> unlessFinished(CompletableFuture<Void> next) {
        if (isStopped || inFlight() > 0) {
            return next;
        }
        if (fatal != null) {
            throw Failures.unchecked(fatal);
        }
        return null;
    }

    private int inFlight() {
        return open.size() - again.size();
    }

    private synchronized boolean mayBegin() {
        // An entry that was taken before a fatal failure still gets its first attempt.
        boolean isOwed = !again.isEmpty() && again.element().failure() == notSent;
        return !isStopped
                && (fatal == null || isOwed)
                && stall == null
                && inFlight() - batched.keys() < (int) window
                && (!again.isEmpty() || batched.hasRoom((int) window));
    }

    private void fill(BooleanSupplier isAbandoned) {
        long collectedNanos = runtime.nanoTime();
        while (!isAbandoned.getAsBoolean() && mayBegin()) {
            long startNanos = runtime.nanoTime();
            // A stream may be endless.
            if (needsEntry() && !(verb == Verb.PUT_ALL && store.environment().isClosed())) {
                isExhausted = !source.hasNext();
                held = isExhausted ? null : new Attempt<>(source.next(), options, false);
            }
            Attempt<R> fresh = held;
            Attempt<R> attempt = take(runtime.nanoTime() - startNanos);
            if (attempt == null) {
                return;
            }
            CompletableFuture<Boolean> joined =
                    attempt == fresh ? attempt.task().joinBatch().get() : null;
            if (joined == null) {
                begin(attempt);
            } else {
                awaitBatch(attempt, joined);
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
            boolean isFast = runtime.nanoTime() - startNanos < stallNanos / STALL_TIMEOUTS / FAST_BATCH_DIVISOR;
            onEnded(() -> {
                batched.leave(attempt.task().valueBytes(), failure == null && isStored && isFast);
                if (failure != null) {
                    fail(attempt, failure);
                } else if (isStored) {
                    countSuccess(attempt);
                } else {
                    again.add(new Retry<>(attempt, notSent));
                }
            });
        });
    }

    private synchronized boolean needsEntry() {
        return held == null && again.isEmpty();
    }

    private synchronized @Nullable Attempt<R> take(long sourceNanos) {
        // A pause of the source says nothing about the cluster, so it counts as half a timeout at most.
        progressNanos += Math.max(0, sourceNanos - stallNanos / STALL_TIMEOUTS / 2);
        if (isStopped) {
            return null;
        }
        if (!again.isEmpty()) {
            return again.remove().attempt();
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
        stall = runtime.nanoTime() - progressNanos >= stallNanos
                        || store.environment().isClosed()
                ? failure
                : null;
        if (failure instanceof OverloadedException refusal) {
            retry(attempt, failure, refusal.retryAfter());
        } else if ((failure instanceof QuorumException || failure instanceof UnavailableException)
                && !attempt.isLast()) {
            // The window itself may be the cause: large values fill the queues of the transport.
            // The pause keeps immediate failures from using up the source.
            retry(last(attempt, failure), failure, OperationLimit.RETRY_AFTER);
        } else {
            giveUp(attempt.key(), failure);
        }
    }

    private void giveUp(String key, DynamoException failure) {
        open.remove(key);
        failures.put(key, ofKey(key, failure));
        if (!hasProbed && runtime.nanoTime() - progressNanos >= stallNanos / STALL_TIMEOUTS) {
            // A few unreachable keys can fill a small window, so try others before the call ends.
            hasProbed = true;
            window = Math.max(window, WINDOW_PROBE);
        }
    }

    /** Keeps the unknown outcome of an earlier entry of the key, but not its write id, which names another value. */
    private DynamoException ofKey(String key, DynamoException failure) {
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
        again.add(new Retry<>(attempt, failure));
    }

    private Attempt<R> last(Attempt<R> attempt, DynamoException failure) {
        List<Option> given = new ArrayList<>(List.of(options));
        if (failure.outcome() == Outcome.UNKNOWN) {
            given.add(Option.retryOf(failure.writeId().orElseThrow()));
        }
        return new Attempt<>(attempt.task(), given.toArray(Option[]::new), true);
    }
}
