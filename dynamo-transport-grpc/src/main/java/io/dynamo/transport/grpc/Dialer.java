package io.dynamo.transport.grpc;

import io.dynamo.spi.Address;
import io.dynamo.spi.TransportProvider.Identity;
import io.dynamo.transport.dns.GrpcProviders;
import io.dynamo.transport.dns.NodeResolver;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens the connections from this node to its peers, all with the same settings. */
final class Dialer {

    /**
     * The flow-control window of each stream: how many bytes may be sent before the receiver has read them. It is
     * fixed, because gRPC's automatic sizing costs a ping per read. {@link CallLimits} widens it for cluster members.
     */
    static final int WINDOW_BYTES = 1 << 20;

    /** The most bytes that gRPC may buffer for a stream. Further frames wait in the queue of {@link Destination}. */
    private static final int UNWRITTEN_BYTES_MAX = 256 << 10;

    private final GrpcSettings settings;
    private final Identity identity;
    private final int protocol;
    private final EventLoops loops;
    private final Credentials credentials;

    Dialer(GrpcSettings settings, Identity identity, int protocol, EventLoops loops, Credentials credentials) {
        this.settings = settings;
        this.identity = identity;
        this.protocol = protocol;
        this.loops = loops;
        this.credentials = credentials;
        GrpcProviders.register();
    }

    /**
     * Creates a channel with a single connection. When that breaks, the channel is discarded.
     *
     * @param resolved where to connect; if null, the host name is looked up. TLS verifies the host name in both cases.
     */
    ManagedChannel dial(Address to, @Nullable InetSocketAddress resolved, EventLoop loop, Executor lookups) {
        NettyChannelBuilder builder = newChannelBuilder(to, resolved, lookups)
                .eventLoopGroup(loop)
                .channelFactory(loops::newMemberConnection, InetSocketAddress.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        settings.connectTimeout().toMillis())
                .flowControlWindow(WINDOW_BYTES)
                .keepAliveTime(settings.keepalive().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(settings.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .maxInboundMetadataSize(GrpcTransport.METADATA_BYTES_MAX);
        return builder.directExecutor()
                .offloadExecutor(lookups)
                // With retries, gRPC would keep every frame in memory until the call ends, and the stream stays open.
                .disableRetry()
                .disableServiceConfigLookUp()
                .maxTraceEvents(0)
                .proxyDetector(address -> null) // never use a proxy
                .build();
    }

    CallOptions options() {
        return CallOptions.DEFAULT.withOnReadyThreshold(UNWRITTEN_BYTES_MAX);
    }

    Metadata identityHeaders() {
        return FrameStreamService.identityHeaders(identity, protocol);
    }

    /** Returns why the node that answered must not get frames, or null if it is the member that it claims to be. */
    @Nullable
    String refusal(Metadata headers, Attributes connection) {
        return FrameStreamService.refusal(
                headers, identity, connection, settings.tls().enabled());
    }

    Identity identity() {
        return identity;
    }

    GrpcSettings settings() {
        return settings;
    }

    private NettyChannelBuilder newChannelBuilder(Address to, @Nullable InetSocketAddress resolved, Executor lookups) {
        String host = resolved == null ? to.host() : resolved.getAddress().getHostAddress();
        if (NetUtil.createByteArrayFromIpAddressString(host) == null) { // a name, not an IP address
            return new NodeResolver.Host(to, Map.of(), lookups).newChannel(credentials.client());
        }
        return NettyChannelBuilder.forAddress(new InetSocketAddress(host, to.port()), credentials.client())
                .overrideAuthority(NodeResolver.authority(to));
    }
}
