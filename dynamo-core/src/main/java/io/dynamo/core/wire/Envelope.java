package io.dynamo.core.wire;

/**
 * A message with its header: the sender, the request id, and the data that detects stale frames.
 *
 * <p>{@code heard} limits the age of the frame. The receiver knows when it sent that heartbeat, and the frame cannot be
 * older. This holds whatever clocks, networks and pauses do.
 *
 * @param incarnationId the incarnation of the receiver that the message is meant for; 0 before the handshake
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

    /** Wraps a notice of a sender that has no link to the receiver. */
    public Envelope(String from, Message.Notice notice) {
        this(from, 0, 0, 0, 0, 0, notice);
    }
}
