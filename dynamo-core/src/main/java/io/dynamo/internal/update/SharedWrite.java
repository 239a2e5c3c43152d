package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.internal.update.UpdateQueue.Turn;
import io.dynamo.spi.ByteStore.Write;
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
    private final long inviteUntilNanos;
    private Changes changes;

    /**
     * The outcome of the leader.
     *
     * @param sent its write, unless that was certainly not applied
     * @param failure why the leader has failed, if it has
     */
    record End(@Nullable Write sent, @Nullable Throwable failure) {
        boolean isNotApplied() {
            return sent == null;
        }
    }

    SharedWrite(Changes changes, List<Turn> waiting, RequestOptions options, long inviteUntilNanos) {
        this.changes = changes;
        this.waiting = waiting.iterator();
        this.options = options;
        this.inviteUntilNanos = inviteUntilNanos;
    }

    synchronized Changes changes() {
        return changes;
    }

    /** Replaces the changes by ones that include them. Returns false if the write is already closed. */
    synchronized boolean add(Changes extended) {
        if (closed.isDone()) {
            return false;
        }
        changes = extended;
        return true;
    }

    /** Invites the next update, or closes. Each invited update calls this once, before it leaves the queue. */
    void passOn(long nowNanos) {
        while (!closed.isDone() && nowNanos - inviteUntilNanos < 0 && waiting.hasNext()) {
            UpdateQueue.Wait next = waiting.next().current;
            if (next.invite(this, options)) {
                return;
            }
            // Only an operation that has given up may be overtaken.
            if (!next.hasGivenUp()) {
                break;
            }
        }
        closed.complete(null);
    }
}
