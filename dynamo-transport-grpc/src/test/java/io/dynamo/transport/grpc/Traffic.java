package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** Collects the frames that a receiver gets, and waits for expected ones. */
final class Traffic implements Transport.Receiver {

    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private byte calls;

    @Override
    public void receive(Frame frame) {
        received.add(frame.bytes());
    }

    int count() {
        return received.size();
    }

    /**
     * Sends until a frame of this call arrives. Frames of earlier calls may come first: they wait while the sender
     * connects.
     *
     * @return how many other frames came first
     */
    int arrivesFrom(Transport from, Address to) throws InterruptedException {
        byte[] frame = {1, 2, ++calls};
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
        int others = 0;
        while (true) {
            assertThat(System.nanoTime()).as("nothing arrived at %s", to).isLessThan(end);
            from.send(to, Frame.of(frame));
            byte[] got = received.poll(50, TimeUnit.MILLISECONDS);
            if (Arrays.equals(got, frame)) {
                return others;
            } else if (got != null) {
                others++;
            }
        }
    }

    /** Keeps sending until a condition holds, and a little longer. No frame may arrive. */
    void neverArrivesFrom(Transport from, Address to, BooleanSupplier until) {
        sendUntil(from, to, until);
        sendUntil(from, to, () -> false, Duration.ofMillis(300));
        assertThat(received).isEmpty();
    }

    private static void sendUntil(Transport from, Address to, BooleanSupplier until) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(15))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    from.send(to, Frame.of(new byte[] {6, 6, 6}));
                    return until.getAsBoolean();
                });
    }

    private static void sendUntil(Transport from, Address to, BooleanSupplier until, Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        sendUntil(from, to, () -> until.getAsBoolean() || System.nanoTime() > end);
    }
}
