package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.backend.ClusterBackend.Link;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.spi.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Holds the link and disk faults of one cluster. Each direction of a link has its own fault.
 *
 * <p>Thread-safe.
 */
public final class ClusterFaults implements AutoCloseable {

    // Plug-ins are created from textual configuration, so they find the shared instance by its name.
    private static final Map<String, ClusterFaults> BY_NAME = new ConcurrentHashMap<>();

    private static final int HELD_MAX = 10_000;

    /**
     * The fault of one direction.
     *
     * @param loss the share of messages that is lost, from 0 to 1
     */
    public record Fault(boolean isCut, Duration delay, double loss) {
        public static final Fault NONE = new Fault(false, Duration.ZERO, 0);
    }

    private record Direction(String from, String to) implements Comparable<Direction> {
        @Override
        public int compareTo(Direction other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    private final String name = UUID.randomUUID().toString();
    private final Map<Direction, Fault> faults = new ConcurrentSkipListMap<>();
    private final Map<String, Duration> disks = new ConcurrentSkipListMap<>();
    private final Map<Address, String> nodes = new ConcurrentHashMap<>();
    private final Map<String, Queue<Runnable>> paused = new ConcurrentHashMap<>();
    private volatile Runnable changed = () -> {};

    public ClusterFaults() {
        BY_NAME.put(name, this);
    }

    /** Returns the name by which a configuration refers to this instance. */
    public String name() {
        return name;
    }

    public static Optional<ClusterFaults> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Records the address of a node. */
    public void listens(String node, Address address) {
        nodes.put(address, node);
    }

    /** Returns the node that listens at an address; empty if it is not known yet. */
    public String nodeAt(Address address) {
        return nodes.getOrDefault(address, "");
    }

    /** Sets the listener that is called after each change. */
    public void onChange(Runnable listener) {
        changed = listener;
    }

    public void set(String from, String to, Fault fault) {
        if (fault.equals(Fault.NONE)) {
            faults.remove(new Direction(from, to));
        } else {
            faults.put(new Direction(from, to), fault);
        }
        changed.run();
    }

    /** Delays each disk write of a node; zero removes the delay. */
    public void slowDisk(String node, Duration delay) {
        if (delay.isZero()) {
            disks.remove(node);
        } else {
            disks.put(node, delay);
        }
        changed.run();
    }

    /** Returns the delay of a node's disk writes. */
    public Duration disk(String node) {
        return disks.getOrDefault(node, Duration.ZERO);
    }

    /** Replaces all faults with a snapshot of another instance. */
    public void replace(All other) {
        faults.clear();
        disks.clear();
        disks.putAll(other.disks());
        other.links()
                .forEach(link -> faults.put(
                        new Direction(ofCluster(link.from()), ofCluster(link.to())),
                        new Fault(link.cut(), Duration.ofMillis(link.delayMillis()), link.loss())));
    }

    /** Holds back the messages from and to a node until it is resumed. */
    public void pause(String node) {
        paused.putIfAbsent(node, new ConcurrentLinkedQueue<>());
    }

    public void resume(String node) {
        Queue<Runnable> held = paused.remove(node);
        if (held != null) {
            held.forEach(Runnable::run);
        }
    }

    /** Ends the pause of a node that has died, and drops its held messages. */
    public void drop(String node) {
        paused.remove(node);
    }

    public boolean isPaused(String node) {
        return paused.containsKey(node);
    }

    /** Holds a message if its sender or receiver is paused. When the queue is full, new messages are lost. */
    public boolean holds(String from, Address to, Runnable delivery) {
        if (paused.isEmpty()) {
            return false;
        }
        Queue<Runnable> held = paused.getOrDefault(from, paused.get(nodeAt(to)));
        if (held != null && held.size() < HELD_MAX) {
            held.add(delivery);
        }
        return held != null;
    }

    /** Forgets the faults of a node that has left the cluster. */
    public void forget(String node) {
        drop(node);
        disks.remove(node);
        faults.keySet()
                .removeIf(direction ->
                        direction.from().equals(node) || direction.to().equals(node));
        changed.run();
    }

    public Fault get(String from, String to) {
        return faults.getOrDefault(new Direction(from, to), Fault.NONE);
    }

    public Fault get(String from, Address to) {
        // Usually there are no faults.
        return faults.isEmpty() ? Fault.NONE : get(from, nodeAt(to));
    }

    /** Returns the directions that have a fault. */
    public List<Link> links() {
        List<Link> links = new ArrayList<>();
        faults.forEach((direction, fault) -> links.add(new Link(
                NodeIds.PAPER.format(direction.from()),
                NodeIds.PAPER.format(direction.to()),
                fault.isCut(),
                fault.delay().toMillis(),
                fault.loss())));
        return links;
    }

    /**
     * A snapshot of all faults, for a node in another process.
     *
     * @param disks the write delay of each slow disk, by node
     */
    public record All(List<Link> links, Map<String, Duration> disks) {}

    public All all() {
        return new All(links(), Map.copyOf(disks));
    }

    public void clear() {
        faults.clear();
        disks.clear();
        changed.run();
    }

    @Override
    public void close() {
        BY_NAME.remove(name);
    }

    /** The inverse of {@link NodeIds#format}. */
    private static String ofCluster(String shown) {
        return shown.length() == 1 ? shown.toLowerCase(Locale.ROOT) : shown;
    }
}
