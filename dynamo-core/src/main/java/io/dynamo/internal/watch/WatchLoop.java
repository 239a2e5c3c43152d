package io.dynamo.internal.watch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.TokenLayout;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key, offers the result to its watches, waits for a change with a long poll, and starts over (ADR 0059). Only
 * the reads matter for correctness: the long poll just makes the next read come sooner.
 *
 * <p>Watches of the same key share their reads. Each watch begins with a loop of its own. A loop that reaches the same
 * {@link Position} as another passes its watches to that loop, and ends. These watches cannot get an older state,
 * because the other loop's next read has the same {@linkplain Option#session session token}.
 *
 * <p>Thread: each step starts the next, so one runs at a time. The lock of {@link Watches} guards which watch belongs
 * to which loop.
 */
final class WatchLoop {
    static final long READ_INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private final StoreHandle<?> store;
    private final NodeRuntime runtime;
    private final Watches watches;
    private final String key;
    private final KeyReader reader;
    // The offset of this loop within the polling period, so that not all loops poll at once.
    private final long phase;
    private final Set<KeyWatch<?, ?>> subscribers = new LinkedHashSet<>(2);
    private @Nullable Position position; // null before the first read
    private volatile boolean isEnded;
    private volatile CompletableFuture<Context> longPoll = new CompletableFuture<>();
    private boolean isFailing;
    private String offeredHash = ""; // of the values that the watches were last given
    private long pausedUntilNanos; // no read starts before this time

    /** The state of a loop between two reads. The options contain its last context as their session token. */
    record Position(StoreHandle<?> store, String key, RequestOptions options, String hash, boolean wasEmpty) {}

    /** Why a loop reads again. */
    private enum Reason {
        /** The long poll has reported a change. The reported context is the session token. */
        CHANGE_REPORTED,
        /** The long poll has reported no change, or it or a read has failed. The last context is the session token. */
        RECHECK
    }

    private record NextRead(Reason reason, Context session) {}

    WatchLoop(Watches watches, StoreHandle<?> store, String key, Option... options) {
        this.store = store;
        this.runtime = store.environment().runtime;
        this.watches = watches;
        this.key = key;
        this.reader = new KeyReader(store, key, List.of(options));
        this.pausedUntilNanos = runtime.nanoTime();
        this.phase = watches.nextPhase();
    }

    /** Makes the first read and the first call of the listener, on the caller's thread. */
    void start(KeyWatch<?, ?> watch) {
        synchronized (watches) {
            watches.loopCount++;
            add(watch);
        }
        Siblings first = ((TypedReadResult<?>) store.read(key, reader.options()).block()).read;
        if (!watches.storesWithSessions.contains(store)) {
            // A watch needs session tokens, which a store that truncates its vector clocks refuses. Only the nodes know
            // that setting, so a trial read with a token makes the watch fail now.
            store.read(key, reader.options(Option.session(first.context()))).block();
            watches.storesWithSessions.add(store);
        }
        offeredHash = KeyReader.hash(first);
        watch.deliver(first, offeredHash);
        awaitNextChange(first);
    }

    private void add(KeyWatch<?, ?> watch) {
        subscribers.add(watch);
        watches.loopByWatch.put(watch, this);
    }

    /** Removes a watch from its loop, and ends the loop if that was its last. */
    static void remove(Watches watches, KeyWatch<?, ?> watch) {
        WatchLoop loop;
        synchronized (watches) {
            loop = watches.loopByWatch.remove(watch);
            if (loop == null || !loop.subscribers.remove(watch) || !loop.subscribers.isEmpty()) {
                return;
            }
            loop.end();
        }
        loop.longPoll.cancel(false);
    }

    /** Registers this loop's position. Returns false if it has ended, or another loop there took over its watches. */
    private boolean claimPosition() {
        Position reached = new Position(store, key, reader.nextOptions(), offeredHash, reader.wasEmpty());
        synchronized (watches) {
            if (isEnded) {
                return false;
            }
            position = reached;
            WatchLoop other = watches.loopByPosition.putIfAbsent(reached, this);
            if (other != null) {
                subscribers.forEach(other::add);
                end();
            }
            return other == null;
        }
    }

    /** Stops other loops from joining, as their watches would miss this read's result. Returns the current watches. */
    private List<KeyWatch<?, ?>> leavePosition() {
        synchronized (watches) {
            watches.loopByPosition.remove(position, this);
            return List.copyOf(subscribers);
        }
    }

    private void end() {
        isEnded = true;
        watches.loopCount--;
        watches.loopByPosition.remove(position, this);
    }

    private void awaitNextChange(Siblings read) {
        reader.remember(read);
        Context seen = reader.seen();
        if (!claimPosition()) {
            return;
        }
        long nanos = reader.untilExpiryNanos(read, watches.untilPollNanos(phase));
        long retryAtNanos = runtime.nanoTime() + Math.min(nanos, watches.retryNanos());
        longPoll = Failures.attempt(() -> store.bytes().awaitChange(key, seen, nanos));
        if (hasEnded()) {
            longPoll.cancel(false);
        }
        NextRead recheck = new NextRead(Reason.RECHECK, seen);
        var unused = longPoll.thenApplyAsync(
                        newer -> newer.equals(seen) ? recheck : new NextRead(Reason.CHANGE_REPORTED, newer),
                        runtime.answers())
                .exceptionally(failure -> recheck)
                .thenAccept(next -> readAt(next.reason() == Reason.RECHECK ? retryAtNanos : pausedUntilNanos, next));
    }

    private void readAt(long atNanos, NextRead next) {
        long delayNanos = Math.max(atNanos - runtime.nanoTime(), pausedUntilNanos - runtime.nanoTime());
        if (delayNanos <= 0) {
            watches.enqueueRead(isFailing, () -> refresh(next));
        } else if (!hasEnded()) {
            runtime.schedule(delayNanos, () -> readAt(atNanos, next));
        }
    }

    private CompletableFuture<?> refresh(NextRead next) {
        if (hasEnded()) {
            return completedFuture(key);
        }
        CompletableFuture<Siblings> read = reader.read(next.session());
        var unused = read.thenAccept(found -> onRead(found, next.reason())).exceptionally(failure -> {
            isFailing = true;
            leavePosition().forEach(watch -> watch.setReadFailure(failure));
            readAt(runtime.nanoTime() + watches.retryNanos(), new NextRead(Reason.RECHECK, reader.seen()));
            return null;
        });
        return read;
    }

    private void onRead(Siblings read, Reason reason) {
        Context seen = reader.seen();
        if (reason == Reason.CHANGE_REPORTED) {
            // If the read missed the change, the next long poll would report it again at once, so the loop pauses
            // longer to avoid spinning.
            pausedUntilNanos = runtime.nanoTime()
                    + (TokenLayout.haveSameVersions(read.context(), seen)
                            ? watches.retryNanos()
                            : READ_INTERVAL_NANOS_MIN);
        }
        isFailing = false;
        List<KeyWatch<?, ?>> targets = leavePosition();
        targets.forEach(watch -> watch.setReadFailure(null));
        if (!reader.hasExpiredElsewhere(read)) {
            String hash = KeyReader.hash(read);
            if (!hash.equals(offeredHash)) {
                offeredHash = hash;
                pausedUntilNanos = runtime.nanoTime() + READ_INTERVAL_NANOS_MIN;
            }
            targets.forEach(watch -> watch.offer(read, hash));
        }
        awaitNextChange(read);
    }

    private boolean hasEnded() {
        return isEnded || store.environment().isClosing();
    }
}
