package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.Document.Dot;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.TypedReadResult;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last dot of each document of one store, and decides when they are compacted (ADR 0045). Thread-safe.
 */
public final class DocumentWriter {
    private static final int KEYS_MAX = 1 << 16;
    /** {@link Document#stamp} stays this far above the low watermark. */
    private static final long ABOVE_LOW_WATERMARK_MILLIS = 30_000;

    /** The last dot of each key, in least-recently-used order. */
    private final Map<String, Dot> dots = new LinkedHashMap<>(16, 0.75f, true);

    DocumentWriter() {}

    /** Returns the last dot of a key, if it is remembered. */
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
    static long nowMillis(Environment environment, long lowWatermarkMillis) {
        return Math.max(environment.millis(), lowWatermarkMillis + ABOVE_LOW_WATERMARK_MILLIS);
    }
}
