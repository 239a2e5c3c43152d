package io.dynamo.internal.claim;

import io.dynamo.api.AsyncClaims;
import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Expiry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.claim.ClaimCall.Change;
import io.dynamo.internal.observe.Calls;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.spi.internal.ByteStore.TimedRead;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Claims} and its asynchronous view: defines the change that each method makes. Thread-safe. */
public final class StoreClaims implements Claims {
    /** The codec with which a store of claims is opened. */
    public static final Codec<?> CODEC = ClaimState.CODEC;

    private static final int OWNER_BYTES_MAX = 1_024;

    private final StoreHandle<ClaimState> store;
    private final Calls calls;
    private final AsyncClaims async = new Async();

    /** Creates the claims of a store that keeps siblings. */
    public StoreClaims(StoreHandle<?> opened, Calls calls) {
        this.store = new StoreHandle<>(
                opened.environment(), opened.bytes(), opened.name(), ClaimState.CODEC, Reconciler.siblings());
        this.calls = calls;
    }

    /** Returns whether a stored value is the state of a claim, in any format. */
    public static boolean isClaim(byte[] value) {
        return ClaimState.isClaim(value);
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
        Operation<Optional<String>> operation = operation(Verb.CLAIM, key, options);
        // A ballot would take this refusal for too many siblings, and retry until its timeout.
        int bytes = ClaimState.HEADER_BYTES + owner.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > store.bytes().valueBytesMax()) {
            throw new LimitExceededException(operation + " needs " + bytes + " bytes with its owner; limits.value is "
                    + store.bytes().valueBytesMax() + " bytes");
        }
        return new ClaimCall(store, operation, read -> {
            Claim wanted = new Claim(owner, endMillis(operation.options.expiry(), read));
            return current -> current.equals(Claim.FREE)
                            || (current.owner().equals(owner) && current.endMillis() < wanted.endMillis())
                    ? wanted
                    : current;
        });
    }

    private ClaimCall reading(String key, Option... options) {
        return new ClaimCall(store, operation(Verb.OWNER, key, options), _ -> current -> current);
    }

    private ClaimCall releasing(String key, String owner, Option... options) {
        checkOwner(owner);
        Change release = current -> current.owner().equals(owner) ? Claim.FREE : current;
        return new ClaimCall(store, operation(Verb.RELEASE, key, options), _ -> release);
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
    private Operation<Optional<String>> operation(Verb verb, String key, Option... options) {
        Option[] all = Arrays.copyOf(options, options.length + 2);
        all[options.length] = Option.pr(RequestOptions.MAJORITY);
        all[options.length + 1] = Option.pw(RequestOptions.MAJORITY);
        return store.operation(verb, key, all);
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
            return start("claim", () -> claiming(key, owner, options), Optional.of(owner)::equals);
        }

        @Override
        public CompletionStage<Optional<String>> owner(String key, Option... options) {
            requireArguments(key, "", options);
            return start("owner", () -> reading(key, options), holder -> holder);
        }

        @Override
        public CompletionStage<Void> release(String key, String owner, Option... options) {
            requireArguments(key, owner, options);
            return calls.start(
                    "release",
                    () -> Failures.attempt(
                            () -> releasing(key, owner, options).start().thenAccept(_ -> {})));
        }

        private <R> CompletionStage<R> start(
                String method, Supplier<ClaimCall> call, Function<Optional<String>, R> result) {
            return calls.start(
                    method, () -> Failures.attempt(() -> call.get().start().thenApply(result)));
        }
    }
}
