package io.dynamo.internal.update;

import io.dynamo.internal.operation.Operation;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Takes over a write that its batch has sent without getting a quorum, and resends it like any {@link Update} whose
 * outcome is unknown. It also takes over the key's turn: a queued update whose read missed the write would apply its
 * increments again.
 */
final class UnconfirmedWrite<V> extends Update<V> {
    private final Operation<?> batch;
    private final UpdateQueue.Turn turn;
    private final Write write;

    UnconfirmedWrite(StoreWriter<V> writer, String key, UpdateQueue.Turn turn, Write write) {
        super(writer, key, UnaryOperator.identity(), turn.operation.options);
        this.batch = turn.operation;
        this.turn = turn;
        this.write = write;
    }

    /** Resends the write until it is stored, fails permanently, or the timeout of its batch ends. */
    CompletableFuture<Optional<V>> start() {
        markUnconfirmed(write.id());
        return startWithin(batch, () -> resend(write));
    }

    @Override
    protected void onEnd(@Nullable Throwable failure) {
        writer.queue.leave(key, turn);
    }
}
