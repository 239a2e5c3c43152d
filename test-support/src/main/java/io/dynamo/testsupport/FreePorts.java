package io.dynamo.testsupport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds free ports for nodes that a test starts, and perhaps restarts.
 *
 * <p>The ports lie below the range that systems use for outgoing connections (from 32768 or 49152). A free port of that
 * range could be taken by a connection before the node listens on it. No port is given out twice, not even by two JVMs:
 * a JVM claims a block of ports by listening on the first one until it ends.
 */
public final class FreePorts {

    private static final int FIRST = 20_000;
    private static final int END = 32_000;
    private static final int BLOCK = 100;
    private static final FreePorts OF_THIS_JVM = new FreePorts();

    // Keeps the sockets from the garbage collector, which would close them.
    @SuppressWarnings("ModifiedButNotUsed")
    private final List<ServerSocket> claims = new ArrayList<>();

    private int next = FIRST;
    private int blockEnd = FIRST;

    FreePorts() {}

    /**
     * Finds consecutive ports that are currently free.
     *
     * @param count the number of ports, fewer than 100
     */
    public static int inARow(int count) {
        return OF_THIS_JVM.take(count);
    }

    synchronized int take(int count) {
        while (true) {
            while (next + count > blockEnd) {
                claimNextBlock();
            }
            int first = next;
            next += count;
            if (IntStream.range(first, next).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
    }

    private void claimNextBlock() {
        if (blockEnd == END) {
            throw new IllegalStateException("too few free ports in a row from " + FIRST + " to " + END);
        }
        int first = blockEnd;
        blockEnd += BLOCK;
        try {
            claims.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
            next = first + 1;
        } catch (IOException claimedByAnother) {
            next = blockEnd;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
