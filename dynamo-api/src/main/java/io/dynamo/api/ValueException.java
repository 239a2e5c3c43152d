package io.dynamo.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the application's codec or reconciler fails on a value that was read. The stored versions stay unchanged.
 *
 * <p>Neither the message nor the cause quotes a stored value, so both are safe to log. The cause is a copy of the
 * application's exception with its class name and stack trace, but without its message.
 *
 * <p>To recover, repair the value from {@link #values()}, and put it with {@link #context()}; or delete the key with
 * that context.
 *
 * <p>{@code Records} also throws this exception if a stored record does not match its class, or a constructor rejects
 * it. In that case, {@link #values()} has one element, the merged fields as JSON in UTF-8, and {@link #context()} is
 * {@link Context#none()}, because the methods of {@code Records} take no context.
 */
public final class ValueException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable Context context; // null after deserialization
    private final byte[] token;
    private final List<byte[]> values;

    /**
     * Creates the exception.
     *
     * @param message the store, the key, what failed, and how to recover
     * @param cause the exception of the application's code
     * @param values the encoded values that were read
     */
    public ValueException(String message, Throwable cause, Context context, List<byte[]> values) {
        super(message, Outcome.NOT_APPLIED, cause);
        this.context = context;
        this.token = context.toBytes();
        this.values = List.copyOf(values);
    }

    /** {@return the context of the read that failed} A put or delete with this context replaces the values. */
    public Context context() {
        return context == null ? Context.ofBytes(token) : context;
    }

    /**
     * Returns the values as they are stored.
     *
     * @return the bytes of each sibling, at least one; or the JSON of a record that its class cannot read
     */
    public List<byte[]> values() {
        return values.stream().map(byte[]::clone).toList();
    }
}
