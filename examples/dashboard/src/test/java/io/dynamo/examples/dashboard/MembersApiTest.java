package io.dynamo.examples.dashboard;

import static io.dynamo.examples.dashboard.ApiClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Nodes join and leave through the HTTP API. */
class MembersApiTest {

    private static final int KEYS = 50;

    @Test
    @Tag("nightly")
    void nodeJoins_anotherLeaves_andADeadOneIsRemoved_losingNoKey() {
        try (DashboardServer server = DashboardServer.start(InProcessCluster.open(5, "memory", ApiClient.PATIENT), 0)) {
            growsAndShrinks(new ApiClient(server.port()));
        }
    }

    /** A node stops by itself once it has left, so no request may depend on it by then. */
    @Test
    @Tag("nightly")
    void reads_whileTheirNodeLeaves_areAnswered() {
        try (DashboardServer server = DashboardServer.start(InProcessCluster.open(4, "memory", ApiClient.PATIENT), 0)) {
            readsWhileTheFirstNodeLeaves(new ApiClient(server.port()));
        }
    }

    static void readsWhileTheFirstNodeLeaves(ApiClient api) {
        String id = api.get("/api/cluster").text("/nodes/0/id");
        assertThat(api.put("/api/data/read", "1").status()).isEqualTo(200);
        assertThat(api.delete("/api/nodes/" + id).status()).isEqualTo(202);

        Answer read = api.get("/api/data/read?node=" + id);
        assertThat(read.text("/coordinator")).isNotEqualTo(id);
        while (read.status() == 200) {
            read = api.get("/api/data/read?node=" + id);
        }

        assertThat(read.text("/detail")).startsWith("node = " + id + "; allowed:");
    }

    @Test
    void plan_countsTheCopiesOfTheShownStoreOnly() {
        DynamoConfig config = ApiClient.PATIENT.with("stores.data.n", 1).with("stores.other.n", 5);
        try (DashboardServer server = DashboardServer.start(InProcessCluster.open(5, "memory", config), 0)) {
            Answer plan = new ApiClient(server.port()).get("/api/nodes/plan");

            assertThat(plan.at("/copies").asLong())
                    .isPositive()
                    .isEqualTo(
                            plan.texts("/owners").stream().filter("F"::equals).count());
        }
    }

    /** Leaves the nodes A, D, E and F. */
    static void growsAndShrinks(ApiClient api) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(api.put("/api/data/key" + i, Integer.toString(i)).status())
                    .isEqualTo(200);
        }
        api.post("/api/workload", "{\"writesPerSecond\": 200}");
        Answer shown = api.get("/api/nodes/plan");
        Answer joining = api.post("/api/nodes", "");
        assertThat(joining.status()).as(joining.json().toPrettyString()).isEqualTo(202);
        assertThat(joining.json()).isEqualTo(shown.json());
        assertThat(joining.text("/node")).isEqualTo("F");
        assertThat(joining.at("/moves").findValuesAsString("to")).containsOnly("F");
        assertThat(joining.at("/moves").findValuesAsString("from")).containsExactly("A", "B", "C", "D", "E");
        assertThat(api.post("/api/nodes", "").status()).isEqualTo(409);
        api.awaitNodes("A", "B", "C", "D", "E", "F");
        assertThat(api.get("/api/ring").texts("/owners")).isEqualTo(joining.texts("/owners"));
        assertThat(api.put("/api/data/key0", "{\"value\": 0, \"node\": \"F\"}").status())
                .isEqualTo(200);
        assertAllKeysAreThere(api, "F");

        Answer leaving = api.delete("/api/nodes/B");
        assertThat(leaving.status()).as(leaving.json().toPrettyString()).isEqualTo(202);
        assertThat(leaving.at("/moves").findValuesAsString("from")).containsOnly("B");
        api.awaitNodes("A", "C", "D", "E", "F");
        assertAllKeysAreThere(api, "A");

        assertNoWriteIsLost(api);

        api.post("/api/nodes/C/kill", "");
        for (int i = 0; api.get("/api/cluster").at("/hints").isEmpty(); i++) {
            api.put("/api/data/hinted" + i, "1");
        }
        assertThat(api.delete("/api/nodes/C").at("/down").asBoolean()).isTrue();
        api.awaitNodes("A", "D", "E", "F");
        assertThat(api.get("/api/cluster").at("/hints").findValuesAsString("target"))
                .doesNotContain("C");
        awaitHolders(api, "A", "D", "E", "F");
        assertAllKeysAreThere(api, "E");

        api.post("/api/nodes/A/kill", "");
        api.post("/api/nodes/F/kill", "");
        assertThat(api.post("/api/heal", "").at("/nodes")).hasSize(2);
        assertAllKeysAreThere(api, "F");
    }

    /** Checks the background writes that ran during the membership changes. */
    private static void assertNoWriteIsLost(ApiClient api) {
        api.delete("/api/workload");
        eventually().untilAsserted(() -> {
            Answer now = api.get("/api/workload");
            assertThat(now.at("/acknowledged").asLong()).isGreaterThan(100);
            assertThat(now.at("/found").asLong())
                    .as(now.json().toPrettyString())
                    .isEqualTo(now.at("/acknowledged").asLong());
            // A write may reach the leaving node just as it stops.
            assertThat(now.at("/refused").asLong())
                    .isLessThan(now.at("/acknowledged").asLong() / 100);
        });
    }

    /** Former members and former owners must not be shown with a stale copy for ever. */
    private static void awaitHolders(ApiClient api, String... ids) {
        eventually().untilAsserted(() -> {
            for (int i = 0; i < KEYS; i++) {
                JsonNode holdings = api.get("/api/versions/key" + i).at("/holdings");
                assertThat(holdings.properties())
                        .as("key%d", i)
                        .extracting(holding -> holding.getKey())
                        .hasSize(3)
                        .isSubsetOf(ids);
            }
        });
    }

    private static void assertAllKeysAreThere(ApiClient api, String node) {
        for (int i = 0; i < KEYS; i++) {
            Answer read = api.get("/api/data/key" + i + "?node=" + node);
            Set<String> values = new TreeSet<>();
            StreamSupport.stream(read.at("/siblings").spliterator(), false)
                    .forEach(sibling -> values.add(sibling.at("/value").asString()));
            assertThat(values).as("key%d at %s", i, node).isEqualTo(Set.copyOf(List.of(Integer.toString(i))));
        }
    }
}
