package io.dynamo.transport.grpc;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards connections between a caller and a node. It can stop forwarding while the connections stay open, like a
 * broken switch.
 */
public final class BlackholeProxy implements AutoCloseable {

    private static final long PAUSE_NANOS = 5_000_000;

    private final ServerSocket listening;
    private final int target;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private final AtomicInteger swallowed = new AtomicInteger();
    private volatile boolean isUnresponsive;
    private volatile boolean isDead;

    public BlackholeProxy(int target) throws IOException {
        this.target = target;
        this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    public int port() {
        return listening.getLocalPort();
    }

    void unresponsive(boolean unresponsive) {
        isUnresponsive = unresponsive;
    }

    /** Sets whether new connections are accepted and then never served. */
    public void dead(boolean dead) {
        isDead = dead;
    }

    /** Returns how many connections were accepted and never served. */
    public int swallowed() {
        return swallowed.get();
    }

    /** Closes all connections. */
    public void cut() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "unresponsive-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = listening.accept();
                if (isDead) {
                    open.add(caller);
                    swallowed.incrementAndGet();
                    continue;
                }
                Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
                open.addAll(List.of(caller, node));
                start(() -> carry(caller, node));
                start(() -> carry(node, caller));
            }
        } catch (IOException e) {
            // Closed: the test is over.
        }
    }

    private void carry(Socket from, Socket to) {
        byte[] buffer = new byte[8 << 10];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                while (isUnresponsive) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
                out.write(buffer, 0, read);
                out.flush();
            }
        } catch (IOException e) {
            // One side hung up, so close the other.
        }
    }

    @Override
    public void close() throws IOException {
        isUnresponsive = false;
        listening.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
