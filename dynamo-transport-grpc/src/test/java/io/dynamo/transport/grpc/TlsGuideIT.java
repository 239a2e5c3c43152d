package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import io.dynamo.transport.tls.OwnCertificate;
import io.dynamo.transport.tls.TrustFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/tls.md, and uses what they make. */
@Tag("deep")
@Timeout(120)
class TlsGuideIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @BeforeEach
    void makeCertificates() throws IOException {
        follow("Make an authority");
        follow("Issue certificates");
    }

    @Test
    void nodes_linkAndServeClients_untilACertificateIsWithdrawn() throws Exception {
        int port = FreePorts.inARow(2);
        DynamoConfig ofC = node("c", port).with("transport.grpc.port", port + 1);
        CompletableFuture<DynamoNode> opening =
                CompletableFuture.supplyAsync(() -> DynamoNode.open(ofC), task -> new Thread(task).start());
        try (DynamoNode a = DynamoNode.open(node("a", port).with("transport.grpc.port", port));
                DynamoNode c = opening.join();
                DynamoClient shop = DynamoClient.connect(client("shop", port));
                DynamoClient thief = DynamoClient.connect(client("c", port))) {
            await().atMost(LIMIT).until(() -> a.health().ready() && c.health().ready());
            notes(shop).put("k", "v", Context.none());
            assertThat(notes(thief).get("k").value()).contains("v");

            follow("Withdraw");

            await().atMost(LIMIT).until(() -> a.health().missing().contains("c"));
            assertThatThrownBy(() -> thief.admin().members()).isInstanceOf(DynamoException.class);
            assertThat(shop.admin().members().members()).hasSize(2);
        }
    }

    /** Only b learns of the withdrawal, and neither side replaces its connection for half an hour. */
    @Test
    void withdrawal_endsOpenStreamsInBothDirections_andNoOthers() throws Exception {
        Path old = Files.copy(folder.resolve("trust.pem"), folder.resolve("old.pem"));
        try (CapturedLog log = new CapturedLog();
                GrpcTransport a = transport("a", old);
                GrpcTransport b = transport("b", folder.resolve("trust.pem"));
                GrpcTransport c = transport("c", old)) {
            Traffic atB = new Traffic();
            Traffic atC = new Traffic();
            a.start(frame -> {});
            Address toB = b.start(atB);
            Address toC = c.start(atC);
            atB.arrivesFrom(a, toB);
            atB.arrivesFrom(c, toB);
            atC.arrivesFrom(b, toC);

            follow("Withdraw");

            await().atMost(LIMIT)
                    .until(() -> !c.problem(toB).isEmpty() && !b.problem(toC).isEmpty());
            assertThat(log.warnings()).anyMatch(line -> line.contains("refused the certificate of CN=c"));
            await().atMost(LIMIT).until(() -> {
                b.send(toC, Frame.of(new byte[1]));
                return b.problem(toC).contains("was revoked");
            });
            assertThat(a.problem(toB)).isEmpty();
            atB.arrivesFrom(a, toB);
        }
    }

    @Test
    void renewedCertificate_isShownWithoutARestart() throws Exception {
        Path trust = folder.resolve("trust.pem");
        Files.copy(folder.resolve("a/cert.pem"), folder.resolve("first.crt"));
        try (GrpcTransport a = transport("a", trust);
                GrpcTransport b = transport("b", trust)) {
            Traffic atB = new Traffic();
            a.start(frame -> {});
            Address toB = b.start(atB);
            atB.arrivesFrom(a, toB);

            follow("Renew");
            run("openssl ca -config ca.cnf -revoke first.crt; openssl ca -config ca.cnf -gencrl >> trust.pem");

            await().atMost(LIMIT).until(() -> !a.problem(toB).isEmpty());
            atB.arrivesFrom(a, toB);
        }
    }

    @Test
    void node_atAHostThatItsCertificateDoesNotName_getsNoFrames() throws Exception {
        run("sh issue d DNS:db4.example.com");
        Path trust = folder.resolve("trust.pem");
        try (GrpcTransport a = transport("a", trust);
                GrpcTransport d = transport("d", trust)) {
            Traffic atD = new Traffic();
            a.start(frame -> {});
            Address toD = d.start(atD);

            atD.neverArrivesFrom(a, toD, () -> a.problem(toD).contains("No subject alternative names matching"));
        }
    }

    @Test
    void trustFile_cutShort_isNotUsed() throws Exception {
        follow("Withdraw");
        Path trust = folder.resolve("trust.pem");
        OwnCertificate own = new OwnCertificate("tls", file("shop/cert.pem"), file("shop/key.pem"), Map.of());
        TrustFile read = new TrustFile("tls.trust", trust.toString(), (subject, why) -> {});
        String whole = Files.readString(trust);

        for (String rest : List.of("", whole.substring(0, whole.length() - 100))) {
            Files.writeString(trust, rest);

            List<String> warnings = new ArrayList<>();
            own.reload(read, (setting, warning) -> warnings.add(warning));

            assertThat(warnings).singleElement().asString().contains("tls.trust = " + trust + " cannot be parsed");
            assertThat(read.getAcceptedIssuers()).hasSize(1);
        }
    }

    /** Runs the commands under a heading of the guide. */
    private void follow(String heading) throws IOException {
        Matcher commands = Pattern.compile("(?s)## " + heading + "\n.*?```sh\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/tls.md")));
        assertThat(commands.find()).as(heading).isTrue();
        run(commands.group(1));
    }

    private void run(String commands) {
        try (ChildProcess shell = new ChildProcess(folder, List.of("sh", "-ec", commands))) {
            assertThat(shell.exitCode()).as(shell::output).isZero();
        }
    }

    private GrpcTransport transport(String node, Path trust) {
        return GrpcTransports.open(
                "red", node,
                "tls.cert", file(node + "/cert.pem"),
                "tls.key", file(node + "/key.pem"),
                "tls.trust", trust.toString(),
                "tls.reload", "100ms");
    }

    private DynamoConfig node(String id, int firstPort) throws IOException {
        return files("transport.grpc.tls.", id)
                .with("node.id", id)
                .with("storage.engine", "memory")
                .with(
                        "cluster.secret",
                        Files.readString(folder.resolve("secret")).strip())
                .with("cluster.seeds.0", "127.0.0.1:" + firstPort)
                .with("cluster.seeds.1", "127.0.0.1:" + (firstPort + 1))
                .with("cluster.partitions", 8)
                .with("quorum.n", 2)
                .with("transport.type", "grpc")
                .with("transport.grpc.tls.reload", "100ms");
    }

    private DynamoConfig client(String name, int port) {
        return files("client.tls.", name)
                .with("client.seeds", "127.0.0.1:" + port)
                .with("client.timeout", "5s");
    }

    private DynamoConfig files(String prefix, String name) {
        return DynamoConfig.empty()
                .with(prefix + "cert", file(name + "/cert.pem"))
                .with(prefix + "key", file(name + "/key.pem"))
                .with(prefix + "trust", file("trust.pem"));
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }

    private static Store<String> notes(DynamoClient client) {
        return client.store("notes", Codec.utf8(), Reconciler.siblings());
    }
}
