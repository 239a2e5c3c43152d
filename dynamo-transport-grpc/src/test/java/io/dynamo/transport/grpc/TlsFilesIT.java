package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and clients refuse unusable TLS files at startup, with advice that works. */
@Timeout(120)
@Tag("deep")
class TlsFilesIT {

    private static final List<String> KEYS = List.of("rsa", "rsa2", "rsa3072", "ec", "ec2", "ec384");
    private static final String NODE = "transport.grpc.tls.";
    private static final String CLIENT = "client.tls.";
    private static final List<String> SECTIONS = List.of(NODE, CLIENT);

    @TempDir
    static Path folder;

    private final int port = FreePorts.inARow(1);

    @BeforeAll
    static void issueChains() throws Exception {
        run("""
            ec='ec -pkeyopt ec_paramgen_curve:P'
            openssl req -x509 -nodes -newkey $ec-256 -subj /CN=root -keyout root.key -out root.crt
            openssl req -x509 -nodes -newkey $ec-256 -subj /CN=ca -keyout ca.key -out ca.crt -CA root.crt -CAkey root.key
            issue() {
              openssl req -x509 -nodes -newkey $2 -subj /CN=a -keyout $1.key -CA ca.crt -CAkey ca.key \
                -addext subjectAltName=DNS:a,IP:127.0.0.1 | cat - ca.crt > $1.crt
            }
            issue rsa rsa:2048; issue rsa2 rsa:2048; issue rsa3072 rsa:3072
            issue ec "$ec-256"; issue ec2 "$ec-256"; issue ec384 "$ec-384"
            mkdir directory; touch empty; echo text > text; head -c 100 ec.key > cut.key; head -c 100 ec.crt > cut.crt
            openssl genpkey -algorithm ed25519 -out ed25519.key
            """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cert", "key", "trust"})
    void unusableFile_isNamedWithItsSetting(String setting) {
        for (String file : List.of("missing", "directory", "empty", "text", "cut.key", "cut.crt", "ed25519.key")) {
            for (String section : SECTIONS) {
                assertThat(refusal(section, config(section, "ec.crt", "ec.key").with(section + setting, path(file))))
                        .contains(section + setting + " = " + path(file))
                        .contains(file.equals("missing") || file.equals("directory") ? "correct the path" : "PEM");
            }
        }
    }

    @Test
    void key_worksOnlyWithItsOwnCertificate() {
        for (String cert : KEYS) {
            assertConnects(cert + ".crt", cert + ".key");
            for (String key : KEYS.stream().filter(key -> !key.equals(cert)).toList()) {
                for (String section : SECTIONS) {
                    assertThat(refusal(section, config(section, cert + ".crt", key + ".key")))
                            .contains(path(cert + ".crt"), path(key + ".key"), "does not match");
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"-traditional", "-aes256", "-traditional -aes256"})
    void keyInAnotherFormat_worksAfterTheAdvisedCommand(String format) throws Exception {
        for (String name : List.of("rsa", "ec")) {
            String key = name + " " + format;
            run("openssl pkey -in " + name + ".key -passout pass:secret -out '" + key + "' " + format);
            for (String section : SECTIONS) {
                String refusal = refusal(section, config(section, name + ".crt", key));
                Matcher command = Pattern.compile("openssl .* -out \"(.*)\"").matcher(refusal);
                assertThat(command.find()).as(refusal).isTrue();
                run(command.group() + " -passin pass:secret");
                assertConnects(name + ".crt", command.group(1));
            }
        }
    }

    @Test
    void reload_ofACertificateWithoutItsKey_keepsThePreviousPair() throws Exception {
        run("cp ec.crt renewed.crt");
        DynamoConfig config = config(NODE, "ec.crt", "ec.key")
                .with("transport.grpc.tls.cert", path("renewed.crt"))
                .with("transport.grpc.tls.reload", "50ms");
        try (CapturedLog log = new CapturedLog();
                DynamoNode node = DynamoNode.open(config)) {
            run("cp ec2.crt next.crt; mv next.crt renewed.crt");
            Awaitility.await().until(() -> log.warnings().toString().contains("does not match"));
            DynamoClient.connect(config(CLIENT, "ec.crt", "ec.key")).close();
        }
    }

    private void assertConnects(String cert, String key) {
        try (DynamoNode node = DynamoNode.open(config(NODE, cert, key))) {
            DynamoClient.connect(config(CLIENT, cert, key)).close();
        }
    }

    private static String refusal(String section, DynamoConfig config) {
        Throwable thrown = section.equals(CLIENT)
                ? catchThrowable(() -> DynamoClient.connectIfRunning(config).close())
                : catchThrowable(() -> DynamoNode.open(config).close());
        assertThat(thrown).isInstanceOf(ConfigException.class);
        return thrown.toString();
    }

    private DynamoConfig config(String section, String cert, String key) {
        DynamoConfig files = DynamoConfig.empty()
                .with(section + "cert", path(cert))
                .with(section + "key", path(key))
                .with(section + "trust", path("root.crt"));
        return section.equals(CLIENT)
                ? files.with("client.seeds", "127.0.0.1:" + port)
                : files.with("storage.engine", "memory").with("transport.grpc.port", port);
    }

    private static String path(String file) {
        return folder.resolve(file).toString();
    }

    private static void run(String script) throws Exception {
        try (ChildProcess shell = new ChildProcess(folder, List.of("sh", "-ec", script))) {
            assertThat(shell.exitCode()).as(shell::output).isZero();
        }
    }
}
