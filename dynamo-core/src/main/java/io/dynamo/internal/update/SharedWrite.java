package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.document.Document.Dot;
import io.dynamo.internal.update.UpdateQueue.Turn;
import io.dynamo.spi.ByteStore.Sibling;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes one read along the waiting updates of a key, and collects their changes in one write (ADR 0061). The first
 * update that changes something is the <em>leader</em>, and sends the write. Those after it are <em>followers</em>.
 *
 * <p>Thread-safe.
 */
final class SharedWrite {
    static final int UPDATES_MAX = 64;

    /** Once this is done, no change is added. */
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Completes before the leader reads again or leaves the queue. */
    final CompletableFuture<End> ended = new CompletableFuture<>();
    /** Whether the write was acknowledged to the leader, or to a follower that retried it. */
    volatile boolean isConfirmed;

    private final Iterator<Turn> waiting;
    private final RequestOptions options;
    private final long untilNanos;
    private State state;

    /**
     * A read and the changes made to it. It holds bytes, because a function may modify the object that it gets.
     *
     * @param write stores all changes; null if there is none
     * @param dot the last dot that they were stamped with
     */
    record State(
            Siblings read, @Nullable Write write, @Nullable Dot dot) {
        /** Returns the values that a read would find after the write, without their expiry. */
        Siblings visible() {
            if (write == null) {
                return read;
            }
            List<Sibling> values =
                    write.value() == null ? List.of() : List.of(new Sibling(ByteBuffer.wrap(write.value()), 0));
            List<byte[]> tombstoneMetadata =
                    write.tombstoneMetadata() == null ? List.of() : List.of(write.tombstoneMetadata());
            return new Siblings(
                    values,
                    read.context(),
                    true,
                    false,
                    List.of(),
                    read.trace(),
                    read.lowWatermarkMillis(),
                    tombstoneMetadata);
        }
    }

    /** The leader's outcome; the write is null if it was certainly not applied. */
    record End(@Nullable Write write, @Nullable Throwable failure) {}

    SharedWrite(State state, List<Turn> waiting, RequestOptions options, long untilNanos) {
        this.state = state;
        this.waiting = waiting.iterator();
        this.options = options;
        this.untilNanos = untilNanos;
    }

    synchronized State state() {
        return state;
    }

    /** Returns false if the change comes too late. */
    synchronized boolean add(State changed) {
        if (closed.isDone()) {
            return false;
        }
        state = changed;
        return true;
    }

    /** Invites the next update, or closes. Each invited update calls this once, before it leaves the queue. */
    void passOn(long nowNanos) {
        while (!closed.isDone() && nowNanos - untilNanos < 0 && waiting.hasNext()) {
            UpdateQueue.Wait next = waiting.next().current;
            if (options.equals(next.sharing()) && next.over().complete(this)) {
                return;
            }
            // Only an operation that has given up may be overtaken.
            if (!next.over().isCompletedExceptionally()) {
                break;
            }
        }
        closed.complete(null);
    }
}
