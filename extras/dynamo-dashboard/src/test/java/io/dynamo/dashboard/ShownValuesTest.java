package io.dynamo.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.dashboard.http.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests that the dashboard's API serves values exactly, and only while a read can return them. */
@Tag("deep")
class ShownValuesTest {

    private static LocalCluster cluster;
    private static Dashboard dashboard;
    private static Store<String> notes;
    private static long firstEvent;

    @BeforeAll
    static void start() throws IOException {
        cluster = DynamoNode.local(
                3, DynamoConfig.empty().with("cluster.partitions", 4).with("request.timeout", "10s"));
        notes = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
        dashboard = Dashboard.of(cluster.node("a"))
                .showValues("notes")
                .showValues("doomed")
                .start(0);
        firstEvent = json("notes/api/cluster").at("/event").asLong();
    }

    @AfterAll
    static void stop() {
        dashboard.close();
        cluster.close();
    }

    @Test
    void siblings_thatParseToEqualNumbers_keepTheirText() throws IOException {
        String[] texts = {"{\"id\":9007199254740993,\n\"price\":1.10}", "{\"id\":9007199254740993,\"price\":1.1}"};
        for (String text : texts) {
            notes.put("exact", text, Context.none(), Option.w(3));
        }
        lookUp("notes", "exact", "9007199254740993");

        assertThat(get("notes/api/data/exact")).contains("\"value\":{\"id\":9007199254740993,\"price\":1.10}");
        assertThat(json("notes/api/data/exact").findValuesAsString("text")).containsExactlyInAnyOrder(texts);
        assertThat(json("notes/api/versions/exact").findValuesAsString("text")).containsExactlyInAnyOrder(texts);
    }

    @Test
    void deletedValue_andItsPredecessor_leaveEveryApi() throws IOException {
        Context first = notes.put("ada", "lamp", Context.none(), Option.w(3)).context();
        lookUp("notes", "ada", "lamp");
        Context second = notes.put("ada", "lamp and pen", first, Option.w(3)).context();
        lookUp("notes", "ada", "pen");

        notes.delete("ada", second, Option.w(3));

        eventually(
                () -> assertThat(json("notes/api/versions/ada").at("/versions")).hasSize(3));
        assertThat(everything("ada")).doesNotContain("lamp");
        assertThat(json("notes/api/versions/ada").findValuesAsString("absence"))
                .containsExactly("REPLACED", "REPLACED", "DELETED");
    }

    @Test
    @Tag("nightly")
    void expiredValue_leavesEveryApi_andIsMarked() throws IOException {
        get("notes/api/data/code");
        notes.put("code", "sesame", Context.none(), Option.w(3), Option.expiresAfter(Duration.ofSeconds(3)));
        lookUp("notes", "code", "sesame");

        await().atMost(Duration.ofSeconds(30))
                .until(() -> notes.get("code").siblings().isEmpty());

        assertThat(everything("code")).doesNotContain("sesame");
        assertThat(json("notes/api/versions/code").findValuesAsString("absence"))
                .containsExactly("EXPIRED");
    }

    @Test
    @Tag("nightly")
    void droppedStore_leavesNoValue() throws IOException {
        cluster.node("a")
                .store("doomed", Codec.utf8(), Reconciler.siblings())
                .put("k", "sesame", Context.none(), Option.w(3));
        lookUp("doomed", "k", "sesame");

        cluster.node("a")
                .admin()
                .change(StoreDrop.of("doomed").forced())
                .toCompletableFuture()
                .join();

        eventually(() -> assertThat(get("doomed/api/versions/k")).doesNotContain("sesame"));
    }

    @Test
    void siblings_olderThanThePage_haveNoClock() throws IOException {
        Context first = notes.put("old", "lamp", Context.none(), Option.w(3)).context();
        notes.put("old", "pen", first, Option.w(3));
        notes.put("old", "book", first, Option.w(3));
        lookUp("notes", "old", "book");

        JsonNode history = json("notes/api/versions/old");
        assertThat(history.findValues("dot")).hasSize(2);
        assertThat(history.findValues("clock")).isEmpty();
        assertThat(history.findValues("seen")).isEmpty();
    }

    private static void lookUp(String store, String key, String expected) throws IOException {
        get(store + "/api/data/" + key);
        eventually(() -> assertThat(get(store + "/api/versions/" + key)).contains(expected));
    }

    /** Returns the responses of all endpoints that concern a key, with all events since the page was opened. */
    private static String everything(String key) throws IOException {
        StringBuilder all = new StringBuilder(get("notes/api/versions/" + key))
                .append(get("notes/api/data/" + key))
                .append(get("notes/api/merkle?a=a&b=b&key=" + key))
                .append(get("notes/api/cluster"))
                .append(get("notes/api/events"));
        for (JsonNode id : json("notes/api/events").findValues("traceId")) {
            all.append(get("notes/api/traces/" + id));
        }
        try (BufferedReader stream = new BufferedReader(
                new InputStreamReader(open("notes/api/stream?after=" + firstEvent), StandardCharsets.UTF_8))) {
            String events = stream.lines()
                    .filter(line -> line.startsWith("data:"))
                    .findFirst()
                    .orElseThrow();
            assertThat(events).contains("\"type\":\"key\",\"data\":{\"key\":\"" + key);
            return all.append(events).toString();
        }
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(15)).pollDelay(Duration.ZERO).untilAsserted(check);
    }

    private static JsonNode json(String path) throws IOException {
        return Objects.requireNonNull(Json.read(get(path).getBytes(StandardCharsets.UTF_8)));
    }

    private static String get(String path) throws IOException {
        try (InputStream in = open(path)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static InputStream open(String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + dashboard.port() + "/stores/" + path);
        HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
        http.setReadTimeout(30_000);
        return http.getResponseCode() < 400 ? http.getInputStream() : http.getErrorStream();
    }
}
