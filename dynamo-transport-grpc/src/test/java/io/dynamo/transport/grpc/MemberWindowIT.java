package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A long link is only as fast as the bytes that a member may send before it hears from the other end. */
class MemberWindowIT {

    @Test
    void member_sendsSevenMegabytes_beforeTheFirstHasArrived() throws IOException {
        try (GrpcTransport a = GrpcTransports.open("red", "a");
                GrpcTransport b = GrpcTransports.open("red", "b");
                ServerSocket link = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            link.setSoTimeout(15_000);
            a.start(frame -> {});
            Address address = b.start(frame -> {});
            for (int i = 0; i < 8; i++) {
                a.send(new Address(address.host(), link.getLocalPort()), Frame.of(new byte[1 << 20]));
            }

            try (Socket fromA = link.accept();
                    Socket toB = new Socket(address.host(), address.port())) {
                fromA.setSoTimeout(15_000);
                new Thread(new FutureTask<>(() -> toB.getInputStream().transferTo(fromA.getOutputStream()))).start();
                // Enough for the handshake. The rest stays on the link.
                for (int i = 0; i < 2_000; i++) {
                    toB.getOutputStream().write(fromA.getInputStream().read());
                }

                assertThat(fromA.getInputStream().readNBytes(7 << 20).length).isEqualTo(7 << 20);
            }
        }
    }
}
