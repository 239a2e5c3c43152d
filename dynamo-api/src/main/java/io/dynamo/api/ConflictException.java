package io.dynamo.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a single value is requested for a key that has {@linkplain io.dynamo.api siblings}, and the store uses
 * {@link Reconciler#siblings()}. To resolve the conflict, choose or compute a value from {@link ReadResult#siblings()}
 * and put it with the context of that read.
 */
public final class ConflictException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable List<?> siblings;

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
     * @return the siblings, at least two; none in a deserialized exception, because values need not be serializable
     */
    public List<?> siblings() {
        return siblings == null ? List.of() : siblings;
    }
}
