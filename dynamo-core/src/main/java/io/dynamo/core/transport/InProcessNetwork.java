package io.dynamo.core.transport;

import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.Comparator;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Connects the nodes of one process. Nodes reach each other if they share the same network object, so that several
 * clusters can run in one JVM.
 *
 * <p>Thread-safe. On a single-threaded runtime, frames arrive in the order in which they were sent, and a run can be
 * replayed.
 */
public final class InProcessNetwork {

    private static final int DEFAULT_QUEUE_FRAMES_MAX = 65_536;
    private static final int FIRST_FREE_PORT = 49_152;
    private static final int LAST_PORT = 65_535;

    /** The started transports. Sorted, because the order of a hash table differs between JVMs. */
    private final ConcurrentSkipListMap<Address, InProcessTransport> listening =
            new ConcurrentSkipListMap<>(Comparator.comparing(Address::host).thenComparingInt(Address::port));

    private final AtomicInteger nextPort = new AtomicInteger(FIRST_FREE_PORT);
    private final int queueFramesMax;
    private final boolean encoded;

    /** Creates a network that passes frames without encoding them. Up to 65,536 frames may wait for each receiver. */
    public InProcessNetwork() {
        this(DEFAULT_QUEUE_FRAMES_MAX, /* encoded= */ false);
    }

    /**
     * Creates a network.
     *
     * @param queueFramesMax the number of frames that may wait for one receiver; further ones are refused
     * @param encoded whether frames are encoded to bytes, as on a real network, to exercise the codec
     */
    public InProcessNetwork(int queueFramesMax, boolean encoded) {
        if (queueFramesMax < 1) {
            throw new IllegalArgumentException("queueFramesMax " + queueFramesMax + "; must be at least 1");
        }
        this.queueFramesMax = queueFramesMax;
        this.encoded = encoded;
    }

    /**
     * Creates a transport, not yet started.
     *
     * @param address the address to listen on; with port 0 the network chooses a free port
     * @param runtime the runtime that delivers its frames
     */
    public Transport transport(Address address, NodeRuntime runtime) {
        return new InProcessTransport(this, address, runtime, queueFramesMax);
    }

    /** Registers a transport; returns its actual address. */
    Address listen(InProcessTransport transport, Address wanted) {
        if (wanted.port() != 0) {
            if (listening.putIfAbsent(wanted, transport) != null) {
                throw new IllegalStateException(
                        "cannot listen on " + wanted + ": another node of this process uses the address");
            }
            return wanted;
        }
        for (int tried = 0; tried <= LAST_PORT - FIRST_FREE_PORT; tried++) {
            int port = nextPort.getAndUpdate(last -> last == LAST_PORT ? FIRST_FREE_PORT : last + 1);
            Address free = new Address(wanted.host(), port);
            if (listening.putIfAbsent(free, transport) == null) {
                return free;
            }
        }
        throw new IllegalStateException("cannot listen on " + wanted + ": no port is free");
    }

    void unregister(InProcessTransport transport, Address address) {
        listening.remove(address, transport);
    }

    @Nullable
    InProcessTransport find(Address address) {
        return listening.get(address);
    }

    /** Returns the frame as the receiver gets it. */
    Frame asReceived(Frame frame) {
        return encoded ? Frame.of(frame.bytes()) : frame;
    }
}
