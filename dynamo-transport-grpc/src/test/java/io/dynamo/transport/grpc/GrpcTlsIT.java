package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("deep")
class GrpcTlsIT {

    @TempDir
    static Path folder;

    private static Certificates a;
    private static Certificates b;
    private static Certificates stranger;
    private static Path trust;

    @BeforeAll
    static void makeCertificates() throws Exception {
        a = Certificates.make(folder, "a", "a");
        b = Certificates.make(folder, "b", "b");
        stranger = Certificates.make(folder, "stranger", "a");
        trust = Certificates.trust(folder.resolve("trust.pem"), a, b);
    }

    private static GrpcTransport open(String node, Certificates own, Path trusted, String... more) {
        String[] all = new String[6 + more.length];
        List<String> tls = List.of(
                "tls.cert", own.cert().toString(), "tls.key", own.key().toString(), "tls.trust", trusted.toString());
        tls.toArray(all);
        System.arraycopy(more, 0, all, 6, more.length);
        return GrpcTransports.open("red", node, all);
    }

    @Test
    void peers_withTrustedCertificates_exchangeFrames() throws Exception {
        try (GrpcTransport first = open("a", a, trust);
                GrpcTransport second = open("b", b, trust)) {
            Traffic atFirst = new Traffic();
            Traffic atSecond = new Traffic();
            Address firstAddress = first.start(atFirst);
            Address secondAddress = second.start(atSecond);
            atSecond.arrivesFrom(first, secondAddress);
            atFirst.arrivesFrom(second, firstAddress);
        }
    }

    @Test
    void caller_withUntrustedCertificate_isRefusedAndBothSidesLogWhy() throws Exception {
        Path everybody = Certificates.trust(folder.resolve("everybody.pem"), a, b, stranger);
        try (CapturedLog log = new CapturedLog();
                GrpcTransport caller = open("a", stranger, everybody);
                GrpcTransport server = open("b", b, trust)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            Address to = server.start(traffic);
            traffic.neverArrivesFrom(caller, to, () -> log.warnings().size() >= 2);
            assertThat(log.warnings())
                    .anySatisfy(line -> assertThat(line)
                            .contains("OU=stranger")
                            .contains("refused the certificate")
                            .contains("path"))
                    .anySatisfy(line -> assertThat(line).startsWith("node a has no stream to " + to));
        }
    }

    @Test
    void server_withUntrustedCertificate_getsNoFrames() throws Exception {
        Path everybody = Certificates.trust(folder.resolve("everybody2.pem"), a, b, stranger);
        try (CapturedLog log = new CapturedLog();
                GrpcTransport caller = open("b", b, trust);
                GrpcTransport server = open("a", stranger, everybody)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            Address to = server.start(traffic);
            traffic.neverArrivesFrom(caller, to, () -> !log.warnings().isEmpty());
            assertThat(log.warnings())
                    .anySatisfy(line -> assertThat(line)
                            .startsWith("node b has no stream to " + to)
                            .contains("from a CA that is not in tls.trust", "certification path"));
        }
    }

    @Test
    void caller_withAnotherNodesCertificate_isRefusedByName() throws Exception {
        try (CapturedLog log = new CapturedLog();
                GrpcTransport caller = open("c", a, trust);
                GrpcTransport server = open("b", b, trust)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            Address to = server.start(traffic);
            traffic.neverArrivesFrom(caller, to, () -> log.warnings().size() >= 2);
            assertThat(log.warnings())
                    .allSatisfy(line -> assertThat(line)
                            .contains("node b refuses node c: its certificate names [a] and not the node"));
        }
    }

    @Test
    void clientWithATrustedCertificate_cannotPoseAsAMember() throws Exception {
        Certificates client = Certificates.make(folder, "client", "shop-client");
        Path withClient = Certificates.trust(folder.resolve("with-client.pem"), a, b, client);
        int port = FreePorts.inARow(1);
        DynamoConfig config = DynamoConfig.of(Map.of(
                "storage.engine",
                "memory",
                "node.id",
                "b",
                "cluster.name",
                "red",
                "cluster.ready-timeout",
                "1ms",
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + port,
                "transport.grpc.tls.cert",
                b.cert().toString(),
                "transport.grpc.tls.key",
                b.key().toString(),
                "transport.grpc.tls.trust",
                withClient.toString()));
        Address to = new Address("127.0.0.1", port);
        try (DynamoNode node = DynamoNode.open(config)) {
            assertThat(node.id()).isEqualTo("b");
            assertThat(whyRefused("a", client, to)).contains("its certificate names [shop-client] and not the node");
        }
    }

    @Test
    void clientWithATrustedCertificate_joinsOnlyWithTheSecretOfTheCluster() throws Exception {
        Certificates client = Certificates.make(folder, "joiner", "joiner");
        Path both = Certificates.trust(folder.resolve("with-joiner.pem"), a, client);
        int port = FreePorts.inARow(1);
        DynamoConfig member = withTls(DynamoConfig.empty(), "a", a, both).with("transport.grpc.port", port);
        DynamoConfig joiner = withTls(DynamoConfig.empty(), "joiner", client, both)
                .with("transport.grpc.port", 0)
                .with("cluster.seeds.0", "127.0.0.1:" + port);

        try (DynamoNode node = DynamoNode.open(member)) {
            assertThatThrownBy(() -> DynamoNode.open(joiner)).hasMessageContaining("set the same cluster.secret");
            assertThat(node.status().getMembersList()).hasSize(1);
        }
        try (LocalCluster one = DynamoNode.local(1, member.with("cluster.secret", "known to members"))) {
            DynamoNode node = one.node("a");
            assertThatThrownBy(() -> DynamoNode.open(joiner)).hasMessageContaining("its cluster.secret differs");
            try (DynamoNode joined = DynamoNode.open(joiner.with("cluster.secret", "known to members"))) {
                assertThat(node.status().getMembersList()).hasSize(2);
                assertThat(joined.health().live()).isTrue();
            }
        }
    }

    private static DynamoConfig withTls(DynamoConfig config, String node, Certificates own, Path trusted) {
        return config.with("node.id", node)
                .with("storage.engine", "memory")
                .with("transport.type", "grpc")
                .with("transport.grpc.tls.cert", own.cert().toString())
                .with("transport.grpc.tls.key", own.key().toString())
                .with("transport.grpc.tls.trust", trusted.toString());
    }

    @Test
    void health_reportsAPeersUntrustedCertificate() throws Exception {
        int port = FreePorts.inARow(2);
        DynamoConfig seeds = DynamoConfig.empty()
                .with("cluster.name", "red")
                .with("cluster.secret", "known to members")
                .with("cluster.seeds.0", "127.0.0.1:" + port)
                .with("cluster.seeds.1", "127.0.0.1:" + (port + 1));
        CompletableFuture<DynamoNode> first = CompletableFuture.supplyAsync(
                () -> DynamoNode.open(withTls(seeds, "a", a, trust).with("transport.grpc.port", port)));
        try (DynamoNode node = DynamoNode.open(withTls(seeds, "b", b, trust).with("transport.grpc.port", port + 1));
                GrpcTransport peer = open("a", stranger, trust, "port", "" + port)) {
            first.join().close();
            peer.start(frame -> {});

            Awaitility.await()
                    .atMost(Duration.ofSeconds(15))
                    .untilAsserted(() -> assertThat(node.health().problem())
                            .contains("no connection to 127.0.0.1:" + port)
                            .contains("certification path")
                            .doesNotContain("no answer to the handshake"));
        }
    }

    private static String whyRefused(String name, Certificates own, Address to) throws Exception {
        try (GrpcTransport caller = open(name, own, trust)) {
            caller.start(frame -> {});
            Awaitility.await().atMost(Duration.ofSeconds(15)).until(() -> {
                caller.send(to, Frame.of(new byte[1]));
                return !caller.problem(to).isEmpty();
            });
            return caller.problem(to);
        }
    }

    @Test
    void frames_areAttributedToTheNodeInTheCertificate() throws Exception {
        List<String> senders = new CopyOnWriteArrayList<>();
        Transport.Receiver receiver = new Transport.Receiver() {
            @Override
            public void receive(Frame frame) {
                senders.add("unknown");
            }

            @Override
            public Transport.Receiver from(String node) {
                return frame -> senders.add(node);
            }
        };
        try (GrpcTransport caller = open("a", a, trust);
                GrpcTransport server = open("b", b, trust)) {
            caller.start(frame -> {});
            Address to = server.start(receiver);
            Awaitility.await().atMost(Duration.ofSeconds(15)).until(() -> {
                caller.send(to, Frame.of(new byte[1]));
                return !senders.isEmpty();
            });
            assertThat(senders).containsOnly("a");
        }
    }

    @Test
    void caller_inPlaintext_isNotServed() {
        try (GrpcTransport caller = GrpcTransports.open("red", "a");
                GrpcTransport server = open("b", b, trust)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            traffic.neverArrivesFrom(caller, server.start(traffic), () -> true);
        }
    }

    @Test
    void certificate_replacedOnDisk_isUsedWithoutARestart() throws Exception {
        Path cert = Files.copy(stranger.cert(), folder.resolve("changing.cert.pem"));
        Path key = Files.copy(stranger.key(), folder.resolve("changing.key.pem"));
        try (GrpcTransport caller = open("a", new Certificates(cert, key), trust, "tls.reload", "100ms");
                GrpcTransport server = open("b", b, trust)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            Address to = server.start(traffic);
            traffic.neverArrivesFrom(caller, to, () -> true);
            Files.copy(a.cert(), cert, StandardCopyOption.REPLACE_EXISTING);
            Files.copy(a.key(), key, StandardCopyOption.REPLACE_EXISTING);
            traffic.arrivesFrom(caller, to);
        }
    }

    @Test
    void oldConnection_isReplacedWithoutLosingFrames() throws Exception {
        try (GrpcTransport caller = open("a", a, trust, "tls.max-age", "100ms");
                GrpcTransport server = open("b", b, trust)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            Address to = server.start(traffic);
            // Keeps frames in flight: a connection that was cut instead of drained would lose them.
            int accepted = 0;
            long end = System.nanoTime() + Duration.ofSeconds(2).toNanos();
            while (System.nanoTime() < end) {
                if (accepted - traffic.count() < 500 && caller.send(to, Frame.of(new byte[4_000]))) {
                    accepted++;
                }
            }
            int all = accepted;
            assertThat(all).isGreaterThan(500);
            Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> traffic.count() == all);
        }
    }

    @Test
    void oldConnection_isReplacedUsingTheCurrentCertificate() throws Exception {
        Path cert = Files.copy(a.cert(), folder.resolve("aging.cert.pem"));
        Path key = Files.copy(a.key(), folder.resolve("aging.key.pem"));
        Path wider = Certificates.trust(folder.resolve("wider.pem"), a, b, stranger);
        String[] quick = {"tls.reload", "100ms", "tls.max-age", "500ms"};
        try (CapturedLog log = new CapturedLog();
                GrpcTransport caller = open("a", new Certificates(cert, key), wider, quick);
                GrpcTransport server = open("b", b, trust)) {
            Traffic traffic = new Traffic();
            caller.start(frame -> {});
            Address to = server.start(traffic);
            traffic.arrivesFrom(caller, to);
            Files.copy(stranger.cert(), cert, StandardCopyOption.REPLACE_EXISTING);
            Files.copy(stranger.key(), key, StandardCopyOption.REPLACE_EXISTING);
            Awaitility.await().atMost(Duration.ofSeconds(15)).untilAsserted(() -> {
                caller.send(to, Frame.of(new byte[1]));
                assertThat(log.warnings())
                        .anySatisfy(
                                line -> assertThat(line).contains("OU=stranger").contains("refused the certificate"));
            });
        }
    }

    @Test
    void start_withMissingFiles_namesThem() {
        GrpcTransport transport = open("a", new Certificates(Path.of("none.pem"), a.key()), trust);
        assertThatThrownBy(() -> transport.start(frame -> {})).hasMessageContaining("none.pem");
        transport.close();
    }
}
