package io.dynamo.examples.dashboard;

import static io.dynamo.examples.dashboard.ApiClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.dashboard.http.Failures;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the API shows of the whole cluster: gossip, replicas that differ, and the keys on the ring. */
@Tag("deep")
class WholeClusterApiTest {

    private final InProcessCluster cluster =
            InProcessCluster.open(3, "memory", ApiClient.PATIENT.with("anti-entropy.interval", "1h"));
    private final DashboardServer server = DashboardServer.start(cluster, 0);
    private final ApiClient api = new ApiClient(server.port());

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void rumour_reachesAllNodes_andIsNewsOnlyOnce() {

        Answer rumour = api.post("/api/gossip", "{\"node\": \"B\", \"r\": 3}");

        assertThat(rumour.text("/news")).as(rumour.json().toPrettyString()).isEqualTo("R = 3");
        eventually()
                .untilAsserted(() ->
                        assertThat(api.get("/api/cluster").at("/members/told")).hasSize(3));
        eventually()
                .untilAsserted(() ->
                        assertThat(api.get("/api/cluster").text("/config/r")).isEqualTo("3"));
        assertThat(api.get("/api/cluster").text("/members/news")).isEqualTo("R = 3");

        assertThat(api.post("/api/gossip", "{\"node\": \"B\", \"r\": 3}").text("/detail"))
                .isEqualTo("r = 3; allowed: 1 to 3, except the present 3");
    }

    @Test
    void merkle_afterAWriteThatOnePrimaryMissed_namesThatPrimaryAndThePartition() {
        assertThat(api.get("/api/merkle").text("/ring/compared")).isEqualTo("256");
        assertThat(api.get("/api/merkle").at("/ring/pairs")).isEmpty();
        String partition = api.get("/api/ring/key/essay").text("/partition");
        api.post("/api/network", "{\"from\": \"C\", \"to\": [\"A\", \"B\"], \"cut\": true}");

        assertThat(api.put("/api/data/essay?node=A", "1").status()).isEqualTo(200);

        Answer merkle = api.get("/api/merkle");
        assertThat(merkle.texts("/ring/differing")).containsExactly(partition);
        assertThat(merkle.at("/ring/pairs").findValuesAsString("a")).containsExactly("A", "B");
        assertThat(merkle.at("/ring/pairs").findValuesAsString("b")).containsExactly("C", "C");

        api.post("/api/nodes/C/kill", "");

        assertThat(api.get("/api/merkle").at("/ring/differing")).isEmpty();
        assertThat(api.get("/api/merkle").texts("/ring/notAsked")).containsExactly("C");
    }

    @Test
    void keyOfTheWorkload_deletedByAnotherClient_isRefused_andNoWriteSeemsLost() {
        api.post("/api/workload", "{}");
        eventually().until(() -> !api.get("/api/data").at("/keys").isEmpty());
        String key = api.get("/api/data").text("/keys/0/key");
        api.delete("/api/workload");

        assertThat(api.delete("/api/data/" + key).status()).isEqualTo(409);
        assertThat(api.put("/api/data/" + key, "1").status()).isEqualTo(409);
        api.awaitAllWritesFound();
    }

    @Test
    void plan_ofANodeThatWasKilled_isUnavailable() {
        ClusterAdmin admin = cluster.node("a").orElseThrow().admin();
        cluster.kill("a");

        assertThatThrownBy(() -> admin.plan(MembershipChange.join("d"))
                        .toCompletableFuture()
                        .join())
                .satisfies(e -> assertThat(Failures.of("plan", e).status()).isEqualTo(503));
    }

    @Test
    void sampleKeys_writtenAgain_makeNoSiblings() {
        SampleKeys.write(cluster.anyNode());
        SampleKeys.write(cluster.anyNode());

        assertThat(api.get("/api/data").at("/keys")).hasSize(48);
        assertThat(api.get("/api/data/order_100").at("/siblings")).hasSize(1);
    }
}
