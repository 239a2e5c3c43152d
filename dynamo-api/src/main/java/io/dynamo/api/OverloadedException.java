package io.dynamo.api;

import java.time.Duration;

/** Thrown when a request is rejected because the node has reached a configured limit. Nothing was written. */
public final class OverloadedException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    /**
     * Creates the exception.
     *
     * @param message the limit that was reached
     * @param retryAfter the time to wait before a retry
     */
    public OverloadedException(String message, Duration retryAfter) {
        super(message, Outcome.NOT_APPLIED, null);
        this.retryAfter = retryAfter;
    }

    /**
     * Returns the time to wait before a retry.
     *
     * @return a positive duration
     */
    public Duration retryAfter() {
        return retryAfter;
    }
}
