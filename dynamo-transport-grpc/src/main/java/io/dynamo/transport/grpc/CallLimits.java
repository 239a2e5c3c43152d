package io.dynamo.transport.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Changes how many calls or bytes a caller may have in flight on a connection, using HTTP/2 settings. Thread-safe. */
final class CallLimits {

    /**
     * Higher than the number of calls that the node's overload protection runs or queues for one connection. With a
     * lower limit, the excess calls would wait in the client's gRPC queue, and reach the node close to their deadlines.
     */
    static final int CALLS_PER_CONNECTION_MAX = 2_048;

    /** The flow-control window of a member. At least half of it is sent per round trip: 20 MB/s at 200 ms. */
    private static final int MEMBER_WINDOW_BYTES = 8 << 20;

    private final Map<Object, Channel> connections = new ConcurrentHashMap<>(); // by remote address

    /** Tracks an accepted connection until it closes. */
    void add(Channel connection) {
        Object caller = connection.remoteAddress();
        if (caller != null) {
            connections.put(caller, connection);
            var unused = connection.closeFuture().addListener(closed -> connections.remove(caller, connection));
        }
    }

    /** Blocks or unblocks new calls on the connection from an address. Open calls continue. */
    void setPaused(Object caller, boolean isPaused) {
        sendSettings(caller, new Http2Settings().maxConcurrentStreams(isPaused ? 0 : CALLS_PER_CONNECTION_MAX));
    }

    /**
     * Widens the flow-control window for a member, which may be far away. Clients keep the small window, because it
     * limits the memory of their unread calls.
     */
    void widenWindow(Object member) {
        sendSettings(member, new Http2Settings().initialWindowSize(MEMBER_WINDOW_BYTES));
    }

    private void sendSettings(Object caller, Http2Settings settings) {
        Channel connection = connections.get(caller);
        if (connection != null) {
            connection.eventLoop().execute(() -> write(connection, settings));
        }
    }

    private static void write(Channel connection, Http2Settings settings) {
        ChannelHandlerContext context = connection.pipeline().context(Http2ConnectionHandler.class);
        if (context != null && context.handler() instanceof Http2ConnectionHandler http) {
            var unused = http.encoder().writeSettings(context, settings, context.newPromise());
            if (settings.initialWindowSize() != null) {
                // The setting covers streams. The connection has a window of its own.
                var flow = http.decoder().flowController();
                var whole = http.connection().connectionStream();
                try {
                    flow.incrementWindowSize(whole, settings.initialWindowSize() - flow.initialWindowSize(whole));
                } catch (Http2Exception e) {
                    http.onError(context, /* outbound= */ true, e);
                }
            }
            connection.flush();
        }
    }
}
