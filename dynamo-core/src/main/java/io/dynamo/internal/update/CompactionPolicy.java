package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.Environment;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Decides when an update compacts a document (drops old metadata of a CRDT value; see {@link Compactor}), and whether
 * it waits for that. Compaction needs a <em>complete read</em>, which asks every member and reports a time before which
 * it has seen all changes. There is one policy per store. Thread-safe.
 *
 * <p>A complete read is expensive, so it is worthwhile only if the document has enough metadata that is older than the
 * time which the read will report. That time is not known in advance, and is estimated from the clock. The estimate is
 * wrong while a member is down or the low watermark lags, and every update would then make a useless read. So for one
 * second after each complete read, the time that it has reported replaces the estimate, for all keys. After a failed
 * read, nothing is compacted during that second.
 *
 * <p>An update waits for the read unless the last one took more than 10 ms, as it does across regions. In that case the
 * read runs in the background, and its result is kept here for the next update of the key. That does not always keep a
 * document small. So if a document has more than 128 metadata entries and no background read, its update waits even for
 * a slow read, provided that the last one was useful.
 */
final class CompactionPolicy {
    /** The time that is recorded for a failed complete read. A cluster without a low watermark also reports it. */
    static final long NOTHING_COMPLETE = 0;

    /** How far the time that a complete read reports is behind the clock, with the default settings. */
    private static final long LAG_MILLIS = 130_000;

    private static final long TRUST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int UNCOMPACTED_MAX = 128;
    private static final int BACKGROUND_READS_MAX = 1 << 13;

    private final Environment environment;
    /** The complete reads that no update waits for, oldest first. Each yields a function that compacts its key. */
    private final Map<String, CompletableFuture<UnaryOperator<Document>>> backgroundReads = new LinkedHashMap<>();

    // These describe the last complete read of any key.
    private volatile boolean areReadsSlow;
    private volatile long completeMillis = NOTHING_COMPLETE;
    private volatile long trustedUntilNanos;

    CompactionPolicy(Environment environment) {
        this.environment = environment;
        this.trustedUntilNanos = environment.runtime.nanoTime();
    }

    boolean shouldCompact(Document document, long lowWatermarkMillis) {
        boolean isLastReadRecent = environment.runtime.nanoTime() - trustedUntilNanos < 0;
        return document.needsCompaction(
                isLastReadRecent ? completeMillis : LastDots.nowMillis(environment, lowWatermarkMillis) - LAG_MILLIS);
    }

    boolean shouldAwaitRead(Document document) {
        return !areReadsSlow || (wasLastReadUseful() && document.uncompacted() > UNCOMPACTED_MAX);
    }

    boolean wasLastReadFast() {
        return wasLastReadUseful() && !areReadsSlow;
    }

    private boolean wasLastReadUseful() {
        return completeMillis != NOTHING_COMPLETE;
    }

    /** Records the end of a complete read, which has seen every change before the given time. */
    void recordRead(long beforeMillis, long startNanos) {
        boolean isSlow = environment.runtime.nanoTime() - startNanos > SLOW_NANOS;
        // A read that fails at once says nothing about the distance of the members.
        areReadsSlow = isSlow || (areReadsSlow && beforeMillis == NOTHING_COMPLETE);
        completeMillis = beforeMillis;
        trustedUntilNanos = environment.runtime.nanoTime() + TRUST_NANOS;
    }

    synchronized void addBackgroundRead(String key, CompletableFuture<UnaryOperator<Document>> read) {
        backgroundReads.put(key, read);
        if (backgroundReads.size() > BACKGROUND_READS_MAX) {
            backgroundReads.remove(backgroundReads.keySet().iterator().next());
        }
    }

    synchronized boolean isReadingInBackground(String key) {
        var read = backgroundReads.get(key);
        return read != null && !read.isDone();
    }

    /**
     * Removes the background read of a key, and returns its result if it has succeeded. Only the update that is first
     * in the key's queue may call this, once that read has ended.
     */
    synchronized Optional<UnaryOperator<Document>> takeBackgroundResult(String key) {
        return Optional.ofNullable(backgroundReads.remove(key))
                .filter(read -> !read.isCompletedExceptionally())
                .map(read -> read.getNow(null));
    }
}
