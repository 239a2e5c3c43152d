package io.dynamo.core.node;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Starts a transport before its node exists, so that the bound address can be put into the member list. Frames that
 * arrive before the node is ready are dropped.
 */
public final class BoundTransport {

    private final Transport transport;
    private final Address address;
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
        public String refusal(String node) {
            Transport.Receiver ready = receiver;
            return ready == null ? "" : ready.refusal(node);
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
        receiver = node;
    }

    /** Returns the address at which other nodes reach it. */
    public Address address() {
        return address;
    }

    public Transport transport() {
        return transport;
    }
}
