package io.dynamo.transport.dns;

import com.google.common.net.HostAndPort;
import io.dynamo.spi.Address;
import io.grpc.ChannelCredentials;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a node's host name each time its channel reconnects; gRPC's own resolver keeps a result for 30 s, and
 * refuses a name with an underscore. The JVM and the name server have caches too, so the IP address at which other
 * nodes reach the node is added as a fallback.
 * While lookups fail or hang, the last result stays in use. TLS verifies the host name, whichever address is used.
 *
 * <p>Thread: the channel's synchronization context, except for the lookup, which may block.
 */
public final class NodeResolver extends NameResolver {

    private final Host host;
    private final Args args;
    private @Nullable Listener2 listener; // null before start and after shutdown
    private boolean isResolving;

    private NodeResolver(Host host, Args args) {
        this.host = host;
        this.args = args;
    }

    /** Returns an address as HTTP/2 names a server: {@code HOST:PORT}, with an IPv6 address in brackets. */
    public static String authority(Address node) {
        return HostAndPort.fromParts(node.host(), node.port()).toString();
    }

    /** Creates the resolvers for one node, which share one thread and the last successful lookup. Thread-safe. */
    public static final class Host extends NameResolver.Factory {
        private final Address node;
        private final Map<Address, InetAddress> reportedIps;
        private final Executor lookups;
        private volatile List<InetAddress> resolved = List.of(); // empty until a lookup has succeeded

        /** {@code reportedIps} is a live map, which is read again at each lookup. */
        public Host(Address node, Map<Address, InetAddress> reportedIps, Executor lookups) {
            this.node = node;
            this.reportedIps = reportedIps;
            this.lookups = lookups;
        }

        /** Starts building a channel to the node. */
        @SuppressWarnings("deprecation") // Its replacement is a registry that all channels of the JVM share.
        public NettyChannelBuilder newChannel(ChannelCredentials credentials) {
            return NettyChannelBuilder.forTarget(authority(node), credentials).nameResolverFactory(this);
        }

        @Override
        public NameResolver newNameResolver(URI target, Args args) {
            return new NodeResolver(this, args);
        }

        @Override
        public String getDefaultScheme() {
            return "dns";
        }

        private StatusOr<List<EquivalentAddressGroup>> lookUp() {
            if (node.port() == 0) {
                return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("the member's address is not known yet"));
            }
            try {
                resolved = List.of(InetAddress.getAllByName(node.host()));
            } catch (UnknownHostException e) {
                if (resolved.isEmpty() && !reportedIps.containsKey(node)) {
                    // The status has no cause, because gRPC would log its stack trace.
                    return StatusOr.fromStatus(
                            Status.UNAVAILABLE.withDescription("cannot resolve the host name: " + e.getMessage()));
                }
            }
            return knownAddresses();
        }

        private StatusOr<List<EquivalentAddressGroup>> knownAddresses() {
            return StatusOr.fromValue(Stream.concat(resolved.stream(), Stream.ofNullable(reportedIps.get(node)))
                    .distinct()
                    .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, node.port())))
                    .toList());
        }
    }

    @Override
    public String getServiceAuthority() {
        return authority(host.node);
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        if (!host.resolved.isEmpty()) {
            // Publish the previous result first, because the new lookup may hang.
            args.getSynchronizationContext().execute(() -> publish(host.knownAddresses()));
        }
        refresh();
    }

    @Override
    public void refresh() {
        if (isResolving) {
            return;
        }
        isResolving = true;
        try {
            host.lookups.execute(() -> {
                StatusOr<List<EquivalentAddressGroup>> addresses = host.lookUp();
                args.getSynchronizationContext().execute(() -> {
                    isResolving = false;
                    publish(addresses);
                });
            });
        } catch (OutOfMemoryError noThread) {
            // An error would disable the channel for good. If it has no address yet, its owner replaces it.
            isResolving = false;
        }
    }

    private void publish(StatusOr<List<EquivalentAddressGroup>> addresses) {
        if (listener != null) {
            var unused = listener.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(addresses).build());
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
