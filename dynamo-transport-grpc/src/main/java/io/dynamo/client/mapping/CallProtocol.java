package io.dynamo.client.mapping;

import io.dynamo.client.proto.BulkRequest;
import io.dynamo.client.proto.BulkResponse;
import io.dynamo.client.proto.CallsGrpc;
import io.dynamo.transport.frames.FrameBatch;
import io.dynamo.transport.frames.FrameBatchMarshaller;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/** What both ends of a client's stream, {@code dynamo.internal.v1.Calls}, agree on. */
public final class CallProtocol {

    /** The stream. gRPC limits the size of its messages, so their frames need no limit of their own. */
    public static final MethodDescriptor<FrameBatch, FrameBatch> MULTIPLEX = CallsGrpc.getMultiplexMethod().toBuilder(
                    new FrameBatchMarshaller(Integer.MAX_VALUE), new FrameBatchMarshaller(Integer.MAX_VALUE))
            .build();

    /** Names a batch of gets or puts. It exists only within the stream. */
    public static final MethodDescriptor<BulkRequest, BulkResponse> BULK = MULTIPLEX.toBuilder(
                    ProtoUtils.marshaller(BulkRequest.getDefaultInstance()),
                    ProtoUtils.marshaller(BulkResponse.getDefaultInstance()))
            .build();

    /** The most keys of a batch. */
    public static final int BULK_KEYS_MAX = 128;

    /** The bytes of the largest reply that the client takes. */
    public static final Metadata.Key<String> MAX_REPLY =
            Metadata.Key.of("dynamo-max-reply", Metadata.ASCII_STRING_MARSHALLER);

    private CallProtocol() {}
}
