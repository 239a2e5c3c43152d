package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.cart.RestClient.Answer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the REST API of a healthy shop. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShopTest {
    private final Shop shop =
            Shop.local(DynamoConfig.empty().with("request.timeout", "10s"), "127.0.0.1", 0, "shop.example");
    private final RestClient client = new RestClient(shop.port());

    @AfterAll
    void stop() {
        shop.close();
    }

    @Test
    void cart_isChangedAndRead_throughAnyNode() {
        client.add("ada", "a", "pen", 1);
        client.add("ada", "b", "pen", 2);
        client.add("ada", "c", "green tea", 1);

        assertThat(client.delete("/carts/ada/items/green%20tea?node=d").items()).isEqualTo(Map.of("pen", 3));
        assertThat(client.get("/carts/ada").body())
                .isEqualTo("{\"cartId\":\"ada\",\"items\":{\"pen\":3},\"siblings\":[{\"items\":{\"pen\":3}}]}");
        client.delete("/carts/ada");
        assertThat(client.get("/carts/ada").body()).isEqualTo("{\"cartId\":\"ada\",\"items\":{},\"siblings\":[]}");
    }

    @Test
    void quantity_move_andCheckout_returnTheItems() {
        client.add("guest", "a", "pen", 1);

        assertThat(client.put("/carts/ben/items/pen", "{\"quantity\":4}").items())
                .isEqualTo(Map.of("pen", 4));
        for (String from : List.of("guest", "guest", "ben", "unknown")) {
            assertThat(client.post("/carts/ben/move", "{\"from\":\"" + from + "\"}")
                            .items())
                    .isEqualTo(Map.of("pen", 5));
        }
        assertThat(client.post("/carts/ben/checkout", "").items()).isEqualTo(Map.of("pen", 5));
        assertThat(client.post("/carts/ben/checkout", "").body()).contains("\"items\":{}");
    }

    @Test
    void badQuantity_isRefusedWithTheBodyThatIsExpected() {
        assertThat(client.put("/carts/bad/items/pen", "{\"quantity\":0}")
                        .json()
                        .path("error")
                        .asText())
                .isEqualTo("quantity must be from 1 to 1000000");
        assertThat(client.put("/carts/bad/items/pen", "[]").json().path("error").asText())
                .isEqualTo("body does not match {\"quantity\": integer}");
        assertThat(client.post("/carts/bad/move", "[]").json().path("error").asText())
                .isEqualTo("body does not match {\"from\": string}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        bad/items        | {"quantity":1}                      | sku
        bad/items        | {"sku":"..","quantity":1}           | sku
        bad/items        | {"sku":[],"quantity":1}             | sku
        bad/items        | {"sku":"pen"}                       | quantity
        bad/items        | {"sku":"pen","quantity":1.5}        | quantity
        bad/items        | {"sku":"pen","quantity":"many"}     | quantity
        bad/items        | {"sku":"pen","quantity":1000001}    | quantity
        bad/items        | {"sku":"pen","quantity":4294967297} | quantity
        bad/items        | {"sku":"pen","quantity":1,"size":2} | size
        bad/items        | {                                   | body
        bad/items        | {"sku":"pen","quantity":1}{}        | body
        bad/items        | null                                | body
        bad/items        | ''                                  | body
        bad/move         | {}                                  | from
        bad/move         | {"from":"$"}                        | from
        $/items          | {"sku":"pen","quantity":1}          | id
        bad/items?node=z | {"sku":"pen","quantity":1}          | node
        """)
    void badInput_is400_andNamesTheField(String path, String body, String field) {
        Answer answer = client.post("/carts/" + path, body);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("error").asText()).startsWith(field + " ");
        assertThat(client.get("/carts/bad").items()).isEmpty();
    }

    @Test
    void largeBody_isRefused_withOrWithoutItsLength() {
        var chunked = BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[5_000]));

        assertThat(client.post("/carts/bad/items", " ".repeat(5_000)).status()).isEqualTo(413);
        assertThat(client.send(client.request("/carts/bad/items").POST(chunked)).status())
                .isEqualTo(413);
    }

    @ParameterizedTest
    @CsvSource({
        "Origin, http://example.com",
        "Origin, null",
        "Origin, http://127.0.0.1:1",
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site"
    })
    void crossSiteWrite_isRefused(String header, String value) {
        var delete = client.request("/carts/bad").header(header, value).DELETE();
        var split = client.request("/network/split").header(header, value).POST(BodyPublishers.noBody());

        assertThat(client.send(delete).status()).isEqualTo(403);
        assertThat(client.send(split).status()).isEqualTo(403);
    }

    /** By default, nginx replaces the Host header. A browser sends Sec-Fetch-Site only over HTTPS and to localhost. */
    @ParameterizedTest
    @CsvSource({"https://shop.example, Sec-Fetch-Site, same-origin", "http://shop.example, X-Requested-With, fetch"})
    void writeOfTheOwnPage_behindAReverseProxy_isAccepted(String origin, String header, String value) {
        var delete = client.request("/carts/proxied")
                .headers("Origin", origin, header, value)
                .DELETE();

        assertThat(client.send(delete).status()).isEqualTo(200);
    }

    /** After DNS rebinding, a browser treats the shop as part of the attacker's site, and lets it set custom headers. */
    @ParameterizedTest
    @CsvSource({
        "evil.example, 403",
        "localhost.evil.example:80, 403",
        "127.0.0.1.evil.example, 403",
        "localhost:8080, 200",
        "10.0.0.1, 200",
        "[::1]:8080, 200",
        "Shop.Example:443, 200"
    })
    void host_mustBeAnAddressOrAnAllowedName(String host, int status) throws IOException {
        for (String request : List.of("GET /", "GET /nodes", "GET /carts/host", "DELETE /carts/host")) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), shop.port())) {
                socket.setSoTimeout(20_000);
                String head = request + " HTTP/1.1\r\nHost: " + host
                        + "\r\nX-Forwarded-Host: localhost\r\nConnection: close\r\n\r\n";
                socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));

                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .as(request)
                        .startsWith("HTTP/1.1 " + status);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"unknown, 415", "a b, 415", "'', 415", "ISO-8859-1, 200", "\"utf-8\", 200"})
    void charset_mustBeKnown(String charset, int status) {
        for (String query : List.of("", "?node=a")) {
            Answer answer = client.send(client.request("/carts/charset/items" + query)
                    .header("Content-Type", "application/json; charset=" + charset)
                    .POST(BodyPublishers.ofString("{\"sku\":\"pen\",\"quantity\":1}")));

            assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        }
    }

    @Test
    void preflight_ofAnotherSite_isRefused() {
        var preflight = client.request("/carts/bad")
                .headers("Origin", "http://example.com", "Access-Control-Request-Headers", "x-requested-with")
                .method("OPTIONS", BodyPublishers.noBody());

        assertThat(client.send(preflight).status()).isEqualTo(403);
    }

    @Test
    void page_health_andMetrics_areServed() {
        assertThat(client.get("/").body()).contains("<html");
        assertThat(client.get("/health/recovered?node=b").status()).isEqualTo(200);
        assertThat(client.get("/health?node=b").json().path("node").asText()).isEqualTo("b");
        assertThat(client.get("/metrics").body()).contains("dynamo_live{node=\"d\"} 1");
    }
}
