package io.dynamo.transport.grpc;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.client.DynamoClient;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.testsupport.Certificates;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a client, a calling node and the called node each name the cause of a failed TLS handshake. */
@Tag("nightly")
class HandshakeErrorsIT {

    @TempDir
    static Path folder;

    private static Certificates authority;

    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = Certificates.authority(folder, "authority");
        authority.sign("valid", "a", -1);
        authority.sign("expired", "a", -3);
        Certificates.make(folder, "foreign", "a");
    }

    @ParameterizedTest
    @CsvSource({
        "valid,   foreign, 127.0.0.1, from a CA that is not in tls.trust,",
        "valid,   expired, 127.0.0.1, its certificate has expired,",
        "valid,   valid,   localhost, not valid for this host name,",
        "valid,   none,    127.0.0.1, it does not use TLS,",
        "none,    valid,   127.0.0.1, it requires a client certificate, it does not use TLS",
        "foreign, valid,   127.0.0.1, it refused our certificate, from a CA that is not in tls.trust",
        "expired, valid,   127.0.0.1, it refused our certificate, its certificate has expired"
    })
    void failedHandshake_namesItsCause(String ofCaller, String ofServer, String host, String reported, String logged) {
        try (CapturedLog log = new CapturedLog();
                GrpcTransport peer = GrpcTransports.open("red", "a", tls(ofCaller));
                GrpcTransport server = server(ofServer)) {
            Address to = new Address(host, server.start(frame -> {}).port());
            peer.start(frame -> {});
            peer.send(to, Frame.of(new byte[1]));
            patiently("a failure").until(() -> !peer.problem(to).isEmpty());

            assertThat(peer.problem(to)).contains(reported);
            assertThatThrownBy(() -> DynamoClient.connectIfRunning(client(to, ofCaller)))
                    .hasMessageContaining(reported);
            if (logged != null) {
                awaitRefusal(log, logged);
            }
        }
    }

    @Test
    void caller_withTlsButNoCertificate_isLogged() throws Exception {
        ChannelCredentials anonymous = TlsChannelCredentials.newBuilder()
                .trustManager(authority.cert().toFile())
                .build();
        try (CapturedLog log = new CapturedLog();
                GrpcTransport server = server("valid")) {
            int port = server.start(frame -> {}).port();
            ManagedChannel channel =
                    Grpc.newChannelBuilder("127.0.0.1:" + port, anonymous).build();
            try {
                channel.getState(true);
                awaitRefusal(log, "it sent no client certificate");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Listens on all addresses, because localhost may have two, and gRPC reports the failure of the last. */
    private static GrpcTransport server(String certificate) {
        Stream<String> bind =
                certificate.equals("none") ? Stream.empty() : Stream.of("bind", "0.0.0.0", "host", "127.0.0.1");
        return GrpcTransports.open(
                "red", "a", Stream.concat(bind, Stream.of(tls(certificate))).toArray(String[]::new));
    }

    private static void awaitRefusal(CapturedLog log, String reason) {
        patiently(reason)
                .untilAsserted(() -> assertThat(log.warnings())
                        .anyMatch(line -> line.startsWith("refused") && line.contains(reason)));
    }

    private static DynamoConfig client(Address seed, String certificate) {
        DynamoConfig config = DynamoConfig.empty().with("client.seeds", seed.host() + ":" + seed.port());
        String[] settings = tls(certificate);
        for (int i = 0; i < settings.length; i += 2) {
            config = config.with("client." + settings[i], settings[i + 1]);
        }
        return config;
    }

    private static String[] tls(String certificate) {
        if (certificate.equals("none")) {
            return new String[0];
        }
        Path files = folder.resolve(certificate);
        return new String[] {
            "tls.cert",
            files + ".cert.pem",
            "tls.key",
            files + ".key.pem",
            "tls.trust",
            authority.cert().toString()
        };
    }
}
