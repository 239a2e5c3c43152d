package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Plugins;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import io.dynamo.spi.TransportProvider.Identity;
import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcSettingsTest {

    @Test
    void host_isANameOrAnAddress_withoutAPort() {
        assertThat(GrpcTransports.settings("host", "shop_dynamo", "bind", "localhost")
                        .host())
                .isEqualTo("shop_dynamo");
        assertThat(GrpcTransports.settings("host", "[::1]", "bind", "localhost").host())
                .isEqualTo("::1");
        for (String host : new String[] {"db1:7101", "http://db1", "db1 db2"}) {
            PluginConfig config = GrpcTransports.config("host", host, "bind", "localhost");
            GrpcSettings.read(config);
            assertThat(config.problems()).singleElement().asString().contains("host = " + host, "without a port");
        }
    }

    @Test
    void provider_isFoundByItsName() {
        TransportProvider provider = Plugins.load(TransportProvider.class)
                .filter(found -> found.name().equals("grpc"))
                .findFirst()
                .orElseThrow();
        PluginConfig config = GrpcTransports.config("queue-bytes", "1MiB");
        try (Transport transport = provider.create(config, new Identity("red", "a"))) {
            assertThat(config.problems()).isEmpty();
            assertThat(transport.maxFrameBytes()).isEqualTo(1 << 20);
        }
    }

    @Test
    void settings_notGiven_haveTheirDefaults() {
        PluginConfig config = new PluginConfig("transport.grpc", Map.of());
        GrpcSettings settings = GrpcSettings.read(config);
        assertThat(config.problems()).isEmpty();
        assertThat(settings.host()).isEqualTo("127.0.0.1");
        assertThat(settings.bind()).isEqualTo("127.0.0.1");
        assertThat(settings.port()).isEqualTo(7101);
        assertThat(settings.queueBytesMax()).isEqualTo(16 << 20);
        assertThat(settings.tls().enabled()).isFalse();
    }

    @Test
    void invalidSettings_areRefusedTogether() {
        PluginConfig config = GrpcTransports.config(
                "tls.cert",
                "a.pem",
                "queue-bytes",
                "2GiB",
                "pot",
                "1",
                "io-threads",
                "0",
                "advanced.keepalive",
                "2s",
                "advanced.reconnect-min",
                "2s");
        GrpcSettings.read(config);
        assertThat(String.join("\n", config.problems()))
                .contains("transport.grpc.tls.key (not set; transport.grpc.tls is given at test)")
                .contains("transport.grpc.tls.trust (not set; transport.grpc.tls is given at test)")
                .contains("transport.grpc.queue-bytes = 2GiB")
                .contains("transport.grpc.io-threads = 0")
                .contains("advanced.transport.grpc.keepalive = 2s")
                .contains(
                        "advanced.transport.grpc.reconnect-min = 2s (test); allowed: at most advanced.transport.grpc.reconnect-max, which"
                                + " is 1000ms")
                .contains("transport.grpc.pot = 1 (test): unknown key; nearest known: transport.grpc.port");
    }

    @Test
    void plaintext_beyondLoopback_needsAnExplicitSetting() {
        for (String[] exposed : new String[][] {{"bind", "0.0.0.0"}, {"host", "192.0.2.1"}}) {
            PluginConfig config = GrpcTransports.config(exposed);
            GrpcSettings.read(config);
            assertThat(config.problems())
                    .singleElement()
                    .asString()
                    .startsWith("transport.grpc." + exposed[0] + " = " + exposed[1])
                    .contains("transport.grpc.tls.cert", "transport.grpc.insecure = true");
        }
        GrpcTransports.settings("bind", "0.0.0.0", "insecure", "true");
        GrpcTransports.settings("bind", "0.0.0.0", "tls.cert", "c", "tls.key", "k", "tls.trust", "t");
        GrpcTransports.settings("host", "192.0.2.1", "bind", "localhost");
        GrpcTransports.settings("host", "::1", "insecure", "false");
    }

    @Test
    void nameThatResolvesToLoopback_isWarnedAbout_withBothRemedies(@TempDir Path directory) throws IOException {
        // The installers of Debian and Ubuntu write such a line for the machine's own name.
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n127.0.1.1 db1 db2 db3\n192.0.2.1 db4\n");
        List<String> command = ChildProcess.java(List.of(
                "-Djdk.net.hosts.file=hosts",
                "-cp",
                System.getProperty("java.class.path"),
                ReadsHosts.class.getName()));

        try (ChildProcess reader = new ChildProcess(directory, command)) {
            assertThat(reader.exitCode()).as(reader::output).isZero();
            assertThat(reader.output().lines().filter(line -> line.contains("no other machine")))
                    .allMatch(line -> line.contains("/etc/hosts") && line.contains("transport.grpc.bind = 0.0.0.0"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("transport.grpc.host = db1 resolves to 127.0.1.1"),
                            line -> assertThat(line).contains("transport.grpc.bind = db2 resolves to 127.0.1.1"));
        }
    }

    /** Runs in its own JVM, because a JVM chooses its hosts file only once. */
    static final class ReadsHosts {
        private ReadsHosts() {}

        public static void main(String[] args) {
            GrpcTransports.settings("host", "db1");
            GrpcTransports.settings("host", "db4", "bind", "db2");
            GrpcTransports.settings("host", "db3", "bind", "0.0.0.0", "insecure", "true");
            GrpcTransports.settings("host", "db4", "insecure", "true");
            for (String loopback : List.of("localhost", "127.0.1.1", "::1", "0:0:0:0:0:0:0:1")) {
                GrpcTransports.settings("host", loopback);
            }
        }
    }

    @Test
    void unresolvableHost_isRefusedByName() {
        PluginConfig config = GrpcTransports.config("host", "no-such-host.invalid", "insecure", "true");
        GrpcSettings.read(config);
        assertThat(config.problems())
                .singleElement()
                .asString()
                .contains("host = no-such-host.invalid")
                .contains("a name that it can resolve");
    }
}
