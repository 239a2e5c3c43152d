package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.testkit.FreePorts;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client's first contact with a cluster. */
class ConnectIT {

    private static Clusters nodes;

    @BeforeAll
    static void open() {
        nodes = Clusters.open(1);
    }

    @AfterAll
    static void close() {
        nodes.close();
    }

    /** A node that answers only the third request, as on a machine that is still starting. */
    private static final class SlowAtFirst extends AdminGrpc.AdminImplBase {
        private final AtomicInteger requests = new AtomicInteger();
        private final RingResponse ring;

        SlowAtFirst(RingResponse ring) {
            this.ring = ring;
        }

        @Override
        public void ring(RingRequest request, StreamObserver<RingResponse> answer) {
            if (requests.incrementAndGet() > 2) {
                answer.onNext(ring);
                answer.onCompleted();
            }
        }
    }

    @Test
    void seedThatIsSlowAtFirst_isAskedAgain() throws IOException {
        ManagedChannel channel = nodes.channel("a");
        RingResponse ring = AdminGrpc.newBlockingStub(channel).ring(RingRequest.getDefaultInstance());
        channel.shutdownNow();
        SlowAtFirst service = new SlowAtFirst(ring);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(service)
                .build()
                .start();
        DynamoConfig config =
                DynamoConfig.of(Map.of("client.seeds", "127.0.0.1:" + server.getPort(), "client.timeout", "500ms"));
        try (DynamoClient client = DynamoClient.connect(config)) {
            assertThat(service.requests).hasValueGreaterThan(2);
            assertThat(client).isNotNull();
        } finally {
            server.shutdownNow();
        }
    }

    /** A node with TLS closes a connection in plain text. The client sees a reset if the node had not read everything. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void seedThatHangsUp_errorNamesTheTlsSettings(boolean resets) throws IOException {
        try (ServerSocket seed = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            CompletableFuture<DynamoClient> connected = CompletableFuture.supplyAsync(
                    () -> DynamoClient.connect("127.0.0.1:" + seed.getLocalPort()), task -> new Thread(task).start());
            try (Socket connection = seed.accept()) {
                assertThat(connection.getInputStream().read()).isNotNegative();
                connection.setSoLinger(true, 0);
                if (!resets) {
                    connection.shutdownOutput();
                    connection.getInputStream().readAllBytes();
                }
            }
            assertThatThrownBy(connected::join).hasMessageContaining("client.tls.cert");
        }
    }

    @Test
    void seedThatIsDown_errorDoesNotBlameTls() {
        assertThatThrownBy(() -> DynamoClient.connect("127.0.0.1:" + FreePorts.inARow(1)))
                .hasMessageContaining("Connection refused")
                .hasMessageNotContaining("client.tls");
    }

    @Test
    void proxyOfTheJvm_isNotUsed() {
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                return List.of(new Proxy(Proxy.Type.HTTP, new InetSocketAddress("127.0.0.1", 1)));
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {
                throw new AssertionError("the proxy was asked", failure);
            }
        });
        try (DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            client.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "v", Context.none());
        } finally {
            ProxySelector.setDefault(before);
        }
    }
}
