package io.dynamo.internal.watch;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.ByteStore.CompleteRead;
import io.dynamo.spi.ByteStore.Sibling;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.Hashes;
import io.dynamo.spi.NodeRuntime;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SKEW_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final StoreHandle<?> store;
    private final NodeRuntime runtime;
    private final Watches watches;
    private final String key;
    private final List<Option> options;
    private final long phase;
    private final Set<KeyWatch<?, ?>> members = new LinkedHashSet<>(2);
    private @Nullable Position position;
    private volatile boolean isEnded;
    private volatile CompletableFuture<Context> waiting = new CompletableFuture<>();
    private boolean isFailing;
    private Context seen = Context.none();
    // The hash of the values that were offered last.
    private String offered = "";
    // Whether a read with the context `seen` has found no value.
    private boolean wasEmpty;
    // The nodes whose answers made up `seen`, and whether each of them had all of it.
    private List<String> witnesses = List.of();
    private boolean isUnanimous;
    private long pausedUntilNanos;

    /** What a loop has seen, and how it reads next. The options include its context, as their session. */
    record Position(StoreHandle<?> store, String key, RequestOptions options, String hash, boolean wasEmpty) {}

    WatchLoop(Watches watches, StoreHandle<?> store, String key, Option... options) {
        this.store = store;
        this.runtime = store.environment().runtime;
        this.watches = watches;
        this.key = key;
        this.options = List.of(options);
        this.pausedUntilNanos = runtime.nanoTime();
        this.phase = watches.nextPhase();
    }

    /** Makes the first read and the first call, on the caller's thread. */
    void start(KeyWatch<?, ?> watch) {
        synchronized (watches) {
            watches.loops++;
            add(watch);
        }
        Siblings first = ((TypedReadResult<?>) store.read(key, options()).block()).read;
        if (!watches.withSessions.contains(store)) {
            // Throws if the store truncates its clocks, which only the nodes know.
            store.read(key, options(Option.session(first.context()))).block();
            watches.withSessions.add(store);
        }
        offered = hash(first);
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
        Position reached =
                new Position(store, key, RequestOptions.of(Verb.GET, options(Option.session(seen))), offered, wasEmpty);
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
        boolean isNew = !read.context().equals(seen);
        if (isNew || read.isConverged()) {
            witnesses = read.answered();
            isUnanimous = read.isConverged();
        }
        wasEmpty = read.values().isEmpty() || (wasEmpty && !isNew);
        seen = read.context();
        if (!claimPosition()) {
            return;
        }
        // A value outlasts its end if the node's clock is behind. Then each wait is twice as long as the one before.
        long nanos = read.values().stream()
                .filter(one -> one.expiresAtMillis() != 0)
                .mapToLong(one -> TimeUnit.MILLISECONDS.toNanos(
                        1 + Math.abs(one.expiresAtMillis() - store.environment().millis())))
                .reduce(watches.untilPollNanos(phase), Math::min);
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
        CompletableFuture<Siblings> read = read(session);
        var unused = read.thenAccept(found -> take(found, session)).exceptionally(failure -> {
            isFailing = true;
            leavePosition().forEach(watch -> watch.setReadFailure(failure));
            readAt(runtime.nanoTime() + watches.retryNanos(), seen);
            return null;
        });
        return read;
    }

    /** Reads a state that is not older than the last one. */
    private CompletableFuture<Siblings> read(Context session) {
        return get(Option.session(session))
                .thenComposeAsync(
                        read -> read.sessionExpired() ? confirm(read) : completedFuture(read), runtime.answers())
                .exceptionallyCompose(failure -> {
                    if (Failures.unwrap(failure) instanceof InvalidContextException) {
                        return get(Option.session(Context.none())); // the store was dropped
                    }
                    // The owner that reported the news may have died with its only copy.
                    return session == seen ? failedFuture(failure) : read(seen);
                });
    }

    /**
     * Checks a read that lacks versions that the watch has seen. They are purged, pruned or destroyed, or the replicas
     * that answered are stale. All members together know which, and so do owners that once had these versions.
     */
    private CompletableFuture<Siblings> confirm(Siblings doubted) {
        long timeoutNanos = store.bytes().timeoutNanos(RequestOptions.of(Verb.GET, options()), false);
        return store.bytes()
                .getComplete(key, timeoutNanos)
                .thenApply(CompleteRead::siblings)
                .exceptionallyCompose(
                        failure -> askOwners(Math.min(2, doubted.answered().size()))
                                .exceptionallyCompose(tooFew -> failedFuture(failure)));
    }

    /** Asks one more owner each time, until the answer can be trusted. Fails when no more owners answer. */
    private CompletableFuture<Siblings> askOwners(int count) {
        return get(Option.session(seen), Option.r(count), Option.pr(count))
                .thenComposeAsync(
                        read -> {
                            List<String> from = read.answered();
                            // Any further answer may be that of a fallback, which forgets what it has handed off.
                            boolean isWitnessed = from.size() <= count
                                    && (isUnanimous
                                            ? witnesses.stream().anyMatch(from::contains)
                                            : from.containsAll(witnesses));
                            return isWitnessed || !read.sessionExpired() ? completedFuture(read) : askOwners(count + 1);
                        },
                        runtime.answers());
    }

    private void take(Siblings read, Context session) {
        if (session != seen) {
            // News that no read finds would be reported again at once.
            pausedUntilNanos = runtime.nanoTime() + (read.context().equals(seen) ? watches.retryNanos() : PACE_NANOS);
        }
        isFailing = false;
        List<KeyWatch<?, ?>> targets = leavePosition();
        targets.forEach(watch -> watch.setReadFailure(null));
        if (!hasExpiredElsewhere(read)) {
            String hash = hash(read);
            if (!hash.equals(offered)) {
                offered = hash;
                pausedUntilNanos = runtime.nanoTime() + PACE_NANOS;
            }
            targets.forEach(watch -> watch.offer(read, hash));
        }
        awaitNews(read);
    }

    private boolean hasExpiredElsewhere(Siblings read) {
        // A node whose clock is behind still returns values that have expired at another. If they are far from their
        // expiry, the other was wrong.
        long soonMillis = store.environment().millis() + SKEW_MILLIS;
        boolean hasExpired = read.values().stream().anyMatch(one -> one.expiresAtMillis() < soonMillis);
        return wasEmpty && hasExpired && read.context().equals(seen);
    }

    private static String hash(Siblings read) {
        MessageDigest sha = Hashes.sha256();
        for (Sibling one : read.values()) {
            sha.update((one.expiresAtMillis() + " " + one.bytes().remaining() + " ").getBytes(StandardCharsets.UTF_8));
            sha.update(one.bytes().duplicate());
        }
        if (!read.values().isEmpty()) {
            // A delete beside an update changes only the remains.
            read.remains().forEach(sha::update);
        }
        return HexFormat.of().formatHex(sha.digest());
    }

    private CompletableFuture<Siblings> get(Option... more) {
        RequestOptions all = RequestOptions.of(Verb.GET, options(more));
        return Failures.attempt(() -> store.bytes().get(key, all, store.bytes().timeoutNanos(all, false)));
    }

    private Option[] options(Option... more) {
        return Stream.concat(options.stream(), Stream.of(more)).toArray(Option[]::new);
    }

    private boolean hasEnded() {
        return isEnded || store.environment().isClosed();
    }
}
