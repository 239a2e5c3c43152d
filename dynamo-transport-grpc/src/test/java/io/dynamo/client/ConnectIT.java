package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FreePorts;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client's first contact with a cluster. */
@Tag("deep")
class ConnectIT {

    private static Clusters nodes;
    private static RingResponse ring;

    private final List<Server> fakeNodes = new ArrayList<>();

    @BeforeAll
    static void open() {
        nodes = Clusters.open(1);
        ManagedChannel channel = nodes.channel("a");
        ring = AdminGrpc.newBlockingStub(channel).ring(RingRequest.getDefaultInstance());
        channel.shutdownNow();
    }

    @AfterAll
    static void close() {
        nodes.close();
    }

    @AfterEach
    void stopFakeNodes() {
        fakeNodes.forEach(Server::shutdownNow);
    }

    /** Starts a server that only handles requests for the ring, and returns its port. */
    private int fakeNode(Consumer<StreamObserver<RingResponse>> handler) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminGrpc.AdminImplBase() {
                    @Override
                    public void ring(RingRequest request, StreamObserver<RingResponse> answer) {
                        handler.accept(answer);
                    }
                })
                .build();
        fakeNodes.add(server);
        return server.start().getPort();
    }

    private static RingResponse.Builder currentRing() {
        return ring.toBuilder().setNowMillis(System.currentTimeMillis());
    }

    private static void send(StreamObserver<RingResponse> answer, RingResponse.Builder response) {
        answer.onNext(response.build());
        answer.onCompleted();
    }

    private static void sendFromFarAway(StreamObserver<RingResponse> answer, RingResponse.Builder response) {
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(() -> send(answer, response));
    }

    @Test
    void seedThatIsSlowAtFirst_isAskedAgain_untilItServes() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        int port = fakeNode(answer -> {
            if (requests.incrementAndGet() > 2) {
                send(answer, currentRing().setNotServing(requests.get() == 3));
            }
        });

        DynamoClient.connect(seedAt(port).with("client.timeout", "500ms")).close();

        assertThat(requests).hasValueGreaterThan(3);
    }

    /** Whichever three seeds are asked first are silent, like the nodes of a lost region. */
    @Test
    void silentSeeds_doNotUseUpTheTimeOfOneThatServes() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        Consumer<StreamObserver<RingResponse>> handler = answer -> {
            if (requests.incrementAndGet() > 3) {
                send(answer, currentRing());
            }
        };

        DynamoClient.connect(seedAt(fakeNode(handler), fakeNode(handler), fakeNode(handler), fakeNode(handler)))
                .close();

        assertThat(requests).hasValue(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"another cluster", "no permission", "not serving"})
    void unusableSeedThatAnswersFirst_doesNotHideOneThatServes(String fault) throws IOException {
        int near = fakeNode(answer -> {
            switch (fault) {
                case "another cluster" -> send(answer, currentRing().setCluster("another/1"));
                case "no permission" -> answer.onError(Status.PERMISSION_DENIED.asException());
                default -> send(answer, currentRing().setNotServing(true).setDigest(0));
            }
        });
        int far = fakeNode(answer -> sendFromFarAway(answer, currentRing()));

        try (DynamoClient client =
                DynamoClient.connectIfRunning(seedAt(near, far).with("client.cluster", ring.getCluster()))) {
            assertThat(client.connection.ring.digest()).isEqualTo(ring.getDigest());
        }
    }

    @Test
    void seedsOfTwoClusters_areRefused_unlessTheSettingDecides() throws IOException {
        int near = fakeNode(answer -> send(answer, currentRing()));
        int far = fakeNode(answer -> sendFromFarAway(answer, currentRing().setCluster("another/1")));

        assertThatThrownBy(() -> DynamoClient.connect(seedAt(near, far)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(ring.getCluster(), ":" + near, "another/1", ":" + far, "client.cluster");
        for (String cluster : List.of(ring.getCluster(), ring.getCluster().replaceAll("/.*", ""))) {
            try (DynamoClient client = DynamoClient.connect(seedAt(near, far).with("client.cluster", cluster))) {
                assertThat(client.health().serving()).isTrue();
            }
        }
    }

    @Test
    void seedOfAnotherCluster_thatAnswersLate_failsFurtherCalls() throws IOException {
        CompletableFuture<Void> connected = new CompletableFuture<>();
        int late = fakeNode(answer -> {
            var unused = connected.thenRun(() -> send(answer, currentRing().setCluster("another/1")));
        });

        try (DynamoClient client = DynamoClient.connect(seedAt(nodes.port("a"), late))) {
            Store<String> orders = client.store("orders", Codec.utf8(), Reconciler.siblings());
            connected.complete(null);
            await().until(() -> !client.health().serving());

            assertThatThrownBy(() -> orders.put("k", "v", Context.none()))
                    .hasMessageContainingAll(ring.getCluster(), "another/1")
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThatThrownBy(() -> orders.get("k")).hasMessageContaining("another/1");
            assertThatThrownBy(() -> orders.update("k", old -> Optional.of("v")))
                    .hasMessageContaining("another/1");
            assertThatThrownBy(() -> orders.putAll(Stream.of(Map.entry("k", "v"))))
                    .hasMessageContaining("another/1");
        }
    }

    /** Otherwise a short-lived client beside a silent seed may leak a socket. That depends on a race. */
    @RepeatedTest(10)
    void close_alsoEndsAChannelThatIsNoLongerNeeded_butStillHasACall() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            ManagedChannel channel;
            try (DynamoClient client = Clusters.connect(nodes.seed("a"))) {
                channel = client.connection.ring.channels.channelTo(new Address("127.0.0.1", silent.getLocalPort()));
                var unused = AdminGrpc.newFutureStub(channel).ring(RingRequest.getDefaultInstance());
                client.connection.ring.channels.keepOnly(List.of());
            }

            assertThat(channel.isTerminated()).isTrue();
        }
    }

    /** Otherwise the client would dial it twice a second, and gRPC would log each failed lookup of its name. */
    @Test
    void seedThatIsNoMember_isNotDialedAgain() throws IOException {
        int retired = FreePorts.inARow(1);
        int far = fakeNode(answer -> sendFromFarAway(answer, currentRing()));

        try (DynamoClient client = DynamoClient.connect(seedAt(retired, far))) {
            ManagedChannel channel = client.connection.ring.channels.channelTo(new Address("127.0.0.1", retired));

            assertThat(channel.getState(false)).isEqualTo(ConnectivityState.IDLE);
        }
    }

    @Test
    void nodeWithAWrongClock_hasOneVote_evenIfTheSeedIsAnotherNameOfIt() throws IOException {
        RingResponse.Builder three = currentRing().clearMembers();
        for (String id : List.of("a", "b", "c")) {
            int port = fakeNode(answer -> {
                RingResponse.Builder response = three.clone().setNode(id);
                if (id.equals("a")) {
                    send(answer, response.setNowMillis(System.currentTimeMillis() + 3_600_000));
                } else {
                    sendFromFarAway(answer, response.setNowMillis(System.currentTimeMillis()));
                }
            });
            three.addMembers(ring.getMembers(0).toBuilder().setId(id).setPort(port));
        }

        try (DynamoClient client =
                Clusters.connect("localhost:" + three.getMembers(0).getPort())) {
            assertThat(client.connection.ring.clock.nowMillis() - System.currentTimeMillis())
                    .isLessThan(60_000);
        }
    }

    /** A node with TLS closes a connection in plain text. The client sees a reset if the node had not read everything. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void seedThatHangsUp_errorNamesTheTlsSettings(boolean resets) throws IOException {
        try (ServerSocket seed = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            CompletableFuture<DynamoClient> connected = CompletableFuture.supplyAsync(
                    () -> DynamoClient.connectIfRunning(seedAt(seed.getLocalPort())), task -> new Thread(task).start());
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
    void seedThatStaysDown_failsAfterTheTimeout_andErrorDoesNotBlameTls() {
        int port = FreePorts.inARow(1);
        DynamoConfig config = seedAt(port);
        long startNanos = System.nanoTime();

        assertThatThrownBy(() -> DynamoClient.connect(config.with("client.connect-timeout", "700ms")))
                .hasMessageContainingAll("127.0.0.1:" + port, "client.connect-timeout")
                .hasMessageNotContaining("client.tls");
        assertThat(System.nanoTime() - startNanos).isGreaterThan(700_000_000);
    }

    @Test
    void seedThatRefusesTheConnection_errorGivesTheReasonOfTheSystem() {
        int port = FreePorts.inARow(1);
        // The text depends on the language of the system. Windows appends the call that failed.
        String reason = catchThrowable(() -> new Socket("127.0.0.1", port).close())
                .getMessage()
                .replaceAll(":.*", "");

        assertThatThrownBy(() -> DynamoClient.connectIfRunning(seedAt(port)))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("client.tls");
    }

    @Test
    void client_thatStartsBeforeItsCluster_waitsForIt() throws IOException {
        int port = FreePorts.inARow(1);
        CompletableFuture<DynamoClient> connected;
        try (ServerSocket proxy = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            connected = CompletableFuture.supplyAsync(
                    () -> Clusters.connect("127.0.0.1:" + port), task -> new Thread(task).start());
            proxy.accept().close();
        }

        try (DynamoNode node = nodeAt(port);
                DynamoClient client = connected.join()) {
            assertThat(client.health().node()).isEqualTo(node.id());
        }
    }

    @Test
    void client_ofAClusterThatWasCreatedAnew_isNotHealthy_andDoesNotAdministerTheNewOne() {
        int port = FreePorts.inARow(1);
        DynamoNode lost = nodeAt(port);
        try (DynamoClient client = Clusters.connect("127.0.0.1:" + port)) {
            lost.close();
            try (DynamoNode anew = nodeAt(port)) {
                patiently("an answer").until(() -> !client.health().problem().contains("no node has answered"));

                assertThat(anew.health().serving()).isTrue();
                assertThat(client.health()).returns(false, Health::serving).returns(false, Health::live);
                ClusterAdmin admin = client.admin();
                String advice = "restart the application";
                assertThat(client.health().problem()).contains(advice);
                assertThatThrownBy(admin::members).hasMessageContaining(advice);
                assertThatThrownBy(admin::stores).hasMessageContaining(advice);
                assertThatThrownBy(admin.status().toCompletableFuture()::join).hasMessageContaining(advice);
                assertThatThrownBy(
                                admin.change(new StoreQuorum("notes", 1, 1, 1)).toCompletableFuture()::join)
                        .hasMessageContaining(advice);
            }
        }
    }

    private static DynamoNode nodeAt(int port) {
        return DynamoNode.open(DynamoConfig.empty()
                .with("storage.engine", "memory")
                .with("transport.type", "grpc")
                .with("transport.grpc.port", port)
                .with("cluster.partitions", 8));
    }

    private static DynamoConfig seedAt(int... ports) {
        return Clusters.clientConfig(
                IntStream.of(ports).mapToObj(port -> "127.0.0.1:" + port).toArray(String[]::new));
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
        try (DynamoClient client = Clusters.connect(nodes.seed("a"))) {
            client.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "v", Context.none());
        } finally {
            ProxySelector.setDefault(before);
        }
    }
}
