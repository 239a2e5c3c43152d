package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes of one drain of a lane, to be committed together (group commit), and the callbacks that wait for
 * the commit. Confined to the lane, except {@link #end}.
 */
public final class CommitBatch {

    final WriteBatch writes = new WriteBatch();
    final List<StoredKey> keys = new ArrayList<>(4);
    final List<Follower> followers = new ArrayList<>(4);
    final List<Consumer<@Nullable StorageException>> waiting = new ArrayList<>(4);
    final List<Remembered> ids = new ArrayList<>(2);
    List<Runnable> events = List.of();
    // The number of writes that use the write buffer.
    int ahead;
    // Callbacks that wait only until the engine has accepted the batch. If it refuses, they receive the failure.
    final List<Consumer<@Nullable StorageException>> awaitingAcceptance = new ArrayList<>();
    boolean isAccepted;
    Durability durability = Durability.BUFFERED;
    // Set by the first of two events: the completion of the write, or the return of the engine's write call.
    final AtomicBoolean met = new AtomicBoolean();
    private @Nullable StorageException failure;
    private volatile boolean isEnded;

    /** Receives the outcome of a batch, before the callbacks that wait for it. */
    @FunctionalInterface
    public interface Follower {

        /** Called on the lane, in the order of the changes. After a failure the engine may have the old or the new state. */
        void ended(boolean hasFailed);
    }

    /** A write id stored by this batch. */
    record Remembered(IdempotencyIndex.StoreWriteId id, WriteIdEntry entry) {}

    /** Returns the writes, so that the caller can add to them. */
    public WriteBatch writes() {
        return writes;
    }

    /** Adds a follower. */
    public void follow(Follower follower) {
        followers.add(follower);
    }

    /** Adds a callback that receives null or the failure when the batch has ended. */
    public void await(Consumer<@Nullable StorageException> done) {
        waiting.add(done);
    }

    /** Adds an action that emits events once the engine has the batch. */
    public void emitAfter(Runnable event) {
        if (events.isEmpty()) {
            events = new ArrayList<>();
        }
        events.add(event);
    }

    /**
     * Ends the batch: the engine has written it, or has failed. Any thread.
     *
     * @param why the failure, or null
     */
    public void end(@Nullable StorageException why) {
        failure = why;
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

    /** Notifies the followers that the batch has ended. */
    public void notifyFollowers() {
        for (Follower follower : followers) {
            follower.ended(failure != null);
        }
    }

    /** Makes the commit at least this durable. */
    public void raiseTo(Durability atLeast) {
        durability = durability.compareTo(atLeast) < 0 ? atLeast : durability;
    }
}
