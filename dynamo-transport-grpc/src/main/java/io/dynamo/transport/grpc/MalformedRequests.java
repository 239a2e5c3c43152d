package io.dynamo.transport.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Answers requests that are not valid protobuf with INVALID_ARGUMENT. gRPC alone would log each of them as SEVERE, with
 * its stack trace, so that strangers could fill the disk.
 */
final class MalformedRequests implements ServerInterceptor {

    private MalformedRequests() {}

    /** Returns the service with this check. */
    static ServerServiceDefinition refusedBy(ServerServiceDefinition service) {
        // Requests reach the interceptor as bytes, so that it can catch parse errors.
        return ServerInterceptors.intercept(
                ServerInterceptors.useInputStreamMessages(service), new MalformedRequests());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q message) {
                if (isRefused) {
                    return;
                }
                try {
                    super.onMessage(message);
                } catch (StatusRuntimeException e) {
                    isRefused = true;
                    call.close(
                            Status.INVALID_ARGUMENT.withDescription("the request is not a valid protobuf message"),
                            new Metadata());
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
