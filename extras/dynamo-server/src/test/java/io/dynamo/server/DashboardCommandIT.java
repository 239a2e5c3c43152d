package io.dynamo.server;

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
import io.dynamo.api.admin.MembershipChange;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code dynamo dashboard} against node a of a cluster on gRPC. */
@Tag("deep")
class DashboardCommandIT {

    private final HttpClient http = HttpClient.newHttpClient();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void dashboard_showsWhatWaitsAtAnotherNode_andFollowsTheMembers() throws Exception {
        try (CommandLineCluster cluster = CommandLineCluster.open(3, DynamoConfig.empty())) {
            Store<String> atB = cluster.nodes().node("b").store("carts", Codec.utf8(), Reconciler.siblings());
            atB.put("first", "tea", Context.none(), Option.w(3));
            Thread command = new Thread(() -> cluster.run("dashboard --port 0 --show-values carts", out));
            command.start();
            try {
                eventually(
                        () -> assertThat(out.toString(StandardCharsets.UTF_8)).contains("Ctrl-C"));
                eventually(
                        () -> assertThat(nodes().findValuesAsString("unseen")).containsExactly("", "", ""));
                stopAndRestartC(cluster.nodes(), atB);
                joinAndLeave(cluster);
            } finally {
                command.interrupt();
                command.join();
            }
        }
    }

    @Test
    void tokenFile_withAByteOrderMark_holdsThePlainToken(@TempDir Path directory) throws Exception {
        String token = "0123456789abcdefghij";
        Path file = Files.writeString(directory.resolve("token.txt"), "\uFEFF" + token + "\r\n");
        try (CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty())) {
            Thread command = new Thread(() -> cluster.run("dashboard --port 0 --token-file " + file, out));
            command.start();
            try {
                eventually(
                        () -> assertThat(out.toString(StandardCharsets.UTF_8)).contains("Ctrl-C"));
                String login = Base64.getEncoder().encodeToString(("u:" + token).getBytes(StandardCharsets.UTF_8));
                HttpRequest page = HttpRequest.newBuilder(
                                URI.create(out.toString(StandardCharsets.UTF_8).split(" ", 3)[1]))
                        .header("Authorization", "Basic " + login)
                        .build();

                assertThat(http.send(page, BodyHandlers.discarding()).statusCode())
                        .isEqualTo(200);
            } finally {
                command.interrupt();
                command.join();
            }
        }
    }

    private void stopAndRestartC(LocalCluster cluster, Store<String> atB) throws Exception {
        cluster.kill("c");
        for (int i = 0; i < 40; i++) {
            atB.put("cart-" + i, "tea", Context.none());
        }
        eventually(() -> {
            JsonNode nodes = nodes();
            assertThat(nodes.at("/1/missedWrites/c").asInt()).isEqualTo(40);
            assertThat(nodes.findValuesAsString("up")).containsExactly("true", "true", "false");
            assertThat(nodes.at("/2/unseen").asString()).isNotEmpty();
        });
        assertThat(get("data/cart-7").at("/siblings/0/value").asString()).isEqualTo("tea");
        eventually(() -> assertThat(holders("cart-7")).containsExactly("a", "b"));

        cluster.restart("c");
        eventually(() -> assertThat(holders("cart-7")).containsExactly("a", "b", "c"));
        assertThat(get("events").toString()).contains("Events of c may be missing");
    }

    private void joinAndLeave(CommandLineCluster cluster) {
        try (DynamoNode d = cluster.join(DynamoConfig.empty().with("node.id", "d"))) {
            eventually(() ->
                    assertThat(nodes().at("/3/beliefs/a/state").asString()).isEqualTo("up"));
            assertThat(cluster.nodes()
                            .node("a")
                            .admin()
                            .change(MembershipChange.leave(d.id()).forced()))
                    .succeedsWithin(Duration.ofSeconds(60));
        }
        eventually(() -> assertThat(nodes().findValuesAsString("id")).containsExactly("a", "b", "c"));
    }

    private List<String> holders(String key) throws Exception {
        return get("versions/" + key).at("/holdings").properties().stream()
                .map(Map.Entry::getKey)
                .toList();
    }

    private JsonNode nodes() throws Exception {
        return get("cluster").at("/nodes");
    }

    private JsonNode get(String path) throws Exception {
        URI uri = URI.create(out.toString(StandardCharsets.UTF_8).split(" ", 3)[1] + "stores/carts/api/" + path);
        return JsonMapper.shared()
                .readTree(http.send(
                                HttpRequest.newBuilder(uri)
                                        .timeout(Duration.ofSeconds(30))
                                        .build(),
                                BodyHandlers.ofString())
                        .body());
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).untilAsserted(check);
    }
}
