package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the packaged program with one node. */
@Tag("deep")
class ServeIT {

    private final int port = FreePorts.inARow(2);
    private final String address = "127.0.0.1:" + port;
    private final List<String> onPort = List.of("transport.grpc.port=" + port, "request.timeout=10s");

    @TempDir
    private Path directory;

    @Test
    void serve_withoutAFile_keepsItsDataOnDisk_andAnswersACommand() {
        try (ChildProcess node = DynamoJar.start(
                directory, List.of(), "serve", "-Ddynamo.transport.grpc.port=" + port, "--http-port=" + (port + 1))) {
            node.awaitOutput(DynamoJar.OPEN);
            assertThat(directory.resolve("data/db")).isNotEmptyDirectory();

            assertThat(output(0, List.of(), "--connect", address, "members").lines())
                    .containsExactly("a  " + address);
            assertThat(HttpProbe.get("127.0.0.1:" + (port + 1), "/health/ready").status())
                    .isEqualTo(200);

            node.stop();
            assertThat(node.output().lines()).last().isEqualTo("Node a has stopped");
        }
    }

    @Test
    void putAndScan_inTheLocaleC_keepEveryByte_andLogNothing() {
        String dynamo = "LC_ALL=C PATH='" + Path.of(System.getProperty("java.home"), "bin") + "':$PATH sh '"
                + Path.of("deploy", "dynamo").toAbsolutePath() + "' -Ddynamo.client.timeout=10s --connect " + address;
        try (ChildProcess node = DynamoJar.start(directory, onPort, "serve")) {
            node.awaitOutput(DynamoJar.OPEN);

            new Shell(directory).run("""
                city=$(printf 'K\\303\\266ln')
                printf '\\000\\377\\n' | DYNAMO put photos "$city" -
                DYNAMO scan photos "$city" > value 2>&1
                DYNAMO scan --keys photos > keys 2>&1
                """.replace("DYNAMO", dynamo));
        }
        assertThat(directory.resolve("value")).content(StandardCharsets.UTF_8).isEqualTo("Köln\t\\x00\\xff\\n\n");
        assertThat(directory.resolve("keys")).content(StandardCharsets.UTF_8).isEqualTo("Köln\n");
    }

    @Test
    void serve_stoppedByCtrlC_closesItsNode_andFindsItsDataAgain() {
        List<String> command = ChildProcess.interruptible(DynamoJar.command(onPort, "serve"));
        try (ChildProcess first = new ChildProcess(directory, command);
                NodeClient client = new NodeClient(address)) {
            first.awaitOutput(DynamoJar.OPEN);
            client.add("alice", "book");
            first.signal("INT");

            assertThat(first.exitCode()).as("128 + SIGINT").isEqualTo(130);
            assertThat(first.output())
                    .endsWith("Node a has stopped\n")
                    .doesNotContain("ERROR")
                    .containsOnlyOnce("WARN")
                    .containsPattern("WARN.*a new, empty store");
        }
        try (ChildProcess second = new ChildProcess(directory, command);
                NodeClient client = new NodeClient(address)) {
            second.awaitOutput(DynamoJar.OPEN);
            assertThat(client.get("alice").items()).containsExactly("book");
        }
    }

    @Test
    void serve_withWrongSettings_namesEachWithItsOrigin() throws IOException {
        Files.writeString(directory.resolve("wrong.conf"), "dynamo {\n  quorom.n = 3\n}\n");

        assertThat(output(1, List.of("seed=1"), "serve", "--config", "wrong.conf", "-Ddynamo.quorum.r=x"))
                .contains("quorom.n", "wrong.conf: 2", "-Ddynamo.seed", "-Ddynamo.quorum.r");
    }

    @Test
    void serve_onAPortInUse_namesThePort() throws IOException {
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(output(1, onPort, "serve")).contains("" + port);
        }
    }

    @Test
    void change_withTls_needsACertificateThatTheNodeAllows() throws Exception {
        Certificates own = Certificates.make(directory, "node", "a");
        Certificates shop = Certificates.make(directory, "shop", "shop-client");
        Certificates operator = Certificates.make(directory, "operator", "operator-3");
        Path trust = Certificates.trust(directory.resolve("trust"), own, shop, operator);
        List<String> settings = new ArrayList<>(onPort);
        settings.addAll(tls("transport.grpc", own, trust));
        settings.add("transport.grpc.access.operator-3.admin=true");
        settings.add("transport.grpc.access.shop-client.write=carts");
        String[] change = {"--connect", address, "quorum", "2", "1", "2"};

        try (ChildProcess node = DynamoJar.start(directory, settings, "serve")) {
            node.awaitOutput(DynamoJar.OPEN);

            assertThat(output(4, tls("client", shop, trust), change))
                    .contains("the certificate of shop-client lacks the admin permission");
            assertThat(output(0, tls("client", operator, trust), change)).contains("n = 2, r = 1, w = 2");
        }
    }

    private static List<String> tls(String prefix, Certificates own, Path trust) {
        return List.of(
                prefix + ".tls.cert=" + own.cert(), prefix + ".tls.key=" + own.key(), prefix + ".tls.trust=" + trust);
    }

    /** Runs the program, which must exit with this code and without a stack trace. */
    private String output(int exitCode, List<String> settings, String... arguments) {
        try (ChildProcess program = DynamoJar.start(directory, settings, arguments)) {
            assertThat(program.exitCode()).as(program::output).isEqualTo(exitCode);
            assertThat(program.output()).doesNotContain("\tat ");
            return program.output();
        }
    }
}
