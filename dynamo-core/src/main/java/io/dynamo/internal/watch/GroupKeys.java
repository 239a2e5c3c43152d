package io.dynamo.internal.watch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.KeyGroups;
import io.dynamo.spi.internal.TokenLayout;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the keys of a watched {@linkplain KeyGroups group}, and reads those that may have changed (ADR 0069).
 * Thread-safe.
 *
 * <p>A read of a key becomes due when a long poll announces a new context for it, when a periodic scan of the group
 * differs from the known state, or when the value expires. Each key has at most one read in flight, and waits for no
 * other key. After a read, the result is offered to the {@link GroupWatch}, and a key without a value moves to the
 * deleted keys.
 */
final class GroupKeys {
    static final int KEYS_MAX = 10_000;

    /** The key in {@link Key#due} for a read that a scan or a timer requests. Long polls use their rank, 0 or 1. */
    private static final int SOURCE_RESYNC = -1;

    /** The longest timer. A value that expires later gets its timer from a later scan. */
    private static final long TIMER_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

    // A KeyReader must know which nodes have the key's latest state, but scans omit a deleted key. So it is read again
    // after 2 s, when its replicas have converged, and at ever longer intervals, which notices the tombstone's purge.
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int RECHECK_BACKOFF = 100;

    private final GroupWatch<?, ?> watch;
    private final NodeRuntime runtime;
    private final List<Option> options;
    private final Runnable requestScan;
    // The keys that have a value or are being read.
    private final Map<String, Key> active = new LinkedHashMap<>();
    // Deleted and expired keys, least recently read first. Without their contexts, a stale scan would revive them.
    private final Map<String, Key> deleted = new LinkedHashMap<>();

    private final class Key {
        final String name;
        final KeyReader reader;
        // The reads that are due: for each source, the context that the read should include, or none.
        final NavigableMap<Integer, Context> due = new TreeMap<>();
        NodeRuntime.Cancellable timer = () -> {};
        // The hash of the values last offered to the watch; empty before the first read.
        String hash = "";
        long recheckNanos = RECHECK_NANOS;
        boolean hasValue;
        boolean isReading;

        Key(String name) {
            this.name = name;
            this.reader = new KeyReader(watch.store, name, options);
        }
    }

    GroupKeys(GroupWatch<?, ?> watch, List<Option> options, Runnable requestScan) {
        this.watch = watch;
        this.runtime = watch.store.environment().runtime;
        this.options = options;
        this.requestScan = requestScan;
    }

    synchronized Set<String> activeNames() {
        return new LinkedHashSet<>(active.keySet());
    }

    /** Reads a key for which the long poll numbered {@code rank} has reported a context, unless that is known. */
    synchronized void onAnnounced(String name, int rank, Context context) {
        Key key = findOrCreate(name);
        if (!TokenLayout.haveSameVersions(context, key.reader.seen())) {
            markDue(key, rank, context);
        }
    }

    /** Uses a scan's result if the key is new or unchanged. Otherwise reads the key, because a scan may be stale. */
    synchronized void onScanned(String name, Siblings read) {
        Key key = findOrCreate(name);
        boolean isSame = TokenLayout.haveSameVersions(read.context(), key.reader.seen());
        boolean isTrusted = isSame
                ? KeyReader.hash(read).equals(key.hash)
                : key.reader.seen().isNone();
        if (key.isReading || !isTrusted) {
            markDue(key, SOURCE_RESYNC, isSame ? Context.none() : read.context());
        } else if (activate(key)) {
            onRead(key, read);
        }
    }

    /** Reads a key that may have lost its value. */
    synchronized void rereadIfActive(String name) {
        Key key = active.get(name);
        if (key != null) {
            markDue(key, SOURCE_RESYNC, Context.none());
        }
    }

    /** Reads a deleted key again. The read is queued as a retry, so that it does not delay changes of other keys. */
    private synchronized void rereadDeleted(Key key) {
        if (deleted.get(key.name) == key && activate(key)) {
            key.recheckNanos *= RECHECK_BACKOFF;
            enqueueRead(key, true);
        }
    }

    private Key findOrCreate(String name) {
        Key key = active.containsKey(name) ? active.get(name) : deleted.get(name);
        return key == null ? new Key(name) : key;
    }

    /** Makes a key active. If there is no room, returns false and requests a scan, which finds the key or fails. */
    private boolean activate(Key key) {
        if (active.size() == KEYS_MAX && !active.containsKey(key.name)) {
            requestScan.run();
            return false;
        }
        deleted.remove(key.name);
        active.put(key.name, key);
        return true;
    }

    private void markDue(Key key, int source, Context context) {
        if (activate(key)) {
            key.due.put(source, context);
            key.recheckNanos = RECHECK_NANOS;
            if (!key.isReading) {
                enqueueRead(key, false);
            }
        }
    }

    /** Queues a read behind those of all other watches, which share a limit of concurrent reads. */
    private synchronized void enqueueRead(Key key, boolean isRetry) {
        key.isReading = true;
        watch.watches.enqueueRead(isRetry, () -> watch.hasEnded() ? completedFuture(key) : read(key));
    }

    private CompletableFuture<?> read(Key key) {
        return key.reader
                .readAnnounced(pollDueContext(key))
                .thenAcceptAsync(read -> onRead(key, read), runtime.answers())
                .exceptionally(failure -> {
                    watch.setFailure(key, failure);
                    runtime.schedule(watch.watches.retryNanos(), () -> enqueueRead(key, true));
                    return null;
                });
    }

    private synchronized Context pollDueContext(Key key) {
        Map.Entry<Integer, Context> first = key.due.pollFirstEntry();
        return first == null ? Context.none() : first.getValue();
    }

    /** Offers the result to the watch, sets the key's timer, and starts its next due read or files it as deleted. */
    private synchronized void onRead(Key key, Siblings read) {
        watch.setFailure(key, null);
        if (!key.reader.hasExpiredElsewhere(read)) {
            key.hash = KeyReader.hash(read);
            key.hasValue = !read.values().isEmpty();
            watch.offer(key.name, read, key.hash);
        }
        key.reader.remember(read);
        key.timer.cancel();
        long nanos = key.hasValue ? key.reader.untilExpiryNanos(read, TIMER_NANOS_MAX) : key.recheckNanos;
        if (nanos < TIMER_NANOS_MAX && !watch.hasEnded()) {
            key.timer =
                    runtime.schedule(nanos, key.hasValue ? () -> rereadIfActive(key.name) : () -> rereadDeleted(key));
        }
        key.due.values().removeIf(due -> TokenLayout.haveSameVersions(due, read.context()));
        key.isReading = false;
        if (!key.due.isEmpty()) {
            enqueueRead(key, false);
        } else if (!key.hasValue) {
            active.remove(key.name);
            deleted.put(key.name, key);
            if (deleted.size() > KEYS_MAX) {
                Key oldest = deleted.values().iterator().next();
                oldest.timer.cancel();
                deleted.remove(oldest.name);
            }
        }
    }

    synchronized void close() {
        active.values().forEach(key -> key.timer.cancel());
        deleted.values().forEach(key -> key.timer.cancel());
    }
}
