package io.dynamo.internal.update;

import io.dynamo.api.RequestOptions;
import io.dynamo.internal.update.UpdateQueue.Turn;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes one read along the waiting updates of a key, and collects their changes in one write. The first update that
 * changes something is the <em>leader</em>, and sends the write. The later ones are <em>followers</em>, and wait for
 * its outcome (see {@link CoalescingUpdate}). Thread-safe.
 *
 * <p>Only one update at a time works on the coalesced write. That update takes the {@link #changes}, runs its
 * function, {@linkplain #add adds} the result, and {@linkplain #inviteNext invites} the next update in the queue. The write
 * closes when no candidate is left, when the time for invitations is over, or when the next operation cannot join, as a
 * put or an update with other options cannot. Skipping that operation would break the order of the queue.
 *
 * <p>The leader also closes the write if a slow function keeps it waiting. That function's change is then refused by
 * {@link #add}, and its update starts again. So the changes never vary once the write is closed.
 */
final class CoalescedWrite {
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
    private int followers;
    private final List<CompletableFuture<Void>> returns = new ArrayList<>();

    /**
     * The outcome of the leader.
     *
     * @param sent its write, unless that was certainly not applied
     * @param failure why the leader has failed, if it has
     * @param isOvertaken whether another node's or client's update came first, which is no failed try
     */
    record End(@Nullable Write sent, @Nullable Throwable failure, boolean isOvertaken) {

        static final End OVERTAKEN = new End(null, null, /* isOvertaken= */ true);

        boolean isNotApplied() {
            return sent == null;
        }
    }

    CoalescedWrite(Changes changes, List<Turn> waiting, RequestOptions options, long inviteUntilNanos) {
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
        followers += changes.isEmpty() ? 0 : 1;
        changes = extended;
        return true;
    }

    /** Returns the future that an invited update completes when it has ended, or waits in the queue again. */
    synchronized CompletableFuture<Void> expectReturn() {
        returns.add(new CompletableFuture<>());
        return returns.getLast();
    }

    /** Completes when all invited updates have returned, so that the leader can invite them to its next write. */
    synchronized CompletableFuture<Void> allReturned() {
        return CompletableFuture.allOf(returns.toArray(CompletableFuture<?>[]::new));
    }

    synchronized int followers() {
        return followers;
    }

    /** Invites the next update, or closes. Each invited update calls this once, before it leaves the queue. */
    void inviteNext(long nowNanos) {
        while (!closed.isDone() && nowNanos - inviteUntilNanos < 0 && waiting.hasNext()) {
            UpdateQueue.Wait next = waiting.next().currentWait;
            if (next.invite(this, options)) {
                return;
            }
            // Only an operation that has stopped waiting may be skipped.
            if (!next.hasGivenUp()) {
                break;
            }
        }
        closed.complete(null);
    }
}
