package io.dynamo.api;

/**
 * Thrown when a {@link WriteId} cannot be used. The id is too old or too far in the future, belongs to another key, or
 * refers to an update that the node or client does not remember. A write of a CRDT document is also rejected if its
 * timestamp is so old that the metadata needed to merge it may already have been dropped.
 *
 * <p>This attempt has changed nothing. If it was a retry, the outcome of the first attempt remains
 * {@link Outcome#UNKNOWN}, and further retries cannot resolve it. Read the key to find out its state.
 */
public final class WriteIdException extends DynamoException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message why the id is rejected
     * @param outcome whether an earlier attempt may have been applied
     */
    public WriteIdException(String message, Outcome outcome, WriteId writeId) {
        super(message, outcome, writeId, null);
    }
}
