package io.dynamo.core.node;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts a transport before its node exists, so that the bound address can be put into the member list. Frames that
 * arrive before the node is ready are dropped.
 */
public final class BoundTransport {

    static final String ISOLATED =
            "it has no seeds, and its address differs from the one that its cluster knows, so it may be running"
                    + " on a copied data directory and contacts no member; if it has moved, set cluster.seeds";

    private final Transport transport;
    private final Address address;
    private volatile boolean isIsolated;
    private volatile Transport.@Nullable Receiver receiver;

    public BoundTransport(Transport transport) {
        this.transport = transport;
        this.address = transport.start(new Early());
    }

    /** Passes frames on to the node, once there is one. */
    private final class Early implements Transport.Receiver {
        @Override
        public void receive(Frame frame) {
            Transport.Receiver ready = receiver;
            if (ready != null) {
                ready.receive(frame);
            }
        }

        @Override
        public Transport.Receiver from(String node) {
            return frame -> {
                Transport.Receiver ready = receiver;
                if (ready != null) {
                    ready.from(node).receive(frame);
                }
            };
        }
    }

    void deliverTo(Transport.Receiver node) {
        receiver = isIsolated ? null : node;
    }

    /** Cuts the starting node off from all other nodes. Clients are still served. */
    void isolate() {
        isIsolated = true;
    }

    /** Returns the transport for frames to other nodes. */
    Transport toMembers() {
        return isIsolated ? new Isolated() : transport;
    }

    private final class Isolated implements Transport {

        @Override
        public Address start(Receiver ignored) {
            return address;
        }

        @Override
        public boolean send(Address to, Frame frame) {
            return false;
        }

        @Override
        public String problem(Address to) {
            return "this node is isolated: " + ISOLATED;
        }

        @Override
        public Optional<Instant> certificateExpiry() {
            return transport.certificateExpiry();
        }

        @Override
        public void close() {}
    }

    /** Returns the address at which other nodes reach this node. */
    public Address address() {
        return address;
    }

    public Transport transport() {
        return transport;
    }
}
