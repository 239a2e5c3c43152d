package io.dynamo.core.replica;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes that are committed together (a group commit), and the callbacks that wait for them. A
 * {@link Lane} commits one batch after each run of its queued tasks. Confined to that lane, except {@link #end}.
 */
public final class CommitBatch {

    final WriteBatch writes = new WriteBatch();
    final List<StoredKey> keys = new ArrayList<>(4);
    final List<Follower> followers = new ArrayList<>(4);
    final List<Consumer<@Nullable StorageException>> waiting = new ArrayList<>(4);
    final List<Remembered> ids = new ArrayList<>(2);
    List<Runnable> events = List.of();
    // The number of writes that are acknowledged before the commit has ended, using the write buffer (Dynamo §6.1).
    int bufferedWrites;
    // Callbacks that wait only until the engine has accepted the batch. If it refuses, they receive the failure.
    final List<Consumer<@Nullable StorageException>> awaitingAcceptance = new ArrayList<>();
    boolean isAccepted;
    Durability durability = Durability.BUFFERED;
    // The engine's callback and the return of its write call race. The first sets this; the second completes the batch.
    final AtomicBoolean rendezvous = new AtomicBoolean();
    private @Nullable StorageException failure;
    private volatile boolean isEnded;

    /** Receives the outcome of a batch, before the callbacks that wait for it. */
    @FunctionalInterface
    public interface Follower {

        /** Called on the lane, in the order of the changes. After a failure, the engine may have either state. */
        void onEnded(boolean hasFailed);
    }

    /** A {@link WriteId} that this batch stores. */
    record Remembered(IdempotencyIndex.StoreWriteId id, WriteIdEntry entry) {}

    public WriteBatch writes() {
        return writes;
    }

    /** Returns whether a write of this batch is acknowledged before the commit has ended. */
    public boolean hasBufferedWrites() {
        return bufferedWrites > 0;
    }

    public void addFollower(Follower follower) {
        followers.add(follower);
    }

    /** Adds a callback that receives null or the failure when the batch has ended. */
    public void whenEnded(Consumer<@Nullable StorageException> done) {
        waiting.add(done);
    }

    /** Adds an action that emits events once the engine has the batch. */
    public void emitAfter(Runnable event) {
        if (events.isEmpty()) {
            events = new ArrayList<>();
        }
        events.add(event);
    }

    /** Records that the engine has written the batch ({@code cause} is null) or has failed. Callable on any thread. */
    public void end(@Nullable StorageException cause) {
        failure = cause;
        isEnded = true;
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Returns why the batch was not written; null if it was. Valid once it has ended. */
    @Nullable
    StorageException failure() {
        return failure;
    }

    public void notifyFollowers() {
        for (Follower follower : followers) {
            follower.onEnded(failure != null);
        }
    }

    /** Makes the commit at least this durable. */
    public void requireDurability(Durability atLeast) {
        durability = durability.compareTo(atLeast) < 0 ? atLeast : durability;
    }
}
