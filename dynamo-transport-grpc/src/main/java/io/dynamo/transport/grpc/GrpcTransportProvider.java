package io.dynamo.transport.grpc;

import io.dynamo.internal.Dependency;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;

/** Creates gRPC transports. Chosen by {@code transport.type = grpc}, configured under {@code transport.grpc}. */
public final class GrpcTransportProvider implements TransportProvider {

    /** Creates the provider; called by {@link java.util.ServiceLoader}. */
    public GrpcTransportProvider() {}

    @Override
    public String name() {
        return "grpc";
    }

    @Override
    public Transport create(PluginConfig config, Identity identity) {
        Dependency.GRPC.check(GrpcTransportProvider.class);
        return new GrpcTransport(GrpcSettings.read(config), identity);
    }
}
