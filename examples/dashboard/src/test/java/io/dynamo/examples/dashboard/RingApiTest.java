package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@Tag("deep")
class RingApiTest {

    /** A page that is opened now must still show the nodes, so that they can be revived. */
    @Test
    void ring_withAllNodesDown_isTheLastKnownOne() {
        try (DashboardServer server =
                DashboardServer.start(InProcessCluster.open(3, "memory", DynamoConfig.empty()), 0)) {
            ApiClient api = new ApiClient(server.port());
            JsonNode before = api.get("/api/ring").json();
            List.of("A", "B", "C").forEach(id -> api.post("/api/nodes/" + id + "/kill", ""));

            Answer ring = api.get("/api/ring");

            assertThat(ring.status()).as(ring.json().toPrettyString()).isEqualTo(200);
            assertThat(ring.json()).isEqualTo(before);
            assertThat(api.get("/api/cluster").at("/partitions").asInt()).isEqualTo(256);
        }
    }
}
