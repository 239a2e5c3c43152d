package io.dynamo.core.wire;

import io.dynamo.api.RequestOptions.Ticket;
import java.util.Optional;

/**
 * Says how a write relates to its key's sequencer, the primary that orders updates (ADR 0078).
 *
 * @param ticket present if the write must take its turn at the receiver
 * @param unresponsive the sequencer that has not answered this write, so that its next coordinator does not wait for
 *     that node again; normally empty
 */
public record Sequencing(Optional<Ticket> ticket, String unresponsive) {

    /** A write that takes no turn. */
    public static final Sequencing NONE = after("");

    public static Sequencing inTurn(Ticket ticket) {
        return new Sequencing(Optional.of(ticket), "");
    }

    public static Sequencing after(String unresponsive) {
        return new Sequencing(Optional.empty(), unresponsive);
    }
}
