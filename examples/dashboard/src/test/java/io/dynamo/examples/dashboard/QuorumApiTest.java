package io.dynamo.examples.dashboard;

import static io.dynamo.examples.dashboard.ApiClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes N through the HTTP API. Each change waits for several rounds of the cluster, in real time. */
@Tag("nightly")
class QuorumApiTest {

    private final DashboardServer server =
            DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
    private final ApiClient api = new ApiClient(server.port());

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void changeOfN_addsOrRemovesReplicas() {
        api.put("/api/data/rare", "1");

        assertThat(api.post("/api/cluster/config", "{\"n\": 5}").json()).hasToString("{\"n\":5,\"r\":2,\"w\":2}");
        assertThat(api.get("/api/ring/key/rare").texts("/replicas")).hasSize(5);
        assertThat(api.get("/api/versions/rare").at("/holdings")).hasSize(5);

        assertThat(api.post("/api/cluster/config", "{\"n\": 1}").json()).hasToString("{\"n\":1,\"r\":1,\"w\":1}");
        assertThat(api.get("/api/data/rare").at("/siblings")).hasSize(1);
        eventually()
                .untilAsserted(() -> assertThat(api.get("/api/versions/rare").at("/holdings"))
                        .as("former primaries delete it")
                        .hasSize(1));
    }

    @Test
    void changeOfN_whileANodeIsDown_waitsForItsReturn() {
        api.post("/api/nodes/C/kill", "");
        Answer another = api.post("/api/cluster/config", "{\"r\": 1}");
        assertThat(another.status()).as("R moves nothing").isEqualTo(200);
        assertThat(another.json()).hasToString("{\"n\":3,\"r\":1,\"w\":2}");

        Answer asked = api.post("/api/cluster/config", "{\"n\": 4}");

        assertThat(asked.status()).as(asked.json().toPrettyString()).isEqualTo(202);
        assertThat(asked.json()).hasToString("{\"n\":3,\"r\":1,\"w\":2}");
        Answer cluster = api.get("/api/cluster");
        assertThat(cluster.text("/members/change")).isEqualTo("The ring is changing");
        assertThat(cluster.text("/members/news")).doesNotContain("N = 4");
        assertThat(api.post("/api/cluster/config", "{\"w\": 1}").status())
                .as("it would undo the waiting change")
                .isEqualTo(409);
        assertThat(log()).doesNotContain("N is now 4");
        api.post("/api/nodes/C/revive", "");
        eventually()
                .untilAsserted(() ->
                        assertThat(api.get("/api/cluster").at("/config")).hasToString("{\"n\":4,\"r\":1,\"w\":2}"));
        eventually().untilAsserted(() -> assertThat(log()).containsOnlyOnce("N is now 4, R 1 and W 2"));
    }

    @Test
    void change_withoutAMajority_isLoggedAsFailed() {
        List.of("C", "D", "E").forEach(id -> api.post("/api/nodes/" + id + "/kill", ""));

        assertThat(api.post("/api/cluster/config", "{\"r\": 3}").status()).isEqualTo(503);

        assertThat(log()).contains("The change to N = 3, R = 3, W = 2 failed").doesNotContain("R 3");
    }

    private String log() {
        return api.get("/api/events").json().toString();
    }
}
