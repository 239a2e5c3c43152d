package io.dynamo.internal.claim;

import io.dynamo.api.AsyncClaims;
import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Expiry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.claim.ClaimCall.Change;
import io.dynamo.internal.observe.Calls;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.TimedRead;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Implements {@link Claims} and its asynchronous view: defines the change that each method makes. Thread-safe. */
public final class StoreClaims implements Claims {
    /** The codec with which a store of claims is opened. */
    public static final Codec<?> CODEC = ClaimState.CODEC;

    private static final int OWNER_BYTES_MAX = 1_024;

    private final StoreWriter<?> writer;
    private final Calls calls;
    private final AsyncClaims async = new Async();

    /** Creates the claims of a store that keeps siblings. */
    public StoreClaims(StoreWriter<?> writer, Calls calls) {
        this.writer = writer;
        this.calls = calls;
    }

    /** Returns whether a stored value is the state of a claim, in any format. */
    public static boolean isClaim(byte[] value) {
        return ClaimState.isClaim(value);
    }

    /**
     * Returns the latest proposal in the siblings of a key, for tools that must not write. Its ballot may be unfinished.
     *
     * @return empty unless there are siblings, and this release can read each as a claim
     */
    public static Optional<Claim> stored(List<byte[]> siblings) {
        try {
            return siblings.stream()
                    .map(ClaimState.CODEC::decode)
                    .reduce(ClaimState::merge)
                    .map(ClaimState::claim);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Describes the claim of a read as JSON, for tools; empty if it has none. A claim outlasts its end by an allowance for
     * wrong clocks that only the nodes know, so this blocks to ask one if the end has passed.
     */
    public static Optional<String> asJson(ReadResult<byte[]> result, UnaryOperator<String> quote) {
        return stored(result.siblings()).map(claim -> {
            TypedReadResult<byte[]> read = (TypedReadResult<byte[]>) result;
            ByteStore store = read.store.bytes();
            long millis = read.store.environment().runtime.wallMillis();
            if (!claim.owner().isEmpty() && !claim.isHeldAt(millis)) {
                long timeoutNanos = store.timeoutNanos(RequestOptions.NONE, /* isWrite= */ false);
                try {
                    millis = store.getTimed(read.key, RequestOptions.NONE, timeoutNanos)
                            .join()
                            .earliestMillis();
                } catch (CompletionException e) {
                    throw Failures.unchecked(Failures.unwrap(e));
                }
            }
            return claim.toJson(millis, quote);
        });
    }

    @Override
    public boolean claim(String key, String owner, Option... options) {
        requireArguments(key, owner, options);
        return calls.block("claim", () -> claiming(key, owner, options).block()).equals(Optional.of(owner));
    }

    @Override
    public Optional<String> owner(String key, Option... options) {
        requireArguments(key, "", options);
        return calls.block("owner", () -> reading(key, options).block());
    }

    @Override
    public void release(String key, String owner, Option... options) {
        requireArguments(key, owner, options);
        var _ = calls.block("release", () -> releasing(key, owner, options).block());
    }

    @Override
    public AsyncClaims async() {
        return async;
    }

    private ClaimCall claiming(String key, String owner, Option... options) {
        checkOwner(owner);
        RequestOptions requested = withMajorities(Verb.CLAIM, options);
        ClaimCall call = new ClaimCall(writer, Verb.CLAIM, key, requested, read -> {
            Claim wanted = new Claim(owner, endMillis(requested.expiry(), read));
            return current -> current.equals(Claim.FREE)
                            || (current.owner().equals(owner) && current.endMillis() < wanted.endMillis())
                    ? wanted
                    : current;
        });
        // A ballot would take this refusal for too many siblings, and retry until its timeout.
        int bytes = ClaimState.HEADER_BYTES + owner.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > call.bytes.valueBytesMax()) {
            throw new LimitExceededException(call + " needs " + bytes + " bytes with its owner; limits.value is "
                    + call.bytes.valueBytesMax() + " bytes");
        }
        return call;
    }

    private ClaimCall reading(String key, Option... options) {
        return new ClaimCall(writer, Verb.OWNER, key, withMajorities(Verb.OWNER, options), _ -> current -> current);
    }

    private ClaimCall releasing(String key, String owner, Option... options) {
        checkOwner(owner);
        Change release = current -> current.owner().equals(owner) ? Claim.FREE : current;
        return new ClaimCall(writer, Verb.RELEASE, key, withMajorities(Verb.RELEASE, options), _ -> release);
    }

    /** Returns the end of a new claim. It counts from the latest time that it may be, so no claim ends early. */
    private static long endMillis(@Nullable Expiry requested, TimedRead read) {
        Expiry expiry = requested != null ? requested : new Expiry(read.lifetimeMillis(), /* atMillis= */ 0);
        long endMillis = expiry.endMillis(read.latestMillis());
        if (endMillis != 0 && endMillis <= read.earliestMillis()) {
            throw new IllegalArgumentException(
                    "expiresAt = " + Instant.ofEpochMilli(endMillis) + "; allowed for a claim: a time in the future");
        }
        return endMillis == 0 ? Claim.NEVER : endMillis;
    }

    /** Adds the majorities after the caller's options, because the last option of a kind wins. */
    private static RequestOptions withMajorities(Verb verb, Option... options) {
        Option[] all = Arrays.copyOf(options, options.length + 2);
        all[options.length] = Option.pr(RequestOptions.MAJORITY);
        all[options.length + 1] = Option.pw(RequestOptions.MAJORITY);
        return RequestOptions.of(verb, all);
    }

    private static void checkOwner(String owner) {
        int bytes = owner.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > OWNER_BYTES_MAX || !Operation.isValidKey(owner)) {
            String problem = bytes == 0 || bytes > OWNER_BYTES_MAX ? bytes + " bytes" : "an unpaired surrogate";
            throw new IllegalArgumentException(
                    "owner has " + problem + "; allowed: text of 1 to " + OWNER_BYTES_MAX + " bytes as UTF-8");
        }
    }

    private static void requireArguments(String key, String owner, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(owner, "owner");
        for (Option option : Objects.requireNonNull(options, "options")) {
            Objects.requireNonNull(option, "options");
        }
    }

    private final class Async implements AsyncClaims {
        @Override
        public CompletionStage<Boolean> claim(String key, String owner, Option... options) {
            requireArguments(key, owner, options);
            // The caller gives up by completing the stage, as cancel and orTimeout do.
            AtomicReference<Future<?>> stage = new AtomicReference<>(new CompletableFuture<>());
            BooleanSupplier isAbandoned =
                    () -> Objects.requireNonNull(stage.get()).isDone();
            CompletionStage<Boolean> result = start(
                    "claim",
                    () -> claiming(key, owner, options).start(isAbandoned).thenApply(Optional.of(owner)::equals));
            stage.set(result.toCompletableFuture());
            return result;
        }

        @Override
        public CompletionStage<Optional<String>> owner(String key, Option... options) {
            requireArguments(key, "", options);
            return start("owner", () -> reading(key, options).start(() -> false));
        }

        @Override
        public CompletionStage<Void> release(String key, String owner, Option... options) {
            requireArguments(key, owner, options);
            return start(
                    "release",
                    () -> releasing(key, owner, options).start(() -> false).thenAccept(_ -> {}));
        }

        private <R> CompletionStage<R> start(String method, Supplier<CompletionStage<R>> call) {
            return calls.start(method, () -> Failures.attempt(call));
        }
    }
}
