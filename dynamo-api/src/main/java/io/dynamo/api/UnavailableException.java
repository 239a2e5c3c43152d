package io.dynamo.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an operation gets no result from a node: the node is closed, has stopped, was rejected by its cluster or
 * cannot be reached, or the caller was interrupted while it waited. Also thrown when no majority of the members agrees
 * to a cluster change.
 */
public sealed class UnavailableException extends DynamoException permits BulkWriteException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception of an operation that has written nothing.
     *
     * @param message what is unavailable, and why
     */
    public UnavailableException(String message) {
        this(message, Outcome.NOT_APPLIED, null, null);
    }

    /**
     * Creates the exception.
     *
     * @param message what is unavailable, and why
     * @param outcome whether the write may have been applied
     * @param writeId the id of the write, if there is one
     * @param cause the underlying failure, if any
     */
    public UnavailableException(String message, Outcome outcome, @Nullable WriteId writeId, @Nullable Throwable cause) {
        super(message + retryAdvice(outcome, writeId), outcome, writeId, cause);
    }
}
