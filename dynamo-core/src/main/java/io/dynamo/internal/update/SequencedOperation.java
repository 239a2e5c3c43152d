package io.dynamo.internal.update;

import io.dynamo.api.DynamoException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.WriteResult;
import io.dynamo.internal.operation.Batching;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.TurnRefusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Takes turns with the operations of other nodes and clients at the key's <em>sequencer</em>, the first healthy primary
 * of the region (ADR 0078). The sequencer answers the first attempt of a write in one of three ways:
 *
 * <ul>
 *   <li>It applies the write.
 *   <li>It refuses a write that has missed a version, and returns the current ones. The operation then has the turn,
 *       and {@linkplain #runAgain builds its write again}.
 *   <li>It refuses a write without versions while others have the turn. The operation sends the same write again, until
 *       only a quarter of its timeout is left.
 * </ul>
 *
 * <p>If the sequencer fails, the nodes apply the write elsewhere, and this class sees no difference.
 */
abstract class SequencedOperation<R> extends QueuedOperation<R> {

    /** A turn lasts this much longer than the operation expects to need, to allow for jitter. */
    private static final long HOLD_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    /** A slower read has waited in a queue, and says nothing about the round trip. */
    private static final long TRIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int DOUBLINGS_MAX = 8;

    private final boolean isSequenced;
    private final long caller;
    private final Batching batching;
    private volatile long readSentNanos;
    private long tripNanos;
    private long runStartNanos;
    /** The longest time between getting the versions and sending the write. */
    private long runNanos;

    private int turnsHad;
    private volatile boolean holdsTurn;
    private volatile @Nullable TurnRefusal refusal;

    SequencedOperation(StoreWriter<?> writer, Verb verb, String key, RequestOptions options, boolean isSequenced) {
        super(writer, verb, key, options);
        this.isSequenced = isSequenced;
        this.caller = writer.caller;
        this.batching = writer.store.batching();
    }

    /** Builds and sends the write again, from the versions that a refusal has carried. */
    abstract Step<R> runAgain(Siblings current);

    /** Runs when the write has been refused for good, before {@link #runAgain} or the end of the operation. */
    void onRefused() {}

    /** Reads the key, from the sequencer among others. Call {@link #beginRun} when the result is processed. */
    CompletableFuture<Siblings> get(long leftNanos) {
        readSentNanos = environment.runtime.nanoTime();
        return batching.get(key, isSequenced ? options.withTicket(Ticket.WITHOUT_WAIT) : options, leftNanos);
    }

    final void beginRun() {
        runStartNanos = environment.runtime.nanoTime();
        tripNanos = Math.min(TRIP_NANOS_MAX, runStartNanos - readSentNanos);
    }

    @Override
    public final Step<R> send(
            Write write,
            long leftNanos,
            Function<WriteResult, Step<R>> then,
            Function<DynamoException, Step<R>> otherwise) {
        if (!takesTurn(write)) {
            return super.send(write, leftNanos, then, otherwise);
        }
        runNanos = Math.max(runNanos, environment.runtime.nanoTime() - runStartNanos);
        return askForTurn(write, leftNanos, then, otherwise);
    }

    private Step<R> askForTurn(
            Write write,
            long leftNanos,
            Function<WriteResult, Step<R>> then,
            Function<DynamoException, Step<R>> otherwise) {
        return super.send(write, leftNanos, then, failure -> {
            TurnRefusal answer = refusal;
            refusal = null;
            if (answer == null || mayBeApplied()) {
                return otherwise.apply(failure);
            }
            if (answer.current().isEmpty() && mayWait()) {
                return askForTurn(write, leftNanos(), then, otherwise);
            }
            holdsTurn = answer.current().isPresent();
            onRefused();
            if (answer.current().isEmpty() || !hasTime()) {
                throw failure;
            }
            turnsHad++;
            runStartNanos = environment.runtime.nanoTime();
            return runAgain(answer.current().get());
        });
    }

    @Override
    protected CompletableFuture<WriteResult> request(Write write, long leftNanos) {
        if (!takesTurn(write)) {
            return super.request(write, leftNanos);
        }
        holdsTurn = false;
        RequestOptions inTurn = options.withCoalescedCalls(coalescedCalls()).withTicket(ticket());
        CompletableFuture<WriteResult> sent = batching.write(key, write, inTurn, leftNanos);
        return Failures.cancelling(sent, sent.exceptionally(thrown -> {
            if (Failures.unwrap(thrown) instanceof TurnRefusal answer) {
                refusal = answer;
                throw overloaded(NO_TURN);
            }
            throw Failures.unchecked(thrown);
        }));
    }

    /** An operation that is refused again has probably overstayed its turn, so each turn is twice as long as the last. */
    private Ticket ticket() {
        long expectedNanos = runNanos + runNanos / 4 + 2 * tripNanos + HOLD_MARGIN_NANOS;
        long holdNanos = Math.min(timeoutNanos, expectedNanos << Math.min(turnsHad, DOUBLINGS_MAX));
        return new Ticket(caller, timeoutNanos - leftNanos(), holdNanos);
    }

    /** A retry may already be applied, so its function cannot run again. */
    private boolean takesTurn(Write write) {
        return isSequenced && !write.attempt().isRetry();
    }

    /** Passes the turn on at once if the function has thrown, or has used up the time. */
    @Override
    protected void onEnd(@Nullable Throwable failure) {
        if (holdsTurn) {
            bytes.endTurn(key, caller);
        }
        super.onEnd(failure);
    }

    @Override
    final boolean hasLostRace() {
        return turnsHad > 0;
    }
}
