package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/deploying.md} in a shell, with the certificates of {@code docs/tls.md}. All hosts are this machine. */
@Timeout(600)
@Tag("nightly")
class ProductionDocumentIT {

    private static final Path DOCS = Path.of("..", "..", "docs");
    private static final List<String> NODES = List.of("db1", "db2", "db3");
    private static final String DYNAMO = String.join(" ", DynamoJar.command(List.of()));

    private final int firstPort = FreePorts.inARow(2 * NODES.size());
    private final Map<String, ChildProcess> running = new TreeMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        running.values().forEach(ChildProcess::close);
    }

    @Test
    void cluster_isBootstrappedRestartedAndSaved() throws IOException {
        String all = Files.readString(DOCS.resolve("deploying.md"));
        String page = Pattern.compile("db(\\d):7101")
                .matcher(all)
                .replaceAll(node -> "127.0.0.1:" + port("db" + node.group(1)));
        Iterator<String> scripts = blocks("sh", page).iterator();
        String serve = scripts.next();
        String client = "export DYNAMO_CLIENT_TIMEOUT=10s\ndynamo() { " + DYNAMO + " \"$@\"; }\n" + scripts.next();
        String beforeEachNode = client + scripts.next();
        handOutFiles(blocks("hocon", page).get(0));
        Shell ops = new Shell(directory.resolve("ops"));

        NODES.forEach(node -> start(node, serve));
        running.values().forEach(node -> node.awaitOutput(DynamoJar.OPEN));
        writeAsTheShop();
        for (String node : NODES) {
            ops.run(beforeEachNode);
            running.get(node).stop();
            start(node, serve);
        }
        ops.run(client + scripts.next());
        new Shell(directory.resolve("backup")).run(client + scripts.next());

        assertThat(scripts).isExhausted();
        File[] backups = directory.resolve("backup").toFile().listFiles((in, name) -> name.matches("shop-\\d{8}T.*"));
        assertThat(backups).hasSize(1);
        try (InputStream saved = new GZIPInputStream(Files.newInputStream(backups[0].toPath()))) {
            assertThat(saved).asString(StandardCharsets.UTF_8).contains("green tea");
        }
    }

    private void handOutFiles(String config) throws IOException {
        Shell shell = new Shell(directory);
        shell.assume("openssl version | grep 'OpenSSL 3'");
        Files.writeString(directory.resolve("node.conf"), config);
        shell.run(blocks("sh", Files.readString(DOCS.resolve("tls.md"))).get(0) + """
            openssl rand -hex 32 > secret
            for node in db1 db2 db3; do sh issue $node IP:127.0.0.1; cp trust.pem secret node.conf $node; done
            for client in shop backup ops; do sh issue $client; cp trust.pem $client; done
            """);
    }

    private void start(String node, String serve) {
        String script = "export DYNAMO_REQUEST_TIMEOUT=10s DYNAMO_TRANSPORT_GRPC_PORT=" + port(node) + "\n"
                + serve.replace("HOST=db1", "HOST=127.0.0.1")
                        .replace("db1", node)
                        .replace("7180", "" + (port(node) + NODES.size()))
                        .replaceFirst("java (.*)-jar dynamo.jar", "exec " + DYNAMO.replace("-jar ", "$1-jar "));
        running.put(node, new ChildProcess(directory.resolve(node), List.of("sh", "-ec", script)));
    }

    private void writeAsTheShop() {
        DynamoConfig shop = DynamoConfig.of(Map.of("client.seeds", "127.0.0.1:" + firstPort, "client.timeout", "10s"))
                .with("client.tls.cert", directory.resolve("shop/cert.pem").toString())
                .with("client.tls.key", directory.resolve("shop/key.pem").toString())
                .with("client.tls.trust", directory.resolve("trust.pem").toString());
        try (DynamoClient client = DynamoClient.connect(shop)) {
            Store<String> carts = client.store("carts", Codec.utf8(), Reconciler.siblings());
            carts.put("alice", "green tea", Option.timeout(Duration.ofSeconds(10)));
        }
    }

    private int port(String node) {
        return firstPort + NODES.indexOf(node);
    }

    private static List<String> blocks(String language, String document) {
        return Pattern.compile("(?s)```" + language + "\\R(.*?)```")
                .matcher(document)
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
