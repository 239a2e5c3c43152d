package io.dynamo.internal.watch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.ByteStore.Siblings;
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
 * Tracks the keys of a watched group, and reads those that may have changed (ADR 0069). Each key has at most one read
 * in flight, and waits for no other key. Thread-safe.
 */
final class GroupKeys {
    static final int KEYS_MAX = 10_000;

    /** The source of reads that no long poll has asked for. The source of the others is the rank of their owner. */
    private static final int RESYNC = -1;

    /** A later expiry gets its timer from a later scan. */
    private static final long TIMER_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

    // Scans omit a deleted key, so gets renew its witnesses: once its replicas agree, and again after its purge.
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
        // The reads that are due: the latest context that each source has announced.
        final NavigableMap<Integer, Context> due = new TreeMap<>();
        NodeRuntime.Cancellable timer = () -> {};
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

    /** Reads a key of which an owner has reported a context, unless the watch has that state already. */
    synchronized void announced(String name, int rank, Context context) {
        Key key = find(name);
        if (!context.equals(key.reader.seen())) {
            markDue(key, rank, context);
        }
    }

    /** A scan has no session and may be stale, so it is believed only for a key that is new or unchanged. */
    synchronized void scanned(String name, Siblings read) {
        Key key = find(name);
        boolean isSame = read.context().equals(key.reader.seen());
        boolean isBelieved = isSame
                ? KeyReader.hash(read).equals(key.hash)
                : key.reader.seen().isNone();
        if (key.isReading || !isBelieved) {
            markDue(key, RESYNC, isSame ? Context.none() : read.context());
        } else if (activate(key)) {
            take(key, read);
        }
    }

    /** Reads a key that may have lost its value. */
    synchronized void check(String name) {
        Key key = active.get(name);
        if (key != null) {
            markDue(key, RESYNC, Context.none());
        }
    }

    /** Takes a turn of the retries, so that the changes of other keys do not queue behind it. */
    private synchronized void recheck(Key key) {
        if (deleted.get(key.name) == key && activate(key)) {
            key.recheckNanos *= RECHECK_BACKOFF;
            readInTurn(key, true);
        }
    }

    private Key find(String name) {
        Key key = active.containsKey(name) ? active.get(name) : deleted.get(name);
        return key == null ? new Key(name) : key;
    }

    /** Returns whether there is room for a key. If not, a scan finds it later, or finds the group too large. */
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
                readInTurn(key, false);
            }
        }
    }

    private synchronized void readInTurn(Key key, boolean isRetry) {
        key.isReading = true;
        watch.watches.inTurn(isRetry, () -> watch.hasEnded() ? completedFuture(key) : read(key));
    }

    private CompletableFuture<?> read(Key key) {
        return key.reader
                .readAnnounced(nextDue(key))
                .thenAcceptAsync(read -> take(key, read), runtime.answers())
                .exceptionally(failure -> {
                    watch.setFailure(key, failure);
                    runtime.schedule(watch.watches.retryNanos(), () -> readInTurn(key, true));
                    return null;
                });
    }

    private synchronized Context nextDue(Key key) {
        Map.Entry<Integer, Context> first = key.due.pollFirstEntry();
        return first == null ? Context.none() : first.getValue();
    }

    private synchronized void take(Key key, Siblings read) {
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
            key.timer = runtime.schedule(nanos, key.hasValue ? () -> check(key.name) : () -> recheck(key));
        }
        key.due.values().removeIf(read.context()::equals);
        key.isReading = false;
        if (!key.due.isEmpty()) {
            readInTurn(key, false);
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
