package io.dynamo.examples.cart;

import static io.dynamo.testkit.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the server-sent events of carts on plain sockets. */
@Tag("nightly")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CartStreamIT {

    private final LocalNodes nodes = LocalNodes.open(DynamoConfig.empty().with("request.timeout", "10s"));
    private final CartServer server = CartServer.start(nodes, Duration.ofSeconds(10), "127.0.0.1", 0);
    private final RestClient rest = new RestClient(server.port());
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        server.close();
        nodes.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void stream_outlastsFailingReads_andSaysWhenTheyEnd() throws IOException {
        BufferedReader stream = open("x?node=a");
        readUntil(stream, "data: {");
        nodes.stop("b");
        nodes.stop("c");
        readUntil(stream, "event: problem");
        nodes.start("b");
        readUntil(stream, "data: {");
    }

    @Test
    void stream_endsWithItsNode_andANewOneHasTheMissedWrite() throws IOException {
        BufferedReader first = open("x?node=c");
        readUntil(first, "\"items\":{}");
        nodes.stop("c");
        assertThat(first.lines()).noneMatch(line -> line.startsWith("data"));
        for (int i = 0; i <= CartServer.CARTS_MAX; i++) {
            readUntil(open("x?node=c"), "node c is stopped");
        }

        rest.add("x", "a", "pen", 1);
        nodes.start("c");
        BufferedReader second = open("x?node=c");
        readUntil(second, "\"pen\":1");
        rest.delete("/carts/x");
        readUntil(second, "\"items\":{}");
    }

    @Test
    void streams_areBounded_holdNoThreads_andEndWithTheirBrowsers() throws IOException {
        for (int i = 0; i < CartServer.CARTS_MAX; i++) {
            readUntil(open("x"), "data: ");
        }
        readUntil(open("x"), "Too many streams");
        assertThat(rest.add("x", "b", "pen", 1).status()).isEqualTo(200);
        assertNoThreadServesAStream();

        sockets.get(0).close();
        patiently("a free place").until(() -> open("x").readLine().contains("200"));
    }

    @Test
    void browserThatDoesNotRead_holdsNoThread_andSkipsToTheLatestCart() throws IOException {
        rest.addOn(UnfinishedRequestsIT.large(), "large", "a", "pen", 1);
        BufferedReader slow = open("large");
        readUntil(slow, "200");
        BufferedReader fast = open("large");
        for (int pens = 2; pens <= 8; pens++) {
            rest.add("large", "b", "pen", 1);
            readUntil(fast, "\"pen\":" + pens);
        }
        assertNoThreadServesAStream();
        assertThat(readUntil(slow, "\"pen\":8")).isLessThan(7);
    }

    private static void assertNoThreadServesAStream() {
        patiently("no thread in a stream")
                .until(() -> Thread.getAllStackTraces().values().stream()
                        .flatMap(Arrays::stream)
                        .noneMatch(frame -> frame.getClassName().equals(CartStream.class.getName())));
    }

    /** Uses HTTP/1.0, so that the body has no chunks and ends with the connection. */
    private BufferedReader open(String cart) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(new InetSocketAddress("127.0.0.1", server.port()));
        String request = "GET /events/carts/" + cart + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Returns the number of events before the line with the text. */
    private static int readUntil(BufferedReader stream, String text) throws IOException {
        int events = 0;
        for (String line = stream.readLine(); line != null; line = stream.readLine()) {
            if (line.contains(text)) {
                return events;
            }
            events += line.startsWith("data") ? 1 : 0;
        }
        throw new AssertionError("the response ended without " + text);
    }
}
