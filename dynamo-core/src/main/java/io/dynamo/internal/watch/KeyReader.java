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
import io.dynamo.spi.internal.ByteStore.CompleteRead;
import io.dynamo.spi.internal.ByteStore.Sibling;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.Hashes;
import io.dynamo.spi.internal.TokenLayout;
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
 * <p>Each read uses the last context as its <em>session token</em>: the result should contain that context's versions
 * or later ones. If it does not, it reports {@code sessionExpired}. Then either the replicas that answered are stale,
 * or the versions are gone for good, as after the purge of a tombstone. To find out which, the reader asks all members.
 * If that fails, it asks more and more {@linkplain io.dynamo.api primaries}, until the result has the versions or comes
 * from nodes that once had them. Those nodes are the <em>witnesses</em> of the last context.
 *
 * <p>Thread: one read runs at a time, and {@link #remember} is called only between reads.
 */
final class KeyReader {
    private static final long CLOCK_SKEW_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final StoreHandle<?> store;
    private final NodeRuntime runtime;
    private final String key;
    private final List<Option> options;
    // The context of the last remembered read.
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
        boolean isNew = !TokenLayout.haveSameVersions(read.context(), seen);
        if (isNew || read.isConverged()) {
            witnesses = read.answered();
            isUnanimous = read.isConverged();
        }
        wasEmpty = read.values().isEmpty() || (wasEmpty && !isNew);
        seen = read.context();
    }

    /** Returns the time until the first value of a read expires, but at most {@code nanosMax}. */
    long untilExpiryNanos(Siblings read, long nanosMax) {
        // 0 means no expiry. A node whose clock is behind still returns an expired value. The result is then the time
        // since the expiry, so the pause before the next read doubles each time.
        return read.values().stream()
                .filter(one -> one.expiresAtMillis() != 0)
                .mapToLong(one -> TimeUnit.MILLISECONDS.toNanos(
                        1 + Math.abs(one.expiresAtMillis() - store.environment().millis())))
                .reduce(nanosMax, Math::min);
    }

    /** Reads a state that is not older than {@code session}: the last context, or one that a primary has reported. */
    CompletableFuture<Siblings> read(Context session) {
        return rereadIfSessionExpired(get(Option.session(session))).exceptionallyCompose(failure -> {
            if (Failures.unwrap(failure) instanceof InvalidContextException) {
                return get(Option.session(Context.none())); // the store was dropped
            }
            // Retry without the reported context: its primary may have died with the only copy of the change.
            return session.equals(seen) ? failedFuture(failure) : read(seen);
        });
    }

    /** Like {@link #read}, but also includes the versions that a primary has announced, if they can be reached. */
    CompletableFuture<Siblings> readAnnounced(Context announced) {
        if (announced.isNone()) {
            return read(seen);
        }
        RequestOptions next = nextOptions();
        return rereadIfSessionExpired(Failures.attempt(() -> store.bytes()
                        .getAnnounced(key, announced, next, store.bytes().timeoutNanos(next, false))))
                .exceptionallyCompose(failure -> read(seen));
    }

    private CompletableFuture<Siblings> rereadIfSessionExpired(CompletableFuture<Siblings> get) {
        return get.thenComposeAsync(
                read -> read.sessionExpired() ? rereadFromWitnesses(read) : completedFuture(read), runtime.answers());
    }

    /** Replaces a read that lacks versions of the last context by one that is known not to be stale. */
    private CompletableFuture<Siblings> rereadFromWitnesses(Siblings possiblyStale) {
        long timeoutNanos = store.bytes().timeoutNanos(RequestOptions.of(Verb.GET, options()), false);
        return store.bytes()
                .getComplete(key, timeoutNanos)
                .thenApply(CompleteRead::siblings)
                .exceptionallyCompose(failure -> askPrimaries(
                                Math.min(2, possiblyStale.answered().size()))
                        .exceptionallyCompose(tooFew -> failedFuture(failure)));
    }

    /** Asks one more primary each time, until the answer can be trusted. Fails when no more primaries answer. */
    private CompletableFuture<Siblings> askPrimaries(int count) {
        return get(Option.session(seen), Option.r(count), Option.pr(count))
                .thenComposeAsync(
                        read -> {
                            List<String> from = read.answered();
                            // An answer beyond `count` may come from a fallback node. That is no reliable witness,
                            // because it deletes its copy after hinted handoff.
                            boolean isWitnessed = from.size() <= count
                                    && (isUnanimous
                                            ? witnesses.stream().anyMatch(from::contains)
                                            : from.containsAll(witnesses));
                            return isWitnessed || !read.sessionExpired()
                                    ? completedFuture(read)
                                    : askPrimaries(count + 1);
                        },
                        runtime.answers());
    }

    /**
     * Returns whether a node whose clock is behind has returned values that an earlier read found expired. Values with
     * more than a minute to live do not count: then the earlier read came from a node with a wrong clock.
     */
    boolean hasExpiredElsewhere(Siblings read) {
        long soonMillis = store.environment().millis() + CLOCK_SKEW_MILLIS;
        boolean hasExpired = read.values().stream().anyMatch(one -> one.expiresAtMillis() < soonMillis);
        return wasEmpty && hasExpired && TokenLayout.haveSameVersions(read.context(), seen);
    }

    /** Returns a hash of the values, by which a watch recognizes that its listener already has them. */
    static String hash(Siblings read) {
        MessageDigest sha = Hashes.sha256();
        if (!TombstoneMetadata.isAbsent(read)) {
            for (Sibling one : read.values()) {
                String head = one.expiresAtMillis() + " " + one.bytes().remaining() + " ";
                sha.update(head.getBytes(StandardCharsets.UTF_8));
                sha.update(one.bytes().duplicate());
            }
            // A delete that is concurrent with an update changes only the tombstone metadata.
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
