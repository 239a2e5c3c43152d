package io.dynamo.api;

/**
 * Thrown when a value exceeds {@code limits.value}, or a write would exceed its store's limit of siblings or bytes per
 * key, or is a blind put (one with {@link Context#none()}) to a store that rejects them. Nothing was written. The limits
 * per key never reject a write that reduces the number of siblings.
 *
 * <p>A remote client also throws it for a response larger than {@code client.max-response}. {@link Store#watch} throws
 * it if too many watches are open, or if too many keys begin with the prefix of {@link Store#watchGroup}.
 */
public final class LimitExceededException extends DynamoException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the limit, its configured value, and the value that would exceed it
     */
    public LimitExceededException(String message) {
        super(message, Outcome.NOT_APPLIED, null);
    }
}
