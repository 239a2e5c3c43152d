package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.ByteStore.CompleteRead;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Drops old writers from a document before an update changes it (ADR 0045). */
record Compactor<V>(StoreWriter<V> writer, QueuedOperation<?> update) {
    /** The least timeout of a complete read that no update waits for. A local update may have a much shorter one. */
    private static final long UNAWAITED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Among nearby members, a longer wait means that one of them has stalled. */
    private static final long NEAR_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);
    /** A read from nearby members takes at most the remaining time divided by this. */
    private static final int NEAR_DIVISOR = 4;
    /** The read's share of the remaining time across regions, where it takes two round trips and the write one. */
    private static final double DISTANT_SHARE = 5.0 / 8;

    /** Continues uncompacted if the read from all members fails. If it is slow, a later update uses its result. */
    <R> Step<R> compact(Snapshot<V> current, Function<Snapshot<V>, Step<R>> then) {
        DocumentWriter documents = writer.documents;
        Document history = current.history().orElse(null);
        if (history == null
                || !documents.shouldCompact(history, current.siblings().lowWatermarkMillis())) {
            return then.apply(current);
        }
        UnaryOperator<Document> prepared = documents.takeCompaction(update.key);
        if (prepared != null) {
            return then.apply(current.map(prepared));
        }
        if (documents.shouldAwaitRead(history)) {
            return new Step.Await<>(readAll(0), all -> then.apply(compacted(all)), failure -> then.apply(current));
        }
        documents.compactLater(
                update.key,
                readAll(UNAWAITED_NANOS)
                        .thenApplyAsync(
                                this::prepare,
                                writer.store.environment().runtime.callbacks()));
        return then.apply(current);
    }

    private CompletableFuture<CompleteRead> readAll(long minNanos) {
        long startNanos = writer.store.environment().runtime.nanoTime();
        long leftNanos = update.timeForRequest();
        long waitNanos = writer.documents.wasLastReadFast()
                ? Math.min(NEAR_NANOS_MAX, leftNanos / NEAR_DIVISOR)
                : (long) (leftNanos * DISTANT_SHARE);
        return writer.store
                .bytes()
                .getComplete(update.key, Math.max(waitNanos, minNanos))
                .whenComplete((all, failure) ->
                        writer.documents.readUpTo(failure == null ? all.beforeMillis() : 0, startNanos));
    }

    private Snapshot<V> compacted(CompleteRead all) {
        return Snapshot.of(writer.store, update.key, all.siblings())
                .map(document -> document.compact(all.beforeMillis()));
    }

    private UnaryOperator<Document> prepare(CompleteRead all) {
        return Snapshot.of(writer.store, update.key, all.siblings())
                .history()
                .map(document -> document.compactLater(all.beforeMillis()))
                .orElse(UnaryOperator.identity());
    }
}
