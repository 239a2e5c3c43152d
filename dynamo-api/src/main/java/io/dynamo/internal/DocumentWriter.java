package io.dynamo.internal;

import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.Document.Dot;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Stamps the documents of one store, and decides when they are settled (ADR 0045). Thread: any. */
final class DocumentWriter {
    private static final int SLOTS = 1 << 16;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Stores stores;
    // The last dot of each key, by its hash. A document never has the dot of another key, so a collision costs an
    // actor.
    private @Nullable Dot @Nullable [] dots;
    // How far behind the clock the last complete read was complete.
    private volatile long lagMillis;
    private volatile long pausedUntilNanos;

    DocumentWriter(Stores stores) {
        this.stores = stores;
        this.pausedUntilNanos = stores.runtime.nanoTime();
    }

    /** Applies the pending changes of a key, whose updates run one at a time. */
    Document stamp(String key, Document document, WriteId write) {
        int slot = key.hashCode() * 0x9E3779B9 >>> Integer.numberOfLeadingZeros(SLOTS - 1);
        @Nullable Dot[] known = dots();
        Document.Stamped stamped = document.stamp(write, write.epochMillis() - 30_000, known[slot]);
        known[slot] = stamped.dot();
        return stamped.document();
    }

    private synchronized @Nullable Dot[] dots() {
        if (dots == null) {
            dots = new Dot[SLOTS];
        }
        return dots;
    }

    boolean shouldSettle(Document document) {
        return stores.runtime.nanoTime() - pausedUntilNanos >= 0 && document.needsSettling(stores.millis() - lagMillis);
    }

    Document settle(Document document, long beforeMillis) {
        lagMillis = stores.millis() - beforeMillis;
        return document.settle(beforeMillis);
    }

    /** Notes that a complete read has failed, so that the next updates do not wait for one. */
    void pause() {
        pausedUntilNanos = stores.runtime.nanoTime() + PAUSE_NANOS;
    }
}
