package io.dynamo.transport.dns;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.internal.DnsNameResolverProvider;
import io.grpc.internal.PickFirstLoadBalancerProvider;

/**
 * Registers the parts of gRPC that a channel needs to connect. gRPC finds them by files in {@code META-INF/services}.
 * Several of its jars contain a file of the same name, and in a fat jar only one of these files is left.
 */
public final class GrpcProviders {

    private static final String LOAD_BALANCER = "pick_first";
    private static final String NAME_RESOLVER = "dns";

    private GrpcProviders() {}

    /** Registers the missing providers. Call it before the first channel is created. Idempotent. */
    public static synchronized void register() {
        if (LoadBalancerRegistry.getDefaultRegistry().getProvider(LOAD_BALANCER) == null) {
            LoadBalancerRegistry.getDefaultRegistry().register(new PickFirstLoadBalancerProvider());
        }
        if (NameResolverRegistry.getDefaultRegistry().getProviderForScheme(NAME_RESOLVER) == null) {
            NameResolverRegistry.getDefaultRegistry().register(new DnsNameResolverProvider());
        }
    }
}
