package io.dynamo.transport.service;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dynamo.client.mapping.CallProtocol;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.BatchResponse;
import io.dynamo.client.proto.BatchesGrpc;
import io.dynamo.client.proto.Call;
import io.dynamo.client.proto.CallsGrpc;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.client.proto.Reply;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.internal.admin.ProtoFrame;
import io.dynamo.spi.Frame;
import io.dynamo.transport.frames.FrameBatch;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves one gRPC stream on which a {@code DynamoClient} sends many calls. Each message is a batch of frames (encoded
 * calls or replies), and a reply carries the id of its call. Like a unary call, each call passes the permission check
 * and then goes to the {@code KeyValue} or {@code Batches} service. The stream gives access to no other service.
 *
 * <p>The next message is read only if the client consumes its replies, and {@link FloodControl} has not paused the
 * stream because of overload. Thread: event loops.
 */
public final class CallsService extends ServerCall.Listener<FrameBatch> {

    /** Checks the permissions of a caller. */
    @FunctionalInterface
    public interface Guard {
        /**
         * Returns the request to serve.
         *
         * @throws SecurityException if the caller lacks a permission
         * @throws IllegalStateException if the node is not open yet
         */
        Message check(Attributes connection, String method, Message request);
    }

    private final ServerCall<FrameBatch, FrameBatch> stream;
    private final Attributes connection;
    private final KeyValueGrpc.AsyncService keyValue;
    private final BatchesGrpc.AsyncService batches;
    private final Guard guard;
    private final Executor loop;
    private final int replyBytesMax;
    private final long startNanos = System.nanoTime();
    private final Map<Long, Streamed<?>> running = new ConcurrentHashMap<>();
    private final Runnable flush = this::flush;

    // The smallest value so far of a call's arrival time (this clock) minus its send time (the client's clock). It
    // stands for a call without delay. A call with a larger value was delayed, and loses the excess from its timeout.
    private long offsetNanos = Long.MAX_VALUE;

    // Guarded by this, as is the stream.
    private FrameBatch replies = new FrameBatch();
    private boolean isFlushDue;
    private boolean isReading; // a message has been requested from gRPC, and not yet handled
    private boolean isPaused;
    private boolean isEnded;

    private CallsService(
            ServerCall<FrameBatch, FrameBatch> stream,
            Metadata headers,
            KeyValueGrpc.AsyncService keyValue,
            BatchesGrpc.AsyncService batches,
            Guard guard,
            Executor loop) {
        this.stream = stream;
        this.connection = stream.getAttributes();
        this.keyValue = keyValue;
        this.batches = batches;
        this.guard = guard;
        this.loop = loop;
        this.replyBytesMax = Objects.requireNonNullElse(
                Ints.tryParse(Objects.requireNonNullElse(headers.get(CallProtocol.MAX_REPLY), "")), Integer.MAX_VALUE);
    }

    /** Returns the service; {@code loop} sends the replies. */
    public static ServerServiceDefinition of(
            KeyValueGrpc.AsyncService keyValue, BatchesGrpc.AsyncService batches, Guard guard, Executor loop) {
        ServiceDescriptor service = ServiceDescriptor.newBuilder(CallsGrpc.SERVICE_NAME)
                .addMethod(CallProtocol.MULTIPLEX)
                .setSchemaDescriptor(CallsGrpc.getServiceDescriptor().getSchemaDescriptor())
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(
                        CallProtocol.MULTIPLEX,
                        (stream, headers) -> new CallsService(stream, headers, keyValue, batches, guard, loop).accept())
                .build();
    }

    private CallsService accept() {
        try {
            guard.check(connection, CallProtocol.MULTIPLEX.getFullMethodName(), Call.getDefaultInstance());
        } catch (SecurityException | IllegalStateException e) {
            end(ErrorMapper.ofRead(e));
            return this;
        }
        stream.sendHeaders(new Metadata());
        return this;
    }

    @Override
    public void onMessage(FrameBatch calls) {
        long nowNanos = System.nanoTime();
        try {
            if (calls.problem() != null) {
                throw new InvalidProtocolBufferException(calls.problem());
            }
            for (byte[] frame : calls.frames()) {
                onCall(parse(frame), nowNanos);
            }
        } catch (IOException e) {
            end(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
        }
        synchronized (this) {
            isReading = false;
        }
        requestNextMessage();
    }

    /**
     * Parses a call. The result normally points into the frame's bytes, and so keeps all of them in memory. If the
     * frame is larger than the call needs, the call is copied, because overload control counts only the call's size.
     */
    private static Call parse(byte[] frame) throws IOException {
        ProtoFrame.checkFieldCount(new ByteArrayInputStream(frame), Call.getDescriptor());
        Call call = ProtoFrame.parse(Call.parser(), frame);
        int usedBytes = call.getSerializedSize() - call.getUnknownFields().getSerializedSize();
        return usedBytes < frame.length ? Call.parseFrom(frame) : call;
    }

    private void onCall(Call call, long nowNanos) throws InvalidProtocolBufferException {
        if (!call.hasCancel() && running.containsKey(call.getId())) {
            // This ends the stream, because a reply could not say which of the two calls it refuses.
            throw new InvalidProtocolBufferException("call id " + call.getId() + " is already open on this stream");
        }
        switch (call.getRequestCase()) {
            case GET -> serve(call, nowNanos, KeyValueGrpc.getGetMethod(), call.getGet(), keyValue::get);
            case PUT -> serve(call, nowNanos, KeyValueGrpc.getPutMethod(), call.getPut(), keyValue::put);
            case DELETE -> serve(call, nowNanos, KeyValueGrpc.getDeleteMethod(), call.getDelete(), keyValue::delete);
            case LONG_POLL ->
                serve(call, nowNanos, KeyValueGrpc.getLongPollMethod(), call.getLongPoll(), keyValue::longPoll);
            case READ_BATCH -> serve(call, nowNanos, BatchesGrpc.getReadMethod(), call.getReadBatch(), batches::read);
            case WRITE_BATCH ->
                serve(call, nowNanos, BatchesGrpc.getWriteMethod(), call.getWriteBatch(), batches::write);
            case CANCEL -> cancel(call.getId());
            case REQUEST_NOT_SET -> queueReply(failureReply(call.getId(), Status.UNIMPLEMENTED.asRuntimeException()));
        }
    }

    private void cancel(Long id) {
        Streamed<?> call = running.remove(id);
        if (call != null && call.work != null) {
            call.work.cancel(false);
        }
    }

    @SuppressWarnings("unchecked") // the guard returns a message of the same class
    private <Q extends Message, A> void serve(
            Call call, long nowNanos, MethodDescriptor<Q, A> method, Q request, BiConsumer<Q, StreamObserver<A>> rpc) {
        long callOffsetNanos = nowNanos - startNanos - TimeUnit.MICROSECONDS.toNanos(call.getSentMicros());
        offsetNanos = Math.min(offsetNanos, callOffsetNanos);
        long leftNanos = TimeUnit.MICROSECONDS.toNanos(call.getTimeoutMicros()) - (callOffsetNanos - offsetNanos);
        Streamed<A> streamed = new Streamed<>(call.getId(), leftNanos);
        running.put(call.getId(), streamed);
        Q allowed;
        try {
            allowed = (Q) guard.check(connection, method.getFullMethodName(), request);
        } catch (SecurityException | IllegalStateException e) {
            streamed.onError(ErrorMapper.ofRead(e));
            return;
        }
        rpc.accept(allowed, streamed);
    }

    /** One call of the stream. */
    final class Streamed<A> implements StreamObserver<A> {
        private final Long id;

        /** The client's remaining timeout when the call was read. */
        final long leftNanos;

        /** The running long poll, which is cancelled together with the call; null for other calls. */
        @Nullable
        Future<?> work;

        private Streamed(long id, long leftNanos) {
            this.id = id;
            this.leftNanos = leftNanos;
        }

        CallsService stream() {
            return CallsService.this;
        }

        boolean isCancelled() {
            return !equals(running.get(id));
        }

        @Override
        public void onNext(A response) {
            Reply.Builder reply = Reply.newBuilder().setId(id);
            if (response instanceof GetResponse get) {
                reply.setGet(get);
            } else if (response instanceof BatchResponse batch) {
                reply.setBatch(batch);
            } else if (response instanceof LongPollResponse longPoll) {
                reply.setLongPoll(longPoll);
            } else {
                reply.setWrite((WriteResponse) response);
            }
            answer(reply.build());
        }

        @Override
        public void onError(Throwable thrown) {
            answer(failureReply(id, thrown));
        }

        @Override
        public void onCompleted() {}

        private void answer(Reply reply) {
            if (running.remove(id, this)) {
                queueReply(reply.getSerializedSize() <= replyBytesMax ? reply : tooLargeReply(reply));
            }
        }
    }

    private static Reply tooLargeReply(Reply reply) {
        return failureReply(
                reply.getId(),
                Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "an answer of " + reply.getSerializedSize() + " bytes exceeds client.max-response")
                        .asRuntimeException());
    }

    private static Reply failureReply(long id, Throwable thrown) {
        return Reply.newBuilder()
                .setId(id)
                .setFailure(ErrorMapper.toProto(thrown))
                .build();
    }

    private synchronized void queueReply(Reply reply) {
        Frame frame = ProtoFrame.of(reply);
        if (!replies.hasRoomFor(frame)) {
            sendReplies();
        }
        replies.add(frame);
        // Flush after the tasks already queued on the event loop, so that their replies join this batch.
        if (!isFlushDue) {
            isFlushDue = true;
            loop.execute(flush);
        }
    }

    private synchronized void flush() {
        isFlushDue = false;
        sendReplies();
    }

    private synchronized void sendReplies() {
        FrameBatch full = replies;
        replies = new FrameBatch();
        if (!isEnded) {
            stream.sendMessage(full);
        }
    }

    /** Pauses or resumes reading. Does not block. */
    void setPaused(boolean paused) {
        synchronized (this) {
            isPaused = paused;
        }
        loop.execute(this::requestNextMessage);
    }

    private void requestNextMessage() {
        synchronized (this) {
            if (isReading || isPaused || isEnded || !stream.isReady()) {
                return;
            }
            isReading = true;
        }
        // Outside the lock, since this may deliver the next message at once.
        stream.request(1);
    }

    @Override
    public void onReady() {
        requestNextMessage();
    }

    @Override
    public void onHalfClose() {
        end(Status.OK.asRuntimeException());
    }

    @Override
    public synchronized void onCancel() {
        isEnded = true;
        running.keySet().forEach(this::cancel);
    }

    private synchronized void end(StatusRuntimeException reason) {
        if (!isEnded) {
            onCancel();
            stream.close(reason.getStatus(), Objects.requireNonNullElseGet(reason.getTrailers(), Metadata::new));
        }
    }
}
