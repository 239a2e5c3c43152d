package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.spi.TransportProvider.Identity;
import io.dynamo.testsupport.FreePorts;
import io.dynamo.transport.grpc.proto.PipeGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that non-members can neither fill the log of a node nor be cut off by their own timeouts. */
@Timeout(120)
class StrangersIT {

    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final Logger root = Logger.getLogger("");
    private final Handler capture = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getLevel().intValue() >= Level.INFO.intValue()) {
                logged.add(line.getLoggerName() + " " + line.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private final int port = FreePorts.inARow(1);
    private DynamoNode node;
    private ManagedChannel channel;

    @BeforeEach
    void open() {
        node = DynamoNode.open(
                DynamoConfig.of(Map.of("node.id", "a", "storage.engine", "memory", "transport.grpc.port", "" + port)));
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        root.addHandler(capture);
    }

    @AfterEach
    void close() {
        root.removeHandler(capture);
        channel.shutdownNow();
        node.close();
    }

    private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    }

    private Status call(MethodDescriptor<?, ?> method, byte[] message, Metadata headers, CallOptions options)
            throws Exception {
        ClientCall<byte[], byte[]> call =
                channel.newCall(method.toBuilder(new Raw(), new Raw()).build(), options);
        CompletableFuture<Status> ended = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status);
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(message);
        call.halfClose();
        return ended.get(10, TimeUnit.SECONDS);
    }

    @Test
    void grpcLog_ofTheApplication_isLeftAlone() {
        for (String name : List.of(
                "io.grpc.internal.ManagedChannelImpl",
                "io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections")) {
            Logger.getLogger(name).info("of the application");

            assertThat(Logger.getLogger(name).getLevel()).isNull();
            assertThat(logged).contains(name + " of the application");
        }
    }

    @Test
    void nodeOfAnotherCluster_cannotJoin_andBothSidesSayWhy() {
        DynamoConfig other = DynamoConfig.of(Map.of(
                "node.id",
                "b",
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + FreePorts.inARow(1),
                "cluster.name",
                "market",
                "storage.engine",
                "memory",
                "cluster.seeds.0",
                "127.0.0.1:" + port));
        String why = "node a refuses node b: it belongs to cluster \"market\", node a to cluster \"dynamo\"";

        assertThatThrownBy(() -> DynamoNode.open(other)).hasMessageContainingAll("node b was refused", why);
        assertThat(logged).anyMatch(line -> line.startsWith("io.dynamo.transport.grpc " + why));
    }

    @Test
    void malformedRequests_areAnsweredAndNotLogged() throws Exception {
        for (int i = 0; i < 20; i++) {
            Status status =
                    call(KeyValueGrpc.getGetMethod(), new byte[] {0x0A, 99, 7}, new Metadata(), CallOptions.DEFAULT);
            assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(status.getDescription()).contains("not a valid protobuf message");
        }
        assertThat(logged).isEmpty();
    }

    @Test
    void nonGrpcBytes_areNotLogged() throws Exception {
        for (String text :
                List.of("GET / HTTP/1.1\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\u0001\u0001garbage", "x")) {
            for (int i = 0; i < 10; i++) {
                try (Socket socket = new Socket("127.0.0.1", port)) {
                    socket.getOutputStream().write((text + "z".repeat(i * 100)).getBytes(StandardCharsets.UTF_8));
                    socket.getOutputStream().flush();
                    socket.setSoTimeout(100);
                    socket.getInputStream().read(new byte[1_000]);
                } catch (IOException e) {
                    // Closed by the node, or no answer.
                }
            }
        }
        assertThat(logged).isEmpty();
    }

    @Test
    void handshakesOfStrangers_logOneShortLine() throws Exception {
        String name = "x\nERROR the disk is on fire\u2028\u0085" + "y".repeat(2_000);
        for (int i = 0; i < 40; i++) {
            Metadata headers =
                    FrameStreamService.identityHeaders(new Identity("market", i + name), FrameStreamService.PROTOCOL);
            Status status = call(PipeGrpc.getFramesMethod(), new byte[0], headers, CallOptions.DEFAULT);
            assertThat(status.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
            assertThat(status.getDescription()).contains("it belongs to cluster \"market\"");
        }
        assertThat(logged).singleElement().asString().hasSizeLessThan(500).doesNotContain("\n", "\u2028", "\u0085");
    }

    @Test
    void clientWhoseDeadlinesExpire_keepsItsConnection() throws Exception {
        GetRequest request = GetRequest.newBuilder().setStore("s").setKey("k").build();
        CompletableFuture<Throwable> cut = new CompletableFuture<>();
        HealthGrpc.newStub(channel).watch(HealthCheckRequest.getDefaultInstance(), new StreamObserver<>() {
            @Override
            public void onNext(HealthCheckResponse response) {}

            @Override
            public void onError(Throwable failure) {
                cut.complete(failure);
            }

            @Override
            public void onCompleted() {}
        });
        for (int i = 0; i < 2_000; i++) {
            ClientCall<GetRequest, GetResponse> given =
                    channel.newCall(KeyValueGrpc.getGetMethod(), CallOptions.DEFAULT);
            given.start(new ClientCall.Listener<>() {}, new Metadata());
            given.sendMessage(request);
            given.cancel("the caller has given up", null);
            if (i % 100 == 0) {
                assertThat(KeyValueGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(10, TimeUnit.SECONDS)
                                .get(request)
                                .getValuesCount())
                        .isZero();
            }
        }
        assertThat(cut).isNotDone();
        assertThat(logged).isEmpty();
    }
}
