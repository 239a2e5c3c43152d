package io.dynamo.transport.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Changes how many calls a client may have open on a connection, using HTTP/2 settings. Thread: any. */
final class CallLimits {

    /**
     * More than the calls of one connection that may run and wait. Further ones would queue up at the client, oldest
     * first, and arrive too late.
     */
    static final int CALLS_PER_CONNECTION_MAX = 2_048;

    private final Map<Object, Channel> connections = new ConcurrentHashMap<>();

    /** Keeps an accepted connection until it closes. */
    void add(Channel connection) {
        Object caller = connection.remoteAddress();
        if (caller != null) {
            connections.put(caller, connection);
            var unused = connection.closeFuture().addListener(closed -> connections.remove(caller, connection));
        }
    }

    /** Blocks or unblocks new calls on the connection from an address. Open calls continue. */
    void setPaused(Object caller, boolean isPaused) {
        Channel connection = connections.get(caller);
        if (connection != null) {
            connection.eventLoop().execute(() -> announce(connection, isPaused ? 0 : CALLS_PER_CONNECTION_MAX));
        }
    }

    private static void announce(Channel connection, int calls) {
        ChannelHandlerContext context = connection.pipeline().context(Http2ConnectionHandler.class);
        if (context != null) {
            var unused = ((Http2ConnectionHandler) context.handler())
                    .encoder()
                    .writeSettings(context, new Http2Settings().maxConcurrentStreams(calls), context.newPromise());
            connection.flush();
        }
    }
}
