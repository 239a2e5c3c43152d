package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.backup.Backup;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Runs every example of every help text in a shell. Only addresses and one directory are replaced. */
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
class HelpExamplesIT {
    record Home(String city) {}

    record Player(String name, Home home, Map<String, Boolean> flags, Set<String> tags) {}

    /** The commands that run until they are stopped, with the output that shows that they work. */
    private static final Map<String, String> ENDLESS = Map.of(
            "serve", DynamoJar.OPEN,
            "dashboard", "http://",
            "watch players", "Alcie",
            "watch likes", "7",
            "watch presence", "here");

    private static final DynamoConfig ZONE = DynamoConfig.empty().with("node.zone", "west");

    private CommandLineCluster cluster;

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        cluster.close();
    }

    static Stream<String> examples() {
        return examplesOf(Main.commandLine(InputStream.nullInputStream(), new ByteArrayOutputStream(), new String[0]))
                .distinct();
    }

    private static Stream<String> examplesOf(CommandLine command) {
        String footer =
                String.join("\n", command.getCommandSpec().usageMessage().footer());
        return Stream.concat(
                footer.replace("\\\n", "").lines().map(String::strip).filter(line -> line.startsWith("dynamo ")),
                command.getSubcommands().values().stream().flatMap(HelpExamplesIT::examplesOf));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void example_works(String example) throws IOException {
        // The node d is a member, unless the example adds it.
        boolean addsD = example.matches("dynamo (plan )?(add|replace) .*");
        cluster = CommandLineCluster.open(addsD ? 3 : example.contains("quorum") ? 5 : 4, ZONE);
        createWhatTheExamplesName();
        if (example.contains("remove c")) {
            cluster.nodes().kill("c");
            ChildProcess.patiently("c is down")
                    .until(() -> !cluster.nodes().node("a").health().missing().isEmpty());
        }
        int httpPort = FreePorts.inARow(1);
        String line = example.replaceAll("(db1|127\\.0\\.0\\.1):7101", cluster.seed())
                .replace("0.0.0.0", "127.0.0.1")
                .replace("7180", Integer.toString(httpPort))
                .replace(" /backups", " .");
        String setting = example.contains("serve")
                ? "DYNAMO_TRANSPORT_GRPC_PORT=" + FreePorts.inARow(1)
                : "DYNAMO_CLIENT_TIMEOUT=10s DYNAMO_CLIENT_SEEDS=" + cluster.seed();
        // Ending the shell ends its whole pipeline.
        String script =
                """
                export PATH="%s:$PATH" JAVA_HOME='%s' %s
                jq() { command jq --unbuffered "$@"; }
                set -m -o pipefail; (%s) & trap 'kill -- -$!; wait' TERM; wait $!
                """.formatted(Path.of("deploy").toAbsolutePath(), System.getProperty("java.home"), setting, line);

        try (ChildProcess shell = new ChildProcess(directory, List.of("bash", "-c", script))) {
            Optional<String> sign = ENDLESS.keySet().stream()
                    .filter(start -> example.startsWith("dynamo " + start))
                    .findAny()
                    .map(ENDLESS::get);
            try {
                if (sign.isPresent()) {
                    shell.awaitOutput(sign.get());
                } else if (example.contains("monitor-backups")) {
                    new Shell(directory)
                            .run("curl -sf --retry 30 --retry-delay 1 --retry-connrefused 127.0.0.1:" + httpPort
                                    + "/metrics | grep dynamo_backup");
                } else if (addsD && !example.contains("plan")) {
                    joinWhileItWaits(shell);
                } else {
                    assertThat(shell.exitCode()).as(shell::output).isZero();
                }
            } finally {
                var _ = shell.stop();
            }
        }
        // A number that goes through jq and back must keep its digits, and only --json quotes it.
        assertThat(example).doesNotContainPattern("dynamo (get|scan) (?!--json).*jq.*dynamo");
    }

    private void joinWhileItWaits(ChildProcess command) {
        ChildProcess.patiently("d is expected")
                .until(() -> command.output().contains("waiting until d has started")
                        || cluster.nodes().node("a").admin().members().members().size() == 4);
        try (DynamoNode _ = cluster.join(ZONE.with("node.id", "d"))) {
            assertThat(command.exitCode()).as(command::output).isZero();
        }
    }

    private void createWhatTheExamplesName() throws IOException {
        DynamoNode node = cluster.nodes().node("a");
        Records.open(node, "players", new Player("", new Home(""), Map.of(), Set.of()))
                .put("alice", new Player("Alcie", new Home("Rome"), Map.of("old", true), Set.of("new", "vip")));
        Counters likes = Counters.open(node, "likes");
        likes.add("post-7", 7 - likes.get("post-7"));
        var _ = Counters.open(node, "credits");
        Map.of(
                        "notes",
                        "todo",
                        "photos",
                        "alice",
                        "carts",
                        "alice",
                        "orders",
                        "{alice}1",
                        "carts-monday",
                        "alice",
                        "presence",
                        "{room-7}ann")
                .forEach((store, key) ->
                        node.store(store, Codec.utf8(), Reconciler.siblings()).put(key, "here"));
        Backup.of(node).writeTo(directory.resolve("shop.jsonl.gz"));
        Files.writeString(directory.resolve("alice.jpg"), "a photo");
        Files.writeString(directory.resolve("token.txt"), "0123456789abcdef0123456789abcdef\n");
        Files.writeString(directory.resolve("node.conf"), "dynamo.storage.engine = memory\n");
    }
}
