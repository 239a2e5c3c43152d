package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that changing one setting is enough to change the storage engine of a real cluster. */
@Tag("nightly")
class SwapIT {

    @Test
    void threeProcesses_withTheMemoryEngine_formACluster(@TempDir Path directory) {
        try (Processes cluster = new Processes(directory, "storage.engine=memory", "request.timeout=5s")) {
            cluster.bootstrap("a", "b", "c");
            cluster.awaitReady();
            for (String id : cluster.running()) {
                cluster.client(id).add("shared", "through " + id);
                assertThat(cluster.running())
                        .allSatisfy(other -> assertThat(
                                        cluster.client(other).get("shared").items())
                                .contains("through " + id));
                assertThat(cluster.data(id)).doesNotExist();
            }

            // Two of three are a quorum here as well.
            cluster.kill("b");
            cluster.client("a").awaitHealth(health -> health.getMissingList().contains("b"));
            cluster.client("a").add("shared", "late");

            assertThat(cluster.client("c").get("shared").items())
                    .containsExactlyInAnyOrder("through a", "through b", "through c", "late");
        }
    }
}
