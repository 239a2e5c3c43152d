package io.dynamo.api;

/**
 * Thrown when a context is malformed, too long, altered, or was created for another cluster, store or key (Dynamo
 * §4.1), or before its store was dropped. Nothing was written.
 * Read the key again and use the context of that read.
 */
public final class InvalidContextException extends DynamoException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message what is wrong with the context
     */
    public InvalidContextException(String message) {
        super(message, Outcome.NOT_APPLIED, null);
    }
}
