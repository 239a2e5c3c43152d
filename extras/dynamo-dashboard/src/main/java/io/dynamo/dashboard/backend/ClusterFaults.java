package io.dynamo.dashboard.backend;

import io.dynamo.spi.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The faults of one cluster: of the links between its nodes, and of their disks. A link has two directions, each with faults
 * of its own.
 *
 * <p>Thread: any.
 */
public final class ClusterFaults implements AutoCloseable {

    // Transports and storage engines are made from a configuration, which is text: it names the object that they share.
    private static final Map<String, ClusterFaults> BY_NAME = new ConcurrentHashMap<>();

    private static final int HELD_MAX = 10_000;

    /**
     * The faults of one direction.
     *
     * @param isCut whether nothing gets through
     * @param delay how much later each message arrives
     * @param loss the share of messages that is lost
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

    /** Returns the name that a configuration gives to find this object. */
    public String name() {
        return name;
    }

    public static Optional<ClusterFaults> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Remembers where a node listens. */
    public void listens(String node, Address address) {
        nodes.put(address, node);
    }

    /** Calls this after each change from now on. */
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

    /** Lets each write of a node to its disk take longer; zero ends it. */
    public void slowDisk(String node, Duration delay) {
        if (delay.isZero()) {
            disks.remove(node);
        } else {
            disks.put(node, delay);
        }
        changed.run();
    }

    /** Returns how much longer each write of a node to its disk takes. */
    public Duration disk(String node) {
        return disks.getOrDefault(node, Duration.ZERO);
    }

    /** Takes the faults of another such object, as it has shown them. */
    public void replace(All other) {
        faults.clear();
        disks.clear();
        disks.putAll(other.disks());
        other.links()
                .forEach(link -> faults.put(
                        new Direction(NodeIds.ofCluster(link.from()), NodeIds.ofCluster(link.to())),
                        new Fault(link.cut(), Duration.ofMillis(link.delayMillis()), link.loss())));
    }

    /** Lets the messages from and to a node wait until it is resumed. */
    public void pause(String node) {
        paused.putIfAbsent(node, new ConcurrentLinkedQueue<>());
    }

    public void resume(String node) {
        Queue<Runnable> held = paused.remove(node);
        if (held != null) {
            held.forEach(Runnable::run);
        }
    }

    /** Ends the pause of a node that has died: what it had not sent or received is lost. */
    public void drop(String node) {
        paused.remove(node);
    }

    public boolean isPaused(String node) {
        return paused.containsKey(node);
    }

    /** Keeps a message if one of its ends is paused. Of too many the newest are lost, as in full buffers. */
    public boolean holds(String from, Address to, Runnable delivery) {
        if (paused.isEmpty()) {
            return false;
        }
        Queue<Runnable> held = paused.getOrDefault(from, paused.get(nodes.getOrDefault(to, "")));
        if (held != null && held.size() < HELD_MAX) {
            held.add(delivery);
        }
        return held != null;
    }

    /** Forgets the faults of a node that has gone for good. */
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
        // The usual case costs one look.
        return faults.isEmpty() ? Fault.NONE : get(from, nodes.getOrDefault(to, ""));
    }

    /** Returns the directions that have a fault, each as sender and receiver. */
    public List<Link> links() {
        List<Link> links = new ArrayList<>();
        faults.forEach((direction, fault) -> links.add(new Link(
                NodeIds.shown(direction.from()),
                NodeIds.shown(direction.to()),
                fault.isCut(),
                fault.delay().toMillis(),
                fault.loss())));
        return links;
    }

    /**
     * One direction with its fault, as the API shows it.
     *
     * @param from the sender
     * @param to the receiver
     * @param cut whether nothing gets through
     * @param delayMillis how much later each message arrives
     * @param loss the share of messages that is lost, from 0 to 1
     */
    public record Link(String from, String to, boolean cut, long delayMillis, double loss) {}

    /**
     * All faults, for a node in another process.
     *
     * @param links the directions that have a fault
     * @param disks how much longer writes take on each slow disk, by node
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
}
