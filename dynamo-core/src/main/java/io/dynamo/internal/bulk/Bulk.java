package io.dynamo.internal.bulk;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.internal.operation.AcceptedCall;
import io.dynamo.internal.operation.BulkWindow;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.operation.RequestWindow;
import io.dynamo.internal.operation.RetryPolicy;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one asynchronous operation for each of many keys, as fast as the cluster accepts them. {@link BulkCall} or
 * {@link PatientLoad} supplies the tasks, and calls {@link #advance} until the call ends.
 *
 * <p><b>Window.</b> Starting all operations at once would overload the cluster, so a {@link BulkWindow} limits them.
 * They are ordinary operations, whose requests share batches like those of any concurrent calls.
 *
 * <p><b>Attempts.</b> An attempt that is rejected as overloaded is repeated for as long as the call lasts. After one
 * that gets no quorum or no response, the key's {@link RetryPolicy} decides. It allows one retry, or any number in a
 * <em>patient</em> call. If the outcome is unknown, the retry has the same write id, so that it is applied only once. A
 * put whose id has expired by then starts again. Any other {@link DynamoException} is final for its key. Retries start
 * before new entries.
 *
 * <p><b>Order.</b> A key is <em>open</em> from its first attempt until its final result. The source pauses at a second
 * entry for an open key, so a retry of the earlier entry cannot overtake the later one.
 *
 * <p><b>Stalls.</b> The call has no deadline, because its source may have any length. Instead it is <em>stalled</em>
 * when an operation fails and no key has succeeded for three timeouts, or for its patience. No more operations start, and the call ends
 * unless one of those in flight succeeds.
 *
 * <p><b>Threads.</b> One thread at a time advances the call, and any thread may stop it. The source and the codec run
 * outside the lock. An operation that ends only adds its result to a queue and wakes the advancing thread.
 */
public final class Bulk {
    private static final int TRIES = 2;
    // The two attempts of an unreachable key take two timeouts. That key alone must not stall the call.
    private static final int STALL_TIMEOUTS = 3;

    private static final long PROCESS_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    final NodeRuntime runtime;
    final long stallNanos;
    final AcceptedCall call;

    private final Environment environment;
    private final String name;
    private final Limits limits;
    private final Verb verb;
    private final Option[] options;
    private final long timeoutNanos;
    private final Iterator<Task> source;
    /** Sends the requests that wait for a batch, because no more can join it for now. */
    private final Runnable flush;

    /** The keys that are in flight or wait for another attempt. */
    private final Set<String> openKeys = new LinkedHashSet<>();

    private final Queue<Retry> retries = new ArrayDeque<>();
    private final Map<String, DynamoException> failures = new LinkedHashMap<>();
    private final BulkWindow window;
    /** The results of the operations that have ended, as tasks that {@link #processResults} runs under the lock. */
    private final Queue<Runnable> pendingResults = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile CompletableFuture<Void> wakeUp = new CompletableFuture<>();
    /** The entry that was read from the source but has not started, for example because its key is still open. */
    private @Nullable Attempt heldEntry;
    /** The latest failure, while the call {@linkplain #isStalled is stalled}. */
    private @Nullable DynamoException stallFailure;
    /** The exception that ends the whole call, such as one from the source or the codec. */
    private @Nullable Throwable fatalFailure;

    private long openBytes;
    /** Whether an operation has failed since the last success. */
    private boolean isFailing;

    private boolean isSourceExhausted;
    private volatile boolean isStopped;
    private long attempted;
    private long successes;
    /** When the call last made progress. It is moved forward after a long wait for the source, which is no stall. */
    private long progressNanos;
    /** Whether the window has been {@linkplain BulkWindow#probe widened} since the last success. */
    private boolean hasProbed;
    /** The pause that the latest retry has asked for. It applies only if nothing else is in flight. */
    private long pauseNanos;

    /**
     * The work for one key.
     *
     * @param start starts the operation of the key with the given options
     * @param valueBytes the size of the value; 0 if it is unknown
     */
    public record Task(String key, Function<Option[], CompletionStage<?>> start, int valueBytes) {}

    /**
     * The bounds of a call.
     *
     * @param timeoutNanos the timeout of one operation
     * @param patienceNanos how long a patient call retries without a success; empty if a key is retried only once
     * @param keysMax the most keys that may be open
     * @param bytesMax no key is opened while the open ones have values of this size
     */
    record Limits(long timeoutNanos, OptionalLong patienceNanos, int keysMax, long bytesMax) {
        static Limits of(StoreHandle<?> store, Verb verb, Option... options) {
            long timeoutNanos = store.bytes().timeoutNanos(RequestOptions.of(verb, options), verb != Verb.GET_ALL);
            // The values that updates read count towards no limit in bytes.
            int keysMax = verb == Verb.UPDATE_ALL ? RequestWindow.WRITES_MIN : Integer.MAX_VALUE;
            return new Limits(timeoutNanos, OptionalLong.empty(), keysMax, Long.MAX_VALUE);
        }

        boolean isPatient() {
            return patienceNanos.isPresent();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Attempt(Task task, Option[] options, RetryPolicy policy) {
        String key() {
            return task.key();
        }

        /** Returns the next attempt. If the write may be applied, it is retried under the same id. */
        Attempt after(DynamoException failure) {
            Optional<WriteId> id = failure.writeId().filter(_ -> failure.outcome() == Outcome.UNKNOWN);
            return id.isEmpty() ? this : new Attempt(task, with(options, Option.retryOf(id.get())), policy);
        }
    }

    /** An attempt that waits to start, and the failure to report if the call ends first. */
    private record Retry(Attempt attempt, DynamoException failure) {}

    /** Counts the entries that were attempted. {@code stopped} is the reason for an early end, and null otherwise. */
    record Report(
            long attempted,
            long successes,
            Map<String, DynamoException> failures,
            @Nullable UnavailableException stopped) {
        boolean endedEarly() {
            return stopped != null;
        }
    }

    Bulk(
            Environment environment,
            String store,
            Verb verb,
            Limits limits,
            Option[] options,
            Iterator<Task> source,
            Runnable flush) {
        this.environment = environment;
        this.runtime = environment.runtime;
        this.name = verb + " " + store;
        this.verb = verb;
        this.limits = limits;
        this.options = with(options, RequestOptions.inBulk());
        this.timeoutNanos = Math.min(limits.timeoutNanos(), Long.MAX_VALUE / STALL_TIMEOUTS);
        this.stallNanos = limits.patienceNanos().orElse(timeoutNanos * STALL_TIMEOUTS);
        this.source = source;
        this.flush = flush;
        this.window = limits.isPatient()
                ? BulkWindow.ofSize(limits.keysMax(), timeoutNanos)
                : verb == Verb.GET_ALL
                        ? BulkWindow.forReads(environment, timeoutNanos)
                        : BulkWindow.forWrites(environment, timeoutNanos);
        this.progressNanos = runtime.nanoTime();
        this.call = environment.accept(name, /* isNested= */ false, /* retried= */ null);
    }

    /**
     * Handles finished operations and starts more.
     *
     * @param isAbandoned whether the caller no longer wants the result
     * @return a future that signals when to call again, and never completes for an abandoned call; empty at the end
     */
    Optional<CompletableFuture<Void>> advance(BooleanSupplier isAbandoned) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        wakeUp = next;
        long pause = processResults();
        if (pause > 0) {
            return Optional.of(runtime.delay(pause));
        }
        call.enterThread();
        try {
            fillWindow(isAbandoned);
        } catch (RuntimeException e) {
            recordFatalFailure(e);
        }
        if (pendingResults.isEmpty()) {
            flush.run();
        }
        call.leaveThread();
        return isAbandoned.getAsBoolean() ? Optional.of(new CompletableFuture<>()) : wakeUpUnlessFinished(next);
    }

    /** Returns the report of a call that {@link #advance} has ended. */
    synchronized Report finish() {
        if (isSourceExhausted) {
            return report(/* stopped= */ null);
        }
        return stop(
                environment.isClosing()
                        ? "the node or client is closed"
                        : "no key succeeded for " + STALL_TIMEOUTS + " timeouts",
                stallFailure);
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
        processResults();
        return verb != Verb.GET_ALL && inFlight() > 0;
    }

    private void onEnded(Runnable completion) {
        pendingResults.add(completion);
        wakeUp.complete(null);
        if (isStopped) {
            runtime.callbacks().execute(() -> {
                var unused = drain();
            });
        }
    }

    /** Ends the call at once. Operations in flight continue, and are reported as failures. */
    synchronized Report stop(String reason, @Nullable Throwable cause) {
        processResults();
        isStopped = true;
        return report(new UnavailableException(name + ": " + reason, Outcome.NOT_APPLIED, null, cause));
    }

    private Report report(@Nullable UnavailableException stopped) {
        Map<String, DynamoException> all = new LinkedHashMap<>(failures);
        Outcome outcome = verb == Verb.GET_ALL ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
        openKeys.forEach(key -> all.put(
                key,
                new UnavailableException(
                        name + "/" + key + ": still in flight when the call ended", outcome, null, null)));
        retries.forEach(retry -> all.put(
                retry.attempt().key(), withEarlierOutcome(retry.attempt().key(), retry.failure())));
        return new Report(attempted, successes, Collections.unmodifiableMap(all), stopped);
    }

    /** Handles finished operations, and returns how long to pause before the next attempt. */
    private synchronized long processResults() {
        pauseNanos = 0;
        for (Runnable completion = pendingResults.poll(); completion != null; completion = pendingResults.poll()) {
            completion.run();
        }
        return inFlight() == 0 && mayBegin() ? pauseNanos : 0;
    }

    private synchronized Optional<CompletableFuture<Void>> wakeUpUnlessFinished(CompletableFuture<Void> next) {
        if (isStopped || inFlight() > 0) {
            return Optional.of(next);
        }
        if (fatalFailure != null) {
            throw Failures.unchecked(fatalFailure);
        }
        return Optional.empty();
    }

    private static Option[] with(Option[] options, Option another) {
        Option[] all = Arrays.copyOf(options, options.length + 1);
        all[options.length] = another;
        return all;
    }

    private Attempt firstAttempt(Task task) {
        return new Attempt(task, options, new RetryPolicy(limits.isPatient() ? RetryPolicy.UNLIMITED : TRIES));
    }

    private int inFlight() {
        return openKeys.size() - retries.size();
    }

    private boolean isStalled() {
        return stallFailure != null;
    }

    private synchronized boolean mayBegin() {
        // A new entry opens a key, whereas a retry does not.
        boolean hasRoom = !retries.isEmpty() || (openKeys.size() < limits.keysMax() && openBytes < limits.bytesMax());
        return !isStopped && fatalFailure == null && !isStalled() && hasRoom && window.hasRoom(inFlight());
    }

    /** Starts retries and new entries until a window is full, or the next entry has to wait. */
    private void fillWindow(BooleanSupplier isAbandoned) {
        long collectedNanos = runtime.nanoTime();
        while (!isAbandoned.getAsBoolean() && mayBegin()) {
            long startNanos = runtime.nanoTime();
            // The application's stream may be endless, so it is not read after a close.
            if (needsEntry() && !((verb == Verb.PUT_ALL || verb == Verb.UPDATE_ALL) && environment.isClosed())) {
                isSourceExhausted = !source.hasNext();
                heldEntry = isSourceExhausted ? null : firstAttempt(source.next());
            }
            Attempt attempt = nextAttempt(runtime.nanoTime() - startNanos);
            if (attempt == null) {
                return;
            }
            start(attempt);
            if (!pendingResults.isEmpty() && runtime.nanoTime() - collectedNanos > PROCESS_INTERVAL_NANOS) {
                // Failures must not go unnoticed until a slow source has filled the window.
                return;
            }
        }
    }

    private synchronized boolean needsEntry() {
        return heldEntry == null && retries.isEmpty();
    }

    /** Returns the oldest retry, or else the held entry; null if nothing may start now. */
    private synchronized @Nullable Attempt nextAttempt(long sourceNanos) {
        // A slow source says nothing about the cluster, so it counts towards a stall as half a timeout at most.
        progressNanos += Math.max(0, sourceNanos - timeoutNanos / 2);
        if (isStopped) {
            return null;
        }
        if (!retries.isEmpty()) {
            return retries.remove().attempt();
        }
        Attempt attempt = heldEntry;
        if (attempt == null || !openKeys.add(attempt.key())) {
            return null;
        }
        heldEntry = null;
        attempted++;
        openBytes += attempt.task().valueBytes();
        return attempt;
    }

    private void start(Attempt attempt) {
        BulkWindow.Entry entry;
        synchronized (this) {
            entry = window.enter(attempt.key().length(), attempt.task().valueBytes(), runtime.nanoTime());
        }
        var _ = Failures.attempt(() -> attempt.task().start().apply(attempt.options()))
                .whenComplete((_, failure) -> {
                    window.leave(entry, failure == null, runtime.nanoTime());
                    onEnded(
                            failure == null
                                    ? () -> countSuccess(attempt)
                                    : () -> onFailure(attempt, Failures.unwrap(failure)));
                });
    }

    private void close(Attempt attempt) {
        openKeys.remove(attempt.key());
        openBytes -= attempt.task().valueBytes();
    }

    private void countSuccess(Attempt attempt) {
        close(attempt);
        failures.remove(attempt.key());
        isFailing = false;
        hasProbed = false;
        successes++;
        progressNanos = runtime.nanoTime();
        stallFailure = null;
        window.onSuccess();
    }

    private void onFailure(Attempt attempt, Throwable thrown) {
        if (!(thrown instanceof DynamoException failure)) {
            // The call throws this, unless it is stopped first and reports its keys instead.
            giveUp(attempt, new UnavailableException(thrown.toString(), Outcome.NOT_APPLIED, null, thrown));
            recordFatalFailure(thrown);
            return;
        }
        if (failure instanceof ValueException) {
            // The cluster has answered, so this counts as progress although the value is unusable.
            progressNanos = runtime.nanoTime();
        }
        if (limits.isPatient() && !isFailing) {
            progressNanos = runtime.nanoTime(); // patience counts from the first failure, however long that took
        }
        isFailing = true;
        boolean isOverdue = runtime.nanoTime() - progressNanos >= stallNanos;
        stallFailure = isOverdue || environment.isClosed() ? failure : null;
        RetryPolicy policy = attempt.policy();
        if (failure instanceof OverloadedException
                || (Failures.isTransient(failure, environment.isClosed()) && policy.countFailedTry())) {
            // Without a quorum, the cause may be large values that fill the transport's queues. So the window is halved
            // then too. Without the pause, operations that fail at once would quickly use up the whole source.
            window.onRetry();
            pauseNanos =
                    Math.max(OperationLimit.RETRY_AFTER.toNanos(), policy.nextPauseNanos(failure, /* random= */ 0));
            retries.add(new Retry(attempt.after(failure), failure));
        } else if (verb == Verb.PUT_ALL && policy.isLastTry() && failure instanceof WriteIdException) {
            // The retry has waited here for too long. A new put replaces the first, should that have been applied.
            failures.put(attempt.key(), failure);
            retries.add(new Retry(firstAttempt(attempt.task()), failure));
        } else {
            giveUp(attempt, failure);
        }
    }

    private void giveUp(Attempt attempt, DynamoException failure) {
        close(attempt);
        failures.put(attempt.key(), withEarlierOutcome(attempt.key(), failure));
        if (!hasProbed && runtime.nanoTime() - progressNanos >= timeoutNanos) {
            // A few unreachable keys can fill a small window, so try others before the call ends.
            hasProbed = true;
            window.probe();
        }
    }

    /** Reports UNKNOWN if an earlier entry of the key may be stored. Omits that write's id, as its value differs. */
    private DynamoException withEarlierOutcome(String key, DynamoException failure) {
        DynamoException earlier = failures.get(key);
        if (earlier == null || earlier.outcome() != Outcome.UNKNOWN || failure.outcome() == Outcome.UNKNOWN) {
            return failure;
        }
        return new UnavailableException(
                failure.getMessage() + "; an earlier entry of this key may be stored", Outcome.UNKNOWN, null, failure);
    }

    private synchronized void recordFatalFailure(Throwable failure) {
        fatalFailure = fatalFailure == null ? failure : fatalFailure;
    }
}
