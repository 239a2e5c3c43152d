package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.Step;
import io.dynamo.spi.internal.ByteStore.CompleteRead;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Compacts the CRDT metadata of a document between an update's read and its function. The update's own write then
 * stores the result. A separate write could be concurrent with a delete, and bring the key back.
 *
 * <p>Compacting up to a time T drops the metadata of the writers that were last seen before T. From then on, the
 * document claims to have seen every change before T, and a merge discards any such change that it lacks. The update's
 * quorum read cannot justify that claim, because an acknowledged change may exist only on another replica or in a hint.
 * Compaction therefore needs a <em>complete read</em>, which asks every member and reports a safe T. That time comes
 * from the cluster's {@linkplain Document low watermark} (ADR 0046).
 *
 * <p>When compaction is due, {@link CompactionPolicy} chooses one of two ways:
 *
 * <ul>
 *   <li>The update waits for the complete read, for a part of its remaining time, and continues with that read instead
 *       of its own.
 *   <li>The complete read runs in the background, and the update continues uncompacted. A later update of the key
 *       compacts the document that it has read, provided that this contains every change that the complete read found.
 * </ul>
 *
 * <p>If the complete read fails, for example because a member is down, the update continues without compaction.
 */
record Compactor<V>(StoreWriter<V> writer, QueuedOperation<?> update) {
    /** The shortest timeout of a background read. An update within one region may have a much shorter one. */
    private static final long BACKGROUND_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    /** Among nearby members, a longer wait means that one of them has stalled. */
    private static final long NEAR_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);
    /** A read from nearby members takes at most a quarter of the remaining time. */
    private static final int NEAR_DIVISOR = 4;
    /** The read's share of the remaining time across regions, where it takes two round trips and the write one. */
    private static final double DISTANT_SHARE = 5.0 / 8;

    /** Passes the read to {@code then}, compacted if that is due and possible now. */
    <R> Step<R> compact(DecodedRead<V> current, Function<DecodedRead<V>, Step<R>> then) {
        CompactionPolicy policy = writer.compaction;
        Optional<Document> history = current.fullHistory();
        if (history.isEmpty()
                || !policy.shouldCompact(history.get(), current.siblings().lowWatermarkMillis())
                || policy.isReadingInBackground(update.key)) {
            return then.apply(current);
        }
        Optional<UnaryOperator<Document>> prepared = policy.takeBackgroundResult(update.key);
        if (prepared.isPresent()) {
            return then.apply(current.mapDocument(prepared.get()));
        }
        if (policy.shouldAwaitRead(history.get())) {
            return new Step.Await<>(
                    readComplete(readTimeoutNanos()),
                    all -> then.apply(compacted(all)),
                    failure -> then.apply(current));
        }
        CompletableFuture<CompleteRead> read = readComplete(Math.max(readTimeoutNanos(), BACKGROUND_NANOS_MIN));
        policy.addBackgroundRead(
                update.key, read.thenApplyAsync(this::deferredCompaction, update.environment.runtime.callbacks()));
        return then.apply(current);
    }

    /** Returns the part of the update's remaining time that a complete read may take. */
    private long readTimeoutNanos() {
        long leftNanos = update.timeForRequest();
        return writer.compaction.wasLastReadFast()
                ? Math.min(NEAR_NANOS_MAX, leftNanos / NEAR_DIVISOR)
                : (long) (leftNanos * DISTANT_SHARE);
    }

    private CompletableFuture<CompleteRead> readComplete(long timeoutNanos) {
        long startNanos = update.environment.runtime.nanoTime();
        return update.bytes.getComplete(update.key, timeoutNanos).whenComplete((all, failure) -> {
            long beforeMillis = failure == null ? all.beforeMillis() : CompactionPolicy.NOTHING_COMPLETE;
            writer.compaction.recordRead(beforeMillis, startNanos);
        });
    }

    private DecodedRead<V> compacted(CompleteRead all) {
        return DecodedRead.of(writer.store, update.key, all.siblings())
                .mapDocument(document -> document.compact(all.beforeMillis()));
    }

    private UnaryOperator<Document> deferredCompaction(CompleteRead all) {
        return DecodedRead.of(writer.store, update.key, all.siblings())
                .fullHistory()
                .map(document -> document.compactLater(all.beforeMillis()))
                .orElse(UnaryOperator.identity());
    }
}
