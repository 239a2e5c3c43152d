package io.dynamo.examples.dashboard;

import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.examples.dashboard.control.ClusterFaults.Fault;
import io.dynamo.examples.dashboard.control.Regions;
import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Wraps a transport, and drops, delays or holds its frames according to the cluster's faults and regions. */
final class FaultyTransport implements Transport {

    private final Transport inner;
    private final String node;
    private final ClusterFaults faults;
    private final Regions regions;
    private final ScheduledExecutorService delays = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "dashboard-delays");
        thread.setDaemon(true);
        return thread;
    });

    FaultyTransport(Transport inner, String node, ClusterFaults faults, Regions regions) {
        this.inner = inner;
        this.node = node;
        this.faults = faults;
        this.regions = regions;
    }

    @Override
    public Address start(Receiver receiver) {
        Address address = inner.start(receiver);
        faults.listens(node, address);
        return address;
    }

    @Override
    public boolean send(Address to, Frame frame) {
        if (faults.holds(node, to, () -> send(to, frame))) {
            return true;
        }
        Fault fault = faults.get(node, to);
        if (fault.isCut()) {
            return false;
        }
        if (fault.loss() > 0 && ThreadLocalRandom.current().nextDouble() < fault.loss()) {
            return true;
        }
        Duration delay = fault.delay().plus(regions.delay(node, faults.nodeAt(to)));
        if (delay.isZero()) {
            return inner.send(to, frame);
        }
        try {
            var unused = delays.schedule(() -> inner.send(to, frame), delay.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    @Override
    public int maxFrameBytes() {
        return inner.maxFrameBytes();
    }

    @Override
    public String problem(Address to) {
        return inner.problem(to);
    }

    @Override
    public boolean isRefusedBy(Address to) {
        return inner.isRefusedBy(to);
    }

    @Override
    public List<Address> resolve(Address seed) {
        return inner.resolve(seed);
    }

    @Override
    public void serve(ClientService service) {
        inner.serve(service);
    }

    @Override
    public void close() {
        delays.shutdownNow();
        inner.close();
    }
}
