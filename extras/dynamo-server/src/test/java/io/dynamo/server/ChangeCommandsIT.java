package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exit code of a failed cluster change states its outcome. */
@Tag("nightly")
class ChangeCommandsIT {

    @Test
    void change_withoutAMajority_exitsWithOutcomeUnknown() {
        try (CommandLineCluster cluster = CommandLineCluster.open(2, DynamoConfig.empty())) {
            cluster.nodes().kill("b");

            CommandLineCluster.Run run = cluster.run("quorum 3 1 1");

            assertThat(run.err()).contains("no majority of [a, b]");
            assertThat(run.exitCode()).isEqualTo(5);
        }
    }
}
