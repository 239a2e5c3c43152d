package io.dynamo.transport.grpc;

import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport.Receiver;
import io.dynamo.spi.TransportProvider.Identity;
import io.dynamo.transport.frames.FrameBatch;
import io.dynamo.transport.grpc.proto.Accepted;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Objects;
import org.slf4j.event.Level;

/**
 * Accepts streams from nodes of the same cluster and passes their {@linkplain Frame frames} to the receiver, on the
 * event loop that read them. While the receiver is busy nothing more is read, so a slow receiver slows down its senders
 * instead of filling memory.
 *
 * <p>A stream belongs to one member: the node id in its headers, which the caller's certificate must name. The receiver
 * drops frames that name another sender, so no client and no other member can impersonate that member.
 */
final class FrameStreamServer implements ServerCallHandler<FrameBatch, Accepted> {

    private final Identity identity;
    private final boolean verifyCertificates;
    private final Receiver receiver;
    private final LogOnce log;
    private final CallLimits limits;
    private volatile boolean closed;

    FrameStreamServer(
            Identity identity, boolean verifyCertificates, Receiver receiver, LogOnce log, CallLimits limits) {
        this.identity = identity;
        this.verifyCertificates = verifyCertificates;
        this.receiver = receiver;
        this.log = log;
        this.limits = limits;
    }

    @Override
    public ServerCall.Listener<FrameBatch> startCall(ServerCall<FrameBatch, Accepted> call, Metadata headers) {
        String refusal = FrameStreamService.refusal(headers, identity, call.getAttributes(), verifyCertificates);
        if (refusal != null) {
            refuse(call, FrameStreamService.nodeId(headers), refusal);
            return new ServerCall.Listener<>() {};
        }
        limits.widenWindow(Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        call.sendHeaders(FrameStreamService.identityHeaders(identity, FrameStreamService.PROTOCOL));
        // No limit on the number of messages: the flow-control window limits the sender by bytes.
        call.request(Integer.MAX_VALUE);
        return new Incoming(call, FrameStreamService.nodeId(headers));
    }

    void close() {
        closed = true;
    }

    private void refuse(ServerCall<FrameBatch, Accepted> call, String node, String refusal) {
        String text = "node " + identity.node() + " refuses node " + FrameStreamService.sanitize(node) + ": " + refusal;
        String host = hostOf(call);
        log.log(Level.WARN, host, text + " (" + host + ")");
        call.close(Status.FAILED_PRECONDITION.withDescription(text), new Metadata());
    }

    /** Returns the caller's host, by which logging is rate-limited: a caller could freely vary its node id and port. */
    private static String hostOf(ServerCall<?, ?> call) {
        String remote = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        int port = remote.lastIndexOf(':');
        return port < 0 ? remote : remote.substring(0, port).replace("/", "");
    }

    private final class Incoming extends ServerCall.Listener<FrameBatch> {
        private final ServerCall<FrameBatch, Accepted> call;
        private final String node;
        private final Receiver nodeReceiver;
        private boolean ended;

        Incoming(ServerCall<FrameBatch, Accepted> call, String node) {
            this.call = call;
            this.node = node;
            this.nodeReceiver = receiver.from(node);
        }

        @Override
        public void onMessage(FrameBatch batch) {
            if (batch.problem() != null && !ended) {
                ended = true;
                log.log(
                        Level.WARN,
                        hostOf(call),
                        "node " + identity.node() + " closes the stream of node " + FrameStreamService.sanitize(node)
                                + ": " + batch.problem());
                call.close(Status.INVALID_ARGUMENT.withDescription(batch.problem()), new Metadata());
            }
            for (byte[] frame : batch.frames()) {
                if (closed || ended) {
                    return;
                }
                nodeReceiver.receive(Frame.of(frame));
            }
        }

        @Override
        public void onHalfClose() {
            if (!ended) {
                ended = true;
                call.close(Status.OK, new Metadata());
            }
        }
    }
}
