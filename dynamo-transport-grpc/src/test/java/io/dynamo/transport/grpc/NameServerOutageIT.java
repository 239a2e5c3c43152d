package io.dynamo.transport.grpc;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.FakeDns;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the connections between nodes while DNS fails or hangs. No certificate is valid for the IP addresses used here. */
@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses and a named pipe")
class NameServerOutageIT {

    @TempDir
    static Path folder;

    @BeforeAll
    static void makeCertificates() throws Exception {
        Certificates.trust(
                folder.resolve("trust.pem"), Certificates.make(folder, "a", "a"), Certificates.make(folder, "b", "b"));
    }

    private static GrpcTransport open(String node, String files, String... more) {
        Stream<String> tls =
                Stream.of("tls.cert", files + ".cert.pem", "tls.key", files + ".key.pem", "tls.trust", "trust.pem");
        return GrpcTransports.open(
                "red", node, Stream.concat(tls, Stream.of(more)).toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2", "::1"})
    void renewal_whileDnsFailsOrHangs_losesNoFrame(String ip) throws Exception {
        assumeTrue(!ip.equals("::1") || NetworkInterface.getByInetAddress(InetAddress.getByName(ip)) != null);
        FakeDns.run(folder, Renewal.class, ip);
    }

    static final class Renewal {
        public static void main(String[] args) throws Exception {
            FakeDns.answer(args[0] + " b");
            try (GrpcTransport from = open("a", "a", "tls.max-age", "100ms");
                    GrpcTransport to = open("b", "b", "bind", args[0])) {
                Traffic traffic = new Traffic();
                Address address = new Address("b", to.start(traffic).port());
                from.start(frame -> {});
                assertThat(from.send(address, Frame.of(new byte[1]))).isTrue();
                patiently("the first frame").until(() -> traffic.count() == 1);
                FakeDns.answer();
                sendAcrossRenewals(from, address, traffic);
                FakeDns.hang();
                sendAcrossRenewals(from, address, traffic);
            }
        }

        private static void sendAcrossRenewals(GrpcTransport from, Address to, Traffic traffic) {
            for (int i = 0; i < 5; i++) {
                int before = traffic.count();
                assertThat(from.send(to, Frame.of(new byte[1]))).isTrue();
                await().pollDelay(Duration.ofMillis(100))
                        .untilAsserted(() ->
                                assertThat(traffic.count()).as(from.problem(to)).isGreaterThan(before));
            }
        }
    }

    @Test
    void renewal_requestedByThePeer_checksTheName_andLooksItUpOnlyAfterFailing() {
        FakeDns.run(folder, RenewalByPeer.class);
    }

    static final class RenewalByPeer {
        public static void main(String[] args) throws Exception {
            // The peer does not know this name of its own, so it adopts a renewal that has lost it.
            FakeDns.answer("127.0.0.2 alias");
            Issued authority = Issued.authority("ca");
            authority.issue("b", "server client DNS:b DNS:alias").write(Path.of("."));
            Files.writeString(Path.of("both.pem"), authority.pem() + Files.readString(Path.of("trust.pem")));
            try (CapturedLog log = new CapturedLog();
                    GrpcTransport from = open("a", "a", "tls.trust", "both.pem");
                    GrpcTransport to = GrpcTransports.open(
                            "red",
                            "b",
                            "tls.cert",
                            "cert.pem",
                            "tls.key",
                            "key.pem",
                            "tls.trust",
                            "both.pem",
                            "bind",
                            "127.0.0.2",
                            "tls.max-age",
                            "500ms",
                            "tls.reload",
                            "50ms")) {
                Traffic traffic = new Traffic();
                Address address = new Address("alias", to.start(traffic).port());
                from.start(frame -> {});
                traffic.arrivesFrom(from, address);
                FakeDns.answer();
                authority.issue("b", "server client DNS:b").write(Path.of("."));
                // The peer would cut the connection only after a minute.
                await().atMost(Duration.ofSeconds(20)).until(() -> {
                    from.send(address, Frame.of(new byte[1]));
                    return from.problem(address).contains("cannot resolve the host name");
                });
                assertThat(log.warnings()).anyMatch(line -> line.contains("not valid for this host name"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stops", "is another node"})
    void name_withANewAddress_isFollowedIfTheOldPeer(String fate) {
        FakeDns.run(folder, Move.class, fate);
    }

    static final class Move {
        public static void main(String[] args) throws Exception {
            FakeDns.answer("127.0.0.2 b");
            GrpcTransport old = open("b", "b", "bind", "127.0.0.2");
            Traffic traffic = new Traffic();
            Address address = new Address("b", old.start(traffic).port());
            try (GrpcTransport from = open("a", "a", "tls.max-age", "200ms");
                    GrpcTransport moved = open("b", "b", "bind", "127.0.0.3", "port", "" + address.port())) {
                from.start(frame -> {});
                traffic.arrivesFrom(from, address);
                Traffic atMoved = new Traffic();
                moved.start(atMoved);
                FakeDns.answer("127.0.0.3 b");
                if (args[0].equals("stops")) {
                    old.close();
                } else {
                    from.send(address, new Addressed("c"));
                }
                atMoved.arrivesFrom(from, address);
            } finally {
                old.close();
            }
        }
    }

    @Test
    void nameThatHangs_delaysNoOtherName_andHoldsBoundedThreads() {
        FakeDns.run(folder, OneNameHangs.class);
    }

    static final class OneNameHangs {
        public static void main(String[] args) throws Exception {
            try (GrpcTransport from = GrpcTransports.open("red", "a", "connect-timeout", "100ms");
                    GrpcTransport to = GrpcTransports.open("red", "b")) {
                Traffic traffic = new Traffic();
                int port = to.start(traffic).port();
                from.start(frame -> {});
                Address stuck = new Address("stuck", port);
                FakeDns.hang();
                from.resolve(stuck);
                patiently("a hanging lookup").until(() -> FakeDns.lookups() == 1);
                // Several attempts to connect time out meanwhile. The seed and the connection have one lookup each.
                await().during(Duration.ofSeconds(2)).until(() -> {
                    from.resolve(stuck);
                    from.send(stuck, Frame.of(new byte[1]));
                    return FakeDns.lookups() <= 2;
                });

                FakeDns.answer("127.0.0.1 b seeds", "127.0.0.2 seeds");
                traffic.arrivesFrom(from, new Address("b", port));
                await().until(() -> from.resolve(new Address("seeds", port)).size() == 2);
            }
        }
    }
}
