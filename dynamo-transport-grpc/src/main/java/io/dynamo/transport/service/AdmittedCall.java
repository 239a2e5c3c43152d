package io.dynamo.transport.service;

import com.google.protobuf.MessageLite;
import io.dynamo.api.OverloadedException;
import io.dynamo.client.proto.BatchRequest;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.internal.operation.Failures;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's call that passes through {@link Admission}, the node's overload control, which begins or refuses it. It
 * tracks the time that the call has left. Thread: created in the call's gRPC context, and then used by any thread.
 */
abstract class AdmittedCall implements Admission.Call {
    /** A waiting call is refused when only a quarter of its time limit is left. */
    private static final int RESERVE_DIVISOR = 4;

    static final Context.Key<Object> CONNECTION = Context.key("the caller's address");

    /** The longest time in the queue. It is short, because a node rejects a write whose id has become too old. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** The memory that gRPC holds for an open call, besides its request. */
    static final int CALL_BYTES = 2 << 10;

    private final Admission admission;
    private final Executor loop;
    private final Context context = Context.current();
    /** The call's place in a stream that carries many calls; null for a unary call. */
    private final CallsService.@Nullable Streamed<?> streamed;

    private final Object connection;

    private final long arrivedNanos = System.nanoTime();
    private final long bytes;
    private final boolean isWrite;
    /** The smaller of the call's deadline and its request's timeout; {@code Long.MAX_VALUE} if it has neither. */
    private final long limitNanos;

    /** The time that the work was given; {@code Long.MAX_VALUE} until the work has asked for it. */
    private long leftNanos = Long.MAX_VALUE;

    /** {@code timeoutMillis} is the timeout in the request's options, unsigned; 0 if it has none. */
    AdmittedCall(Admission admission, Executor loop, MessageLite request, int timeoutMillis, StreamObserver<?> answer) {
        this.streamed = answer instanceof CallsService.Streamed<?> call ? call : null;
        this.connection = streamed == null ? CONNECTION.get() : streamed.stream();
        this.admission = admission;
        this.loop = loop;
        this.bytes = CALL_BYTES + (long) request.getSerializedSize();
        this.isWrite = request instanceof PutRequest
                || request instanceof DeleteRequest
                || (request instanceof BatchRequest batch && batch.getKeysCount() == 0);
        this.limitNanos = Math.min(
                streamed == null ? remainingNanos(context.getDeadline()) : streamed.leftNanos,
                timeoutMillis == 0
                        ? Long.MAX_VALUE
                        : TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(timeoutMillis)));
    }

    private static long remainingNanos(@Nullable Deadline deadline) {
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    /** Wraps a service so that each call finds its caller's address under {@link #CONNECTION}. */
    static ServerServiceDefinition withConnectionContext(BindableService service) {
        return ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Object caller = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                return Contexts.interceptCall(Context.current().withValue(CONNECTION, caller), call, headers, next);
            }
        });
    }

    /** Does the work and answers the client; never throws. The stage fails if the work does. */
    abstract CompletionStage<?> serve();

    /** Sets and returns the time for the work: its timeout, or what queuing has left of the caller's limit if less. */
    final long leftNanos(long timeoutNanos) {
        leftNanos = Math.max(1, Math.min(timeoutNanos, limitNanos - (System.nanoTime() - arrivedNanos)));
        return leftNanos;
    }

    @Override
    public final Object connection() {
        return connection;
    }

    @Override
    public final boolean isWrite() {
        return isWrite;
    }

    @Override
    public final long bytes() {
        return bytes;
    }

    @Override
    public final long maxWaitNanos() {
        return Math.min(WAIT_NANOS_MAX, limitNanos - limitNanos / RESERVE_DIVISOR);
    }

    @Override
    public final boolean isCancelled() {
        return streamed == null ? context.isCancelled() : streamed.isCancelled();
    }

    @Override
    public final void begin() {
        if (isCancelled()) {
            admission.onCallEnded(this, /* wasSlow= */ false);
            return;
        }
        long startNanos = admission.nowNanos();
        context.run(() -> {
            // The call counts as running until the event loop handles its response. Otherwise an overloaded loop would
            // always find a free slot for the next call, while the backlog grows unnoticed in the socket buffers.
            var unused = serve().whenCompleteAsync((done, failure) -> end(startNanos, failure), loop);
        });
    }

    private void end(long startNanos, @Nullable Throwable failure) {
        admission.onCallEnded(
                this,
                admission.isSlow(admission.nowNanos() - startNanos, leftNanos)
                        || (failure != null && Failures.unwrap(failure) instanceof OverloadedException));
    }
}
