package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that neither finish their requests nor read the responses cannot fill the heap. */
@Tag("nightly")
class UnfinishedRequestsIT {

    private static final int CONNECTIONS = 300;
    private static final Duration LONG = Duration.ofSeconds(8);
    private static final String HOST = " HTTP/1.1\r\nHost: localhost\r\n";

    @TempDir
    private Path directory;

    /** One connection and its unsent bytes. */
    private record Stranger(SocketChannel channel, ByteBuffer request) {

        static Stranger connect(int port, byte[] request) throws IOException {
            SocketChannel channel = SocketChannel.open();
            channel.setOption(StandardSocketOptions.SO_RCVBUF, 4096);
            channel.connect(new InetSocketAddress("127.0.0.1", port));
            channel.configureBlocking(false);
            return new Stranger(channel, ByteBuffer.wrap(request));
        }

        void send() {
            try {
                var unused = channel.write(request);
            } catch (IOException e) {
                // The server may refuse the request.
                request.position(request.limit());
            }
        }
    }

    @Test
    void largeUnfinishedBodies_blockNoOtherClient() throws IOException {
        assertSurvives("POST /carts/x/items" + HOST + "Content-Length: 1900000\r\n\r\n" + "x".repeat(1_800_000));
    }

    @Test
    void largeUnreadResponses_blockNoOtherClient() throws IOException {
        assertSurvives("GET /carts/large" + HOST + "\r\n");
    }

    @Test
    void largeUnreadStreams_blockNoOtherClient() throws IOException {
        assertSurvives("GET /events/carts/large" + HOST + "\r\n");
    }

    private void assertSurvives(String request) throws IOException {
        int port = FreePorts.inARow(1);
        try (ServiceProcess service = ServiceProcess.start(directory, List.of(), "--port", "" + port)) {
            RestClient client = service.readyClient();
            assertThat(client.addOn(large(), "large", "a", "pen", 1).response().body())
                    .hasSizeGreaterThan(2_000_000);
            List<Stranger> strangers = new ArrayList<>();
            try {
                for (int i = 0; i < CONNECTIONS; i++) {
                    strangers.add(Stranger.connect(port, request.getBytes(StandardCharsets.UTF_8)));
                }
                long start = System.nanoTime();
                while (System.nanoTime() - start < LONG.toNanos()) {
                    strangers.forEach(Stranger::send);
                    assertThat(client.get("/health").status()).isEqualTo(200);
                }
            } finally {
                for (Stranger stranger : strangers) {
                    stranger.channel.close();
                }
            }
            assertThat(service.output()).doesNotContain("OutOfMemoryError");
        }
    }

    /** The context of a cart of 700 kB. */
    static String large() {
        AddWinsCart cart = AddWinsCart.EMPTY;
        for (int i = 0; i < 3_000; i++) {
            cart = cart.add(i + "x".repeat(230), 1);
        }
        return new CartContext(Context.none(), cart.stamp(new WriteId(1, 1))).toText("large");
    }
}
