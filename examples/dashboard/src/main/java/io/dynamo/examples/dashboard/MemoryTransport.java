package io.dynamo.examples.dashboard;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Delivers frames within this process; each node receives on its own thread. */
final class MemoryTransport implements Transport {

    private static final int FIRST_PORT = 49_152;

    private record Place(String network, Address address) {}

    private static final Map<Place, MemoryTransport> LISTENING = new ConcurrentHashMap<>();
    private static final AtomicInteger PORTS = new AtomicInteger();

    private final Place place;
    private final ExecutorService deliveries = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "dashboard-network");
        thread.setDaemon(true);
        return thread;
    });
    private volatile Receiver receiver = frame -> {};

    /** Creates a transport in the named network; port 0 picks an unused one. */
    MemoryTransport(String network, int port) {
        int free = FIRST_PORT + PORTS.getAndIncrement() % (65_536 - FIRST_PORT);
        this.place = new Place(network, new Address("127.0.0.1", port == 0 ? free : port));
    }

    @Override
    public Address start(Receiver newReceiver) {
        receiver = newReceiver;
        if (LISTENING.putIfAbsent(place, this) != null) {
            throw new IllegalStateException("cannot listen on " + place.address() + ": the address is taken");
        }
        return place.address();
    }

    @Override
    public boolean send(Address to, Frame frame) {
        MemoryTransport peer = LISTENING.get(new Place(place.network(), to));
        if (peer == null) {
            return false;
        }
        try {
            peer.deliveries.execute(() -> peer.receiver.receive(frame));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    @Override
    public void close() {
        LISTENING.remove(place, this);
        deliveries.shutdownNow();
    }
}
