package io.dynamo.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.Watch;
import io.dynamo.spi.ByteStore.CompleteRead;
import io.dynamo.spi.ByteStore.Sibling;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.Hashes;
import io.dynamo.spi.NodeRuntime;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key, calls the listener if the value has changed, waits for news, and starts over (ADR 0059). Only the reads
 * matter for correctness: a wait just makes the next one come sooner.
 *
 * <p>Thread: each step starts the next, so one runs at a time.
 */
public final class KeyWatch<V, T> implements Watch {
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SKEW_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final TypedStore<V> store;
    private final NodeRuntime runtime;
    private final Watches watches;
    private final String key;
    private final List<Option> options;
    private final Listener<V, T> listener;
    private final long phase;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile CompletableFuture<Context> waiting = new CompletableFuture<>();
    private volatile @Nullable RuntimeException problem;
    private Context seen = Context.none();
    // The hash of the values that the listener got last.
    private byte[] shown = {};
    // Whether a read with the context `seen` has found no value.
    private boolean wasEmpty;
    // The nodes whose answers made up `seen`, and whether each of them had all of it.
    private List<String> witnesses = List.of();
    private boolean isUnanimous;
    private long pausedUntilNanos;

    /** A listener of converted values. A failure of {@code convert} counts as a failed read, like one of the codec. */
    public record Listener<V, T>(Function<ReadResult<V>, T> convert, Consumer<T> target)
            implements Consumer<ReadResult<V>> {
        @Override
        public void accept(ReadResult<V> read) {
            target.accept(convert.apply(read));
        }
    }

    KeyWatch(TypedStore<V> store, String key, Listener<V, T> listener, Option... options) {
        this.store = store;
        this.runtime = store.stores.runtime;
        this.watches = store.stores.watches;
        this.key = key;
        this.options = List.of(options);
        this.listener = listener;
        this.pausedUntilNanos = runtime.nanoTime();
        this.phase = watches.enter(toString());
    }

    /** Makes the first read and the first call, on the caller's thread. */
    Watch start() {
        try {
            Siblings first = ((TypedReadResult<V>) store.get(key, options())).read;
            if (!store.hasSessions) {
                // Throws if the store truncates its clocks, which only the nodes know.
                store.get(key, options(Option.session(first.context())));
                store.hasSessions = true;
            }
            show(first);
            awaitNews(first);
            return this;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void awaitNews(Siblings read) {
        boolean isNew = !read.context().equals(seen);
        if (isNew || read.isConverged()) {
            witnesses = read.answered();
            isUnanimous = read.isConverged();
        }
        wasEmpty = read.values().isEmpty() || (wasEmpty && !isNew);
        seen = read.context();
        // A value outlasts its end if the node's clock is behind. Then each wait is twice as long as the one before.
        long nanos = read.values().stream()
                .filter(one -> one.expiresAtMillis() != 0)
                .mapToLong(one ->
                        TimeUnit.MILLISECONDS.toNanos(1 + Math.abs(one.expiresAtMillis() - store.stores.millis())))
                .reduce(watches.untilPollNanos(phase), Math::min);
        long retryAtNanos = runtime.nanoTime() + Math.min(nanos, watches.retryNanos());
        waiting = Failures.attempt(() -> store.bytes.awaitChange(key, seen, nanos));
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
            watches.inTurn(problem != null, () -> refresh(session));
        } else if (!hasEnded()) {
            runtime.schedule(delayNanos, () -> readAt(atNanos, session));
        }
    }

    /** Returns the read alone, so that a slow listener holds no turn. */
    private CompletableFuture<?> refresh(Context session) {
        if (hasEnded()) {
            return completedFuture(key);
        }
        CompletableFuture<Siblings> read = read(session);
        var unused = read.thenCompose(found -> take(found, session)).exceptionally(failure -> {
            report(failure);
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
        long timeoutNanos = store.bytes.timeoutNanos(RequestOptions.of(Verb.GET, options()), false);
        return store.bytes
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

    private CompletableFuture<Void> take(Siblings read, Context session) {
        if (session != seen) {
            // News that no read finds would be reported again at once.
            pausedUntilNanos = runtime.nanoTime() + (read.context().equals(seen) ? watches.retryNanos() : PACE_NANOS);
        }
        if (isShown(read)) {
            setProblem(null);
            return completedFuture(read).thenAccept(this::awaitNews);
        }
        pausedUntilNanos = runtime.nanoTime() + PACE_NANOS;
        return CompletableFuture.runAsync(() -> show(read), runtime.listeners())
                .exceptionally(this::report)
                .thenRun(() -> awaitNews(read));
    }

    private void show(Siblings read) {
        T value = listener.convert().apply(new TypedReadResult<>(store, key, read).checked());
        shown = hash(read);
        setProblem(null);
        try {
            if (!hasEnded()) {
                listener.target().accept(value);
            }
        } catch (Throwable e) {
            store.stores.warn.accept(this + ": the listener threw an exception; the watch continues", e);
        }
    }

    private boolean isShown(Siblings read) {
        // A node whose clock is behind still returns values that have expired at another. If they are far from their
        // expiry, the other was wrong.
        long soonMillis = store.stores.millis() + SKEW_MILLIS;
        boolean hasExpired = read.values().stream().anyMatch(one -> one.expiresAtMillis() < soonMillis);
        return Arrays.equals(hash(read), shown)
                || (wasEmpty && hasExpired && read.context().equals(seen));
    }

    private static byte[] hash(Siblings read) {
        MessageDigest sha = Hashes.sha256();
        for (Sibling one : read.values()) {
            sha.update((one.expiresAtMillis() + " " + one.bytes().remaining() + " ").getBytes(StandardCharsets.UTF_8));
            sha.update(one.bytes().duplicate());
        }
        if (!read.values().isEmpty()) {
            // A delete beside an update changes only the remains.
            read.remains().forEach(sha::update);
        }
        return sha.digest();
    }

    private @Nullable Void report(Throwable failure) {
        setProblem(
                Failures.unwrap(failure) instanceof RuntimeException known ? known : new CompletionException(failure));
        return null;
    }

    private CompletableFuture<Siblings> get(Option... more) {
        RequestOptions all = RequestOptions.of(Verb.GET, options(more));
        return Failures.attempt(() -> store.bytes.get(key, all, store.bytes.timeoutNanos(all, false)));
    }

    private Option[] options(Option... more) {
        return Stream.concat(options.stream(), Stream.of(more)).toArray(Option[]::new);
    }

    private synchronized void setProblem(@Nullable RuntimeException failure) {
        RuntimeException next = hasEnded() ? null : failure;
        if (problem == null && next != null) {
            store.stores.watchProblems.begin(toString(), next);
        } else if (problem != null && next == null) {
            store.stores.watchProblems.end(toString(), hasEnded());
        }
        problem = next;
    }

    private boolean hasEnded() {
        return isClosed.get() || store.stores.isClosed;
    }

    @Override
    public Optional<RuntimeException> problem() {
        return Optional.ofNullable(
                store.stores.isClosed ? new UnavailableException(this + ": its node or client is closed") : problem);
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            watches.leave();
            setProblem(null);
            waiting.cancel(false);
        }
    }

    @Override
    public String toString() {
        return "watch " + store.name + "/" + key;
    }
}
