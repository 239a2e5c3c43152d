/** The transport on gRPC, the public gRPC services and {@link io.dynamo.client.DynamoClient}. */
@SuppressWarnings("requires-automatic") // gRPC and protobuf declare their module names, but have no descriptors.
module io.dynamo.transport.grpc {
    requires transitive io.dynamo.api;
    requires io.dynamo.core;
    requires com.google.common;
    requires com.google.protobuf;
    requires io.grpc;
    requires io.grpc.internal;
    requires io.grpc.netty.shaded;
    requires io.grpc.protobuf;
    requires io.grpc.services;
    requires io.grpc.stub;
    requires io.grpc.util;
    requires java.logging;
    requires java.naming;
    requires org.slf4j;

    exports io.dynamo.client;

    provides io.dynamo.spi.TransportProvider with
            io.dynamo.transport.grpc.GrpcTransportProvider;
}
