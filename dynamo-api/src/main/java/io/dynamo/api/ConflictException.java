package io.dynamo.api;

import java.util.List;

/**
 * Thrown when a key has concurrent values and its store uses {@link Reconciler#siblings()}, which never merges. Choose
 * from {@link ReadResult#siblings()}, then put the result with the context of that read.
 */
public final class ConflictException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final transient List<?> siblings;

    /**
     * Creates the exception.
     *
     * @param message the text, which names the key
     */
    public ConflictException(String message, List<?> siblings) {
        super(message, Outcome.NOT_APPLIED, null);
        this.siblings = List.copyOf(siblings);
    }

    /**
     * Returns the concurrent values.
     *
     * @return at least two
     */
    public List<?> siblings() {
        return siblings;
    }
}
