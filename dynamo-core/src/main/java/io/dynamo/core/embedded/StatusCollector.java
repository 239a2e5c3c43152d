package io.dynamo.core.embedded;

import io.dynamo.api.OverloadedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterStatus;
import io.dynamo.api.admin.ClusterStatus.Shortfall;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Collects the reports of all members, and counts the copies of each partition. Thread: any. */
final class StatusCollector {

    /** Any client may ask, and each survey costs a request to every member. */
    private static final int SURVEYS_MAX = 64;

    private final NodeCore core;
    private final Supplier<Membership> members;
    private final AtomicInteger surveys = new AtomicInteger();
    // Fails when the node is closed, which ends its surveys without a result.
    private final CompletableFuture<List<NodeStatus>> closed = new CompletableFuture<>();

    StatusCollector(NodeCore core, Supplier<Membership> members) {
        this.core = core;
        this.members = members;
    }

    CompletionStage<ClusterStatus> status() {
        core.limit().stack().check();
        if (closed.isDone()) {
            return closed.thenApply(this::status);
        }
        if (surveys.incrementAndGet() > SURVEYS_MAX) {
            surveys.decrementAndGet();
            return CompletableFuture.failedStage(new OverloadedException(
                    "node " + core.id() + " is collecting " + SURVEYS_MAX + " reports already: try again in a second",
                    Duration.ofSeconds(1)));
        }
        return core.survey()
                .whenComplete((nodes, failure) -> surveys.decrementAndGet())
                .applyToEitherAsync(closed, this::status, core.runtime().callbacks());
    }

    private ClusterStatus status(List<NodeStatus> nodes) {
        Membership membership = members.get();
        return new ClusterStatus(
                core.id(), membership, nodes, shortfalls(nodes, membership.quorums()), core.restoreLimits());
    }

    private List<Shortfall> shortfalls(List<NodeStatus> nodes, List<StoreQuorum> quorums) {
        Map<String, Set<Integer>> recovering = new TreeMap<>();
        nodes.stream()
                .filter(node -> node.health().live())
                .forEach(node -> recovering.put(node.id(), new TreeSet<>(node.recovering())));
        RoutingTable routing = core.routing();
        int owners = routing.preferenceList(0).length;
        List<Shortfall> shortfalls = new ArrayList<>();
        for (int n : quorums.stream()
                .mapToInt(quorum -> Math.min(quorum.n(), owners))
                .distinct()
                .sorted()
                .toArray()) {
            SortedMap<Integer, List<Integer>> byCopies = new TreeMap<>();
            for (int partition = 0; partition < core.partitions(); partition++) {
                int copies = 0;
                for (Peer owner : Arrays.copyOf(routing.preferenceList(partition), n)) {
                    Set<Integer> lacking = recovering.get(owner.id());
                    copies += lacking == null || lacking.contains(partition) ? 0 : 1;
                }
                byCopies.computeIfAbsent(copies, unused -> new ArrayList<>()).add(partition);
            }
            byCopies.headMap(n).forEach((copies, partitions) -> shortfalls.add(new Shortfall(n, copies, partitions)));
        }
        return shortfalls;
    }

    void close() {
        closed.completeExceptionally(new UnavailableException("node " + core.id() + " is closed"));
    }
}
