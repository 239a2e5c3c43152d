package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.Document.Dot;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.TypedReadResult;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last dot of each document of one store, and decides when they are compacted (ADR 0045). Thread-safe.
 */
public final class DocumentWriter {
    private static final int KEYS_MAX = 1 << 16;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long ABOVE_LOW_WATERMARK_MILLIS = 30_000;
    // How far a complete read is behind the clock with the default settings.
    private static final long LAG_MILLIS = 130_000;

    // Updates stop waiting for complete reads that take longer than this (ADR 0058).
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int UNCOMPACTED_MAX = 128;
    private static final int COMPACTIONS_MAX = 1 << 13;

    private final Environment environment;
    // The complete reads that no update has waited for, oldest first.
    private final Map<String, CompletableFuture<UnaryOperator<Document>>> compactions = new LinkedHashMap<>();
    private volatile boolean areReadsSlow;
    // In least-recently-used order. After a key is evicted, its next update needs a new actor.
    private final Map<String, Dot> dots = new LinkedHashMap<>(16, 0.75f, true);
    private volatile long completeMillis;
    private volatile long pausedUntilNanos;

    DocumentWriter(Environment environment) {
        this.environment = environment;
        this.pausedUntilNanos = environment.runtime.nanoTime();
    }

    synchronized @Nullable Dot lastDot(String key) {
        return dots.get(key);
    }

    /** Replaces the last dot of a key, unless a later update has done so. */
    synchronized void replaceDot(String key, @Nullable Dot expected, @Nullable Dot next) {
        dots.compute(key, (same, known) -> known == null || known.equals(expected) ? next : known);
        if (dots.size() > KEYS_MAX) {
            dots.remove(dots.keySet().iterator().next());
        }
    }

    /** Records the dot of a write that is about to be sent. Returns the undo, for a write that is not applied. */
    synchronized Runnable claimDot(String key, @Nullable Dot dot) {
        Dot previous = lastDot(key);
        replaceDot(key, previous, dot);
        return () -> replaceDot(key, dot, previous);
    }

    /** Returns whether a document is compacted or stamped later than the cluster time that a read reported. */
    public static boolean isAhead(Document document, TypedReadResult<?> result) {
        return isAhead(document, result.store.environment(), result.read.lowWatermarkMillis());
    }

    static boolean isAhead(Document document, Environment environment, long lowWatermarkMillis) {
        long soonMillis = nowMillis(environment, lowWatermarkMillis) + TimeUnit.MINUTES.toMillis(1);
        return document.compactedMillis() > lowWatermarkMillis
                || document.compact(soonMillis).uncompacted() > 0;
    }

    /** Returns the time at which a change would be stamped now. */
    private static long nowMillis(Environment environment, long lowWatermarkMillis) {
        return Math.max(environment.millis(), lowWatermarkMillis + ABOVE_LOW_WATERMARK_MILLIS);
    }

    synchronized void compactLater(String key, CompletableFuture<UnaryOperator<Document>> compaction) {
        compactions.put(key, compaction);
        if (compactions.size() > COMPACTIONS_MAX) {
            compactions.remove(compactions.keySet().iterator().next());
        }
    }

    /** Takes the result of a key's complete read: one that changes nothing while it runs, and null if it failed or is missing. */
    synchronized @Nullable UnaryOperator<Document> takeCompaction(String key) {
        var compaction = compactions.get(key);
        if (compaction != null && !compaction.isDone()) {
            return UnaryOperator.identity();
        }
        compactions.remove(key);
        return compaction == null || compaction.isCompletedExceptionally() ? null : compaction.getNow(null);
    }

    /** A slow read is awaited only if the document has grown in spite of earlier ones, and the last one succeeded. */
    boolean shouldAwaitRead(Document document) {
        return !areReadsSlow || (completeMillis != 0 && document.uncompacted() > UNCOMPACTED_MAX);
    }

    boolean wasLastReadFast() {
        return completeMillis != 0 && !areReadsSlow;
    }

    boolean shouldCompact(Document document, long lowWatermarkMillis) {
        boolean isPaused = environment.runtime.nanoTime() - pausedUntilNanos < 0;
        return document.needsCompaction(
                isPaused ? completeMillis : nowMillis(environment, lowWatermarkMillis) - LAG_MILLIS);
    }

    /**
     * Records the time up to which a read was complete; 0 if it failed. For the next second, only documents that need
     * compaction at that time get another complete read.
     */
    void readUpTo(long beforeMillis, long startNanos) {
        // A read that fails at once says nothing about distance.
        areReadsSlow = environment.runtime.nanoTime() - startNanos > SLOW_NANOS || (areReadsSlow && beforeMillis == 0);
        completeMillis = beforeMillis;
        pausedUntilNanos = environment.runtime.nanoTime() + PAUSE_NANOS;
    }
}
