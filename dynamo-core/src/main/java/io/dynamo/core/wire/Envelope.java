package io.dynamo.core.wire;

import io.dynamo.core.ring.Placement;
import io.dynamo.core.versioning.Incarnation;

/**
 * A message with its header: the sender, the request id, and the data that detects stale messages.
 *
 * <p>The receiver uses {@code heard} to bound the age of the message: the message was created after that heartbeat, and
 * the receiver knows when it sent the heartbeat. The bound holds regardless of clock skew, delays and pauses.
 *
 * @param incarnationId the {@link Incarnation} of the receiver that the message is meant for; 0 until the sender has
 *     learned it from a heartbeat
 * @param placement the digest of the sender's {@link Placement}
 * @param heard the number of the receiver's latest heartbeat that had reached the sender; 0 if none
 * @param request the id of a request, unique for its sender, and repeated in the response; 0 if no response is expected
 * @param timeoutMicros how long the sender of a request waits, counted from sending; 0 for other messages
 */
public record Envelope(
        String from,
        long incarnationId,
        long placement,
        long heard,
        long request,
        long timeoutMicros,
        Message message) {

    /** Wraps a membership message for a receiver that has not accepted a heartbeat yet, so all numbers are 0. */
    public Envelope(String from, Message.Notice notice) {
        this(from, 0, 0, 0, 0, 0, notice);
    }
}
