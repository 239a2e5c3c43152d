package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.DynamoConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Calls the HTTP API. */
final class ApiClient {

    /** Settings for nodes in a cold JVM on a busy machine. */
    static final DynamoConfig PATIENT = DynamoConfig.empty().with("request.timeout", "10s");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

    private final String origin;

    /** A response. Its JSON is an empty object if the body has another type. */
    record Answer(int status, JsonNode json, HttpResponse<String> response) {
        JsonNode at(String pointer) {
            return json.at(pointer);
        }

        String text(String pointer) {
            return json.at(pointer).asString();
        }

        List<String> texts(String pointer) {
            return ApiClient.texts(json.at(pointer));
        }
    }

    ApiClient(int port) {
        this.origin = "http://127.0.0.1:" + port;
    }

    /** Waits for a condition, and checks it at once and often. */
    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(90)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(25));
    }

    /** Stops background writes, repairs all faults, restores N, R and W, and waits until no node suspects another, so that the next test starts afresh. */
    void reset() {
        assertThat(delete("/api/workload").status()).isEqualTo(200);
        assertThat(post("/api/heal", "").status()).isEqualTo(200);
        eventually()
                .untilAsserted(() -> assertThat(get("/api/cluster").at("/nodes").findValuesAsString("state"))
                        .containsOnly("up"));
        assertThat(post("/api/cluster/config", "{\"n\": 3, \"r\": 2, \"w\": 2}").status())
                .isEqualTo(200);
    }

    /** Waits until the cluster has exactly these members, and no change is under way. */
    void awaitNodes(String... ids) {
        eventually().untilAsserted(() -> {
            Answer cluster = get("/api/cluster");
            assertThat(cluster.at("/nodes").findValuesAsString("id")).containsExactly(ids);
            assertThat(cluster.text("/members/change")).isEmpty();
        });
    }

    /** Waits until the workload's check has found every acknowledged write. */
    void awaitAllWritesFound() {
        eventually().untilAsserted(() -> {
            Answer now = get("/api/workload");
            assertThat(now.at("/found").asLong())
                    .as(now.json().toPrettyString())
                    .isEqualTo(now.at("/acknowledged").asLong());
        });
    }

    static List<String> texts(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false)
                .map(JsonNode::asString)
                .toList();
    }

    Answer get(String path) {
        return send(request(path).GET());
    }

    Answer put(String path, String body) {
        return send(request(path).PUT(BodyPublishers.ofString(body)));
    }

    Answer post(String path, String body) {
        return send(request(path).POST(BodyPublishers.ofString(body)));
    }

    Answer delete(String path) {
        return send(request(path).DELETE());
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(origin + path)).timeout(Duration.ofSeconds(60));
    }

    static Answer send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
            boolean isJson =
                    response.headers().firstValue("Content-Type").orElse("").contains("json");
            return new Answer(response.statusCode(), JSON.readTree(isJson ? response.body() : "{}"), response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
