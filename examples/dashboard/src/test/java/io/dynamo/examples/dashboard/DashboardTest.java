package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The dashboard of an application whose process runs one node of three. */
class DashboardTest {

    @Test
    void nodesInOtherProcesses_areShownAsTheLocalNodeSeesThem() {
        try (OneOfThree application = new OneOfThree()) {
            ApiClient api = new ApiClient(application.port());
            Answer cluster = api.get("/api/cluster");
            assertThat(cluster.at("/nodes").findValuesAsText("id")).containsExactly("A", "B", "C");
            assertThat(cluster.at("/nodes").findValuesAsText("up")).containsOnly("true");
            assertThat(cluster.at("/nodes").findValuesAsText("elsewhere")).containsExactly("false", "true", "true");

            assertThat(api.put("/api/data/essay", "1").status()).isEqualTo(200);
            assertThat(api.get("/api/versions/essay").at("/holdings").properties())
                    .extracting(holding -> holding.getKey())
                    .containsExactly("A");
            assertThat(api.get("/api/merkle?key=essay").at("/pairs").findValues("equal"))
                    .as("unknown")
                    .isEmpty();
            Answer asked = api.get("/api/data/essay?node=B");
            assertThat(asked.status()).isEqualTo(400);
            assertThat(asked.text("/detail")).isEqualTo("node = B; allowed: a node of this process");

            application.kill("b");
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(
                                    api.get("/api/cluster").at("/nodes").findValuesAsText("up"))
                            .containsExactly("true", "false", "true"));
        }
    }

    /** A stream that outlived its server would keep trying to end its request. */
    @Test
    void close_endsTheStreamsOfOpenPages() throws IOException {
        String request = "GET /api/stream HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n";
        try (OneOfThree application = new OneOfThree();
                Socket page = new Socket(InetAddress.getLoopbackAddress(), application.port())) {
            page.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            await().until(() -> isStreaming());

            application.closeDashboard();

            assertThat(isStreaming()).isFalse();
        }
    }

    /** An application may close a dashboard and keep its nodes. */
    @Test
    void closedDashboard_isNotRetainedByTheNodes() {
        try (LocalCluster cluster = DynamoNode.local(3)) {
            WeakReference<?> closed = openAndClose(cluster);

            await().until(() -> {
                System.gc();
                return closed.get() == null;
            });

            assertThat(cluster.nodes()).hasSize(3);
            assertThat(cluster.node("a").view().members()).hasSize(3);
        }
    }

    /** Returns a reference to an object that only the dashboard holds. */
    private static WeakReference<?> openAndClose(LocalCluster cluster) {
        Supplier<List<DynamoNode>> nodes = () -> List.copyOf(cluster.nodes());
        Dashboard.writable(nodes, "essays").close();
        return new WeakReference<>(nodes);
    }

    private static boolean isStreaming() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("dashboard-stream"));
    }
}
