package io.dynamo.dashboard.backend;

import io.dynamo.api.NodeEvent;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives the dashboard access to a cluster. Node ids are those of the cluster, not those shown on the page.
 *
 * <p>Thread: any.
 */
public interface ClusterBackend extends AutoCloseable {

    /**
     * The kind of cluster.
     *
     * @param mode where the nodes run: {@code in-process}, {@code processes} or {@code application}
     * @param hasFaults whether nodes can be killed and links cut
     */
    record Description(String mode, String storage, boolean hasFaults) {}

    Description description();

    /** Returns the sorted ids of all members, including those that are down. */
    List<String> ids();

    /** Returns a node; empty while it is down or paused. */
    Optional<NodeAccess> node(String id);

    /** Returns the mutable set of the nodes that are leaving, or have left. */
    Set<String> leaving();

    /** Returns whether a node takes requests. One that is leaving does not, because it stops without notice. */
    default boolean serves(String id) {
        return !leaving().contains(id) && node(id).isPresent();
    }

    /** Returns the nodes that take requests. */
    default List<NodeAccess> serving() {
        return ids().stream()
                .filter(this::serves)
                .flatMap(id -> node(id).stream())
                .toList();
    }

    /** Returns a node that takes requests, for questions that all nodes answer alike. */
    default NodeAccess anyNode() {
        return serving().stream().findFirst().orElseThrow(ClusterBackend::noNodeRunning);
    }

    /** Returns the exception for a request that finds all nodes down. */
    static ProblemException noNodeRunning() {
        return Problem.of(503, "No node is running", "all nodes are down: revive one")
                .exception();
    }

    /**
     * Returns whether a member runs in a process that sends no events, so that only its peers' views of it are known.
     */
    default boolean isElsewhere(String id) {
        return false;
    }

    /** Returns whether a message from one node currently reaches another. */
    default boolean reaches(String from, String to) {
        return node(to).isPresent() && !faults().get(from, to).isCut();
    }

    /** Stops a node at once, as a crash would. Does nothing if the node is down. */
    void kill(String id);

    /** Pauses a node, as a long garbage collection would. Does nothing if the node is down. */
    void pause(String id);

    boolean isPaused(String id);

    /** Restarts a killed node with its data, or resumes a paused one. Returns when the other nodes can reach it. */
    void revive(String id);

    /** Returns the id of the node that {@link #add} starts next; empty if no more nodes can be added. */
    Optional<String> nextId();

    /**
     * Starts a node that joins the cluster. Returns once the node serves requests, while it still copies partitions.
     */
    void add();

    /** Stops and forgets a node that has left the cluster. */
    void end(String id);

    /** Returns the mutable faults of links and disks. */
    ClusterFaults faults();

    /** Subscribes to the events of all nodes, including those that start later. */
    void listen(Consumer<NodeEvent> listener);

    /** Makes all nodes emit events for a key, also after a restart. Only the last 1,000 keys are watched. */
    void watch(String key);

    @Override
    void close();
}
