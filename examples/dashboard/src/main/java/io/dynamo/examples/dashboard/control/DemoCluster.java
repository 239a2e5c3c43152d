package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.backend.ClusterBackend;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** A cluster whose nodes the example starts, stops and breaks. Thread-safe. */
public interface DemoCluster extends ClusterBackend {

    @Override
    Optional<DemoNode> node(String id);

    /** Lists those first that reach the most others. Only a majority can change the cluster, and knows its settings. */
    @Override
    default List<DemoNode> serving() {
        List<String> running = ids().stream().filter(this::serves).toList();
        ToLongFunction<String> cutOff = id -> running.stream()
                .filter(other -> faults().get(id, other).isCut()
                        || faults().get(other, id).isCut())
                .count();
        // The faults may change meanwhile, and the order of a sort must not.
        Map<String, Long> cuts = running.stream().collect(Collectors.toMap(id -> id, cutOff::applyAsLong));
        return running.stream()
                .sorted(Comparator.comparing(cuts::get))
                .flatMap(id -> node(id).stream())
                .toList();
    }

    @Override
    default DemoNode anyNode() {
        return serving().stream().findFirst().orElseThrow(ClusterBackend::noNodeRunning);
    }

    /** Returns the mutable set of the nodes that are leaving, or have left. */
    @Override
    Set<String> leaving();

    /** Stops a node at once, as a crash would. Does nothing if the node is down. */
    void kill(String id);

    /** Pauses a node, as a long garbage collection would. Does nothing if the node is down. */
    void pause(String id);

    /** Restarts a killed node with its data, or resumes a paused one. Returns when the other nodes can reach it. */
    void revive(String id);

    /**
     * Starts a node that joins the cluster. Returns once the node serves requests, while it still copies partitions.
     */
    void add();

    /** Stops and forgets a node that has left the cluster. */
    void end(String id);

    /** Returns which node is in which region. */
    Regions regions();

    /** Returns the mutable faults of links and disks. */
    ClusterFaults faults();

    @Override
    default boolean reaches(String from, String to) {
        return node(to).isPresent() && !faults().get(from, to).isCut();
    }

    @Override
    default List<Link> links() {
        return faults().links();
    }

    @Override
    default Duration diskDelay(String id) {
        return faults().disk(id);
    }
}
