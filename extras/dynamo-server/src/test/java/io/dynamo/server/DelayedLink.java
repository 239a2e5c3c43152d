package io.dynamo.server;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards TCP connections from {@link #FAR} to the same port of {@link #NEAR}, and delays each direction by half a
 * round trip. It loses nothing and has no limit of bandwidth, and TCP's own heartbeat is not delayed.
 */
final class DelayedLink implements AutoCloseable {

    static final String NEAR = "127.0.0.1";
    static final String FAR = "127.0.0.2";

    private final long delayNanos;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();

    DelayedLink(Duration roundTrip) {
        delayNanos = roundTrip.toNanos() / 2;
    }

    void forward(int port) throws IOException {
        ServerSocket listener = new ServerSocket(port, 50, InetAddress.getByName(FAR));
        sockets.add(listener);
        threads.submit(() -> {
            while (true) {
                connect(listener.accept(), port);
            }
        });
    }

    /** Returns the number of bytes that have crossed, in both directions. */
    long bytes() {
        return bytes.get();
    }

    private void connect(Socket caller, int port) throws IOException {
        try {
            Socket node = new Socket(NEAR, port);
            threads.submit(() -> copy(caller, node));
            threads.submit(() -> copy(node, caller));
        } catch (IOException nodeIsDown) {
            caller.close();
        }
    }

    private Void copy(Socket from, Socket to) throws IOException {
        sockets.add(from);
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
        try {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[64 << 10];
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                byte[] chunk = Arrays.copyOf(buffer, count);
                bytes.addAndGet(count);
                later.schedule(
                        () -> {
                            to.getOutputStream().write(chunk);
                            return null;
                        },
                        delayNanos,
                        TimeUnit.NANOSECONDS);
            }
            return null;
        } finally {
            later.schedule(
                    () -> {
                        to.close();
                        return null;
                    },
                    delayNanos,
                    TimeUnit.NANOSECONDS);
            later.shutdown();
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
