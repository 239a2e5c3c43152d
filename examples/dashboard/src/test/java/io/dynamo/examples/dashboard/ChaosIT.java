package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Writes during random faults. docs/reliability.md has the result of a ten-minute run with processes. */
class ChaosIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @Test
    void randomFaults_loseNoAcknowledgedWrite() {
        try (DashboardServer server =
                DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0)) {
            ApiClient api = new ApiClient(server.port());
            // At least ten seconds.
            api.post("/api/workload", "{\"writesPerSecond\": 50, \"chaos\": true}");
            await().atMost(PATIENCE)
                    .until(() -> api.get("/api/workload").at("/acknowledged").asLong() >= 500);
            api.post("/api/heal", "");
            api.delete("/api/workload");
            await().atMost(PATIENCE).untilAsserted(() -> {
                Answer now = api.get("/api/workload");
                assertThat(now.at("/found").asLong())
                        .as(now.json().toPrettyString())
                        .isEqualTo(now.at("/acknowledged").asLong());
            });
        }
    }
}
