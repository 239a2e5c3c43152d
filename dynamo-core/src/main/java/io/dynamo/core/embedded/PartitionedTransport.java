package io.dynamo.core.embedded;

import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** Simulates network partitions in a local cluster by refusing frames to unreachable nodes. Clients are unaffected. */
record PartitionedTransport(Transport inner, Predicate<Address> reachable) implements Transport {

    @Override
    public Address start(Receiver receiver) {
        return inner.start(receiver);
    }

    @Override
    public boolean send(Address to, Frame frame) {
        return reachable.test(to) && inner.send(to, frame);
    }

    @Override
    public String problem(Address to) {
        return reachable.test(to) ? inner.problem(to) : "network partition by LocalCluster.isolate";
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return inner.certificateExpiry();
    }

    @Override
    public int maxFrameBytes() {
        return inner.maxFrameBytes();
    }

    @Override
    public boolean isAuthenticated() {
        return inner.isAuthenticated();
    }

    @Override
    public boolean isRefusedBy(Address to) {
        return inner.isRefusedBy(to);
    }

    @Override
    public void serve(ClientService node) {
        inner.serve(node);
    }

    @Override
    public void close() {
        inner.close();
    }
}
