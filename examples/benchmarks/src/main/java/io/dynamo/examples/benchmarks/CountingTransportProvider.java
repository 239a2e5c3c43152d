package io.dynamo.examples.benchmarks;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Provides the transport of {@link ManyCores}, which passes encoded messages within the JVM and counts them. */
public final class CountingTransportProvider implements TransportProvider {
    static final LongAdder MESSAGES = new LongAdder();
    private static final Map<Address, CountingTransport> NODES = new ConcurrentHashMap<>();
    private static final AtomicInteger LAST_PORT = new AtomicInteger();

    /** Creates the provider, for {@link ServiceLoader}. */
    public CountingTransportProvider() {}

    @Override
    public String name() {
        return "counting";
    }

    @Override
    public Transport create(PluginConfig config, Identity identity) {
        return new CountingTransport();
    }

    private static final class CountingTransport implements Transport {
        private final Address address = new Address("127.0.0.1", LAST_PORT.incrementAndGet());
        private final ExecutorService inbox =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        private Receiver receiver = _ -> {};

        @Override
        public Address start(Receiver started) {
            receiver = started;
            NODES.put(address, this);
            return address;
        }

        @Override
        public boolean send(Address to, Frame frame) {
            CountingTransport target = NODES.get(to);
            if (target != null) {
                MESSAGES.increment();
                Frame encoded = Frame.of(frame.bytes());
                target.inbox.execute(() -> target.receiver.receive(encoded));
            }
            return target != null;
        }

        @Override
        public void close() {
            NODES.remove(address);
        }
    }
}
