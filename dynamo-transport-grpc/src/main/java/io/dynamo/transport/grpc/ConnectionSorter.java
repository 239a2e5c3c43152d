package io.dynamo.transport.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells connections of cluster members from those of clients, so that each kind gets its own event loops. This must
 * happen before gRPC sees a connection, because it cannot change its event loop afterwards.
 *
 * <p>A member first sends a marker byte that cannot start a TLS or HTTP/2 connection. Each accepted connection is
 * registered on the listener's loop until its first byte arrives. It is then deregistered and passed to gRPC, which
 * registers it on its final loop. The marker only selects the event loop, and proves nothing about the caller.
 *
 * <p>Thread: the event loop of the listening socket, in whose pipeline this handler precedes gRPC's.
 */
final class ConnectionSorter extends ChannelInboundHandlerAdapter {

    private static final byte MEMBER_BYTE = (byte) 0xD7;
    private static final AttributeKey<Boolean> MEMBER = AttributeKey.valueOf(ConnectionSorter.class, "member");

    /** Returns a handler that marks an outgoing connection as that of a member. */
    static ChannelHandler newMemberMarker() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                var unused = context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {MEMBER_BYTE}));
                context.fireChannelActive();
                context.pipeline().remove(this);
            }
        };
    }

    /** Returns whether an accepted connection began with the mark of a member. */
    static boolean isMember(Channel connection) {
        return connection.hasAttr(MEMBER);
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object accepted) {
        Channel connection = (Channel) accepted; // a listening socket "reads" new connections
        connection.pipeline().addLast(new FirstByte(listener));
        var unused = listener.channel().eventLoop().register(connection);
    }

    /** Waits for the first byte, and then passes the connection to gRPC, with the bytes that were read so far. */
    private static final class FirstByte extends ByteToMessageDecoder {

        private final ChannelHandlerContext listener;
        private @Nullable Future<?> timeout;
        private boolean isSorted;

        FirstByte(ChannelHandlerContext listener) {
            this.listener = listener;
        }

        @Override
        public void channelRegistered(ChannelHandlerContext context) {
            if (!isSorted) { // The first registration: close the connection if no byte arrives in time.
                timeout = context.executor()
                        .schedule(
                                () -> {
                                    var unused = context.close();
                                },
                                GrpcEndpoint.HANDSHAKE_SECONDS_MAX,
                                TimeUnit.SECONDS);
                return;
            }
            // The second registration, on the final event loop. Passing the event on installs gRPC's handlers, and may
            // call this method again. Removing this decoder then passes its buffered bytes to those handlers.
            context.fireChannelRegistered();
            if (!context.isRemoved()) {
                context.pipeline().remove(this);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> decoded) {
            if (isSorted) {
                return;
            }
            isSorted = true;
            Channel connection = context.channel();
            if (bytes.getByte(bytes.readerIndex()) == MEMBER_BYTE) {
                bytes.skipBytes(1);
                connection.attr(MEMBER).set(true);
            }
            var unused = connection.deregister().addListener(done -> handOver(connection));
        }

        private void handOver(Channel connection) {
            if (listener.channel().isOpen() && connection.isOpen()) {
                listener.fireChannelRead(connection);
            } else {
                var unused = connection.close();
            }
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            Objects.requireNonNull(timeout).cancel(false);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var unused = context.close();
        }
    }
}
