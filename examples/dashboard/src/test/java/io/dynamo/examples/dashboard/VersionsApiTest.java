package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Siblings and tombstones, through the HTTP API. */
@Tag("deep")
class VersionsApiTest {

    private static DashboardServer server;
    private static ApiClient api;

    @BeforeAll
    static void start() {
        server = DashboardServer.start(InProcessCluster.open(3, "memory", ApiClient.PATIENT), 0);
        api = new ApiClient(server.port());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void twoWritesOnOneContext_areSiblings_andAreMergedByAWriteThatHasSeenBoth() {
        String seen = api.put("/api/data/essay", "\"photo\"").text("/context");
        Answer one = api.put("/api/data/essay", "{\"value\": \"frame\", \"context\": \"" + seen + "\"}");
        Answer other = api.put("/api/data/essay", "{\"value\": \"filter\", \"context\": \"" + seen + "\"}");
        assertThat(List.of(one.text("/version"), other.text("/version"))).containsExactly("v2", "v3");

        Answer read = api.get("/api/data/essay");
        assertThat(read.at("/conflict").asBoolean()).isTrue();
        assertThat(read.at("/siblings").findValuesAsString("value")).containsExactlyInAnyOrder("frame", "filter");
        assertThat(read.at("/siblings").findValuesAsString("version")).containsExactlyInAnyOrder("v2", "v3");

        Answer merged =
                api.put("/api/data/essay", "{\"value\": \"both\", \"context\": \"" + read.text("/context") + "\"}");
        assertThat(merged.text("/version")).isEqualTo("v4");
        assertThat(api.get("/api/data/essay").at("/siblings")).hasSize(1);
        Answer history = api.get("/api/versions/essay");
        assertThat(history.at("/versions").findValuesAsString("name")).containsExactly("v1", "v2", "v3", "v4");
        assertThat(history.at("/versions/3/parents")).hasSize(2);
        assertThat(history.at("/heads")).hasSize(1);
    }

    @Test
    void deletedKey_isNotFound_andItsHistoryStays() {
        String context = api.put("/api/data/gone", "1").text("/context");
        assertThat(api.delete("/api/data/gone?context=" + context).status()).isEqualTo(200);
        assertThat(api.get("/api/data/gone").status()).isEqualTo(404);
        assertThat(api.get("/api/versions/gone").at("/versions")).hasSize(2);
    }

    @Test
    void delete_withoutContext_deletesTheCurrentVersions() {
        api.put("/api/data/unread", "1");
        assertThat(api.delete("/api/data/unread").status()).isEqualTo(200);
        assertThat(api.get("/api/data/unread").status()).isEqualTo(404);
        assertThat(api.delete("/api/data/unread").status()).isEqualTo(404);
    }

    @Test
    void siblings_withEqualValues_haveDistinctVersions() {
        api.put("/api/data/twins", "1");
        api.put("/api/data/twins", "1");
        assertThat(api.get("/api/data/twins").at("/siblings").findValuesAsString("version"))
                .containsExactlyInAnyOrder("v1", "v2");
    }

    /** By their clocks alone, the later sibling would seem to replace the other. */
    @Test
    void siblings_ofOneCoordinator_haveTheirDotApartFromWhatTheyHadSeen() {
        Answer first = api.put("/api/data/dots", "1");
        api.put("/api/data/dots?context=" + first.text("/context"), "2");
        Answer third = api.put("/api/data/dots?context=" + first.text("/context"), "3");
        api.put("/api/data/dots?context=" + third.text("/context"), "4");

        Answer read = api.get("/api/data/dots");
        String node = "{\"node\":\"" + first.text("/coordinator") + "\",";
        assertThat(read.at("/siblings/0/dot")).hasToString(node + "\"counter\":2}");
        assertThat(read.at("/siblings/0/seen")).hasToString("[" + node + "\"counter\":1}]");
        assertThat(read.at("/siblings/1/dot")).hasToString(node + "\"counter\":4}");
        assertThat(read.at("/siblings/1/seen"))
                .hasToString("[" + node + "\"counter\":1}," + node + "\"from\":3,\"counter\":3}]");
        assertThat(read.at("/siblings/1/clock")).hasToString("[" + node + "\"counter\":4}]");
    }

    @Test
    void put_afterReadingADeletedKey_hasSeenTheTombstone() {
        api.put("/api/data/again", "1");
        api.delete("/api/data/again");
        api.put("/api/data/again?context=" + api.get("/api/data/again").text("/context"), "2");

        Answer history = api.get("/api/versions/again");
        assertThat(history.texts("/versions/2/parents")).containsExactly(history.text("/versions/1/id"));
        assertThat(history.at("/versions/2/seen/0/counter").asInt()).isEqualTo(2);
    }
}
