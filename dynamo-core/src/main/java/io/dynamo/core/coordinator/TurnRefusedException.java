package io.dynamo.core.coordinator;

import io.dynamo.core.versioning.VersionSet;
import java.util.Optional;

/** Reports that the {@link Sequencer} has not applied the write of an update. It is an answer, so it has no stack trace. */
public final class TurnRefusedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Optional<VersionSet> current;

    TurnRefusedException(Optional<VersionSet> current) {
        super("another update of the key came first", null, false, false);
        this.current = current;
    }

    /** Returns the key's versions if the caller now has the turn; empty if it must send the same write again. */
    public Optional<VersionSet> current() {
        return current;
    }
}
