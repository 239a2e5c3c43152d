package io.dynamo.transport.grpc;

import io.dynamo.api.LimitExceededException;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.spi.ClientService;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request that is far too large without reading it, with the error that any value above {@code limits.value}
 * gets. gRPC alone would buffer it up to the message size of members, and refuse a larger one without an outcome.
 *
 * <p>Only a stream tracer sees a message before it is complete, and only an interceptor can answer. So this class is
 * both, and must be the outermost interceptor. Thread: the event loop of the call.
 */
final class OversizedRequests extends ServerStreamTracer.Factory implements ServerInterceptor {

    /** The room in a put for everything but the value: the context, and as much again for the key and options. */
    private static final int EXTRA_BYTES = 2 * io.dynamo.api.Context.MAX_BYTES;

    private static final Context.Key<Meter> METER = Context.key("size of the request");
    private static final ServerStreamTracer NONE = new ServerStreamTracer() {};

    private final Supplier<ClientService> node;

    /** {@code node} throws an {@link IllegalStateException} until the node is open. */
    OversizedRequests(Supplier<ClientService> node) {
        this.node = node;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return method.startsWith(KeyValueGrpc.SERVICE_NAME + "/")
                ? new Meter(method.equals(KeyValueGrpc.getPutMethod().getFullMethodName()))
                : NONE;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Meter meter = METER.get();
        if (meter == null) {
            return next.startCall(call, headers);
        }
        meter.call = call;
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                meter.call = null; // from here on, the service answers
                if (!meter.isRefused) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!meter.isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private final class Meter extends ServerStreamTracer {
        private final boolean isPut;
        private @Nullable ServerCall<?, ?> call; // null unless the request is being read
        private long receivedBytes;
        private boolean isRefused;

        Meter(boolean isPut) {
            this.isPut = isPut;
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValue(METER, this);
        }

        @Override
        public void inboundWireSize(long bytes) {
            receivedBytes += bytes;
            if (isPut && receivedBytes > EXTRA_BYTES) {
                checkValue(receivedBytes - EXTRA_BYTES);
            }
        }

        /** gRPC reports a message above its own limit here, before it sends a status of its own. */
        @Override
        public void streamClosed(Status status) {
            if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                checkValue(Long.MAX_VALUE);
            }
        }

        /** Refuses the request if the value has at least this size, and that exceeds the limit. */
        private void checkValue(long valueBytes) {
            try {
                int max = node.get().valueBytesMax();
                if (valueBytes > max) {
                    refuse(new LimitExceededException("the request is too large to be read; limits.value is " + max
                            + " bytes, and a key must not exceed limits.key"));
                }
            } catch (IllegalStateException starting) {
                refuse(starting);
            }
        }

        private void refuse(RuntimeException reason) {
            ServerCall<?, ?> open = call;
            if (open != null) {
                call = null;
                isRefused = true;
                StatusRuntimeException refusal = ErrorMapper.ofRead(reason);
                open.close(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers()));
            }
        }
    }
}
