package io.dynamo.dashboard.backend;

import io.dynamo.api.inspect.NodeEvent;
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

    /** Returns whether values and the list of keys may be shown. */
    default boolean showsValues() {
        return true;
    }

    /** Returns the sorted ids of all members, including those that are down. */
    List<String> ids();

    /** Returns a node; empty while it is down, paused or not seen. */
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

    /** Returns the exception for a change of a cluster that the dashboard only looks at. */
    static ProblemException readOnly() {
        return Problem.of(403, "Read-only", "this dashboard is read-only").exception();
    }

    /** Returns the exception for a request that finds all nodes down. */
    static ProblemException noNodeRunning() {
        return Problem.of(503, "No node is running", "all nodes are down, or cannot be reached")
                .exception();
    }

    /**
     * Returns why a member that may run cannot be asked, so that only its peers' views of it are known. Empty if it can be
     * asked, or if the dashboard has stopped it.
     */
    default String whyUnseen(String id) {
        return "";
    }

    /** Returns whether a message from one node currently reaches another. */
    default boolean reaches(String from, String to) {
        return node(to).isPresent() && !faults().get(from, to).isCut();
    }

    /** Stops a node at once, as a crash would. Does nothing if the node is down. */
    default void kill(String id) {
        throw readOnly();
    }

    /** Pauses a node, as a long garbage collection would. Does nothing if the node is down. */
    default void pause(String id) {
        throw readOnly();
    }

    default boolean isPaused(String id) {
        return false;
    }

    /** Restarts a killed node with its data, or resumes a paused one. Returns when the other nodes can reach it. */
    default void revive(String id) {
        throw readOnly();
    }

    /** Returns the id of the node that {@link #add} starts next; empty if no more nodes can be added. */
    default Optional<String> nextId() {
        return Optional.empty();
    }

    /**
     * Starts a node that joins the cluster. Returns once the node serves requests, while it still copies partitions.
     */
    default void add() {
        throw readOnly();
    }

    /** Stops and forgets a node that has left the cluster. */
    default void end(String id) {
        throw readOnly();
    }

    /** Returns the mutable faults of links and disks. */
    ClusterFaults faults();

    /** Subscribes to the events of all nodes, including those that start later. */
    void listen(Consumer<NodeEvent> listener);

    /** Makes all nodes emit events for a key, also after a restart. Only the last keys stay watched. */
    void watch(String key);

    /** Returns how many keys stay watched. */
    default int watchedMax() {
        return WatchedKeys.KEYS_MAX;
    }

    @Override
    void close();
}
