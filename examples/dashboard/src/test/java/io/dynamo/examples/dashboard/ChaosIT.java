package io.dynamo.examples.dashboard;

import static io.dynamo.examples.dashboard.ApiClient.eventually;

import io.dynamo.api.DynamoConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes during random faults. docs/internals/scorecard.md has the result of a ten-minute run with processes. */
@Tag("nightly")
class ChaosIT {

    @Test
    void randomFaults_loseNoAcknowledgedWrite() {
        try (DashboardServer server =
                DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0)) {
            ApiClient api = new ApiClient(server.port());
            // At 50 writes a second, and one fault or repair every three seconds.
            int writes = 1_500;
            api.post("/api/workload", "{\"writesPerSecond\": 50, \"chaos\": true}");
            eventually()
                    .until(() -> api.get("/api/workload").at("/acknowledged").asLong() >= writes);
            api.post("/api/heal", "");
            api.delete("/api/workload");
            api.awaitAllWritesFound();
        }
    }
}
