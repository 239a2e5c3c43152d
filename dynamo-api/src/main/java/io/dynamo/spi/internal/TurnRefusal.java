package io.dynamo.spi.internal;

import io.dynamo.spi.internal.ByteStore.Siblings;
import java.util.Optional;

/**
 * Fails a {@link ByteStore#write} with a {@linkplain io.dynamo.api.RequestOptions.Ticket ticket} that was not applied,
 * because another update of the key came first. It never reaches the application, and has no stack trace.
 */
public final class TurnRefusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Optional<Siblings> current;

    /**
     * Creates a refusal.
     *
     * @param current see {@link #current}
     */
    public TurnRefusal(Optional<Siblings> current) {
        super("another update of the key came first", null, false, false);
        this.current = current;
    }

    /** {@return the key's values if the caller now has the turn; empty if it must send the same write again} */
    public Optional<Siblings> current() {
        return current;
    }
}
