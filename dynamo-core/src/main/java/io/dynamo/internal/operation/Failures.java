package io.dynamo.internal.operation;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.spi.internal.ByteStore.Fate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Unwraps the failures of operations, and converts them to the form that callers get. */
public final class Failures {
    private Failures() {}

    /** Returns the failure itself, without the wrappers of futures. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
    }

    /** Returns whether the same request may succeed later. {@code isClosed} refers to the caller's node or client. */
    public static boolean isTransient(Throwable failure, boolean isClosed) {
        return failure instanceof QuorumException
                || failure instanceof OverloadedException
                || (failure instanceof UnavailableException && !isClosed);
    }

    /** Starts asynchronous work, and returns an exception that it throws at once as a failed future. */
    public static <T> CompletableFuture<T> attempt(Supplier<? extends CompletionStage<T>> work) {
        try {
            return work.get().toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Makes the cancellation of {@code derived} also cancel {@code source}, and returns {@code derived}. */
    public static <T> CompletableFuture<T> cancelling(CompletableFuture<?> source, CompletableFuture<T> derived) {
        var unused = derived.whenComplete((done, failure) -> source.cancel(false));
        return derived;
    }

    /** Converts a failure to an unchecked exception. An {@link Error} is thrown instead of returned. */
    public static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException runtime ? runtime : new CompletionException(failure);
    }

    /** Gives a failure the outcome UNKNOWN, because this or an earlier attempt of the write may have been applied. */
    public static DynamoException asUnknown(WriteId id, DynamoException failure) {
        if (failure.outcome() == Outcome.UNKNOWN
                && failure.writeId().filter(id::equals).isPresent()) {
            return failure;
        }
        if (failure instanceof QuorumException quorum) {
            return new QuorumException(
                    quorum.operation(),
                    Outcome.UNKNOWN,
                    quorum.required(),
                    quorum.acknowledged(),
                    quorum.replicas(),
                    id);
        }
        // Removes the old retry advice. If several updates shared one write, it names the id of another update.
        String message = failure.messageWithoutAdvice();
        return failure instanceof WriteIdException
                ? new WriteIdException(message, Outcome.UNKNOWN, id)
                : new UnavailableException(message, Outcome.UNKNOWN, id, failure);
    }

    /** Returns what the failure of a whole batch means for each of its writes. */
    public static Fate fateAfter(Throwable thrown) {
        Throwable failure = unwrap(thrown);
        boolean isRefusal = failure instanceof DynamoException known
                ? known.outcome() == Outcome.NOT_APPLIED
                : failure instanceof IllegalArgumentException || failure instanceof SecurityException;
        return isRefusal ? Fate.NOT_APPLIED : Fate.UNKNOWN;
    }
}
