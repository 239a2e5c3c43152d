package io.dynamo.server;

import static io.dynamo.testkit.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.ChildProcess;
import io.dynamo.testkit.ContinuousIntegration;
import io.dynamo.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shares records between Java and the Node.js example, through the packaged program with its default settings. */
@Tag("deep")
class NodeJsClientIT {
    private static final Path EXAMPLE =
            Path.of("..", "..", "examples", "node-client").toAbsolutePath();

    record Player(String name, @Sum long coins, Set<String> badges, String claim) {}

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
    void record_writtenInOneLanguage_isReadAndChangedInTheOther() {
        List<String> settings = List.of("transport.grpc.port=" + port, "request.timeout=10s");
        try (ChildProcess node = DynamoJar.start(directory, settings, "serve")) {
            node.awaitOutput(DynamoJar.OPEN);
            try (DynamoClient client =
                    DynamoClient.connect(DynamoConfig.of(Map.of("client.seeds", address, "client.timeout", "10s")))) {
                Records<Player> players = Records.open(client, "players", new Player("", 0, Set.of(), null));

                players.update("alice", p -> new Player("Alice", 2, Set.of("new"), "won"));
                assertThat(reward("alice"))
                        .contains("before {'badges':['new'],'claim':'won','coins':2,'name':'Alice'}");
                assertThat(players.get("alice")).contains(new Player("Alice", 7, Set.of("new", "gold"), null));

                assertThat(reward("bob")).contains("before nothing");
                players.update("bob", p -> new Player("Bob", p.coins() + 1, Set.of(), null));
                assertThat(reward("bob"))
                        .contains("before {'badges':[],'claim':null,'coins':6,'games':['chess'],"
                                + "'lastReward':{'game':'chess'},'name':'Bob'}")
                        .contains("'games':['chess','chess']");
            }
        }
    }

    @Test
    void watch_showsEachStateOfARecord_alsoAfterARestart() {
        try (CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty());
                ChildProcess script = new ChildProcess(
                        directory, List.of("node", EXAMPLE.resolve("watch.js").toString(), cluster.seed(), "alice"))) {
            script.awaitOutput("now nothing");
            Counters.open(cluster.nodes().node("a"), "players").add("alice", 1);
            script.awaitOutput(":1}");
            assertThat(script.output()).doesNotContain("still trying");

            cluster.nodes().kill("a");
            script.awaitOutput("still trying");
            Counters restarted = Counters.open(cluster.nodes().restart("a"), "players");
            restarted.add("alice", 1);
            script.awaitOutput(":2}");
            restarted.delete("alice");

            patiently("the delete")
                    .untilAsserted(() -> assertThat(script.output().lines())
                            .filteredOn(line -> line.startsWith("now "))
                            .containsExactly("now nothing", "now {\"count\":1}", "now {\"count\":2}", "now nothing"));
        }
    }

    private String reward(String key) {
        List<String> command = List.of("node", EXAMPLE.resolve("reward.js").toString(), address, key);
        try (ChildProcess script = new ChildProcess(directory, command)) {
            assertThat(script.exitCode()).as(script::output).isZero();
            return script.output().replace('"', '\'');
        }
    }
}
