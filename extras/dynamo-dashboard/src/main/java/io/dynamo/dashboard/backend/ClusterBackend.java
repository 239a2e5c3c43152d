package io.dynamo.dashboard.backend;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives the dashboard read access to a cluster: a real one, or that of the example application, which can inject
 * faults. Node ids are spelled as in the cluster, not as on the page (see {@link NodeIds}). Thread-safe.
 */
public interface ClusterBackend extends AutoCloseable {

    /**
     * The kind of cluster.
     *
     * @param mode where the nodes run: {@code in-process}, {@code processes} or {@code application}
     * @param isDemo whether the page offers the controls and guided scenarios of the example application
     */
    record Description(String mode, String storage, boolean isDemo) {}

    /**
     * One direction of a link between two nodes, and the fault injected into it.
     *
     * @param loss the share of messages that is lost, from 0 to 1
     */
    record Link(String from, String to, boolean cut, long delayMillis, double loss) {}

    Description description();

    default NodeIds nodeIds() {
        return description().isDemo() ? NodeIds.PAPER : NodeIds.CONFIGURED;
    }

    /** Returns whether values and the list of keys may be shown. */
    default boolean showsValues() {
        return true;
    }

    /** Returns the sorted ids of all members, including those that are down. */
    List<String> ids();

    /** Returns a node; empty while it is down, paused, or unreachable for the dashboard. */
    Optional<? extends NodeAccess> node(String id);

    /** Returns the nodes that are leaving, or have left. */
    Set<String> leaving();

    /** Returns whether a node accepts requests. A leaving node does not, because it may stop at any time. */
    default boolean serves(String id) {
        return !leaving().contains(id) && node(id).isPresent();
    }

    /** Returns the nodes that accept requests. */
    default List<? extends NodeAccess> serving() {
        return ids().stream()
                .filter(this::serves)
                .flatMap(id -> node(id).stream())
                .toList();
    }

    /** Returns any node that accepts requests, for queries whose result is the same on all nodes. */
    default NodeAccess anyNode() {
        return serving().stream().findFirst().orElseThrow(ClusterBackend::noNodeRunning);
    }

    /** Returns the exception for a request that finds all nodes down. */
    static ProblemException noNodeRunning() {
        return Problem.of(503, "No node is running", "all nodes are down, or cannot be reached")
                .exception();
    }

    /**
     * Returns why the dashboard cannot reach a member that may still be running. Empty if the member is reachable, or
     * if the dashboard itself has stopped it.
     */
    default String unreachableReason(String id) {
        return "";
    }

    /** Returns whether a message from one node currently reaches another. */
    default boolean reaches(String from, String to) {
        return node(to).isPresent();
    }

    /** Returns how many members a node cannot reach, if requests should avoid such a node. */
    default long lostMembers(String id) {
        return 0;
    }

    default boolean isPaused(String id) {
        return false;
    }

    /** Returns the id of the node that can be added next; empty if no more nodes can be added. */
    default Optional<String> nextId() {
        return Optional.empty();
    }

    /** Returns the directions of links that have an injected fault. */
    default List<Link> links() {
        return List.of();
    }

    /** Returns the injected delay of a node's disk writes. */
    default Duration diskDelay(String id) {
        return Duration.ZERO;
    }

    /** Subscribes to the events of all nodes, including those that start later. */
    void listen(Consumer<NodeEvent> listener);

    /** Watches a key: all nodes emit events for it, also after a restart. May evict the least recently used key. */
    void watch(String key);

    /** Returns how many keys stay watched. */
    default int watchedMax() {
        return WatchedKeys.KEYS_MAX;
    }

    @Override
    void close();
}
