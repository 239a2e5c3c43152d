package io.dynamo.internal.update;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a put without a context, and skips it if the next put of the key would overwrite it anyway.
 *
 * <p>Such puts wait in a queue per key. The first in the queue forms a group with the compatible puts directly behind
 * it, and lets the last one read and write at once. The others keep their places in the queue, so no other operation
 * comes between them, and wait for the outcome of the last put:
 *
 * <ul>
 *   <li>If it succeeds, they succeed too, as if each had been written and overwritten immediately. They return an
 *       {@link OverwrittenContext}.
 *   <li>If it is not applied, they continue without it.
 *   <li>If its outcome is unknown, they fail as not applied. Writing one of them now could replace the later value by
 *       an earlier one.
 * </ul>
 */
final class CoalescingPut extends QueuedOperation<WriteResult> {
    private static final Optional<WriteResult> NOT_APPLIED = Optional.empty();

    /** Completes with this put's result or with {@link #NOT_APPLIED}, and fails if the outcome is unknown. */
    private final CompletableFuture<Optional<WriteResult>> outcome = new CompletableFuture<>();
    /** If an earlier put has included this one in a group, the last put of that group, which may be this one. */
    private volatile @Nullable CoalescingPut lastOfGroup;

    /** If this put is the last of a group, the number of puts that it overwrites. */
    private volatile int overwrittenPuts;

    /** The versions that this put's write replaces. */
    private Context replaced = Context.none();
    /** The request of this put's write, once it is sent. */
    private volatile @Nullable CompletableFuture<WriteResult> sent;

    CoalescingPut(StoreWriter<?> writer, String key, RequestOptions options) {
        super(writer, Verb.REPLACE, key, options);
    }

    Step<WriteResult> firstStep(Supplier<Step<WriteResult>> readAndWrite) {
        return inTurn(() -> run(readAndWrite));
    }

    private Step<WriteResult> run(Supplier<Step<WriteResult>> readAndWrite) {
        CoalescingPut lastPut = Objects.requireNonNullElseGet(lastOfGroup, this::startGroup);
        boolean isOverwritten = lastPut != this;
        if (!isOverwritten) {
            return readAndWrite.get();
        }
        return Step.await(withinTimeout(lastPut.outcome), later -> {
            if (later.isPresent()) {
                return new Step.Done<>(lastPut.resultForOverwritten(later.get()));
            }
            // The last put was not applied, so the others form a new group without it.
            lastOfGroup = null;
            return run(readAndWrite);
        });
    }

    /** Groups the puts that directly follow this one, and lets the last one run. Returns it, or this put if alone. */
    private CoalescingPut startGroup() {
        List<UpdateQueue.Turn> behind = queuedBehind(UpdateQueue.ALL_ARRIVALS);
        List<UpdateQueue.Turn> group = behind.isEmpty()
                ? behind
                : behind.stream()
                        .takeWhile(next -> next.operation instanceof CoalescingPut put && mayBeOverwrittenBy(put))
                        .toList();
        if (group.isEmpty()) {
            return this;
        }
        UpdateQueue.Turn end = group.get(group.size() - 1);
        CoalescingPut lastPut = (CoalescingPut) end.operation;
        group.forEach(next -> ((CoalescingPut) next.operation).lastOfGroup = lastPut);
        lastPut.overwrittenPuts = group.size();
        end.currentWait.grantTurn();
        return lastPut;
    }

    /** A put with its own write id or a trace must really be sent. Otherwise it may be skipped for a similar put. */
    private boolean mayBeOverwrittenBy(CoalescingPut later) {
        return !hasCallerId()
                && !options.trace()
                && later.timeoutNanos >= timeoutNanos
                && !later.outcome.isDone()
                && options.withoutTimeouts()
                        .withoutExpiry()
                        .equals(later.options.withoutTimeouts().withoutExpiry());
    }

    private WriteResult resultForOverwritten(WriteResult later) {
        return new WriteResult(
                new OverwrittenContext(replaced, DocumentContext.versionsOf(later.context())),
                later.id(),
                later.coordinator(),
                later.acknowledged(),
                later.hinted(),
                later.trace());
    }

    @Override
    protected CompletableFuture<WriteResult> request(Write write, long leftNanos) {
        replaced = write.seen();
        sent = super.request(write, leftNanos);
        // An interrupt cancels the returned future, but a write that other puts depend on must continue.
        boolean writesForGroup = lastOfGroup != null;
        return writesForGroup ? sent.copy() : sent;
    }

    @Override
    protected boolean runsApplicationCode() {
        return false;
    }

    @Override
    protected int coalescedCalls() {
        return overwrittenPuts;
    }

    @Override
    protected void onSuccess(WriteResult result) {
        outcome.complete(Optional.of(result));
    }

    @Override
    protected void onEnd(@Nullable Throwable failure) {
        if (failure instanceof DynamoException && mayBeApplied()) {
            CompletableFuture<WriteResult> write = sent != null ? sent : CompletableFuture.failedFuture(failure);
            var unused = write.whenComplete((result, unknown) -> {
                if (unknown == null) {
                    outcome.complete(Optional.of(result));
                } else {
                    // An earlier put must not be written now: it could replace this one.
                    outcome.completeExceptionally(new UnavailableException(
                            this + ": it was skipped in favour of a later put of this key, whose outcome is unknown"));
                }
            });
        } else {
            // After a success, the outcome is already complete.
            outcome.complete(NOT_APPLIED);
        }
        super.onEnd(failure);
    }
}
