package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Progress;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the options and the output of {@code backup} and {@code restore}. */
@Tag("nightly")
class BackupCommandsIT {

    @Test
    void backupToStandardOutput_isRestoredWithEachOption(@TempDir Path directory) throws IOException {
        try (CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty())) {
            List.of("put notes a 1", "put notes b 1", "put other a 1").forEach(cluster::run);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            assertThat(cluster.run("backup --store notes", bytes).err())
                    .contains("Saved 2 keys of [notes]", "acknowledged before 2");
            assertThat(cluster.run("backup --store other").err()).contains("Saved 1 key of [other]");
            String restore = "restore " + Files.write(directory.resolve("backup"), bytes.toByteArray());
            List.of("put notes a 2", "delete notes b", "put notes c 1").forEach(cluster::run);

            assertThat(cluster.run(restore + " --all-stores --exact --dry-run").out())
                    .containsPattern("created +1\\s+replaced +1\\s+deleted +1");
            assertThat(cluster.run(restore).err()).contains("--overwrite replaces them");
            assertThat(cluster.run(restore + " --store notes --into old").out()).containsPattern("created +2");
            assertThat(cluster.run(restore + " --store notes --key a --overwrite")
                            .out())
                    .containsPattern("replaced +1.*(?s).*equal +0");

            byte[] cut = Arrays.copyOf(bytes.toByteArray(), bytes.size() - 1);
            Run refused = CommandLineCluster.dynamo(
                    "restore - --connect " + cluster.seed(), cut, new ByteArrayOutputStream());
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.err()).contains("the file is truncated");
            assertThat(cluster.run("restore missing.gz").err()).startsWith("missing.gz: no such regular file");
        }
    }

    @Test
    void largeKeys_areRestoredOrListed_andABackupNamesTheLimitOfItsClient(@TempDir Path directory) throws IOException {
        String line = "{\"store\":\"notes\",\"key\":\"%s\",\"values\":[%s]}";
        String siblings = IntStream.range(0, 6)
                .mapToObj(i -> "{\"text\":\"" + Integer.toString(i).repeat(1_000_000) + "\"}")
                .collect(Collectors.joining(","));
        Path file = Files.write(
                directory.resolve("lines"),
                List.of(
                        String.format(
                                Locale.ROOT,
                                line,
                                "long\\u001b\\nforged",
                                "{\"text\":\"" + "x".repeat(2 << 20) + "\"}"),
                        String.format(Locale.ROOT, line, "merged", siblings)));
        try (CommandLineCluster cluster =
                CommandLineCluster.open(2, DynamoConfig.empty().with("request.timeout", "9s"))) {
            cluster.run("put notes a 1");
            for (String option : List.of(" --dry-run", "")) {
                Run run = cluster.run("restore " + file + " --no-verify" + option);

                assertThat(run.exitCode()).isEqualTo(1);
                assertThat(run.out()).containsPattern("(?s)created +1.*refused +1");
                assertThat(run.err()).contains("refused notes/long\\x1b\\nforged", "limits.value");
            }

            try (DynamoClient client = DynamoClient.connect(
                    DynamoConfig.empty().with("client.seeds", cluster.seed()).with("client.max-response", "1MiB"))) {
                assertThatThrownBy(
                                () -> Backup.of(client).maxWait(Duration.ZERO).writeTo(new ByteArrayOutputStream()))
                        .hasMessageContainingAll("notes", "client.max-response, which is now 1048576")
                        .hasMessageNotContaining("down");
                assertThat(Restore.from(file).withoutVerification().into(client).toString())
                        .contains("refused notes/merged", "client.max-response");
            }
        }
    }

    @Test
    void degradedBackup_whileAMemberIsDead_savesEveryStore_butIsNotRestoredExactly(@TempDir Path directory) {
        try (CommandLineCluster cluster = CommandLineCluster.open(3, DynamoConfig.empty())) {
            List.of("put notes a 1", "put other a 1").forEach(cluster::run);
            cluster.nodes().kill("c");
            Path file = directory.resolve("backup");

            assertThat(cluster.run("backup --degraded --output " + file).err())
                    .contains("Saved 2 keys of [notes, other]", "degraded");
            cluster.run("put notes b 1");
            assertThat(cluster.run("restore " + file + " --store notes --exact").err())
                    .contains("is a degraded backup", "--overwrite");
            assertThat(cluster.run("get notes b").out()).isEqualTo("1");
        }
    }

    @Test
    void progress_isABarIfTheTotalIsKnown() {
        assertThat(ProgressBar.text(new Progress("restoring", 1_500, 6_000)))
                .isEqualTo("[#####...............] 25% 1,500 keys, restoring");
        assertThat(ProgressBar.text(new Progress("checking the file", 7, 0))).isEqualTo("7 keys, checking the file");
    }
}
