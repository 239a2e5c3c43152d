package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Json;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.ContinuousIntegration;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shares JSON values between Java and the Node.js example, through the packaged program with its default settings. */
@Tag("deep")
class NodeJsClientIT {
    private static final Path EXAMPLE =
            Path.of("..", "..", "examples", "node-client").toAbsolutePath();

    record Wishes(Set<String> items) {
        static Wishes of(String... items) {
            return new Wishes(Set.of(items));
        }

        Wishes union(Wishes other) {
            Set<String> all = new TreeSet<>(items);
            all.addAll(other.items);
            return new Wishes(all);
        }
    }

    private final int port = FreePorts.inARow(1);
    private final String address = "127.0.0.1:" + port;

    @TempDir
    private Path directory;

    @BeforeEach
    void needsNode() {
        if (!Files.isDirectory(EXAMPLE.resolve("node_modules"))) {
            ContinuousIntegration.skip(
                    "NodeJsClientIT needs Node.js and the example's packages; .ci/setup installs them");
        }
    }

    @Test
    void example_writesJsonThatAStoreReads_andResolvesTwoSiblings() {
        List<String> settings = List.of("transport.grpc.port=" + port, "request.timeout=10s");
        try (ChildProcess node = DynamoJar.start(directory, settings, "serve")) {
            node.awaitOutput(DynamoJar.OPEN);
            try (DynamoClient client =
                    DynamoClient.connect(DynamoConfig.of(Map.of("client.seeds", address, "client.timeout", "10s")))) {
                Store<Wishes> wishes = client.store("wishes", Json.codec(Wishes.class), Wishes::union);

                assertThat(addItem("book")).contains("read 0 value(s)");
                assertThat(wishes.get("alice").siblings()).containsExactly(Wishes.of("book"));

                Context seen = wishes.get("alice").context();
                wishes.put("alice", Wishes.of("book", "café"), seen);
                wishes.put("alice", Wishes.of("book", "lamp"), seen);

                assertThat(addItem("pen")).contains("read 2 value(s)");
                assertThat(wishes.get("alice").siblings()).containsExactly(Wishes.of("book", "café", "lamp", "pen"));
            }
        }
    }

    private String addItem(String item) {
        List<String> command = List.of("node", EXAMPLE.resolve("add-item.js").toString(), address, "alice", item);
        try (ChildProcess script = new ChildProcess(directory, command)) {
            assertThat(script.exitCode()).as(script::output).isZero();
            return script.output();
        }
    }
}
