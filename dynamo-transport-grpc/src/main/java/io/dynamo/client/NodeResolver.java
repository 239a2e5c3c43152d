package io.dynamo.client;

import io.dynamo.spi.Address;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.internal.GrpcUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a node's host name each time its channel reconnects; gRPC's own resolver keeps a result for 30 s. The JVM
 * and the name server have caches too, so the IP address that other nodes have reported is added as a fallback (ADR
 * 0019). TLS verifies the host name, whichever address is used.
 *
 * <p>Thread: the channel's synchronization context, except for the lookup, which may block.
 */
final class NodeResolver extends NameResolver {

    private final Address node;
    private final Map<Address, InetAddress> reportedIps;
    private final Args args;
    private @Nullable Listener2 listener;
    private boolean isResolving;

    private NodeResolver(Address node, Map<Address, InetAddress> reportedIps, Args args) {
        this.node = node;
        this.reportedIps = reportedIps;
        this.args = args;
    }

    /** Returns the factory for the channel to one node. The map is read again at each lookup. */
    static NameResolver.Factory factory(Address node, Map<Address, InetAddress> reportedIps) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new NodeResolver(node, reportedIps, args);
            }

            @Override
            public String getDefaultScheme() {
                return "dns";
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return GrpcUtil.authorityFromHostAndPort(node.host(), node.port());
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (!isResolving) {
            isResolving = true;
            Objects.requireNonNull(args.getOffloadExecutor()).execute(() -> {
                ResolutionResult result = ResolutionResult.newBuilder()
                        .setAddressesOrError(lookUp())
                        .build();
                args.getSynchronizationContext().execute(() -> publish(result));
            });
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        if (node.port() == 0) {
            return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("the member's address is not known yet"));
        }
        Stream<InetAddress> resolved = Stream.empty();
        try {
            resolved = Stream.of(InetAddress.getAllByName(node.host()));
        } catch (UnknownHostException e) {
            if (!reportedIps.containsKey(node)) {
                return StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("cannot resolve the host name")
                        .withCause(e));
            }
        }
        return StatusOr.fromValue(Stream.concat(resolved, Stream.ofNullable(reportedIps.get(node)))
                .distinct()
                .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, node.port())))
                .toList());
    }

    private void publish(ResolutionResult result) {
        isResolving = false;
        if (listener != null) {
            var unused = listener.onResult2(result);
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
