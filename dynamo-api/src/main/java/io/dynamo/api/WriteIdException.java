package io.dynamo.api;

/**
 * Thrown when the id of a write cannot be used: it is too old or too far in the future, belongs to another key, or
 * names an update that is not remembered. For a document, an id is also too old if the document may already be settled
 * past the id's timestamp. This attempt has changed nothing. If it was a retry, the outcome of the first attempt stays
 * {@link Outcome#UNKNOWN}, and no further retry will resolve it: read the key.
 */
public final class WriteIdException extends DynamoException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message why the id is refused
     * @param outcome whether an earlier attempt may have been applied
     */
    public WriteIdException(String message, Outcome outcome, WriteId writeId) {
        super(message, outcome, writeId, null);
    }
}
