package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.server.CommandLineCluster.Run;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that take {@code --prefix}, against three nodes. */
@Tag("deep")
class PrefixCommandsIT {
    private static CommandLineCluster cluster;

    @BeforeAll
    static void open() {
        cluster = CommandLineCluster.open(3, DynamoConfig.empty());
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    private static List<String> lines(String store) {
        return cluster.run("scan " + store).out().lines().sorted().toList();
    }

    @Test
    void delete_countsOrDeletesThePrefix_andRefusesAnEmptyOne() {
        List.of("put notes {a}1 x", "put notes {a}2 x", "put notes {b}1 x").forEach(cluster::run);

        assertThat(List.of("", "--prefix ''", "{a}1 --prefix {a}", "{a}1 --dry-run"))
                .allSatisfy(wrong ->
                        assertThat(cluster.run("delete notes " + wrong)).returns(2, Run::exitCode));
        assertThat(cluster.run("delete notes --prefix {a} --dry-run").out()).isEqualTo("Would delete 2 keys.\n");
        assertThat(lines("notes")).hasSize(3);

        assertThat(cluster.run("delete notes --prefix {a}").out()).isEqualTo("Deleted 2 keys.\n");
        assertThat(lines("notes")).containsExactly("{b}1\tx");
        assertThat(cluster.run("delete notes --prefix {a}")).isEqualTo(new Run(0, "Deleted 0 keys.\n", ""));
    }

    @Test
    void backupAndRestore_stayWithinTheirPrefix(@TempDir Path directory) throws IOException {
        Path full = directory.resolve("full.jsonl.gz");
        Path part = directory.resolve("part.jsonl.gz");
        List.of("put carts {a}1 old", "put carts {b}1 old").forEach(cluster::run);
        cluster.run("backup --store carts --output " + full);
        assertThat(cluster.run("backup --store carts --prefix {a} --output " + part)
                        .err())
                .contains("Saved 1 key", "only the keys with the prefix {a}");
        assertThat(cluster.run("backup --prefix {a} --output " + full).err()).contains("must not replace");
        List.of("put carts {a}2 new", "put carts {b}1 new", "put carts {b}2 new")
                .forEach(cluster::run);

        assertThat(cluster.run("restore --store carts --exact " + part).err()).contains("prefix {a}");
        assertThat(lines("carts")).containsExactly("{a}1\told", "{b}1\tnew", "{b}2\tnew");
        cluster.run("put carts {a}1 new");
        assertThat(cluster.run("restore --store carts --exact --prefix {b} " + full))
                .returns(0, Run::exitCode);
        assertThat(lines("carts")).containsExactly("{a}1\tnew", "{b}1\told");

        Files.setLastModifiedTime(full, FileTime.fromMillis(4_000));
        var meters = new SimpleMeterRegistry();
        MonitorBackupsCommand.meters(directory.toFile(), 0).bindTo(meters);
        assertThat(meters.get("dynamo.backup.timestamp.seconds").gauge().value())
                .isEqualTo(4);
    }
}
