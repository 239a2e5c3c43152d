package io.dynamo.api;

/**
 * Thrown when a context cannot be used for a request (Dynamo §4.1). The context is malformed, too long or altered,
 * belongs to another cluster, store or key, or was created before its store was dropped. A delete also throws it if a
 * document has changed, and the context does not record its earlier content. Nothing was written. Read the key again
 * and use the new context.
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
