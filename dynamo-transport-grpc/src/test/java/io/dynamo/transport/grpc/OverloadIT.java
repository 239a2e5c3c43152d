package io.dynamo.transport.grpc;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Outcome;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.Health;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.CallProtocol;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.Call;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.Reply;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.transport.frames.FrameBatch;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Clients that flood a node cost it little, and do not delay its members. */
class OverloadIT {

    /** So many are refused that their connection is paused, and has to resume. */
    private static final int CALLS = 400;

    @Test
    void framesOfMembers_whileAClientHoldsItsEventLoop_arrive() throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        try (GrpcTransport member = GrpcTransports.open("red", "a");
                GrpcTransport node = GrpcTransports.open("red", "b")) {
            Traffic traffic = new Traffic();
            member.start(frame -> {});
            Address address = node.start(traffic);
            node.serve(service(
                    () -> {
                        held.countDown();
                        released.await();
                        throw new IllegalStateException("released");
                    },
                    new AtomicInteger()));
            ManagedChannel client = channel(address);
            try {
                var unused = KeyValueGrpc.newFutureStub(client).get(GetRequest.getDefaultInstance());
                held.await();

                traffic.arrivesFrom(member, address);
            } finally {
                released.countDown();
                client.shutdownNow();
            }
        }
    }

    @Test
    void calls_whileTheNodeFinishesNone_areRefusedWithoutBeingBegun() throws Exception {
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger shed = new AtomicInteger();
        ByteStore stalled = stalled(begun);
        try (GrpcTransport node = GrpcTransports.open("red", "b")) {
            ManagedChannel client = channel(node.start(frame -> {}));
            node.serve(service(() -> stalled, shed));
            try {
                for (int i = 0; i < CALLS; i++) {
                    var unused = KeyValueGrpc.newFutureStub(client).put(put(false));
                }
                patiently("all calls").until(() -> begun.get() + shed.get() == CALLS);
                assertThat(begun.get()).isLessThan(CALLS / 2);

                assertRefused(client, put(false), Outcome.NOT_APPLIED);
                assertRefused(client, put(true), Outcome.UNKNOWN);
            } finally {
                client.shutdownNow();
            }
        }
    }

    @Test
    void streamedCalls_whileTheNodeFinishesNone_areRefused_andTheirStreamIsPausedAndResumed() throws Exception {
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger shed = new AtomicInteger();
        BlockingQueue<byte[]> replies = new LinkedBlockingQueue<>();
        try (GrpcTransport node = GrpcTransports.open("red", "b")) {
            ManagedChannel client = channel(node.start(frame -> {}));
            ByteStore stalled = stalled(begun);
            node.serve(service(() -> stalled, shed));
            try {
                StreamObserver<FrameBatch> stream = stream(client, replies, new CompletableFuture<>());
                for (int id = 0; id < CALLS; id++) {
                    stream.onNext(batch(Call.newBuilder()
                            .setId(id)
                            .setTimeoutMicros(60_000_000)
                            .setPut(put(false))
                            .build()
                            .toByteArray()));
                }
                patiently("all calls").until(() -> begun.get() + replies.size() == CALLS);
                assertThat(begun.get()).isLessThan(CALLS / 2);

                // The second is read only after a pause.
                for (int more = 1; more <= 2; more++) {
                    int expected = CALLS + more;
                    stream.onNext(batch(Call.newBuilder()
                            .setId(expected)
                            .setPut(put(false))
                            .build()
                            .toByteArray()));
                    patiently("all calls").until(() -> begun.get() + replies.size() == expected);
                }
                assertThat(ErrorMapper.fromProto(Reply.parseFrom(replies.take()).getFailure()))
                        .hasMessageStartingWith("RESOURCE_EXHAUSTED");
            } finally {
                client.shutdownNow();
            }
        }
    }

    @Test
    void frameOfAMember_inTheStreamOfAClient_endsIt_andReachesNoReceiver() throws Exception {
        AtomicInteger received = new AtomicInteger();
        CompletableFuture<Throwable> ended = new CompletableFuture<>();
        try (GrpcTransport node = GrpcTransports.open("red", "b")) {
            ManagedChannel client = channel(node.start(frame -> received.incrementAndGet()));
            try {
                stream(client, new LinkedBlockingQueue<>(), ended).onNext(batch(new byte[] {0, 1, 2}));

                assertThat(ended.get()).hasMessageStartingWith("INVALID_ARGUMENT");
                assertThat(received).hasValue(0);
            } finally {
                client.shutdownNow();
            }
        }
    }

    private static StreamObserver<FrameBatch> stream(
            ManagedChannel client, BlockingQueue<byte[]> replies, CompletableFuture<Throwable> ended) {
        return ClientCalls.asyncBidiStreamingCall(
                client.newCall(CallProtocol.MULTIPLEX, CallOptions.DEFAULT), new StreamObserver<>() {
                    @Override
                    public void onNext(FrameBatch batch) {
                        replies.addAll(batch.frames());
                    }

                    @Override
                    public void onError(Throwable thrown) {
                        ended.complete(thrown);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    private static FrameBatch batch(byte[] frame) {
        FrameBatch batch = new FrameBatch();
        batch.add(frame);
        return batch;
    }

    private static ByteStore stalled(AtomicInteger begun) {
        return proxy(ByteStore.class, (proxy, method, arguments) -> {
            if (method.getName().equals("timeoutNanos")) {
                return 1_000_000_000L;
            }
            begun.incrementAndGet();
            return new CompletableFuture<>();
        });
    }

    private static void assertRefused(ManagedChannel client, PutRequest put, Outcome outcome) {
        assertThatThrownBy(() -> KeyValueGrpc.newBlockingStub(client).put(put))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED")
                .satisfies(e -> assertThat(ErrorMapper.outcome(ErrorMapper.failureOf(e)))
                        .isEqualTo(outcome));
    }

    private static PutRequest put(boolean isRetry) {
        return PutRequest.newBuilder()
                .setKey("k")
                .setSeen(Seen.newBuilder().setBlind(true))
                .setName(ApiMapper.identity(new WriteId(1, 1), isRetry))
                .setOptions(WriteOptions.newBuilder().setTimeoutMillis(20))
                .build();
    }

    private static ManagedChannel channel(Address to) {
        return Grpc.newChannelBuilderForAddress(to.host(), to.port(), InsecureChannelCredentials.create())
                .build();
    }

    private static ClientService service(Callable<ByteStore> store, AtomicInteger shed) {
        return proxy(ClientService.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "store" -> store.call();
            case "countShed" -> shed.incrementAndGet();
            case "health" -> new Health("b", true, true, true, true, List.of(), "");
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
