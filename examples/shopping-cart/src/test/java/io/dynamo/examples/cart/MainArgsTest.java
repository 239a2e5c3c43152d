package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainArgsTest {

    private static final Path CONF = Path.of("conf");

    private static Main parse(String... args) {
        return CommandLine.populateCommand(new Main(), args);
    }

    @Test
    void port_byDefault_is8080() {
        assertThat(parse().httpPort(DynamoConfig.empty())).isEqualTo(8080);
    }

    @Test
    void port_inEitherForm_isUsed() {
        assertThat(parse("--port", "9").httpPort(DynamoConfig.empty())).isEqualTo(9);
        assertThat(parse("--port=9").httpPort(DynamoConfig.empty())).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--prot 1|Unknown options: '--prot'",
                "8080|Unmatched argument at index 0: '8080'",
                "--port|Missing required parameter for option '--port'",
                "--port --config|Expected parameter for option '--port'",
                "--port x|--port x; allowed: 0 to 65535",
                "--port -1|--port -1; allowed: 0 to 65535",
                "--port 65536|--port 65536; allowed: 0 to 65535",
                "--port 99999999999|--port 99999999999; allowed: 0 to 65535",
                "--port 1 --port 2|'--port' (N) should be specified only once",
                "--config no/such.conf|--config no/such.conf; allowed: an existing file",
                "--host=|--host (empty); allowed: an IP address or a host name",
            })
    void parse_badArgument_isNamed(String line, String message) {
        assertThatThrownBy(() -> parse(line.split(" ")))
                .isInstanceOf(CommandLine.ParameterException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"a, 8081, 7101", "b, 8082, 7102", "c, 8083, 7103"})
    void readyFile_ofEachNode_hasItsOwnPortsAndDirectory(String id, int rest, String grpc) {
        Path file = CONF.resolve("node-" + id + ".conf");
        DynamoConfig config = DynamoConfig.load(file);
        assertThat(parse("--config", file.toString()).httpPort(config)).isEqualTo(rest);
        assertThat(parse("--config", file.toString(), "--port", "1").httpPort(config))
                .isEqualTo(1);
        assertThat(config.get("node.id")).contains(id);
        assertThat(config.get("transport.grpc.port")).contains(grpc);
        assertThat(config.get("storage.rocksdb.path")).contains("data/" + id);
        for (int i = 0; i < 3; i++) {
            assertThat(config.get("cluster.seeds." + i)).contains("127.0.0.1:710" + (i + 1));
        }
    }

    @Test
    void localDirectory_isFilledInOnlyWhereOneIsNeeded() {
        DynamoConfig rocks = DynamoConfig.empty().with("storage.engine", "rocksdb");
        assertThat(LocalNodes.withDirectory(rocks).get("storage.rocksdb.path")).contains("data/local");
        assertThat(LocalNodes.withDirectory(rocks.with("storage.rocksdb.path", "mine"))
                        .get("storage.rocksdb.path"))
                .contains("mine");
        assertThat(LocalNodes.withDirectory(DynamoConfig.empty()).settings()).isEmpty();
    }

    @Test
    void timeout_isTheStoresElseTheRequests() {
        DynamoConfig config = DynamoConfig.empty();
        assertThat(CartStore.timeout(config)).hasMillis(3000);
        assertThat(CartStore.timeout(config.with("request.timeout", "5s"))).hasMillis(5000);
        assertThat(CartStore.timeout(config.with("request.timeout", "3s").with("stores.carts.timeout", "250ms")))
                .hasMillis(250);
    }
}
