package io.dynamo.examples.cart;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.cart.RestClient.Answer;
import io.dynamo.examples.cart.controls.Controls;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the shop while its nodes, its network and its browsers fail. */
@Timeout(120)
class FailuresIT {
    private record Additions(String sku, int acknowledged, int unknown) {}

    private final AtomicBoolean isShopping = new AtomicBoolean(true);
    private final AtomicInteger total = new AtomicInteger();
    private Shop shop;
    private RestClient client;

    private void start(DynamoConfig config) {
        shop = Shop.local(config, "127.0.0.1", 0);
        client = new RestClient(shop.port());
    }

    @AfterEach
    void stop() {
        isShopping.set(false);
        shop.close();
    }

    @ParameterizedTest
    @CsvSource({"memory, in-process", "rocksdb, grpc"})
    @Tag("nightly")
    void sixteenClients_loseNoAcknowledgedAddition(String engine, String transport, @TempDir Path directory) {
        start(DynamoConfig.empty()
                .with("storage.engine", engine)
                .with("storage.rocksdb.path", directory)
                .with("transport.type", transport));
        List<CompletableFuture<Additions>> shoppers = IntStream.range(0, 16)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> keepAdding(i), task -> new Thread(task).start()))
                .toList();

        for (String event : List.of("/network/split", "/nodes/b/stop", "/network/heal", "/nodes/b/start")) {
            int before = total.get();
            patiently("additions before " + event).until(() -> total.get() > before + 300);
            assertThat(client.post(event, "").status()).isEqualTo(204);
        }
        isShopping.set(false);

        List<Additions> all = shoppers.stream().map(CompletableFuture::join).toList();
        System.out.println(total + " acknowledged additions");
        patiently("every addition on every node").untilAsserted(() -> {
            for (String node : Controls.IDS) {
                Map<String, Integer> items =
                        client.get("/carts/shared?node=" + node).items();
                all.forEach(one ->
                        assertThat(items.get(one.sku)).isBetween(one.acknowledged, one.acknowledged + one.unknown));
            }
        });
    }

    private Additions keepAdding(int shopper) {
        String sku = "item-" + shopper;
        int acknowledged = 0;
        int unknown = 0;
        for (int i = shopper; isShopping.get(); i++) {
            Answer answer = client.add("shared", Controls.IDS.get(i % 4), sku, 1);
            assertThat(answer.status()).as(answer.body()).isIn(200, 503);
            if (answer.status() == 200) {
                acknowledged++;
                total.incrementAndGet();
            } else if (answer.json().path("outcome").asText().equals("UNKNOWN")) {
                unknown++;
            }
        }
        return new Additions(sku, acknowledged, unknown);
    }

    @Test
    @Tag("nightly")
    void sideWithoutAQuorum_answers503_andItsStreamIsStale_untilItHeals() throws IOException {
        start(DynamoConfig.empty());
        try (Scanner events = openStream()) {
            client.post("/network/split", "");
            assertThat(events.findWithinHorizon("incomplete", 0)).isNotNull();
            client.post("/nodes/b/stop", "");

            for (String node : List.of("a", "b")) {
                Answer refused = client.add("x", node, "pen", 1);
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.json().path("outcome").asText()).isEqualTo("NOT_APPLIED");
                patiently("not serving")
                        .until(() ->
                                client.get("/health/recovered?node=" + node).status() == 503);
                var head = client.request("/health/recovered?node=" + node).method("HEAD", BodyPublishers.noBody());
                assertThat(client.send(head).status()).isEqualTo(503);
            }
            assertThat(client.get("/carts/x").status()).as("through any node").isEqualTo(200);
            assertThat(events.findWithinHorizon("stale", 0)).isNotNull();

            client.add("x", "c", "book", 1);
            client.post("/network/heal", "");
            assertThat(events.findWithinHorizon("book", 0)).isNotNull();
        }
    }

    @Test
    @Tag("nightly")
    void stream_endsWithItsBrowser_orItsNode() throws IOException {
        start(DynamoConfig.empty());
        openStream().close();
        patiently("the end of a closed stream").until(() -> !isStreaming());

        try (Scanner events = openStream()) {
            client.post("/nodes/a/stop", "");
            assertThat(events.findWithinHorizon("never sent", 0)).isNull();
        }
    }

    @Test
    @Tag("nightly")
    void close_waitsForTheStreamsToEnd() throws IOException {
        start(DynamoConfig.empty());
        Scanner events = openStream();
        try (events) {
            shop.server().stop();
            assertThat(isStreaming()).isFalse();
        }
    }

    @Test
    @Tag("nightly")
    void stream_endsIfItsBrowserStopsReading() throws IOException {
        start(DynamoConfig.empty());
        Scanner events = openStream();
        try (events) {
            while (isStreaming()) {
                client.add("x", "a", "pen", 1);
            }
        }
    }

    private Scanner openStream() throws IOException {
        Socket socket = new Socket("127.0.0.1", shop.port());
        String request = "GET /events/carts/x?node=a HTTP/1.0\r\nAccept: text/event-stream\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        Scanner events = new Scanner(socket.getInputStream(), StandardCharsets.UTF_8);
        assertThat(events.findWithinHorizon("cartId", 0)).isNotNull();
        assertThat(isStreaming()).isTrue();
        return events;
    }

    /** A watch is open exactly while a thread is inside {@code CartEvents}. */
    private static boolean isStreaming() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getClassName().endsWith(".CartEvents"));
    }
}
