package io.dynamo.internal.update;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.ByteStore.Write;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A put without a context. Of consecutive puts that wait for one key, only the last is written, because it would replace
 * the others anyway (ADR 0061). They keep their places in the queue until its outcome is known.
 */
final class CoalescingPut extends QueuedOperation<WriteResult> {
    /** Completes with null if this put was certainly not applied, and fails if that is unknown. */
    private final CompletableFuture<@Nullable WriteResult> outcome = new CompletableFuture<>();
    /** The last put of this put's group, which may be this one. */
    private volatile @Nullable CoalescingPut last;

    private Context replaced = Context.none();
    /** The latest write. That of a group continues if this put's caller is interrupted. */
    private @Nullable CompletableFuture<WriteResult> sent;

    CoalescingPut(StoreWriter<?> writer, String key, RequestOptions options) {
        super(writer, Verb.REPLACE, key, options);
    }

    Step<WriteResult> first(Supplier<Step<WriteResult>> readAndWrite) {
        return awaitTurn(null, alone -> run(readAndWrite));
    }

    private Step<WriteResult> run(Supplier<Step<WriteResult>> readAndWrite) {
        CoalescingPut known = last;
        CoalescingPut writer = known != null ? known : startGroup();
        if (writer == this) {
            return withPermit(readAndWrite);
        }
        return Step.await(withinTimeout(writer.outcome), later -> {
            if (later != null) {
                return new Step.Done<>(writer.forOverwritten(later));
            }
            last = null;
            return run(readAndWrite);
        });
    }

    /** Lets the last of the puts that directly follow this one run at once, and returns it. */
    private CoalescingPut startGroup() {
        List<UpdateQueue.Turn> group = behind(Long.MAX_VALUE).stream()
                .takeWhile(next -> next.operation instanceof CoalescingPut put && mayBeOverwrittenBy(put))
                .toList();
        if (group.isEmpty()) {
            return this;
        }
        UpdateQueue.Turn end = group.get(group.size() - 1);
        CoalescingPut writer = (CoalescingPut) end.operation;
        group.forEach(next -> ((CoalescingPut) next.operation).last = writer);
        end.current.over().complete(null);
        return writer;
    }

    private boolean mayBeOverwrittenBy(CoalescingPut later) {
        return options.id() == null
                && !options.trace()
                && later.timeoutNanos >= timeoutNanos
                && !later.outcome.isDone()
                && options.withoutTimeouts()
                        .withoutExpiry()
                        .equals(later.options.withoutTimeouts().withoutExpiry());
    }

    private WriteResult forOverwritten(WriteResult later) {
        return new WriteResult(
                new OverwrittenContext(replaced, later.context()),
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
        return last == null ? sent : sent.copy();
    }

    @Override
    protected void succeeded(WriteResult result) {
        outcome.complete(result);
    }

    @Override
    protected void ended(@Nullable Throwable failure) {
        if (failure instanceof DynamoException && unconfirmed != null) {
            CompletableFuture<WriteResult> write = sent != null ? sent : CompletableFuture.failedFuture(failure);
            var unused = write.whenComplete((result, unknown) -> {
                if (unknown == null) {
                    outcome.complete(result);
                } else {
                    // An earlier put must not be written now: it could replace this one.
                    outcome.completeExceptionally(new UnavailableException(
                            this + ": it was skipped in favour of a later put of this key, whose outcome is unknown"));
                }
            });
        } else {
            outcome.complete(null);
        }
        super.ended(failure);
    }
}
