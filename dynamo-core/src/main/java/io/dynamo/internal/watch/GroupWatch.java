package io.dynamo.internal.watch;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Watch;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.KeyGroups;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes the reads of a group's keys to one listener, one call at a time (ADR 0069). While the listener is busy, only
 * the latest read of each key is kept. Thread-safe.
 */
public final class GroupWatch<V, T> extends AbstractWatch<V> {
    private final String prefix;
    private final Listener<V, T> listener;
    private final GroupLoop loop;
    // The remaining fields are guarded by this.
    private final Map<String, Change> pending = new LinkedHashMap<>();
    // The hash of each value that the listener has. A key without a value has no entry.
    private final Map<String, String> deliveredHashes = new LinkedHashMap<>();
    // The current failure of each part of the watch: a key, the scans or the long polls.
    private final Map<Object, Throwable> failures = new LinkedHashMap<>();
    // The key whose change has left `pending` but is not decoded yet, if any. Its delivered hash is about to change.
    private @Nullable String decodingKey;
    // Whether a thread is working through `pending`. At first, the thread that starts the watch does so.
    private boolean isDelivering = true;

    /** Converts each read and passes it to {@code target}. If {@code convert} throws, the read counts as failed. */
    public record Listener<V, T>(BiFunction<String, ReadResult<V>, T> convert, BiConsumer<String, T> target)
            implements BiConsumer<String, ReadResult<V>> {
        @Override
        public void accept(String key, ReadResult<V> read) {
            target.accept(key, convert.apply(key, read));
        }
    }

    private record Change(String key, Siblings read, String hash) {}

    public GroupWatch(
            Watches watches, StoreHandle<V> store, String prefix, Listener<V, T> listener, Option... options) {
        super(watches, store);
        this.prefix = prefix;
        this.listener = listener;
        this.loop = new GroupLoop(this, prefix, options);
    }

    /** Starts the watch, and returns once the listener has received the existing keys. */
    public Watch start() {
        if (KeyGroups.of(prefix.getBytes(StandardCharsets.UTF_8)) == null) {
            throw new IllegalArgumentException(
                    this + ": the prefix must begin with a group in braces, such as {room-7}");
        }
        return open(() -> {
            loop.start();
            deliverLater();
        });
    }

    /** Queues a call of the listener, unless it already has these values. */
    synchronized void offer(String key, Siblings read, String hash) {
        Change change = new Change(key, read, hash);
        if (isDelivered(change) && !key.equals(decodingKey)) {
            // Keys that are created and deleted again must not accumulate while the listener is slow.
            pending.remove(key);
            setFailure(key, null);
        } else {
            pending.put(key, change);
            if (!isDelivering) {
                deliverLater();
            }
        }
    }

    private synchronized boolean isDelivered(Change change) {
        String hash = deliveredHashes.get(change.key());
        return hash == null ? TombstoneMetadata.isAbsent(change.read()) : hash.equals(change.hash());
    }

    private synchronized void deliverLater() {
        isDelivering = !pending.isEmpty() && !hasEnded();
        if (isDelivering) {
            store.environment().runtime.listeners().execute(() -> {
                pollPending().ifPresent(this::deliver);
                deliverLater();
            });
        }
    }

    /** Makes the queued calls on this thread. Only for the thread that starts the watch. */
    void deliverNow() {
        for (Optional<Change> change = pollPending(); change.isPresent(); change = pollPending()) {
            deliver(change.get());
        }
    }

    private synchronized Optional<Change> pollPending() {
        Optional<Change> first = pending.values().stream().findFirst();
        decodingKey = first.map(Change::key).orElse(null);
        pending.remove(decodingKey);
        return first;
    }

    private void deliver(Change change) {
        String key = change.key();
        if (isDelivered(change)) {
            recordDecoded(change);
            return;
        }
        try {
            T value = listener.convert().apply(key, new TypedReadResult<>(store, key, change.read()).decodeNow());
            recordDecoded(change);
            callListener(() -> listener.target().accept(key, value));
        } catch (Throwable e) {
            setFailure(key, e);
        }
    }

    private synchronized void recordDecoded(Change change) {
        deliveredHashes.compute(
                change.key(), (key, old) -> TombstoneMetadata.isAbsent(change.read()) ? null : change.hash());
        decodingKey = null;
        setFailure(change.key(), null);
    }

    /** Records why a part of the watch has failed, or null if it has succeeded. The watch reports the oldest one. */
    synchronized void setFailure(Object part, @Nullable Throwable failure) {
        failures.compute(part, (same, old) -> failure);
        setProblem(failures.values().stream().findFirst().orElse(null));
    }

    @Override
    void release() {
        loop.close();
    }

    @Override
    public String toString() {
        return "watchGroup " + store.name() + "/" + DynamoException.escape(prefix);
    }
}
