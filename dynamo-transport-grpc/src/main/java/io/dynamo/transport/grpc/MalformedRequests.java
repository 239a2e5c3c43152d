package io.dynamo.transport.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import io.dynamo.internal.admin.ProtoFrame;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Answers requests that are not valid protobuf with INVALID_ARGUMENT. gRPC alone would log each of them as SEVERE, with
 * its stack trace, so that untrusted callers could fill the disk. It also refuses requests that would exhaust the heap
 * when they are parsed, which happens before permissions are checked.
 */
final class MalformedRequests implements ServerInterceptor {

    private MalformedRequests() {}

    static ServerServiceDefinition wrap(ServerServiceDefinition service) {
        // Requests reach the interceptor as bytes, so that it can catch parse errors.
        return ServerInterceptors.intercept(
                ServerInterceptors.useInputStreamMessages(service), new MalformedRequests());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var schema = (ProtoMethodDescriptorSupplier) call.getMethodDescriptor().getSchemaDescriptor();
        Descriptor type = Objects.requireNonNull(schema).getMethodDescriptor().getInputType();
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q message) {
                if (isRefused) {
                    return;
                }
                try {
                    ProtoFrame.checkFieldCount((InputStream) message, type);
                    super.onMessage(message);
                } catch (StatusRuntimeException | IOException e) {
                    isRefused = true;
                    String why =
                            e instanceof IOException ? e.getMessage() : "the request is not a valid protobuf message";
                    call.close(Status.INVALID_ARGUMENT.withDescription(why), new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }
}
