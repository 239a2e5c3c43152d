package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.server.CommandLineCluster.Run;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An empty name, as from a shell variable that is not set, never selects all stores, keys or members. */
@Tag("nightly")
class EmptyArgumentIT {
    private static CommandLineCluster cluster;
    private static Path backup;

    @BeforeAll
    static void storeAKeyAndChangeItAfterABackup(@TempDir Path directory) {
        cluster = CommandLineCluster.open(1, DynamoConfig.empty());
        backup = directory.resolve("backup.jsonl.gz");
        cluster.run("put notes todo old");
        assertThat(cluster.run("backup --output " + backup).exitCode()).isZero();
        cluster.run("put notes todo new");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void scan_withAnEmptyPrefix_listsAllKeys() {
        assertThat(cluster.run("scan notes ''")).returns(0, Run::exitCode).returns("todo\tnew\n", Run::out);
        assertThat(cluster.run("scan --keys notes ''"))
                .returns(0, Run::exitCode)
                .returns("todo\n", Run::out);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "quorum --store '' 1 1 1",
                "quorum --store= 1 1 1",
                "plan quorum --store '' 1 1 1",
                "drop '' --force",
                "scan ''",
                "watch notes '' --prefix",
                "get notes ''",
                "put notes '' value",
                "delete notes ''",
                "delete '' todo",
                "backup --store '' --output FILE",
                "restore FILE --store '' --overwrite",
                "restore FILE --store '' --exact",
                "restore FILE --store notes --key '' --overwrite",
                "restore FILE --store notes --into '' --overwrite",
                "dashboard --show-values '' --port 0",
                "add ''",
                "leave '' --force",
                "remove '' --force",
                "replace '' b",
                "replace a ''"
            })
    void command_fails_andChangesNothing(String line) {
        Run stores = cluster.run("stores");

        Run run = cluster.run(line.replace("FILE", backup.toString()));

        assertThat(run.exitCode()).isNotZero();
        assertThat(run.err()).isNotBlank().doesNotContain("\tat ");
        assertThat(cluster.run("stores").out()).isEqualTo(stores.out());
        assertThat(cluster.run("scan notes").out()).isEqualTo("todo\tnew\n");
    }
}
