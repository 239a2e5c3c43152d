package io.dynamo.core.transport;

import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives the {@linkplain Frame frames} of one node on an {@link InProcessNetwork}. A frame waits in a
 * bounded queue of the receiver until a task on the receiver's runtime delivers it, so it is never delivered inside
 * {@code send}.
 */
final class InProcessTransport implements Transport {

    /** The maximum number of frames delivered in one task of the runtime. */
    private static final int DRAIN_FRAMES_MAX = 64;

    private enum Phase {
        NEW,
        STARTED,
        CLOSED
    }

    private final InProcessNetwork network;
    private final Address requestedAddress;
    private final NodeRuntime runtime;
    private final int queueFramesMax;
    private final ConcurrentLinkedQueue<Frame> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicBoolean isDrainScheduled = new AtomicBoolean();
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.NEW);
    private volatile @Nullable Address address;
    private volatile @Nullable Receiver receiver;

    InProcessTransport(InProcessNetwork network, Address wanted, NodeRuntime runtime, int queueFramesMax) {
        this.network = network;
        this.requestedAddress = wanted;
        this.runtime = runtime;
        this.queueFramesMax = queueFramesMax;
    }

    @Override
    public Address start(Receiver newReceiver) {
        if (!phase.compareAndSet(Phase.NEW, Phase.STARTED)) {
            throw new IllegalStateException("the transport on " + requestedAddress + " was already started or closed");
        }
        receiver = newReceiver;
        Address bound = network.listen(this, requestedAddress);
        address = bound;
        // A concurrent close() may have run before the address was set, and then has not unregistered it.
        if (phase.get() == Phase.CLOSED) {
            network.unregister(this, bound);
        }
        return bound;
    }

    @Override
    public boolean send(Address to, Frame frame) {
        if (phase.get() != Phase.STARTED) {
            return false;
        }
        InProcessTransport peer = network.find(to);
        return peer != null && peer.offer(network.asReceived(frame));
    }

    @Override
    public void close() {
        phase.set(Phase.CLOSED);
        Address bound = address;
        if (bound != null) {
            network.unregister(this, bound);
        }
        discardQueuedFrames();
    }

    private boolean offer(Frame frame) {
        if (phase.get() != Phase.STARTED) {
            return false;
        }
        if (queued.incrementAndGet() > queueFramesMax) {
            queued.decrementAndGet();
            return false;
        }
        queue.add(frame);
        scheduleDrain();
        return true;
    }

    private void scheduleDrain() {
        if (isDrainScheduled.compareAndSet(false, true)) {
            try {
                runtime.execute(this::drain);
            } catch (RejectedExecutionException e) {
                // The receiver's runtime has stopped. Close this transport instead of throwing at the sender.
                close();
            }
        }
    }

    private void drain() {
        try {
            deliver();
        } finally {
            isDrainScheduled.set(false);
            // In the finally block, so that the remaining frames are delivered even if the receiver has thrown.
            if (!queue.isEmpty()) {
                scheduleDrain();
            }
        }
    }

    private void deliver() {
        Receiver to = receiver;
        for (int i = 0; i < DRAIN_FRAMES_MAX; i++) {
            Frame frame = queue.poll();
            if (frame == null) {
                return;
            }
            queued.decrementAndGet();
            if (to != null && phase.get() == Phase.STARTED) {
                to.receive(frame);
            }
        }
    }

    private void discardQueuedFrames() {
        while (queue.poll() != null) {
            queued.decrementAndGet();
        }
    }
}
