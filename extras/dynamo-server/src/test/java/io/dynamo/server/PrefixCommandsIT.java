package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.server.CommandLineCluster.Run;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
}
