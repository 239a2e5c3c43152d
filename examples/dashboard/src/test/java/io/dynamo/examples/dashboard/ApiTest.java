package io.dynamo.examples.dashboard;

import static io.dynamo.examples.dashboard.ApiClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.dashboard.http.Json;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The HTTP API on five real nodes. */
class ApiTest {

    private static DashboardServer server;
    private static ApiClient api;

    @BeforeAll
    static void start() {
        // Otherwise anti-entropy could repair a difference before a test has seen it.
        DynamoConfig config = ApiClient.PATIENT.with("anti-entropy.interval", "5m");
        server = DashboardServer.start(InProcessCluster.open(5, "memory", config), 0);
        api = new ApiClient(server.port());
    }

    @AfterEach
    void reset() {
        api.reset();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** The six steps that every newcomer takes: put, look, kill, put again, revive, change R and W. */
    @Test
    void walkthrough_throughHttpAlone() {
        Answer first = api.put("/api/data/cart_42", "{\"item\": \"laptop\"}");
        assertThat(first.status()).as(first.json().toPrettyString()).isEqualTo(200);
        assertThat(first.at("/success").asBoolean()).isTrue();
        List<String> primaries = first.texts("/preferenceList");
        assertThat(primaries).hasSize(3).isSubsetOf("A", "B", "C", "D", "E");
        assertThat(first.text("/coordinator")).isEqualTo(primaries.get(0));
        assertThat(first.at("/replicas").findValuesAsString("node")).containsExactlyInAnyOrderElementsOf(primaries);
        assertThat(first.at("/acks").asInt()).isBetween(2, 3);
        assertThat(first.at("/w").asInt()).isEqualTo(2);
        assertThat(first.text("/clock/0/node")).isEqualTo(primaries.get(0));
        assertThat(first.at("/clock/0/counter").asInt()).isEqualTo(1);

        String victim = primaries.get(0);
        assertThat(api.post("/api/nodes/" + victim + "/kill", "").at("/up").asBoolean())
                .isFalse();
        String body = "{\"value\": {\"item\": \"mouse\"}, \"context\": \"" + first.text("/context") + "\"}";
        Answer second = api.put("/api/data/cart_42", body);
        assertThat(second.status()).as(second.json().toPrettyString()).isEqualTo(200);
        // The two remaining primaries are a quorum, so the fallback's answer may be late.
        JsonNode fallback = StreamSupport.stream(second.at("/replicas").spliterator(), false)
                .filter(replica -> replica.has("hintFor"))
                .filter(one -> one.at("/ok").asBoolean() || one.at("/late").asBoolean())
                .findFirst()
                .orElseThrow(() -> new AssertionError(second.json().toPrettyString()));
        assertThat(fallback.at("/hintFor").asString()).isEqualTo(victim);
        assertThat(primaries).doesNotContain(fallback.at("/node").asString());

        Answer revived = api.post("/api/nodes/" + victim + "/revive", "");
        assertThat(revived.at("/hintsDelivered").asInt())
                .as(revived.json().toPrettyString())
                .isEqualTo(1);
        eventually()
                .untilAsserted(() -> assertThat(api.get("/api/versions/cart_42").at("/holdings/" + victim + "/old"))
                        .hasToString("false"));

        Answer config = api.post("/api/cluster/config", "{\"r\": 1, \"w\": 3}");
        assertThat(config.json()).hasToString("{\"n\":3,\"r\":1,\"w\":3}");
        assertThat(api.put("/api/data/cart_42", "1").at("/w").asInt()).isEqualTo(3);
        Answer read = api.get("/api/data/cart_42");
        assertThat(read.at("/r").asInt()).isEqualTo(1);
    }

    @Test
    void pausedNode_canBeKilled() {
        api.post("/api/nodes/C/pause", "");
        api.post("/api/nodes/C/kill", "");
        JsonNode node = api.get("/api/cluster").at("/nodes/2");
        assertThat(node.at("/up").asBoolean()).isFalse();
        assertThat(node.at("/paused").asBoolean()).isFalse();
    }

    @Test
    void tooFewNodes_answers503WithEveryReplica() {
        List<String> list = api.get("/api/ring/key/lonely").texts("/preferenceList");
        list.subList(1, 5).forEach(id -> api.post("/api/nodes/" + id + "/kill", ""));
        Answer refused = api.put("/api/data/lonely", "1");
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.at("/required").asInt()).isEqualTo(2);
        assertThat(refused.at("/acknowledged").asInt()).isLessThan(2);
        assertThat(refused.at("/replicas").findValuesAsString("node"))
                .isNotEmpty()
                .isSubsetOf(list);
        assertThat(refused.text("/detail")).startsWith("Only ");
    }

    @Test
    void splitNetwork_bothSidesWrite_andHealingBringsBothVersionsToEveryPrimary() {
        String seen = api.put("/api/data/cart_7", "\"book\"").text("/context");
        List<String> list = api.get("/api/ring/key/cart_7").texts("/preferenceList");
        List<String> side = List.of(list.get(0), list.get(3));
        List<String> rest = List.of(list.get(1), list.get(2), list.get(4));
        Answer cut = api.post("/api/network", Json.write(Map.of("from", side, "to", rest, "cut", true)));
        assertThat(cut.at("/links")).hasSize(12);
        for (String node : list.subList(0, 2)) {
            Answer put = api.put(
                    "/api/data/cart_7",
                    "{\"value\": \"" + node + "\", \"context\": \"" + seen + "\", \"node\": \"" + node + "\"}");
            assertThat(put.status()).as(put.json().toPrettyString()).isEqualTo(200);
        }
        api.post("/api/heal", "");
        eventually().untilAsserted(() -> {
            JsonNode holdings = api.get("/api/versions/cart_7").at("/holdings");
            for (String primary : list.subList(0, 3)) {
                assertThat(holdings.at("/" + primary + "/versions")).as(primary).hasSize(2);
            }
        });
    }

    /** The nodes share a clock, so a trace shows the true time of each direction. */
    @Test
    @Tag("deep")
    void oneWayDelay_appearsInThatDirectionOfTheTrace() {
        List<String> list = api.get("/api/ring/key/parcel").texts("/preferenceList");
        String slow = list.get(1);
        api.post("/api/cluster/config", "{\"w\": 3}");
        api.post(
                "/api/network",
                "{\"from\": \"" + list.get(0) + "\", \"to\": \"" + slow
                        + "\", \"oneWay\": true, \"delayMillis\": 180}");

        Answer put = api.put("/api/data/parcel", "1");

        untilComplete(
                put, messages -> assertThat(arrival(messages, "write", slow)).isGreaterThan(170_000));
    }

    /** The forwarding node's own trace only estimates what the coordinator did. With the long delay, it tries another one. */
    @ParameterizedTest
    @ValueSource(ints = {80, 2_000})
    @Tag("deep")
    void forwardedWrite_overASlowLink_showsTheDelayInItsTrace(int firstDelay) {
        List<String> list = api.get("/api/ring/key/letter").texts("/preferenceList");
        String outsider = list.get(4);
        String primaries = Json.write(list.subList(0, 3));
        api.post(
                "/api/network",
                "{\"from\": \"" + outsider + "\", \"to\": " + primaries + ", \"oneWay\": true, \"delayMillis\": 80}");

        api.post(
                "/api/network",
                "{\"from\": \"" + outsider + "\", \"to\": \"" + list.getFirst()
                        + "\", \"oneWay\": true, \"delayMillis\": " + firstDelay + "}");

        Answer put = api.put("/api/data/letter?node=" + outsider, "1");

        String coordinator = put.text("/coordinator");
        untilComplete(put, messages -> {
            assertThat(arrival(messages, "forward", coordinator)).isGreaterThan(70_000);
            assertThat(message(messages, "write", "from", coordinator).at("/at").asInt())
                    .isGreaterThan(70_000);
        });
    }

    @Test
    void slowDisk_acknowledgesLate_untilHealed() {
        List<String> list = api.get("/api/ring/key/ledger").texts("/preferenceList");
        String slow = list.get(1);
        Answer set = api.post("/api/nodes/" + slow + "/disk", "{\"delayMillis\": 100}");
        assertThat(set.json()).hasToString("{\"node\":\"" + slow + "\",\"delayMillis\":100}");
        assertThat(diskDelays()).containsOnlyOnce("100");

        Answer put = api.put("/api/data/ledger", "1");

        untilComplete(put, messages -> {
            JsonNode write = message(messages, "write", "to", slow);
            assertThat(write.at("/lost").asBoolean()).isFalse();
            assertThat(message(messages, "ack", "from", slow).at("/at").asInt()
                            - write.at("/at").asInt()
                            - took(write))
                    .isGreaterThanOrEqualTo(100_000);
        });
        api.post("/api/heal", "");
        assertThat(diskDelays()).containsOnly("0");
    }

    /** Chaos repairs all links of a node, whatever its fault was. */
    @Test
    void repairedLink_isLoggedOnce_andOnlyIfItWasBroken() {
        for (String cut : List.of("false", "true", "false", "false")) {
            api.post("/api/network", "{\"from\": \"D\", \"to\": \"E\", \"cut\": " + cut + "}");
        }
        assertThat(api.get("/api/events").at("/events").findValuesAsString("text"))
                .containsOnlyOnce("The link between D and E works again");
    }

    /** The replica reports the write to the dashboard, but its acknowledgement never reaches the coordinator. */
    @Test
    void lostAnswer_doesNotCountAsAcknowledged() {
        List<String> list = api.get("/api/ring/key/receipt").texts("/preferenceList");
        String unheard = list.get(1);
        api.post(
                "/api/network",
                "{\"from\": \"" + unheard + "\", \"to\": \"" + list.get(0)
                        + "\", \"oneWay\": true, \"lossPercent\": 100}");

        Answer put = api.put("/api/data/receipt", "1");

        assertThat(put.status()).as(put.json().toPrettyString()).isEqualTo(200);
        assertThat(put.at("/replicas"))
                .filteredOn(replica -> replica.at("/ok").asBoolean())
                .extracting(replica -> replica.at("/node").asString())
                .doesNotContain(unheard);
    }

    private static List<String> diskDelays() {
        return api.get("/api/cluster").at("/nodes").findValuesAsString("diskDelayMillis");
    }

    /** A trace is complete once all replicas have reported. */
    private static void untilComplete(Answer done, Consumer<JsonNode> messages) {
        eventually().untilAsserted(() -> messages.accept(trace(done)));
    }

    /** A message may be sent repeatedly, and to several nodes. Returns when a copy has first arrived at {@code node}. */
    private static int arrival(JsonNode messages, String what, String node) {
        return messages.valueStream()
                .filter(message -> message.path("what").asString().equals(what)
                        && message.path("to").asString().equals(node)
                        && !message.path("lost").asBoolean())
                .mapToInt(message -> message.at("/at").asInt() + took(message))
                .min()
                .orElseThrow(() -> new AssertionError(messages.toPrettyString()));
    }

    private static int took(JsonNode message) {
        return message.at("/took").asInt();
    }

    private static JsonNode trace(Answer done) {
        assertThat(done.status()).as(done.json().toPrettyString()).isEqualTo(200);
        return api.get("/api/traces/" + done.text("/traceId")).at("/messages");
    }

    /** Finds the message of a kind that a node has sent or received. */
    private static JsonNode message(JsonNode messages, String what, String end, String node) {
        return StreamSupport.stream(messages.spliterator(), false)
                .filter(message -> message.path("what").asString().equals(what)
                        && message.path(end).asString().equals(node))
                .findFirst()
                .orElseThrow(() -> new AssertionError(messages.toPrettyString()));
    }

    /**
     * The fallback with the hint fails too. Anti-entropy finds the stale replica, and compares as many hashes as the
     * API predicted.
     */
    @Test
    @Tag("nightly")
    void unreachableHint_antiEntropyRepairsTheStaleReplica() {
        String key = "{\"key\": \"order_9\"}";
        api.post("/api/merkle/hold", key);
        assertThat(api.post("/api/merkle/fill", key).text("/written")).isEqualTo("1100");
        assertThat(api.post("/api/merkle/fill", key).text("/written"))
                .as("they are there already")
                .isEqualTo("0");
        String seen = api.put("/api/data/order_9", "1").text("/context");
        List<String> list = api.get("/api/ring/key/order_9").texts("/preferenceList");
        String old = list.get(2);
        api.post("/api/nodes/" + old + "/kill", "");
        api.put("/api/data/order_9", "{\"value\": 2, \"context\": \"" + seen + "\"}");
        // Until a fallback has stored the hint, the coordinator would find another way to the replica.
        eventually()
                .untilAsserted(
                        () -> assertThat(api.get("/api/cluster").at("/hints").findValuesAsString("holder"))
                                .contains(list.get(3)));
        api.post("/api/nodes/" + list.get(3) + "/kill", "");
        api.post("/api/nodes/" + old + "/revive", "");

        Answer trees = api.get("/api/merkle?key=order_9&a=" + list.get(0) + "&b=" + old);
        Answer compared = api.post("/api/merkle/compare", key);

        assertThat(compared.status()).as(compared.json().toPrettyString()).isEqualTo(200);
        eventually()
                .untilAsserted(() -> assertThat(
                                api.get("/api/merkle?key=order_9").at("/pairs").findValuesAsString("equal"))
                        .containsExactly("true", "true", "true"));
        assertThat(trees.at("/levels")).as(trees.json().toPrettyString()).hasSize(3);
        assertThat(trees.at("/keyCount").asInt()).isGreaterThan(1_100);
        int hashes = 1 + 16 + 16 + trees.at("/keys").size();
        eventually()
                .untilAsserted(() -> assertThat(api.get("/api/merkle?key=order_9")
                                .at("/exchanges")
                                .findValuesAsString("hashesCompared"))
                        .contains(Integer.toString(hashes)));
    }

    @Test
    @Tag("deep")
    void workload_whileNodesFail_losesNothing() {
        assertThat(api.post("/api/workload", "{\"writesPerSecond\": 200}").status())
                .isEqualTo(200);
        awaitWrites(50);
        api.post("/api/nodes/A/kill", "");
        api.post("/api/nodes/B/pause", "");
        assertThat(api.get("/api/cluster").at("/nodes/1/paused").asBoolean()).isTrue();
        awaitWrites(50);
        api.post("/api/heal", "");
        awaitWrites(50);
        Answer stopped = api.delete("/api/workload");
        assertThat(stopped.at("/running").asBoolean()).isFalse();
        api.awaitAllWritesFound();
        assertThat(api.get("/api/workload").at("/lost").asLong()).isZero();
        assertThat(api.get("/api/workload").at("/measured/0/reads").asLong()).isPositive();
    }

    private static void awaitWrites(int count) {
        long before = api.get("/api/workload").at("/acknowledged").asLong();
        eventually().until(() -> api.get("/api/workload").at("/acknowledged").asLong() >= before + count);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST | /api/cluster/config | {\"r\": 9} | 400 | r",
                "POST | /api/cluster/config | {\"q\": 1} | 400 | q",
                "POST | /api/cluster/config | [] | 400 | body",
                "POST | /api/cluster/config | {\"n\": 6} | 400 | n",
                "POST | /api/network | {\"from\": \"A\", \"to\": \"Z\"} | 400 | to",
                "POST | /api/network | {\"from\": \"A\", \"to\": \"A\"} | 400 | to",
                "POST | /api/network | {\"from\": \"A\", \"to\": \"B\", \"lossPercent\": 101} | 400 | lossPercent",
                "POST | /api/nodes/A/disk | {\"delayMillis\": 1001} | 400 | delayMillis",
                "POST | /api/nodes/A/disk | {\"delay\": 1} | 400 | delay",
                "POST | /api/nodes/Z/disk | {\"delayMillis\": 1} | 404 |",
                "POST | /api/merkle/fill | {} | 400 | key",
                "POST | /api/merkle/fill | {\"key\": \"k\", \"count\": 9} | 400 | count",
                "POST | /api/workload | {\"writesPerSecond\": 0} | 400 | writesPerSecond",
                "POST | /api/workload | {\"chaos\": 1} | 400 | chaos",
                "PUT | /api/data/k | {\"value\": 1, \"context\": \"?\"} | 400 | context",
                "PUT | /api/data/k | {\"value\": 1, \"node\": \"Z\"} | 400 | node",
                "PUT | /api/data/k | {\"value\": 1, \"ttl\": 3} | 400 | ttl",
                "PUT | /api/data/%20 | 1 | 400 | key",
                "GET | /api/data/never | | 404 |",
                "GET | /api/versions/never | | 404 |",
                "GET | /api/traces/999999 | | 404 |",
                "GET | /api/nothing | | 404 |",
                "POST | /api/nodes/Z/kill | | 404 |",
                "POST | /api/nodes/Z/pause | | 404 |",
                "DELETE | /api/nodes/Z | | 404 |",
                "GET | /api/nodes/plan?remove=Z | | 404 |",
                "GET | /api/events?limit=x | | 400 | limit",
            })
    void badRequest_isAnsweredWithStatusAndField(String method, String path, String body, int status, String field) {
        var publisher = BodyPublishers.ofString(body == null ? "" : body);
        Answer answer = ApiClient.send(api.request(path).method(method, publisher));
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(status);
        assertThat(answer.text("/status")).isEqualTo(Integer.toString(status));
        assertThat(answer.text("/detail")).isNotBlank();
        assertThat(answer.at("/field").asString(null)).isEqualTo(field);
    }

    @Test
    void changeFromAnotherSite_isRefused() {
        for (String[] header : new String[][] {{"Origin", "http://evil.example"}, {"Sec-Fetch-Site", "cross-site"}}) {
            Answer refused = ApiClient.send(api.request("/api/nodes/A/kill")
                    .header(header[0], header[1])
                    .POST(BodyPublishers.noBody()));
            assertThat(refused.status()).as(header[0]).isEqualTo(403);
        }
        assertThat(api.get("/api/cluster").at("/nodes/0/up").asBoolean()).isTrue();
    }

    /** Another site can point its own name at this machine. */
    @Test
    void foreignHostName_isRefused() throws IOException {
        String request = "GET /api/cluster HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(answer).startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void everyOpenApiPath_hasARoute() {
        Answer description = api.get("/api/openapi.json");
        URI root = URI.create("/api/openapi.json").resolve(description.text("/servers/0/url"));
        api.put("/api/data/k", "1");
        List<String> missing = new ArrayList<>();
        description.at("/paths").properties().forEach(path -> {
            String url = root + path.getKey().replace("{key}", "k").replace("{id}", "1");
            if (path.getValue().has("get") && !url.endsWith("/stream")) {
                Answer answer = api.get(url);
                if (answer.status() == 405 || answer.text("/detail").startsWith("there is no route")) {
                    missing.add(url);
                }
            }
        });
        assertThat(description.at("/paths")).hasSizeGreaterThan(15);
        assertThat(missing).isEmpty();
    }

    @Test
    void cluster_showsTheViewOfEachNode() {
        Answer cluster = api.get("/api/cluster");
        assertThat(cluster.at("/nodes").findValuesAsString("id")).containsExactly("A", "B", "C", "D", "E");
        assertThat(cluster.at("/config")).hasToString("{\"n\":3,\"r\":2,\"w\":2}");
        assertThat(cluster.text("/nodes/0/beliefs/B/state")).isEqualTo("up");
        Answer ring = api.get("/api/ring");
        assertThat(ring.at("/owners")).hasSize(256);
        assertThat(api.get("/api/gossip").at("/beliefs")).hasSize(5);
    }
}
