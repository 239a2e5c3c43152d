package io.dynamo.api;

import java.util.List;

/**
 * Thrown when the application's codec or reconciler fails on a value that was read. The stored versions stay unchanged.
 *
 * <p>To recover, repair the value from {@link #values()}, and put it with {@link #context()}; or delete the key with
 * that context.
 */
public final class ValueException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final transient Context context;
    private final transient List<byte[]> values;

    /**
     * Creates the exception.
     *
     * @param message the store, the key, and whether the codec or the reconciler failed
     * @param cause the exception of the application's code
     * @param values the encoded values that were read
     */
    public ValueException(String message, Throwable cause, Context context, List<byte[]> values) {
        super(
                message + "; the stored bytes are unchanged: to replace the value, delete it first, or put with the"
                        + " context() of this exception",
                Outcome.NOT_APPLIED,
                cause);
        this.context = context;
        this.values = List.copyOf(values);
    }

    /** {@return the context of the read that failed} A put or delete with this context replaces the values. */
    public Context context() {
        return context;
    }

    /**
     * Returns the values as they are stored.
     *
     * @return the bytes of each sibling, at least one
     */
    public List<byte[]> values() {
        return values.stream().map(byte[]::clone).toList();
    }
}
