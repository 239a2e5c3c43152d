package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.FreePorts;
import io.dynamo.testsupport.Tier;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node ends the connections of callers that have no valid certificate, or never finish their greeting. */
@Tag("nightly")
@Timeout(600)
class HostileConnectionsIT {

    /** The preface of HTTP/2, and an empty SETTINGS frame. */
    private static final byte[] GREETING =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] PING = Arrays.copyOf(new byte[] {0, 0, 8, 6}, 17);
    private static final byte[] PONG = Arrays.copyOf(new byte[] {0, 0, 8, 6, 1}, 17);

    /** The start of a TLS record with a client hello of 16,000 bytes. */
    private static final byte[] HELLO = {22, 3, 1, 0x3e, (byte) 0x80};

    @TempDir
    static Path folder;

    private static Certificates authority;
    private static Certificates member;
    private static Certificates foreign;

    private final int port = FreePorts.inARow(1);

    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = Certificates.authority(folder, "authority");
        member = authority.sign("member", "a", -1);
        foreign = Certificates.make(folder, "foreign", "a");
    }

    @Test
    @Tag("deep")
    void callers_withoutAValidCertificate_areAllRefused() throws Exception {
        Map<String, Callable<Socket>> callers = new LinkedHashMap<>();
        callers.put("plaintext", () -> new Socket("127.0.0.1", port));
        Map<String, Certificates> invalid = Map.of(
                "self-signed, with a member's name",
                foreign,
                "a member's certificate without its key",
                new Certificates(member.cert(), foreign.key()),
                "expired",
                authority.sign("expired", "a", -3),
                "not yet valid",
                authority.sign("early", "a", 1));
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            callers.put(version + ", no certificate", caller(version));
            for (var certificate : invalid.entrySet()) {
                callers.put(version + ", " + certificate.getKey(), caller(version, certificate.getValue()));
            }
        }

        try (DynamoNode node = DynamoNode.open(withTls(authority.cert()))) {
            for (var caller : callers.entrySet()) {
                for (int i = 0; i < Tier.size(1, 300); i++) {
                    assertThat(isAdmitted(caller.getValue()))
                            .as(caller.getKey())
                            .isFalse();
                }
            }

            assertThat(isAdmitted(caller("TLSv1.2", member))).isTrue();
            assertThat(isAdmitted(caller("TLSv1.3", member))).isTrue();
            assertThat(node.health().ready()).isTrue();
        }
    }

    /** A caller that resumes its TLS session shows no certificate. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag("deep")
    void caller_noLongerTrusted_cannotResumeItsSession(String version) throws Exception {
        Path trust = Certificates.trust(folder.resolve("trust.pem"), authority, foreign);
        Callable<Socket> returning = caller(version, foreign);
        try (DynamoNode node = DynamoNode.open(withTls(trust).with("transport.grpc.tls.reload", "50ms"))) {
            assertThat(isAdmitted(returning)).isTrue();
            assertThat(isAdmitted(returning)).as("resumed while it is trusted").isTrue();

            Certificates.trust(trust, authority);
            await().atMost(Duration.ofMinutes(1)).until(() -> !isAdmitted(caller(version, foreign)));

            assertThat(isAdmitted(returning)).isFalse();
            assertThat(node.health().ready()).isTrue();
        }
    }

    @Test
    @Tag("deep")
    void tlsHandshakes_thatNeverEnd_areCut_whileAClientIsServed() throws Exception {
        DynamoConfig client = DynamoConfig.empty()
                .with("client.tls.cert", member.cert().toString())
                .with("client.tls.key", member.key().toString())
                .with("client.tls.trust", authority.cert().toString());

        besiege(withTls(authority.cert()), client, List.of(new byte[0], Arrays.copyOf(HELLO, 16_000)));
    }

    /** Connections that become unresponsive after their greeting end only with the first keepalive ping. */
    @Test
    void plaintextConnections_slowOrUnresponsive_areCut_whileAClientIsServed() throws Exception {
        besiege(plaintext(), DynamoConfig.empty(), List.of(new byte[0], Arrays.copyOf(GREETING, 10), GREETING));
    }

    /** Opens connections that each send one of the texts, ten bytes a second, and waits until the node has cut them. */
    private void besiege(DynamoConfig config, DynamoConfig client, List<byte[]> texts) throws IOException {
        List<Slow> open = new ArrayList<>();
        try (DynamoNode node = DynamoNode.open(config);
                DynamoClient honest = DynamoClient.connect(
                        client.with("client.seeds", "127.0.0.1:" + port).with("client.timeout", "30s"))) {
            Store<String> store = honest.store("s", Codec.utf8(), Reconciler.siblings());
            for (int i = 0; i < Tier.size(100, 2_000); i++) {
                SocketChannel channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
                open.add(new Slow(channel, ByteBuffer.wrap(texts.get(i % texts.size()))));
                channel.configureBlocking(false);
            }

            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        store.update("k", old -> Optional.of(old.orElse("") + "x"));
                        open.removeIf(Slow::isCut);
                        return open.isEmpty();
                    });

            assertThat(node.health().ready()).isTrue();
        } finally {
            open.forEach(Slow::close);
        }
    }

    private record Slow(SocketChannel channel, ByteBuffer text) {

        /** Sends the next byte, unless the node has closed the connection. */
        boolean isCut() {
            try {
                if (channel.read(ByteBuffer.allocate(1_000)) >= 0) {
                    if (text.hasRemaining()) {
                        channel.write(ByteBuffer.wrap(new byte[] {text.get()}));
                    }
                    return false;
                }
            } catch (IOException e) {
                // Reset by the node.
            }
            close();
            return true;
        }

        void close() {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns whether the node answers a ping in HTTP/2. */
    private static boolean isAdmitted(Callable<Socket> caller) throws Exception {
        try (Socket socket = caller.call()) {
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            try {
                socket.getOutputStream().write(GREETING);
                socket.getOutputStream().write(PING);
                StringBuilder received = new StringBuilder();
                InputStream in = socket.getInputStream();
                for (int next = in.read(); next >= 0; next = in.read()) {
                    if (received.append((char) next).indexOf(new String(PONG, StandardCharsets.US_ASCII)) >= 0) {
                        return true;
                    }
                }
                return false;
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException e) {
                return false;
            }
        }
    }

    /** Returns a caller that presents a certificate whatever the node asks for, and resumes its sessions. */
    private Callable<Socket> caller(String version, Certificates... own) throws IOException, GeneralSecurityException {
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        for (Certificates one : own) {
            keys.updateIdentityCredentials(one.cert().toFile(), one.key().toFile());
        }
        AdvancedTlsX509TrustManager trust =
                AdvancedTlsX509TrustManager.newBuilder().build();
        trust.updateTrustCredentials(authority.cert().toFile());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.length == 0 ? null : new KeyManager[] {keys}, new TrustManager[] {trust}, null);
        SSLParameters parameters = new SSLParameters(null, new String[] {version});
        parameters.setApplicationProtocols(new String[] {"h2"});
        return () -> {
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
            socket.setSSLParameters(parameters);
            return socket;
        };
    }

    private DynamoConfig plaintext() {
        return DynamoConfig.empty()
                .with("node.id", "a")
                .with("storage.engine", "memory")
                .with("transport.type", "grpc")
                .with("transport.grpc.port", port);
    }

    private DynamoConfig withTls(Path trust) {
        return plaintext()
                .with("transport.grpc.tls.cert", member.cert().toString())
                .with("transport.grpc.tls.key", member.key().toString())
                .with("transport.grpc.tls.trust", trust.toString());
    }
}
