package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rolling deployments with the memory engine keep the context of a key small, although each start has a new directory. */
class DeploymentsTest {

    /** The obsolete entries below the threshold, and those of two deployments. */
    private static final int CONTEXT_BYTES_MAX = 300;

    @Test
    @Tag("deep")
    void tenDeployments_keepTheContextSmall() {
        deploy(10);
    }

    @Test
    @Tag("nightly")
    void aThousandDeployments_keepTheContextSmall() {
        deploy(1_000);
    }

    private static void deploy(int deployments) {
        SimulatedCluster cluster = SimulatedCluster.start(
                1, 3, DynamoConfig.empty().with("storage.engine", "memory").with("cluster.partitions", 8));
        for (int deployment = 1; deployment <= deployments; deployment++) {
            for (String id : cluster.ids()) {
                cluster.stop(id);
                cluster.run(Duration.ofSeconds(5));
                Store<String> flags = flags(cluster, id);
                assertThat(cluster.settle()).isTrue();
                flags.put("release", id + deployment);
            }
            cluster.run(Duration.ofMinutes(3));

            ReadResult<String> read = flags(cluster, "a").get("release");
            assertThat(read.siblings()).containsExactly("c" + deployment);
            assertThat(read.context().toBytes().length)
                    .as("context after deployment %d", deployment)
                    .isLessThan(CONTEXT_BYTES_MAX);
        }
    }

    private static Store<String> flags(SimulatedCluster cluster, String id) {
        return cluster.open(id).store("flags", Codec.utf8(), Reconciler.siblings());
    }
}
