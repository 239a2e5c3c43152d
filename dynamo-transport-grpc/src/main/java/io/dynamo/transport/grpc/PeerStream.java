package io.dynamo.transport.grpc;

import io.dynamo.spi.Frame;
import io.dynamo.transport.frames.FrameBatch;
import io.dynamo.transport.grpc.proto.Accepted;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Wraps one connection to a peer node, and the single gRPC call on it, which streams {@linkplain Frame frames}. Both
 * sides first identify themselves in headers. The stream is <em>accepted</em> once the peer's headers are verified.
 *
 * <p>Thread: the event loop of the {@link Destination}. gRPC's callbacks also run there, unless a DNS lookup failed.
 */
final class PeerStream extends ClientCall.Listener<Accepted> {

    /**
     * How long to wait before replacing a stream whose connection is no longer ready. After a GOAWAY (HTTP/2's notice
     * of a graceful close) the stream is then replaced. A broken connection ends the call sooner, as a failure.
     */
    private static final long GOAWAY_MILLIS = 1_000;

    private final Destination peer;
    private final EventLoop loop;
    private final Dialer dialer;
    private final ManagedChannel channel;
    private final ClientCall<FrameBatch, Accepted> call;
    private boolean isAccepted;
    private String node = ""; // empty until the stream is accepted

    PeerStream(
            Destination peer,
            ManagedChannel channel,
            EventLoop loop,
            Dialer dialer,
            FrameStreamService frameStreamService) {
        this.peer = peer;
        this.loop = loop;
        this.dialer = dialer;
        this.channel = channel;
        this.call = channel.newCall(frameStreamService.frames(), dialer.options());
    }

    void start() {
        call.start(this, dialer.identityHeaders());
        // Allow one connect timeout for connecting and another for the answer. Keepalive pings cannot replace this
        // timer: they begin only with the peer's first bytes, so they miss a peer that dies before sending any.
        long limitMillis = 2 * dialer.settings().connectTimeout().toMillis();
        var unused = loop.schedule(
                () -> {
                    if (!isAccepted) {
                        call.cancel("no answer within " + limitMillis + " ms", null);
                    }
                },
                limitMillis,
                TimeUnit.MILLISECONDS);
    }

    boolean isAccepted() {
        return isAccepted;
    }

    /** Returns whether frames can be sent. The peer receives none until its headers have been verified. */
    boolean isReady() {
        return isAccepted && call.isReady();
    }

    /** Returns the id of the node that has accepted the stream. With TLS, its certificate names it. */
    String node() {
        return node;
    }

    /** Returns the socket address of the node that has accepted the stream. */
    @Nullable
    InetSocketAddress remote() {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote
                : null;
    }

    void send(FrameBatch batch) {
        call.sendMessage(batch);
    }

    /** Ends the call after everything passed to it has been sent. */
    void finish() {
        call.halfClose();
    }

    void abort() {
        channel.shutdownNow();
    }

    @Override
    public void onHeaders(Metadata headers) {
        String refusal = dialer.refusal(headers, call.getAttributes());
        if (refusal != null) {
            call.cancel("it is not a node of this cluster: " + refusal, null);
            return;
        }
        runOnLoop(() -> {
            node = FrameStreamService.nodeId(headers);
            isAccepted = true;
            peer.onAccepted(this);
            peer.onReady(this);
        });
        // With TLS, streams are replaced regularly so that they use renewed certificates. An age of 0 means never.
        long ageMillis = dialer.settings().tls().enabled()
                ? dialer.settings().tls().maxAge().toMillis()
                : 0;
        if (ageMillis > 0) {
            retireAfter(ageMillis);
            // A peer with a lower tls.max-age sends GOAWAY, and closes the connection a minute later.
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> runOnLoop(() -> retireAfter(GOAWAY_MILLIS)));
        }
    }

    private void retireAfter(long millis) {
        var unused = loop.schedule(() -> peer.retire(this), millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onReady() {
        runOnLoop(() -> peer.onReady(this));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        channel.shutdownNow();
        runOnLoop(() -> peer.onBroken(this, status));
    }

    private void runOnLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            channel.shutdownNow(); // closed meanwhile
        }
    }
}
