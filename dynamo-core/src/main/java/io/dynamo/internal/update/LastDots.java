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
 * Remembers the last dot with which this node or client has stamped its changes to each {@link Document} of one store.
 * Thread-safe.
 *
 * <p>A document keeps metadata for each of its actors, whose ids are random, until compaction drops it. Using a new
 * actor for every update would be correct, but a busy document would grow with each update. An update therefore passes
 * the key's last dot to {@link Document#stamp}, which continues that actor only if the document that was read contains
 * exactly this dot, and otherwise starts a new one.
 *
 * <p>The invariant is that <b>two different changes that may be applied never have the same dot</b>, because a merge
 * would take them for one. So a dot that continues an actor is {@linkplain #claimDot recorded} before its write is
 * sent, not when it is acknowledged. Suppose that the write of dot 5 times out, and the next read still shows dot 4. If
 * 4 were remembered, the next update would stamp a second dot 5. As 5 is remembered and the read lacks it, that update
 * starts a new actor. The record is undone only if the write was certainly not applied.
 *
 * <p>Forgetting a dot is always safe, and costs one new actor. The dots are therefore kept only in memory, and only for
 * the most recently used keys.
 */
public final class LastDots {
    private static final int KEYS_MAX = 1 << 16;

    /** The last dot of each key, in least-recently-used order. */
    private final Map<String, Dot> dots = new LinkedHashMap<>(16, 0.75f, true);

    LastDots() {}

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

    /** Returns whether a document is from the future: compacted or stamped later than the cluster time of a read. */
    public static boolean isAhead(Document document, TypedReadResult<?> result) {
        return isAhead(document, result.store.environment(), result.read.lowWatermarkMillis());
    }

    static boolean isAhead(Document document, Environment environment, long lowWatermarkMillis) {
        long soonMillis = nowMillis(environment, lowWatermarkMillis) + TimeUnit.MINUTES.toMillis(1);
        // Metadata that survives this compaction was stamped more than a minute in the future.
        return document.compactedMillis() > lowWatermarkMillis
                || document.compact(soonMillis).uncompacted() > 0;
    }

    /** Returns the time at which a change would be stamped now. */
    static long nowMillis(Environment environment, long lowWatermarkMillis) {
        return Math.max(environment.millis(), lowWatermarkMillis + Document.ABOVE_LOW_WATERMARK_MILLIS);
    }
}
