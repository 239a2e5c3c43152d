package io.dynamo.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.dashboard.http.Json;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.proto.AdminRequest;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests the dashboard in an application that runs node a of three, and reaches the others only as its members. */
class DashboardTest {

    private static final String TOKEN = "correct horse battery";

    private static LocalCluster cluster;
    private static Dashboard dashboard;

    @BeforeAll
    static void start() {
        cluster = DynamoNode.local(
                3, DynamoConfig.empty().with("cluster.partitions", 4).with("request.timeout", "10s"));
        for (String name : List.of("notes", "wages")) {
            Store<String> store = cluster.node("b").store(name, Codec.utf8(), Reconciler.siblings());
            store.put("{x}alice", "secret", Context.none(), Option.w(3));
            store.put("{x}bob", "secret", Context.none(), Option.w(3));
            store.delete(
                    "{x}gone", store.put("{x}gone", "secret", Context.none()).context(), Option.w(3));
        }
        dashboard = Dashboard.of(cluster.node("a"))
                .showValues("notes")
                .hostName("console.example")
                .start(0);
        eventually(() -> assertThat(cluster.node("a").admin().stores()).hasSize(2));
    }

    @AfterAll
    static void stop() {
        dashboard.close();
        cluster.close();
    }

    @Test
    void allowedStore_showsValuesOfEveryMember_andListsNoDeletedKey() throws IOException {
        assertThat(json("/stores/notes/api/data").findValuesAsString("key")).containsExactly("{x}alice", "{x}bob");
        assertThat(json("/stores/notes/api/data/%7Bx%7Dalice")
                        .at("/siblings/0/value")
                        .asString())
                .isEqualTo("secret");
        eventually(() -> {
            JsonNode history = json("/stores/notes/api/versions/%7Bx%7Dalice");
            assertThat(history.at("/holdings").propertyNames()).containsExactly("a", "b", "c");
            assertThat(history.at("/versions/0/value").asString()).isEqualTo("secret");
        });
        assertThat(get("/stores/notes/api/merkle?key=%7Bx%7Dalice&a=b&b=c"))
                .contains("alice", "\"keyCount\":3")
                .doesNotContain("gone");
    }

    @Test
    void otherStore_showsVersions_butNeitherValuesNorKeys() throws IOException {
        assertThat(json("/stores/wages/api/data").at("/keys")).isEmpty();
        assertThat(get("/stores/wages/api/data/%7Bx%7Dalice"))
                .contains("(6 bytes)")
                .doesNotContain("secret");
        eventually(() -> assertThat(get("/stores/wages/api/versions/%7Bx%7Dalice"))
                .contains("(6 bytes)")
                .doesNotContain("secret"));
        assertThat(get("/stores/wages/api/merkle?key=%7Bx%7Dalice&a=b&b=c"))
                .contains("alice")
                .doesNotContain("bob");
    }

    @ParameterizedTest
    @CsvSource({
        "GET /, localhost:1, 200",
        "GET /api/overview, 127.0.0.1, 200",
        "GET /stores/notes/, console.example:443, 200",
        "GET /stores/notes, localhost, 302",
        "GET /stores/notes/main.js, localhost, 200",
        "GET /, evil.example, 403",
        "GET /stores/notes/api/cluster, evil.example, 403",
        "GET /stores/unknown/api/cluster, localhost, 404",
        "GET /../Dashboard.class, localhost, 404",
        "PUT /stores/notes/api/data/k, localhost, 405",
        "DELETE /stores/notes/api/nodes/B, localhost, 404",
        "POST /stores/notes/api/cluster/config, localhost, 404"
    })
    void request_getsItsStatus(String request, String host, int status) throws IOException {
        assertThat(send(dashboard, request, "Host: " + host)).startsWith("HTTP/1.1 " + status);
    }

    @Test
    void otherSite_mayLinkToThePage_butNotReadAKey() throws IOException {
        String foreign = "Host: localhost\r\nSec-Fetch-Site: cross-site";

        assertThat(send(dashboard, "GET /stores/notes/", foreign)).startsWith("HTTP/1.1 200");
        assertThat(send(dashboard, "GET /stores/notes/api/data/k", foreign)).startsWith("HTTP/1.1 403");
    }

    @Test
    @Tag("nightly")
    void keyThatTheNodesNoLongerWatch_showsNoStaleVersions() throws IOException {
        Store<String> store = cluster.node("b").store("wages", Codec.utf8(), Reconciler.siblings());
        store.put("old", "1", Option.w(3));
        get("/stores/wages/api/data/old");
        eventually(() -> assertThat(get("/stores/wages/api/versions/old")).contains("(1 bytes)"));
        for (int i = 0; i < Inspection.WATCHED_MAX; i++) {
            get("/stores/wages/api/data/other" + i);
        }

        store.put("old", "22", Option.w(3));

        assertThat(get("/stores/wages/api/versions/old")).doesNotContain("(1 bytes)");
    }

    @Test
    void otherAddress_withoutAGoodToken_isRefused() {
        assertThatThrownBy(() -> Dashboard.of(cluster.node("a"))
                        .address("0.0.0.0")
                        .start(0)
                        .close())
                .hasMessageStartingWith("address = 0.0.0.0; allowed:");
        assertThatThrownBy(() -> Dashboard.of(cluster.node("a")).token("short")).hasMessageContaining("at least 16");
    }

    @Test
    void token_isDemandedOfEveryRequest() throws IOException {
        try (Dashboard guarded = Dashboard.of(cluster.node("a")).token(TOKEN).start(0)) {
            for (String request : List.of("GET /", "GET /api/overview", "GET /stores/notes/api/cluster")) {
                assertThat(send(guarded, request, "Host: localhost"))
                        .startsWith("HTTP/1.1 401")
                        .contains("Basic realm");
                assertThat(send(guarded, request, login(TOKEN + "x"))).startsWith("HTTP/1.1 401");
                assertThat(send(guarded, request, login(TOKEN))).startsWith("HTTP/1.1 200");
            }
        }
    }

    private static String login(String password) {
        return "Host: localhost\r\nAuthorization: Basic "
                + Base64.getEncoder().encodeToString(("me:" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void unfinishedRequests_keepNoVisitorOut() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                stalled.add(new Socket(InetAddress.getLoopbackAddress(), dashboard.port()));
                stalled.get(i).getOutputStream().write('G');
            }

            assertThat(get("/")).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    /** An application may close a dashboard and keep its node. */
    @Test
    void close_withAnOpenPage_leavesNothingRunningOrRetained() throws IOException {
        WeakReference<?> closed = openAndClose();

        eventually(() -> {
            System.gc();
            assertThat(closed.get()).isNull();
        });
    }

    @Test
    void adminWithoutTheRightToRead_isRefusedKeysAndTrees_andKeepsThePage() throws IOException {
        ClusterAdmin admin = cluster.node("a").admin();
        AtomicInteger deniedFeeds = new AtomicInteger();
        Object limited = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterAdmin.class, Inspection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("ask")
                            && !Inspection.revealedStore((AdminRequest) arguments[1])
                                    .isEmpty()) {
                        deniedFeeds.addAndGet(((AdminRequest) arguments[1]).hasEvents() ? 1 : 0);
                        return CompletableFuture.failedFuture(new SecurityException("lacks permission to read"));
                    }
                    return method.invoke(admin, arguments);
                });
        Dynamo client = (Dynamo) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Dynamo.class}, (proxy, method, arguments) -> limited);
        try (Dashboard console = Dashboard.start(client, 0)) {
            for (String path : List.of("data/alice", "merkle", "merkle?key=alice&a=b&b=c")) {
                assertThat(send(console, "GET /stores/wages/api/" + path, "Host: localhost"))
                        .startsWith("HTTP/1.1 403")
                        .contains("permission to read");
            }
            assertThat(send(console, "GET /stores/wages/api/ring", "Host: localhost"))
                    .startsWith("HTTP/1.1 200");
            assertThat(deniedFeeds).hasValue(0);
        }
    }

    /** Returns a reference to an object that only the dashboard holds. */
    private static WeakReference<?> openAndClose() throws IOException {
        Supplier<DynamoNode> node = new AtomicReference<>(cluster.node("a"))::get;
        Dashboard own = Dashboard.of(node).start(0);
        try (Socket page = open(own, "GET /stores/notes/api/stream", "Host: localhost")) {
            assertThat(page.getInputStream().read()).isEqualTo('H');
            own.close();
            page.getInputStream().readAllBytes();
        }
        return new WeakReference<>(node);
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(30)).pollDelay(Duration.ZERO).untilAsserted(check);
    }

    private static JsonNode json(String path) throws IOException {
        String answer = get(path);
        return Objects.requireNonNull(
                Json.read(answer.substring(answer.indexOf("\r\n\r\n")).getBytes(StandardCharsets.UTF_8)));
    }

    private static String get(String path) throws IOException {
        return send(dashboard, "GET " + path, "Host: localhost");
    }

    private static String send(Dashboard to, String request, String headers) throws IOException {
        try (Socket socket = open(to, request, headers)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The JDK's client does not let a test choose the {@code Host}. */
    private static Socket open(Dashboard to, String request, String headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.port());
        socket.setSoTimeout(30_000);
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
