package io.dynamo.client;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.DynamoConfig;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.ChildProcess;
import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each connection of a client uses its current TLS files. gRPC chooses the TLS provider once, so each gets its own JVM. */
@Tag("nightly")
class CertificateRenewalIT {
    @TempDir
    static Path folder;

    private static final List<String> FILES = new ArrayList<>();
    private static final BlockingQueue<SSLSession> ACCEPTED = new LinkedBlockingQueue<>();

    @BeforeAll
    static void makeCertificates() throws Exception {
        for (String name : List.of("node", "old", "renewed")) {
            Certificates made = Certificates.make(folder, name, name);
            FILES.addAll(List.of(made.cert().toString(), made.key().toString()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reconnect_usesTheReloadedFiles(boolean usesJdkProvider, @TempDir Path directory) {
        List<String> arguments = new ArrayList<>(List.of(
                "-Dio.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl=" + usesJdkProvider,
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName()));
        arguments.addAll(FILES);
        try (ChildProcess child = new ChildProcess(directory, ChildProcess.java(arguments))) {
            assertThat(child.exitCode()).as(child::output).isZero();
        }
    }

    public static void main(String[] files) throws Exception {
        Certificates node = new Certificates(Path.of(files[0]), Path.of(files[1]));
        Certificates old = new Certificates(Path.of(files[2]), Path.of(files[3]));
        Certificates renewed = new Certificates(Path.of(files[4]), Path.of(files[5]));
        Path cert = Files.copy(old.cert(), Path.of("cert.pem"));
        Path key = Files.copy(old.key(), Path.of("key.pem"));
        Path trust = Certificates.trust(Path.of("trust.pem").toAbsolutePath(), node);
        Server server = serve(node, Certificates.trust(Path.of("clients.pem").toAbsolutePath(), old, renewed));
        // The timer has no thread: the test runs its task.
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> null);
        try {
            DynamoConfig config = Clusters.clientConfig("127.0.0.1:" + server.getPort())
                    .with("client.tls.cert", cert)
                    .with("client.tls.key", key)
                    .with("client.tls.trust", trust);
            ManagedChannel channel = new Channels(ClientSettings.read(config), timer)
                    .channelTo(new Address("127.0.0.1", server.getPort()));
            Runnable reload = timer.getQueue().element();
            assertThat(reconnect(channel)).contains("CN=old");

            Files.copy(renewed.cert(), cert, REPLACE_EXISTING);
            reload.run();
            assertThat(reconnect(channel)).as("while the key does not match").contains("CN=old");

            Files.copy(renewed.key(), key, REPLACE_EXISTING);
            reload.run();
            assertThat(reconnect(channel)).contains("CN=renewed");

            Certificates.trust(trust, old);
            reload.run();
            assertThat(reconnect(channel))
                    .as("with a trust file that lacks the node")
                    .contains("CN=renewed");
        } finally {
            server.shutdownNow();
        }
    }

    /** Makes a call on a new connection, and returns the subject that the server saw. */
    private static String reconnect(ManagedChannel channel) throws IOException {
        var unused = HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance());
        String subject = ACCEPTED.remove().getPeerPrincipal().getName();
        channel.enterIdle();
        await().until(() -> channel.getState(false) == ConnectivityState.IDLE);
        return subject;
    }

    private static Server serve(Certificates own, Path trust) throws IOException {
        var credentials = TlsServerCredentials.newBuilder()
                .keyManager(own.cert().toFile(), own.key().toFile())
                .trustManager(trust.toFile())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(new HealthStatusManager().getHealthService())
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes connection) {
                        ACCEPTED.add(Objects.requireNonNull(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
                        return connection;
                    }
                })
                .build()
                .start();
    }
}
