package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Reads the settings of HTTP/2 as a client receives them. */
class CallLimitsTest {

    private static final int SETTINGS = 4;
    private static final int MAX_CONCURRENT_STREAMS = 3;

    @Test
    void setPaused_allowsTheClientNoCalls_andThenAllAgain() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        EventLoops loops = new EventLoops("a", 1, connection -> connection);
        Server server = loops.configure(NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0)))
                .maxConcurrentCallsPerConnection(7)
                .build()
                .start();
        try (Socket client = new Socket(loopback, server.getPort())) {
            client.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            DataInputStream frames = new DataInputStream(client.getInputStream());
            assertThat(nextLimit(frames)).isEqualTo(7);

            loops.callLimits().setPaused(client.getLocalSocketAddress(), true);
            assertThat(nextLimit(frames)).isZero();

            loops.callLimits().setPaused(client.getLocalSocketAddress(), false);
            assertThat(nextLimit(frames)).isEqualTo(CallLimits.CALLS_PER_CONNECTION_MAX);
        } finally {
            server.shutdownNow();
            loops.close();
        }
    }

    private static int nextLimit(DataInputStream frames) throws IOException {
        while (true) {
            int lengthAndType = frames.readInt();
            // The flags and the stream.
            frames.skipNBytes(5);
            ByteBuffer payload = ByteBuffer.wrap(frames.readNBytes(lengthAndType >>> 8));
            while ((lengthAndType & 0xFF) == SETTINGS && payload.hasRemaining()) {
                int setting = payload.getShort();
                int value = payload.getInt();
                if (setting == MAX_CONCURRENT_STREAMS) {
                    return value;
                }
            }
        }
    }
}
