package io.dynamo.transport.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.dynamo.client.mapping.CallProtocol;
import io.dynamo.client.proto.BatchesGrpc;
import io.dynamo.client.proto.Call;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.transport.frames.FrameBatch;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the node's end of a client's stream, step by step and without a network. */
class CallsServiceTest {

    private static final long MINUTE_MICROS = TimeUnit.MINUTES.toMicros(1);

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<CallsService.Streamed<GetResponse>> gets = new ArrayList<>();
    private final List<PutRequest> puts = new ArrayList<>();
    private final List<FrameBatch> sent = new ArrayList<>();
    private final List<Status> closed = new ArrayList<>();
    private int requested;
    private boolean isReady = true;
    private final CallsService service = open();

    @Test
    void replies_ofOneTurnOfTheLoop_leaveInOneMessage() {
        receive(get(1), get(2), get(3));

        gets.forEach(get -> get.onNext(GetResponse.getDefaultInstance()));
        runLoop();

        assertThat(sent)
                .singleElement()
                .satisfies(batch -> assertThat(batch.frames()).hasSize(3));
    }

    @Test
    void client_thatTakesNoReplies_isNotRead() {
        isReady = false;
        receive(get(1));
        assertThat(requested).isZero();

        isReady = true;
        service.onReady();
        service.onReady();
        assertThat(requested).isOne();
    }

    @Test
    void pausedStream_isNotRead_untilItResumes() {
        service.setPaused(true);
        receive(get(1));
        runLoop();
        assertThat(requested).isZero();

        service.setPaused(false);
        runLoop();
        assertThat(requested).isOne();
    }

    @Test
    void call_thatWasOnItsWayForLongerThanItsTimeout_hasNoTimeLeft() {
        // Both arrive together, although the second says that it was sent five minutes before the first.
        receive(get(1).setSentMicros(5 * MINUTE_MICROS), get(2).setSentMicros(0));

        assertThat(gets.get(0).leftNanos).isEqualTo(TimeUnit.MINUTES.toNanos(1));
        assertThat(gets.get(1).leftNanos).isEqualTo(TimeUnit.MINUTES.toNanos(-4));
    }

    @Test
    void cancel_endsOneCall_andTheEndOfTheStreamAll() {
        receive(get(1), get(2), Call.newBuilder().setId(1).setCancel(true));
        assertThat(gets).extracting(CallsService.Streamed::isCancelled).containsExactly(true, false);

        service.onCancel();
        assertThat(gets).extracting(CallsService.Streamed::isCancelled).containsExactly(true, true);
    }

    @Test
    void cancel_andTheEndOfTheStream_cancelTheWorkOfACall() {
        receive(get(1), get(2));
        gets.forEach(call -> call.work = new CompletableFuture<>());

        receive(Call.newBuilder().setId(1).setCancel(true));
        assertThat(gets).extracting(call -> call.work.isCancelled()).containsExactly(true, false);
        service.onCancel();
        assertThat(gets).allMatch(call -> call.work.isCancelled());
    }

    @Test
    void callId_thatIsAlreadyOpen_endsTheStream_andLeavesNoCallRunning() {
        receive(get(1));
        gets.get(0).work = new CompletableFuture<>();

        receive(get(1), get(2));

        assertThat(closed).extracting(Status::getCode).containsExactly(Status.Code.INVALID_ARGUMENT);
        assertThat(gets).hasSize(1).allMatch(call -> call.work.isCancelled());
    }

    @Test
    void callId_thatIsReusedAfterACancel_isNotEndedByTheEarlierCall() {
        receive(get(1), Call.newBuilder().setId(1).setCancel(true), get(1));

        gets.get(0).onNext(GetResponse.getDefaultInstance());

        assertThat(gets).extracting(CallsService.Streamed::isCancelled).containsExactly(true, false);
    }

    @Test
    void put_keepsItsFrameInMemory_onlyIfThatIsNotPadded() {
        ByteString padding = ByteString.copyFrom(new byte[10_000]);
        ByteString put = put(ByteString.copyFromUtf8("v"));
        ByteString unknown = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(999, padding)
                .build()
                .toByteString();
        FrameBatch batch = new FrameBatch();
        List.of(put, put.concat(unknown), put(padding).concat(put)).forEach(frame -> batch.add(frame.toByteArray()));

        service.onMessage(batch);

        assertThat(puts)
                .extracting(one -> one.getValue().asReadOnlyByteBuffer().capacity())
                .containsExactly(put.size(), 1, 1);
    }

    private static ByteString put(ByteString value) {
        return Call.newBuilder()
                .setPut(PutRequest.newBuilder().setValue(value))
                .build()
                .toByteString();
    }

    private static Call.Builder get(long id) {
        return Call.newBuilder().setId(id).setTimeoutMicros(MINUTE_MICROS).setGet(GetRequest.getDefaultInstance());
    }

    private void receive(Call.Builder... calls) {
        FrameBatch batch = new FrameBatch();
        List.of(calls).forEach(call -> batch.add(call.build().toByteArray()));
        assertThat(requested--).isOne();
        service.onMessage(batch);
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @SuppressWarnings("unchecked")
    private CallsService open() {
        KeyValueGrpc.AsyncService keyValue = new KeyValueGrpc.AsyncService() {
            @Override
            public void put(PutRequest request, StreamObserver<WriteResponse> answer) {
                puts.add(request);
                answer.onNext(WriteResponse.getDefaultInstance());
            }

            @Override
            public void get(GetRequest request, StreamObserver<GetResponse> answer) {
                gets.add((CallsService.Streamed<GetResponse>) answer);
            }
        };
        var handler = (ServerCallHandler<FrameBatch, FrameBatch>) CallsService.of(
                        keyValue,
                        new BatchesGrpc.AsyncService() {},
                        (connection, method, request) -> request,
                        loop::add)
                .getMethod(CallProtocol.MULTIPLEX.getFullMethodName())
                .getServerCallHandler();
        CallsService opened = (CallsService) handler.startCall(new Stream(), new Metadata());
        opened.onReady();
        return opened;
    }

    private final class Stream extends ServerCall<FrameBatch, FrameBatch> {
        @Override
        public void request(int messages) {
            requested += messages;
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(FrameBatch replies) {
            sent.add(replies);
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<FrameBatch, FrameBatch> getMethodDescriptor() {
            return CallProtocol.MULTIPLEX;
        }
    }
}
