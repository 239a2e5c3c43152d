package io.dynamo.internal.watch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.ByteStore.Siblings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key, offers the result to its watches, waits for news, and starts over (ADR 0059). Only the reads matter for
 * correctness: a wait just makes the next one come sooner.
 *
 * <p>Each watch begins with a loop of its own. A loop that reaches the {@link Position} of another hands its watches
 * over and ends. No watch can go back that way, because the other loop's next read has the same session.
 *
 * <p>Thread: each step starts the next, so one runs at a time. The lock of {@link Watches} guards which watch belongs
 * to which loop.
 */
final class WatchLoop {
    static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final StoreHandle<?> store;
    private final NodeRuntime runtime;
    private final Watches watches;
    private final String key;
    private final KeyReader reader;
    private final long phase;
    private final Set<KeyWatch<?, ?>> members = new LinkedHashSet<>(2);
    private @Nullable Position position;
    private volatile boolean isEnded;
    private volatile CompletableFuture<Context> waiting = new CompletableFuture<>();
    private boolean isFailing;
    // The hash of the values that were offered last.
    private String offered = "";
    private long pausedUntilNanos;

    /** What a loop has seen, and how it reads next. The options include its context, as their session. */
    record Position(StoreHandle<?> store, String key, RequestOptions options, String hash, boolean wasEmpty) {}

    WatchLoop(Watches watches, StoreHandle<?> store, String key, Option... options) {
        this.store = store;
        this.runtime = store.environment().runtime;
        this.watches = watches;
        this.key = key;
        this.reader = new KeyReader(store, key, List.of(options));
        this.pausedUntilNanos = runtime.nanoTime();
        this.phase = watches.nextPhase();
    }

    /** Makes the first read and the first call, on the caller's thread. */
    void start(KeyWatch<?, ?> watch) {
        synchronized (watches) {
            watches.loops++;
            add(watch);
        }
        Siblings first = ((TypedReadResult<?>)
                        store.read(key, (same, absent) -> {}, reader.options()).block())
                .read;
        if (!watches.withSessions.contains(store)) {
            // Throws if the store truncates its clocks, which only the nodes know.
            store.read(key, (same, absent) -> {}, reader.options(Option.session(first.context())))
                    .block();
            watches.withSessions.add(store);
        }
        offered = KeyReader.hash(first);
        watch.show(first, offered);
        awaitNews(first);
    }

    private void add(KeyWatch<?, ?> watch) {
        members.add(watch);
        watches.loopOf.put(watch, this);
    }

    /** Removes a watch from its loop, and ends the loop if that was its last. */
    static void remove(Watches watches, KeyWatch<?, ?> watch) {
        WatchLoop loop;
        synchronized (watches) {
            loop = watches.loopOf.remove(watch);
            if (loop == null || !loop.members.remove(watch) || !loop.members.isEmpty()) {
                return;
            }
            loop.end();
        }
        loop.waiting.cancel(false);
    }

    /** Returns whether this loop continues. If another is at the same position, that one takes over the watches. */
    private boolean claimPosition() {
        Position reached = new Position(store, key, reader.nextOptions(), offered, reader.wasEmpty());
        synchronized (watches) {
            if (isEnded) {
                return false;
            }
            position = reached;
            WatchLoop other = watches.loopAt.putIfAbsent(reached, this);
            if (other != null) {
                members.forEach(other::add);
                end();
            }
            return other == null;
        }
    }

    /** Returns the watches that get the result of a read. No more can join, as they would miss that result. */
    private List<KeyWatch<?, ?>> leavePosition() {
        synchronized (watches) {
            watches.loopAt.remove(position, this);
            return List.copyOf(members);
        }
    }

    private void end() {
        isEnded = true;
        watches.loops--;
        watches.loopAt.remove(position, this);
    }

    private void awaitNews(Siblings read) {
        reader.remember(read);
        Context seen = reader.seen();
        if (!claimPosition()) {
            return;
        }
        long nanos = reader.untilExpiryNanos(read, watches.untilPollNanos(phase));
        long retryAtNanos = runtime.nanoTime() + Math.min(nanos, watches.retryNanos());
        waiting = Failures.attempt(() -> store.bytes().awaitChange(key, seen, nanos));
        if (hasEnded()) {
            waiting.cancel(false);
        }
        var unused = waiting.thenApplyAsync(newer -> newer.equals(seen) ? seen : newer, runtime.answers())
                .exceptionally(failure -> seen)
                .thenAccept(session -> readAt(session == seen ? retryAtNanos : pausedUntilNanos, session));
    }

    private void readAt(long atNanos, Context session) {
        long delayNanos = Math.max(atNanos - runtime.nanoTime(), pausedUntilNanos - runtime.nanoTime());
        if (delayNanos <= 0) {
            watches.inTurn(isFailing, () -> refresh(session));
        } else if (!hasEnded()) {
            runtime.schedule(delayNanos, () -> readAt(atNanos, session));
        }
    }

    private CompletableFuture<?> refresh(Context session) {
        if (hasEnded()) {
            return completedFuture(key);
        }
        CompletableFuture<Siblings> read = reader.read(session);
        var unused = read.thenAccept(found -> take(found, session)).exceptionally(failure -> {
            isFailing = true;
            leavePosition().forEach(watch -> watch.setReadFailure(failure));
            readAt(runtime.nanoTime() + watches.retryNanos(), reader.seen());
            return null;
        });
        return read;
    }

    private void take(Siblings read, Context session) {
        Context seen = reader.seen();
        if (session != seen) {
            // News that no read finds would be reported again at once.
            pausedUntilNanos = runtime.nanoTime() + (read.context().equals(seen) ? watches.retryNanos() : PACE_NANOS);
        }
        isFailing = false;
        List<KeyWatch<?, ?>> targets = leavePosition();
        targets.forEach(watch -> watch.setReadFailure(null));
        if (!reader.hasExpiredElsewhere(read)) {
            String hash = KeyReader.hash(read);
            if (!hash.equals(offered)) {
                offered = hash;
                pausedUntilNanos = runtime.nanoTime() + PACE_NANOS;
            }
            targets.forEach(watch -> watch.offer(read, hash));
        }
        awaitNews(read);
    }

    private boolean hasEnded() {
        return isEnded || store.environment().isClosing();
    }
}
