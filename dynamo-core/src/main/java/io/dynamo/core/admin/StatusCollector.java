package io.dynamo.core.admin;

import io.dynamo.api.OverloadedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.HeartbeatTiming;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import io.dynamo.proto.PartitionSize;
import io.dynamo.proto.Shortfall;
import io.dynamo.spi.internal.RestoreLimits;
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
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Collects what the members report: their status, their free space, and the sizes of partitions. Thread-safe. */
final class StatusCollector {

    /** Limits concurrent status calls (surveys): any client may make one, and each costs a request to every member. */
    private static final int SURVEYS_MAX = 64;

    private static final AdminRequest STATUS =
            AdminRequest.newBuilder().setStatus(true).build();
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    /** A dead member still counts as linked for a few seconds. One that is linked after this wait is really up. */
    private static final Duration LINK_TIMEOUT = Duration.ofNanos(HeartbeatTiming.UNLINKED_NANOS);

    private static final Duration SIZES_TIMEOUT = Duration.ofSeconds(10);

    private final NodeCore core;
    private final AdminRequests requests;
    private final Supplier<Membership> members;
    private final AtomicInteger surveys = new AtomicInteger();
    // Fails when the node is closed, which ends its surveys without a result.
    private final CompletableFuture<Map<String, AdminResponse>> closed = new CompletableFuture<>();

    StatusCollector(NodeCore core, AdminRequests requests, Supplier<Membership> members) {
        this.core = core;
        this.requests = requests;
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
        return requests.askAll(STATUS, STATUS_TIMEOUT)
                .whenComplete((nodes, failure) -> surveys.decrementAndGet())
                .applyToEitherAsync(closed, this::status, core.runtime().callbacks());
    }

    private ClusterStatus status(Map<String, AdminResponse> answers) {
        List<NodeStatus> nodes =
                answers.values().stream().map(AdminResponse::getStatus).toList();
        Membership membership = members.get();
        Remedies remedies = new Remedies(membership, nodes, core.host().isInProcess());
        ClusterStatus.Builder status = Diagnosis.diagnose(
                        membership, nodes, shortfalls(nodes, membership.quorums()), remedies)
                .setNode(core.id())
                .setMembership(
                        MembershipMapper.toProto(membership, core.membership().ringDigest()));
        // A member with failed storage cannot store a new cluster state, so it rejects requests that are sent under
        // that state. It then has no report for Diagnosis to check, so its problem is added here, as the first one.
        Arrays.stream(core.routing().members())
                .filter(peer ->
                        peer.isLinked() && core.nodeHealth().hasFailedStorage(peer) && !answers.containsKey(peer.id()))
                .forEach(peer -> status.addProblemsBuilder(0)
                        .setDescription(peer.id() + " refuses writes: its disk hangs or has failed.")
                        .setAdvice("Repair its disk and restart it. If the disk is lost, stop the node, and start it "
                                + remedies.asReplacement(peer.id()) + "."));
        RestoreLimits limits = core.restoreLimits();
        status.getRestoreLimitsBuilder()
                .setKeyBytes(limits.keyBytes())
                .setValueBytes(limits.valueBytes())
                .setSiblings(limits.siblings())
                .setTotalBytes(limits.totalBytes());
        return status.build();
    }

    /** Finds the partitions with fewer than N complete copies on live primaries, grouped by N and by copies. */
    private List<Shortfall> shortfalls(List<NodeStatus> nodes, List<StoreQuorum> quorums) {
        Map<String, Set<Integer>> recoveringByLiveNode = new TreeMap<>();
        nodes.stream()
                .filter(node -> node.getLive())
                .forEach(node -> recoveringByLiveNode.put(node.getId(), new TreeSet<>(node.getRecoveringList())));
        RoutingTable routing = core.routing();
        int memberCount = routing.preferenceList(0).length;
        List<Shortfall> shortfalls = new ArrayList<>();
        for (int n : quorums.stream()
                .mapToInt(quorum -> Math.min(quorum.n(), memberCount))
                .distinct()
                .sorted()
                .toArray()) {
            SortedMap<Integer, List<Integer>> byCopies = new TreeMap<>();
            for (int partition = 0; partition < core.services().partitions(); partition++) {
                int copies = 0;
                for (Peer primary : Arrays.copyOf(routing.preferenceList(partition), n)) {
                    Set<Integer> lacking = recoveringByLiveNode.get(primary.id()); // null if it is not live
                    copies += lacking == null || lacking.contains(partition) ? 0 : 1;
                }
                byCopies.computeIfAbsent(copies, unused -> new ArrayList<>()).add(partition);
            }
            byCopies.headMap(n)
                    .forEach((copies, partitions) -> shortfalls.add(Shortfall.newBuilder()
                            .setN(n)
                            .setCopies(copies)
                            .addAllPartitions(partitions)
                            .build()));
        }
        return shortfalls;
    }

    /**
     * Returns the free bytes of each member that is up; {@link Long#MAX_VALUE} if they are unknown. A member whose
     * storage has failed counts as down, because it can neither vote nor leave.
     */
    CompletableFuture<Map<String, Long>> freeBytes() {
        return requests.askAll(STATUS, LINK_TIMEOUT).thenApply(answers -> {
            Map<String, Long> free = new TreeMap<>();
            Arrays.stream(core.routing().members())
                    .filter(Peer::isLinked)
                    .forEach(up -> free.put(up.id(), Long.MAX_VALUE));
            answers.forEach((id, answer) -> free.put(id, answer.getStatus().getFreeBytes()));
            Arrays.stream(core.routing().members())
                    .filter(core.nodeHealth()::hasFailedStorage)
                    .forEach(failed -> free.remove(failed.id()));
            return free;
        });
    }

    /** Returns the partition sizes that arrive in time. Measuring is costly, so only one request runs at a time. */
    CompletableFuture<Map<Integer, PartitionSize>> sizes(List<Integer> partitions) {
        // Only the first primaries, up to the smallest N of any store, hold the data of all stores.
        return sizes(
                partitions,
                partition -> Arrays.stream(core.routing().preferenceList(partition))
                        .limit(core.routing().replicasMin()));
    }

    /** Returns the sizes of one member's copies, which may be incomplete. */
    CompletableFuture<Map<Integer, PartitionSize>> sizesOn(String id, List<Integer> partitions) {
        return sizes(
                partitions, partition -> Stream.ofNullable(core.membership().peer(id)));
    }

    private CompletableFuture<Map<Integer, PartitionSize>> sizes(
            List<Integer> partitions, IntFunction<Stream<Peer>> replicas) {
        long endNanos = core.runtime().nanoTime() + SIZES_TIMEOUT.toNanos();
        Map<Integer, PartitionSize> sizes = new TreeMap<>();
        List<Peer> failed = new ArrayList<>();
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (int partition : partitions) {
            done = done.thenComposeAsync(
                    previous -> measure(partition, replicas, endNanos, failed, sizes),
                    core.firstLane().lane()::executeLater);
        }
        return done.thenApply(last -> sizes);
    }

    /** Asks one primary for a size. Skips primaries that failed earlier, as each request would wait for its timeout. */
    private CompletableFuture<Void> measure(
            int partition,
            IntFunction<Stream<Peer>> replicas,
            long endNanos,
            List<Peer> failed,
            Map<Integer, PartitionSize> sizes) {
        Peer primary = replicas.apply(partition)
                .filter(peer -> peer.isLinked() && !failed.contains(peer))
                .findFirst()
                .orElse(null);
        if (primary == null || core.runtime().nanoTime() - endNanos > 0) {
            return CompletableFuture.completedFuture(null);
        }
        return requests.ask(
                        primary.id(),
                        AdminRequest.newBuilder().setSize(partition).build())
                .thenAccept(answer -> sizes.put(partition, answer.getSize()))
                .exceptionallyCompose(failure -> {
                    failed.add(primary);
                    return measure(partition, replicas, endNanos, failed, sizes);
                });
    }

    void close() {
        closed.completeExceptionally(new UnavailableException("node " + core.id() + " is closed"));
    }
}
