package io.dynamo.testkit.internal;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a network that loses, duplicates, delays and reorders {@linkplain Frame frames}, at the rates in its
 * profile. Links can also be disconnected, slowed down, limited in bandwidth, or <em>clogged</em>: frames are held,
 * then arrive at once.
 *
 * <p>Nodes are identified by their ports. A link is one direction between two ports, packed into a {@code long}.
 */
public final class VirtualNetwork {

    private static final int SLOW_FACTOR = 50;

    private final VirtualScheduler scheduler;
    private final SeededRandom random;
    private final TraceHash trace = new TraceHash();
    private final Map<Integer, VirtualTransport> listening = new TreeMap<>();
    // The number of active faults that disconnect each link.
    private final Map<Long, Integer> disconnections = new TreeMap<>();
    // The time until which each link is clogged.
    private final Map<Long, Long> cloggedUntilNanos = new TreeMap<>();
    private final Map<Integer, Integer> slowness = new TreeMap<>(); // the delay factor of each port
    // The arrival time of the last frame on each link, for profiles that keep frames in order.
    private final Map<Long, Long> lastArrival = new TreeMap<>();
    private final Map<Integer, String> zones = new TreeMap<>();
    // The time that a frame travels from one zone to another.
    private final Map<String, Map<String, Long>> travelNanos = new TreeMap<>();
    // The connections of limited bandwidth, by the port that they lead to or from.
    private final Map<Integer, Bottleneck> inbound = new TreeMap<>();
    private final Map<Integer, Bottleneck> outbound = new TreeMap<>();
    private final Set<String> isolatedZones = new TreeSet<>();
    private boolean isTraced = true;
    private long latestArrivalNanos;
    private SimulationProfile.Network profile;
    private Tap tap = (from, to, frame) -> {};
    private Loss loss = (from, to, frame) -> false;

    VirtualNetwork(VirtualScheduler scheduler, SimulationProfile.Network profile) {
        this.scheduler = scheduler;
        this.random = scheduler.random("network");
        this.profile = profile;
    }

    /** Observes every frame that is sent. */
    public interface Tap {
        void sent(int fromPort, int toPort, Frame frame);
    }

    public void tap(Tap newTap) {
        tap = newTap;
    }

    public interface Loss {
        boolean loses(int fromPort, int toPort, Frame frame);
    }

    /** Sets a rule that drops frames, in addition to the random losses of the profile. */
    public void setLossRule(Loss rule) {
        loss = rule;
    }

    public TraceHash trace() {
        return trace;
    }

    /** Leaves further frames out of the trace, which saves encoding and hashing them. */
    public void stopTracing() {
        isTraced = false;
    }

    /** Changes the delays and losses from now on. */
    public void setProfile(SimulationProfile.Network other) {
        profile = other;
    }

    public void disconnect(int fromPort, int toPort) {
        disconnections.merge(link(fromPort, toPort), 1, Integer::sum);
    }

    /** Undoes one {@link #disconnect}. The link stays down while another fault disconnects it. */
    public void reconnect(int fromPort, int toPort) {
        disconnections.computeIfPresent(link(fromPort, toPort), (link, count) -> count > 1 ? count - 1 : null);
    }

    /** Delays all frames of a link until a given time. */
    public void clog(int fromPort, int toPort, long untilNanos) {
        cloggedUntilNanos.merge(link(fromPort, toPort), untilNanos, Math::max);
    }

    /** Returns the time at which all frames sent so far have arrived. */
    public long latestArrivalNanos() {
        return latestArrivalNanos;
    }

    /** Multiplies the delays of a node's frames; 1 is normal. */
    public void setDelayFactor(int port, int factor) {
        slowness.put(port, factor);
    }

    /** Limits the bytes per second that a node sends, and those that it receives. Frames queue without a limit. */
    void limitBandwidth(int port, long bytesPerSecond) {
        inbound.put(port, new Bottleneck(bytesPerSecond));
        outbound.put(port, new Bottleneck(bytesPerSecond));
    }

    void setZone(int port, String zone) {
        zones.put(port, zone);
    }

    public String zone(int port) {
        return zones.getOrDefault(port, "");
    }

    void setRoundTrip(String zone, String other, long roundTripNanos) {
        travelNanos.computeIfAbsent(zone, from -> new TreeMap<>()).put(other, roundTripNanos / 2);
        travelNanos.computeIfAbsent(other, from -> new TreeMap<>()).put(zone, roundTripNanos / 2);
    }

    void isolateZone(String zone) {
        isolatedZones.add(zone);
    }

    /** Ends all faults of links. The travel times between zones remain. */
    public void heal() {
        isolatedZones.clear();
        disconnections.clear();
        cloggedUntilNanos.clear();
        slowness.clear();
        inbound.clear();
        outbound.clear();
    }

    public boolean isDisconnected(int fromPort, int toPort) {
        for (String zone : isolatedZones) {
            if (zone.equals(zone(fromPort)) != zone.equals(zone(toPort))) {
                return true;
            }
        }
        return !disconnections.isEmpty() && disconnections.containsKey(link(fromPort, toPort));
    }

    public Transport transport(Address address, VirtualRuntime runtime) {
        return new VirtualTransport(address, runtime);
    }

    private static long link(int fromPort, int toPort) {
        return (long) fromPort << Integer.SIZE | toPort;
    }

    /** Schedules the arrival of a frame. Returns whether the sender sees success, which need not match what happens. */
    private boolean send(int from, int to, Frame frame) {
        tap.sent(from, to, frame);
        VirtualTransport receiver = listening.get(to);
        if (receiver == null || isDisconnected(from, to)) {
            // The sender may or may not notice that the receiver is unreachable.
            return random.happens(0.5);
        }
        int copies = random.happens(profile.loss()) || loss.loses(from, to, frame)
                ? 0
                : random.happens(profile.duplicates()) ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            // Some frames are passed as bytes instead of as objects, so that decoding is tested too.
            Frame delivered = random.happens(profile.encoded()) ? Frame.of(frame.bytes()) : frame;
            scheduleArrival(from, to, delivered, receiver);
        }
        // A connection may break after the frame was delivered, and the sender gets an error.
        return !random.happens(profile.reportedFailed());
    }

    private void scheduleArrival(int from, int to, Frame frame, VirtualTransport intendedReceiver) {
        long delay =
                random.between(profile.delayMin().toNanos(), profile.delayMax().toNanos());
        if (random.happens(profile.slow())) {
            delay *= 1 + random.below(SLOW_FACTOR);
        }
        delay *= Math.max(slowness.getOrDefault(from, 1), slowness.getOrDefault(to, 1));
        Map<String, Long> travel = travelNanos.get(zone(from));
        delay += travel == null ? 0 : travel.getOrDefault(zone(to), 0L);
        long sentNanos = pass(inbound.get(to), frame, pass(outbound.get(from), frame, scheduler.nowNanos()));
        long arrival = Math.max(sentNanos + delay, cloggedUntilNanos.getOrDefault(link(from, to), 0L));
        if (profile.inOrder()) {
            arrival = Math.max(arrival, lastArrival.getOrDefault(link(from, to), 0L));
            lastArrival.put(link(from, to), arrival);
        }
        latestArrivalNanos = Math.max(latestArrivalNanos, arrival);
        scheduler.at(arrival, null, () -> arrive(from, to, frame, intendedReceiver));
    }

    /** Returns when a frame that reaches a bottleneck at the given time has passed it. */
    private static long pass(@Nullable Bottleneck bottleneck, Frame frame, long nanos) {
        if (bottleneck == null) {
            return nanos;
        }
        bottleneck.freeNanos = Math.max(bottleneck.freeNanos, nanos)
                + frame.bytes().length * 1_000_000_000L / bottleneck.bytesPerSecond;
        return bottleneck.freeNanos;
    }

    private void arrive(int from, int to, Frame frame, VirtualTransport intendedReceiver) {
        VirtualTransport receiver = listening.get(to);
        if (receiver == null || isDisconnected(from, to)) {
            return;
        }
        // The receiver has restarted since the frame was sent. Its new process may or may not get the frame.
        if (receiver != intendedReceiver && random.happens(0.5)) {
            return;
        }
        long pausedUntil = receiver.runtime.pausedUntilNanos();
        if (pausedUntil > scheduler.nowNanos()) {
            scheduler.at(pausedUntil, null, () -> arrive(from, to, frame, receiver));
            return;
        }
        if (isTraced) {
            trace.recordFrame(scheduler.nowNanos(), scheduler.eventCount(), from, to, frame.bytes());
        }
        receiver.receive(frame);
    }

    private static final class Bottleneck {
        final long bytesPerSecond;
        long freeNanos;

        Bottleneck(long bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }
    }

    private final class VirtualTransport implements Transport {
        private final Address address;
        private final VirtualRuntime runtime;
        private @Nullable Receiver receiver;

        VirtualTransport(Address address, VirtualRuntime runtime) {
            this.address = address;
            this.runtime = runtime;
        }

        @Override
        public Address start(Receiver newReceiver) {
            receiver = newReceiver;
            if (listening.putIfAbsent(address.port(), this) != null) {
                throw new IllegalStateException("the address " + address + " is in use");
            }
            return address;
        }

        private void receive(Frame frame) {
            Receiver to = receiver;
            if (to != null && runtime.isAlive()) {
                to.receive(frame);
            }
        }

        @Override
        public boolean send(Address to, Frame frame) {
            return runtime.isAlive() && VirtualNetwork.this.send(address.port(), to.port(), frame);
        }

        @Override
        public void close() {
            listening.remove(address.port(), this);
        }
    }
}
