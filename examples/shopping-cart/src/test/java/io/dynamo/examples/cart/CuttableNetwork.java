package io.dynamo.examples.cart;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Connects the nodes of one cluster in this process, and can cut them in two. A node's id is its host name. */
public final class CuttableNetwork implements TransportProvider {

    static final String NAME = "cuttable";

    private static final Map<String, Transport.Receiver> NODES = new ConcurrentHashMap<>();
    private static final Executor IN_ORDER =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    private static volatile Set<String> side = Set.of();

    static void cutOff(String... ids) {
        side = Set.of(ids);
    }

    static void heal() {
        cutOff();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Transport create(PluginConfig config, Identity identity) {
        config.number("port", 0, 65_535, 0);
        String id = identity.node();
        return new Transport() {
            @Override
            public Address start(Receiver receiver) {
                NODES.put(id, receiver);
                return new Address(id, 1);
            }

            @Override
            public boolean send(Address to, Frame frame) {
                Receiver receiver = NODES.get(to.host());
                if (receiver == null || side.contains(id) != side.contains(to.host())) {
                    return false;
                }
                IN_ORDER.execute(() -> receiver.receive(frame));
                return true;
            }

            @Override
            public void close() {
                NODES.remove(id);
            }
        };
    }
}
