package io.dynamo.core.wire;

import io.dynamo.api.RequestOptions.Ticket;
import java.util.Optional;

/**
 * Says how a write relates to its key's sequencer, the primary that orders updates (ADR 0078).
 *
 * @param ticket present if the write must take its turn at the receiver
 * @param isWithdrawn whether the receiver must refuse the write unless it has already applied it, because the key has
 *     another sequencer by now
 * @param unresponsive the sequencer that has not answered this write, so that its next coordinator does not wait for
 *     that node again; normally empty
 */
public record Sequencing(Optional<Ticket> ticket, boolean isWithdrawn, String unresponsive) {

    /** A write that takes no turn. */
    public static final Sequencing NONE = after("");

    public static final Sequencing WITHDRAWN = new Sequencing(Optional.empty(), /* isWithdrawn= */ true, "");

    public static Sequencing inTurn(Ticket ticket) {
        return new Sequencing(Optional.of(ticket), /* isWithdrawn= */ false, "");
    }

    public static Sequencing after(String unresponsive) {
        return new Sequencing(Optional.empty(), /* isWithdrawn= */ false, unresponsive);
    }
}
