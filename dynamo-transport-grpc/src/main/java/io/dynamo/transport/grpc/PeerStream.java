package io.dynamo.transport.grpc;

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
 * Wraps one connection to a peer and the single gRPC call on it.
 *
 * <p>Thread: the peer's event loop. gRPC's callbacks also run there, except when a host name could not be resolved.
 */
final class PeerStream extends ClientCall.Listener<Accepted> {

    /** The delay that tells GOAWAY from a broken connection, whose call has ended by then. */
    private static final long GOAWAY_MILLIS = 1_000;

    private final Destination peer;
    private final EventLoop loop;
    private final Dialer dialer;
    private final ManagedChannel channel;
    private final ClientCall<FrameBatch, Accepted> call;
    private boolean isAccepted;
    private String node = "";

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
        call.start(this, dialer.introduction());
        // Once to connect, and once to answer. Keepalive does not cover this time: its pings begin with the first bytes
        // of the peer, and a peer that dies earlier would be waited for without limit.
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

    /** Returns whether frames can be sent. Before the peer has shown that it is a member, it gets none. */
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
        onLoop(() -> {
            node = FrameStreamService.nodeId(headers);
            isAccepted = true;
            peer.accepted(this);
            peer.ready(this);
        });
        long ageMillis = dialer.settings().tls().enabled()
                ? dialer.settings().tls().maxAge().toMillis()
                : 0;
        if (ageMillis > 0) {
            retireAfter(ageMillis);
            // A peer with a lower tls.max-age sends GOAWAY, and cuts the connection a minute later.
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> onLoop(() -> retireAfter(GOAWAY_MILLIS)));
        }
    }

    private void retireAfter(long millis) {
        var unused = loop.schedule(() -> peer.retire(this), millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onReady() {
        onLoop(() -> peer.ready(this));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        channel.shutdownNow();
        onLoop(() -> peer.broken(this, status));
    }

    private void onLoop(Runnable task) {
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
