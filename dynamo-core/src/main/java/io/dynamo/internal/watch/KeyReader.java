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
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.ByteStore.CompleteRead;
import io.dynamo.spi.ByteStore.Sibling;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads one key for a watch, and never returns an older state than the last one that it has remembered (ADR 0059).
 *
 * <p>Thread: one read runs at a time, and {@link #remember} is called only between reads.
 */
final class KeyReader {
    private static final long SKEW_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final StoreHandle<?> store;
    private final NodeRuntime runtime;
    private final String key;
    private final List<Option> options;
    private Context seen = Context.none();
    // Whether a read with the context `seen` has found no value.
    private boolean wasEmpty;
    // The nodes whose answers made up `seen`, and whether each of them had all of it.
    private List<String> witnesses = List.of();
    private boolean isUnanimous;

    KeyReader(StoreHandle<?> store, String key, List<Option> options) {
        this.store = store;
        this.runtime = store.environment().runtime;
        this.key = key;
        this.options = options;
    }

    Context seen() {
        return seen;
    }

    boolean wasEmpty() {
        return wasEmpty;
    }

    /** Returns the options with the last context as their session. */
    RequestOptions nextOptions() {
        return RequestOptions.of(Verb.GET, options(Option.session(seen)));
    }

    void remember(Siblings read) {
        boolean isNew = !read.context().equals(seen);
        if (isNew || read.isConverged()) {
            witnesses = read.answered();
            isUnanimous = read.isConverged();
        }
        wasEmpty = read.values().isEmpty() || (wasEmpty && !isNew);
        seen = read.context();
    }

    long untilExpiryNanos(Siblings read, long nanosMax) {
        // A value outlasts its end if the node's clock is behind. Then each wait is twice as long as the one before.
        return read.values().stream()
                .filter(one -> one.expiresAtMillis() != 0)
                .mapToLong(one -> TimeUnit.MILLISECONDS.toNanos(
                        1 + Math.abs(one.expiresAtMillis() - store.environment().millis())))
                .reduce(nanosMax, Math::min);
    }

    /** Reads a state that is not older than the last one. */
    CompletableFuture<Siblings> read(Context session) {
        return confirmed(get(Option.session(session))).exceptionallyCompose(failure -> {
            if (Failures.unwrap(failure) instanceof InvalidContextException) {
                return get(Option.session(Context.none())); // the store was dropped
            }
            // The owner that reported the news may have died with its only copy.
            return session == seen ? failedFuture(failure) : read(seen);
        });
    }

    /** Like {@link #read}, but also includes the versions that an owner has announced, if they can be reached. */
    CompletableFuture<Siblings> readAnnounced(Context announced) {
        if (announced.isNone()) {
            return read(seen);
        }
        RequestOptions next = nextOptions();
        return confirmed(Failures.attempt(() -> store.bytes()
                        .getAnnounced(key, announced, next, store.bytes().timeoutNanos(next, false))))
                .exceptionallyCompose(failure -> read(seen));
    }

    private CompletableFuture<Siblings> confirmed(CompletableFuture<Siblings> get) {
        return get.thenComposeAsync(
                read -> read.sessionExpired() ? confirm(read) : completedFuture(read), runtime.answers());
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

    boolean hasExpiredElsewhere(Siblings read) {
        // A node whose clock is behind still returns values that have expired at another. If they are far from their
        // expiry, the other was wrong.
        long soonMillis = store.environment().millis() + SKEW_MILLIS;
        boolean hasExpired = read.values().stream().anyMatch(one -> one.expiresAtMillis() < soonMillis);
        return wasEmpty && hasExpired && read.context().equals(seen);
    }

    static String hash(Siblings read) {
        MessageDigest sha = Hashes.sha256();
        if (!TombstoneMetadata.isAbsent(read)) {
            for (Sibling one : read.values()) {
                String head = one.expiresAtMillis() + " " + one.bytes().remaining() + " ";
                sha.update(head.getBytes(StandardCharsets.UTF_8));
                sha.update(one.bytes().duplicate());
            }
            // A delete beside an update changes only the tombstone metadata.
            read.tombstoneMetadata().forEach(sha::update);
        }
        return HexFormat.of().formatHex(sha.digest());
    }

    private CompletableFuture<Siblings> get(Option... more) {
        RequestOptions all = RequestOptions.of(Verb.GET, options(more));
        return Failures.attempt(() -> store.bytes().get(key, all, store.bytes().timeoutNanos(all, false)));
    }

    Option[] options(Option... more) {
        return Stream.concat(options.stream(), Stream.of(more)).toArray(Option[]::new);
    }
}
