package io.dynamo.tests.contract;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import io.dynamo.transport.grpc.GrpcTransportProvider;

/** The transport {@code lossy}: gRPC between nodes, which silently loses the frames that it would otherwise refuse. */
public final class LossyTransportProvider implements TransportProvider {
    @Override
    public String name() {
        return "lossy";
    }

    @Override
    public Transport create(PluginConfig config, Identity identity) {
        Transport grpc = new GrpcTransportProvider().create(config, identity);
        return new Transport() {
            @Override
            public Address start(Receiver receiver) {
                return grpc.start(receiver);
            }

            @Override
            public boolean send(Address to, Frame frame) {
                var unused = grpc.send(to, frame);
                return true;
            }

            @Override
            public void close() {
                grpc.close();
            }
        };
    }
}
