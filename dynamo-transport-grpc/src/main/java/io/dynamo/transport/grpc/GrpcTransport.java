package io.dynamo.transport.grpc;

import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider.Identity;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Carries {@linkplain Frame frames} between nodes over gRPC. Each node opens one stream to each address that it sends
 * to, and frames flow only from the node that opened it. So two nodes never have to agree on whose connection to keep,
 * and a link that works in one direction only is noticed.
 *
 * <p>Thread: {@link #send} is called by many threads; the receiver is called on the node's event loops.
 */
final class GrpcTransport implements Transport {

    /** gRPC's default, and enough for the three short headers of {@link FrameStreamService}. */
    static final int METADATA_BYTES_MAX = 8 << 10;

    private enum Phase {
        NEW,
        STARTED,
        CLOSED
    }

    private final GrpcSettings settings;
    private final Identity identity;
    private final int protocol;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.NEW);
    private volatile @Nullable GrpcEndpoint endpoint; // null before start and after close

    GrpcTransport(GrpcSettings settings, Identity identity) {
        this(settings, identity, FrameStreamService.PROTOCOL);
    }

    GrpcTransport(GrpcSettings settings, Identity identity, int protocol) {
        this.settings = settings;
        this.identity = identity;
        this.protocol = protocol;
    }

    /**
     * Starts listening.
     *
     * @throws IllegalStateException if the transport was started before, or the certificates cannot be read
     * @throws java.io.UncheckedIOException if the address is in use or does not belong to this machine; the message
     *     names it
     */
    @Override
    public Address start(Receiver receiver) {
        if (!phase.compareAndSet(Phase.NEW, Phase.STARTED)) {
            throw new IllegalStateException(
                    "the transport of node " + identity.node() + " was started or closed before: create a new one");
        }
        GrpcEndpoint opened = new GrpcEndpoint(settings, identity, protocol, receiver);
        Address bound = opened.listen();
        endpoint = opened;
        if (phase.get() == Phase.CLOSED) {
            opened.close(); // close() ran meanwhile, and may not have seen the endpoint
        }
        return bound;
    }

    @Override
    public boolean send(Address to, Frame frame) {
        GrpcEndpoint open = endpoint;
        return open != null && open.peer(to).offer(frame.encoded(), frame.receiver(), frame.expectedNode());
    }

    @Override
    public boolean isAuthenticated() {
        return settings.tls().enabled();
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.ofNullable(endpoint).flatMap(GrpcEndpoint::certificateExpiry);
    }

    @Override
    public int maxFrameBytes() {
        return settings.queueBytesMax();
    }

    @Override
    public String problem(Address to) {
        GrpcEndpoint open = endpoint;
        return open == null ? "" : open.problem(to);
    }

    @Override
    public boolean isRefusedBy(Address to) {
        GrpcEndpoint open = endpoint;
        return open != null && open.isRefusedBy(to);
    }

    @Override
    public List<Address> resolve(Address seed) {
        GrpcEndpoint open = endpoint;
        return open == null ? List.of(seed) : open.resolve(seed);
    }

    @Override
    public void serve(ClientService node) {
        GrpcEndpoint open = endpoint;
        if (open != null) {
            open.serve(node);
        }
    }

    @Override
    public void close() {
        phase.set(Phase.CLOSED);
        GrpcEndpoint open = endpoint;
        endpoint = null;
        if (open != null) {
            open.close();
        }
    }
}
