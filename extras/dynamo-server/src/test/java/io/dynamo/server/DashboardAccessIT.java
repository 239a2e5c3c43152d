package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.client.DynamoClient;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.server.CommandLineCluster.Run;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the dashboard on an address other than loopback, under a host name, and with limited certificates. */
@Tag("deep")
class DashboardAccessIT {

    private static final String TOKEN = "0123456789abcdefghij";
    private static final String NAME = "console.test";
    private static final String OK = "HTTP/1.1 200";
    private static final String FORBIDDEN = "HTTP/1.1 403";
    private static final String KEY = "/stores/wages/api/data/ada";
    private static final List<String> PATHS = List.of("/", "/api/overview", "/stores/wages/", KEY);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(classes = {Inet4Address.class, Inet6Address.class})
    void otherAddress_needsTheToken_andAnAllowedHostName(Class<?> family) throws Exception {
        String address = ownAddress(family);
        Path token = Files.writeString(directory.resolve("token.txt"), TOKEN);
        String line = "dashboard --port 0 --show-values wages --address " + address;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty())) {
            put(cluster.nodes().node("a"), "wages", "a fortune");
            Run withoutToken = cluster.run(line);
            assertThat(withoutToken.exitCode()).isEqualTo(1);
            assertThat(withoutToken.err()).contains("with a token");

            Thread command =
                    new Thread(() -> cluster.run(line + " --token-file " + token + " --host-name " + NAME, out));
            command.start();
            try {
                patiently("the address").until(() -> out.toString(UTF_8).contains("Ctrl-C"));
                URI printed = URI.create(out.toString(UTF_8).split(" ", 3)[1]);
                assertThat(printed.getHost()).as("the host of %s", printed).contains(address);
                checkRemoteAccess(printed);
            } finally {
                command.interrupt();
                command.join();
            }
        }
    }

    private static void checkRemoteAccess(URI server) throws IOException {
        String named = NAME + ":" + server.getPort();
        for (String path : PATHS) {
            URI uri = server.resolve(path);
            for (String host : List.of(server.getAuthority(), named, "Console.Test")) {
                assertThat(get(uri, host, login(TOKEN))).as(host + path).startsWith(OK);
                assertThat(get(uri, host)).startsWith("HTTP/1.1 401").containsIgnoringCase("WWW-Authenticate: Basic");
                assertThat(get(uri, host, login(TOKEN + "x"))).startsWith("HTTP/1.1 401");
            }
            assertThat(get(uri, "other." + named, login(TOKEN))).startsWith(FORBIDDEN);
        }
        URI key = server.resolve(KEY);
        assertThat(get(key, named, login(TOKEN), "Origin: http://" + named)).contains("a fortune");
        assertThat(get(key, NAME, login(TOKEN), "Origin: https://" + NAME))
                .as("behind a TLS proxy")
                .contains("a fortune");
        assertThat(get(key, named, login(TOKEN), "Origin: http://other.test")).startsWith(FORBIDDEN);
        assertThat(get(server.resolve("/stores/wages"), named, login(TOKEN)))
                .as("a redirect keeps the host name")
                .contains("Location: wages/");
    }

    @Test
    void certificate_showsOnlyWhatItPermits_andTheRefusalNamesThePermission() throws Exception {
        Certificates member = Certificates.make(directory, "node", "a");
        Certificates reader = Certificates.make(directory, "reader", "reader");
        Certificates operator = Certificates.make(directory, "operator", "operator");
        Path trust = Certificates.trust(directory.resolve("trust"), member, reader, operator);
        int port = FreePorts.inARow(1);
        DynamoConfig config = tls("transport.grpc.tls.", member, trust)
                .with("storage.engine", "memory")
                .with("transport.grpc.port", port)
                .with("transport.grpc.access.reader.read.0", "*")
                .with("transport.grpc.access.operator.read.0", "prices")
                .with("transport.grpc.access.operator.admin", "true");
        try (DynamoNode node = DynamoNode.open(config)) {
            put(node, "wages", "a fortune");
            put(node, "bonuses", "a fortune");
            put(node, "prices", "a penny");
            try (DynamoClient client = connect(port, operator, trust);
                    Dashboard dashboard = showingWagesAndPrices(client)) {
                assertThat(get(dashboard, "/stores/prices/api/data/ada")).contains("a penny");
                for (String store : List.of("wages", "bonuses")) {
                    for (String path : List.of("data/ada", "merkle")) {
                        assertThat(get(dashboard, "/stores/" + store + "/api/" + path))
                                .as("%s of %s", path, store)
                                .startsWith(FORBIDDEN)
                                .contains("to read store " + store);
                    }
                }
                assertThat(get(dashboard, "/stores/bonuses/api/ring")).startsWith(OK);
                patiently("the overview")
                        .until(() -> get(dashboard, "/api/overview").contains("\"healthy\":true"));
            }
            try (DynamoClient client = connect(port, reader, trust);
                    Dashboard dashboard = showingWagesAndPrices(client)) {
                for (String path : List.of("cluster", "data/ada")) {
                    assertThat(get(dashboard, "/stores/wages/api/" + path))
                            .as(path)
                            .startsWith(FORBIDDEN)
                            .contains("the admin permission");
                }
            }
        }
    }

    private static DynamoConfig tls(String prefix, Certificates own, Path trust) {
        return DynamoConfig.empty()
                .with(prefix + "cert", own.cert())
                .with(prefix + "key", own.key())
                .with(prefix + "trust", trust);
    }

    private static DynamoClient connect(int port, Certificates own, Path trust) {
        return DynamoClient.connect(tls("client.tls.", own, trust)
                .with("client.seeds", "127.0.0.1:" + port)
                .with("client.timeout", "10s"));
    }

    private static Dashboard showingWagesAndPrices(DynamoClient client) {
        return Dashboard.of(client).showValues("wages").showValues("prices").start(0);
    }

    private static void put(DynamoNode node, String store, String value) {
        node.store(store, Codec.utf8(), Reconciler.siblings()).put("ada", value);
    }

    /** Returns an address of one of this machine's interfaces, or skips the test. */
    private static String ownAddress(Class<?> family) throws IOException {
        Optional<InetAddress> own = Optional.empty();
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            if (own.isEmpty() && device.isUp() && !device.isLoopback()) {
                own = device.inetAddresses()
                        .filter(address -> family.isInstance(address) && !address.isLinkLocalAddress())
                        .findFirst();
            }
        }
        assumeTrue(own.isPresent(), "this machine has no such address besides loopback");
        return own.orElseThrow().getHostAddress().replaceFirst("%.*", "");
    }

    private static String login(String password) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString((":" + password).getBytes(UTF_8));
    }

    private static String get(Dashboard dashboard, String path) throws IOException {
        return get(URI.create("http://127.0.0.1:" + dashboard.port() + path), "localhost");
    }

    /** Uses a socket, because the JDK's client does not let a test choose the {@code Host}. No name is resolved. */
    private static String get(URI uri, String host, String... headers) throws IOException {
        StringBuilder request = new StringBuilder("GET " + uri.getRawPath() + " HTTP/1.1\r\nHost: " + host + "\r\n");
        List.of(headers).forEach(header -> request.append(header).append("\r\n"));
        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write((request + "Connection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
