package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.MAX_WAIT;
import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.server.CommandLineCluster.Run;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Runs the commands that show and change a cluster, in this JVM. */
@Timeout(120)
@Tag("deep")
class CommandLineIT {

    private static final int KEYS = 50;
    private static final Pattern EXAMPLE = Pattern.compile("\\bdynamo ([^<>|)#&\\n]+)");
    private static final DynamoConfig DEFAULTS = DynamoConfig.empty();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--help | --connect=HOST:PORT",
                "--help | replace",
                "--help get | replace",
                "--connect a:1 get --help | --connect=HOST:PORT",
                "--version | dynamo ",
                "serve --help | --config=FILE",
                "plan leave --help | Usage: dynamo plan leave",
            })
    void help_ofAnyCommand_goesToStandardOutput(String line, String text) {
        assertThat(succeeded(dynamo(line))).contains(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | 2 | Missing required subcommand",
                "plan | 2 | Missing required subcommand",
                "plan members | 2 | Unmatched argument at index 1: 'members'",
                "leave | 2 | Missing required parameter: 'ID'",
                "quorum 3 x 2 | 2 | (R): 'x' is not an int",
                "serve -Dquorum.n=5 | 2 | -Dquorum.n; allowed: -Ddynamo.NAME=VALUE",
                "add d --weight 0 | 1 | weight = 0; allowed: 1 to 1000",
                "--connect nowhere members | 1 | host:port",
                "serve --config no/such.conf | 1 | such.conf",
            })
    void wrongCommandLine_isRefusedWithItsReason(String line, int exitCode, String reason) {
        assertFailed(dynamo(line), exitCode, reason);
    }

    @Test
    void everyCommand_hasExamples_thatParse() {
        CommandLine dynamo = Main.commandLine(InputStream.nullInputStream(), OutputStream.nullOutputStream());
        dynamo.getSubcommands().forEach((name, command) -> {
            List<String> examples = EXAMPLE.matcher(String.join(
                            "\n", command.getCommandSpec().usageMessage().footer()))
                    .results()
                    .map(example -> example.group(1).replaceAll("'[^']*'", "text"))
                    .toList();

            assertThat(examples).as("the examples of " + name).anyMatch(example -> example.contains(name));
            examples.forEach(example -> dynamo.parseArgs(example.trim().split("[ \\\\]+")));
        });
        assertThat(succeeded(dynamo("completion"))).contains("complete -F", "--sibling");
    }

    @ParameterizedTest
    @CsvSource({"NOT_APPLIED, 4", "UNKNOWN, 5"})
    void failedRequest_hasTheExitCodeOfItsOutcome(Outcome outcome, int exitCode) {
        Runnable write = () -> {
            throw new UnavailableException("no answer", outcome, new WriteId(1, 1), null);
        };
        CommandLine dynamo = Main.commandLine(InputStream.nullInputStream(), OutputStream.nullOutputStream())
                .addSubcommand("write", CommandSpec.wrapWithoutInspection(write));

        assertThat(dynamo.execute("write")).isEqualTo(exitCode);
    }

    @Test
    void command_withoutANode_namesTheAddress() {
        String address = "127.0.0.1:" + FreePorts.inARow(1);

        assertFailed(dynamo("--connect " + address + " members"), 4, address);
        assertFailed(dynamo("put notes k v --connect " + address), 4, address);
    }

    @Test
    void leave_isPlannedAndExecuted_andMayBeRepeated() {
        try (CommandLineCluster four = openFilled(4)) {
            assertThat(succeeded(four.run("plan leave d")))
                    .contains("d  ", "would copy:", "d -> ", " partitions, about ");
            assertThat(succeeded(four.run("plan add e"))).contains("e  not started yet", " -> e: ");
            assertThat(succeeded(four.run("members"))).contains("d  127").doesNotContain("leaving");

            assertThat(succeeded(four.run("leave d"))).doesNotContain("d  127");

            four.nodes().kill("d");
            assertThat(succeeded(four.run("leave d"))).isEqualTo(succeeded(four.run("members")));
            assertFailed(four.run("leave x"), 1, "node 'x' is not a member");
        }
    }

    @Test
    void replaceAndRemove_keepTheData() {
        try (CommandLineCluster three = openFilled(3)) {
            CompletableFuture<Run> replaced = beginToReplaceC(three);
            try (DynamoNode d = three.join(DEFAULTS.with("node.id", "d"))) {
                assertThat(succeeded(replaced.join())).contains("d  127").doesNotContain("c  127");

                three.nodes().kill("b");
                assertThat(succeeded(three.run("plan remove b"))).contains("Needs --force:", "only 2 of N = 3 copies");
                assertThat(succeeded(three.run("members")).lines().filter(line -> line.endsWith("  down")))
                        .singleElement()
                        .asString()
                        .startsWith("b  ");
                assertFailed(three.run("remove b"), 1, "refused unless forced");
                assertThat(succeeded(three.run("remove b --force")).lines().map(line -> line.charAt(0)))
                        .containsExactly('a', 'd');

                patiently("ready").until(() -> d.health().ready());
                for (int i = 0; i < KEYS; i++) {
                    // With R = 1 a primary answers from its own data.
                    assertThat(notes(d).get("key" + i, Option.r(1)).siblings()).containsExactly("value");
                }
            }
        }
    }

    @Test
    void add_printsTheSettings_andEndsWhenTheNewNodeHasItsData() {
        try (CommandLineCluster three = CommandLineCluster.open(3, DEFAULTS)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            CompletableFuture<Run> added = meanwhile(() -> three.run("add d --weight 2 --zone west", out));
            patiently("the settings")
                    .untilAsserted(() -> assertThat(out.toString(StandardCharsets.UTF_8))
                            .contains("node.id = d", "node.weight = 2", "node.zone = \"west\"", three.seed()));
            assertThat(added).isNotDone();

            try (DynamoNode d = three.join(
                    DEFAULTS.with("node.id", "d").with("node.weight", 2).with("node.zone", "west"))) {
                assertThat(succeeded(added.join())).contains("d  127", "  west");
                assertThat(d.admin().members().phase()).isEqualTo(Phase.STABLE);
                Run again = three.run("add d");
                assertThat(again.err()).startsWith("d is already a member");
                assertThat(succeeded(again)).isEqualTo(succeeded(three.run("members")));
            }
        }
    }

    @Test
    void plan_warnsOfASmallZone_andRefusesAMissingOne() {
        try (CommandLineCluster two = CommandLineCluster.open(2, DEFAULTS.with("node.zone", "eu"))) {
            assertThat(succeeded(two.run("plan add c --zone eu"))).doesNotContain("Warning");
            assertThat(succeeded(two.run("plan add c --zone ue"))).contains("Warning: Zone ue has only 1 member");
            assertThat(two.run("plan add c").err()).contains("node c has no zone");
        }
    }

    /** The client must not mistake this for a node failure and restart the change through another node. */
    @Test
    void abort_failsTheCommandThatBeganTheChange() {
        try (CommandLineCluster three = CommandLineCluster.open(3, DEFAULTS)) {
            CompletableFuture<Run> replaced = beginToReplaceC(three);

            assertThat(succeeded(three.run("abort"))).contains("c  127").doesNotContain("leaving");

            assertThat(replaced).succeedsWithin(MAX_WAIT);
            assertFailed(replaced.join(), 1, "abort");
        }
    }

    @Test
    void quorum_changesOneStoreOrAllOthers() {
        try (CommandLineCluster three = openFilled(3)) {
            assertThat(succeeded(three.run("quorum --store notes 2 1 2"))).contains("notes  n = 2, r = 1, w = 2");
            assertThat(succeeded(three.run("quorum 3 1 3")))
                    .contains("(any other name)  n = 3, r = 1, w = 3")
                    .isEqualTo(succeeded(three.run("stores")));
            assertFailed(three.run("quorum --store notes 3 4 2"), 1, "r = 4 for store notes; allowed: 1 to n = 3");
        }
    }

    private static CommandLineCluster openFilled(int nodes) {
        CommandLineCluster cluster = CommandLineCluster.open(nodes, DEFAULTS);
        for (int i = 0; i < KEYS; i++) {
            notes(cluster.nodes().node("a")).put("key" + i, "value", Context.none());
        }
        return cluster;
    }

    /** The change waits for the new node d. */
    private static CompletableFuture<Run> beginToReplaceC(CommandLineCluster cluster) {
        CompletableFuture<Run> replaced = meanwhile(() -> cluster.run("replace c d"));
        patiently("the change begins")
                .until(() -> cluster.nodes().nodes().stream()
                        .allMatch(node -> node.admin().members().phase() == Phase.COPYING));
        return replaced;
    }

    private static CompletableFuture<Run> meanwhile(Supplier<Run> command) {
        return CompletableFuture.supplyAsync(command, task -> new Thread(task).start());
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private static Run dynamo(String line) {
        return CommandLineCluster.dynamo(line, new ByteArrayOutputStream());
    }

    private static String succeeded(Run run) {
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run.out();
    }

    private static void assertFailed(Run run, int exitCode, String reason) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        assertThat(run.err()).contains(reason).doesNotContain("\tat ");
        assertThat(run.out()).isEmpty();
    }
}
