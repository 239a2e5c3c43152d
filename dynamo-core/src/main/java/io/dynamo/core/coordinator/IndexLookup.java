package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CandidatesResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads one page of candidates from the indexes of several nodes, with one request to each (ADR 0079). It needs the
 * answers that a {@link PageRequest} needs, for all partitions at once: those of R primaries, and of the
 * {@link WriteHolders}. It first asks the nearest nodes that suffice, and all others if one is slow or cannot answer.
 */
public final class IndexLookup extends CoordinatedRequest {
    private static final int NONE = -1;

    private final NodeServices node;
    private final ScanRequest request;
    private final ReadPlan plan;
    private final CompletableFuture<Optional<CandidatesResponse>> result;
    private final RoutingTable routing;
    // Every preference list has all members that own partitions.
    private final PreferenceList members;
    private final int required;
    // Holds the calls. Its own rule covers only the first partition.
    private final Quorum asked;
    private final QuorumHold hold;
    private final Map<ReplicaCall, CandidatesResponse> pages = new LinkedHashMap<>();
    private boolean hasAskedAll;
    private boolean lacksIndex;
    private long resendDueNanos;

    private IndexLookup(
            Coordinator coordinator,
            NodeServices node,
            StorePolicy store,
            ScanRequest request,
            ReadPlan plan,
            CompletableFuture<Optional<CandidatesResponse>> result) {
        super(coordinator, store, plan.timeoutNanos(), /* recorder= */ null);
        this.node = node;
        this.request = request;
        this.plan = plan;
        this.result = result;
        this.routing = coordinator.routing();
        this.members = listOf(request.lanePartition(node.partitions()));
        this.required = Math.max(members.capped(plan.r()), members.capped(plan.pr()));
        this.asked = coordinator.quorum(Quorum.Kind.SCAN, store, request.partition(), plan.r(), plan.pr());
        this.hold = new QuorumHold(coordinator, asked, timing);
    }

    /** Starts a look-up on the coordinator's lane. Its result is empty if an index is not complete. */
    public static void start(
            Coordinator coordinator,
            NodeServices node,
            StorePolicy store,
            ScanRequest request,
            ReadPlan plan,
            CompletableFuture<Optional<CandidatesResponse>> result) {
        Consumer<ReadPlan> start = rest -> {
            if (!coordinator.failIfUnavailable(store.name(), result)) {
                new IndexLookup(coordinator, node, store, request, rest, result).askFirst();
            }
        };
        if (!coordinator.areHoldersUnknown(store.name(), request.partition(), plan.r())) {
            start.accept(plan);
        } else if (!coordinator.failIfUnavailable(store.name(), result)) {
            new DelayedRead(coordinator, store, request.partition(), plan, start).start();
        }
    }

    private void askFirst() {
        requests.add(this);
        List<Peer> holders = findHolders();
        hold.awaitHolders(holders);
        holders.forEach(this::ask);
        if (plan.askAll()) {
            askAll();
        }
        // The partitions take turns to come first, so that equally near nodes share the load.
        int first = request.lanePartition(node.partitions());
        for (int i = 0; i < node.partitions() && !isEnough(asked.calls().size()); i++) {
            askNearest(listOf((first + i) % node.partitions()));
        }
        resendDueNanos = Math.min(
                plan.timeoutNanos() / SENDS_MIN,
                PageRequest.HEDGE_NANOS + asked.longest(ReplicaCall::isOpen, Peer::distanceNanos));
        evaluate();
    }

    private PreferenceList listOf(int partition) {
        return PreferenceList.of(routing, store.name(), partition);
    }

    /** Returns whether so many members include enough primaries of every partition, whichever they are. */
    private boolean isEnough(long count) {
        return members.peers().length - count <= members.primaryCount() - required;
    }

    private List<Peer> findHolders() {
        // A primary that rejects writes still answers, but without them.
        if (Arrays.stream(members.peers()).anyMatch(Peer::hasRejectedWrites)) {
            return Arrays.stream(members.peers()).filter(Peer::isLinked).toList();
        }
        List<Peer> holders = new ArrayList<>();
        for (int partition = 0; !WriteHolders.isSettled(members) && partition < node.partitions(); partition++) {
            coordinator.writeHolders(store.name(), partition, plan.r()).stream()
                    .filter(peer -> !holders.contains(peer))
                    .forEachOrdered(holders::add);
        }
        return holders;
    }

    private void askNearest(PreferenceList list) {
        List<Peer> others = new ArrayList<>(Arrays.asList(list.peers()).subList(0, list.primaryCount()));
        others.removeIf(peer -> asked.callTo(peer) != null);
        int missing = required - (list.primaryCount() - others.size());
        if (missing > 0) {
            others.sort(Comparator.comparingLong(
                    peer -> peer.isSelf() ? -1 : peer.isUp() ? peer.distanceNanos() : Long.MAX_VALUE));
            others.subList(0, missing).forEach(this::ask);
        }
    }

    private void askAll() {
        hasAskedAll = true;
        Arrays.stream(members.peers()).forEach(this::ask);
    }

    private void ask(Peer peer) {
        if (asked.callTo(peer) != null || lacksIndex) {
            return;
        }
        ReplicaCall call = asked.add(peer, /* asPrimary= */ true);
        if (peer.isSelf()) {
            try {
                record(call, LocalPage.candidates(node, request));
            } catch (StorageException e) {
                call.close(Status.FAILED, String.valueOf(e), elapsedNanos());
            }
        } else {
            peer.recordRequest(node.runtime().nanoTime());
            if (!send(peer, request)) {
                call.close(Status.UNREACHABLE, peer.problem(), elapsedNanos());
            }
        }
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        ReplicaCall call = asked.callTo(from);
        if (call != null && call.isOpen()) {
            record(call, response);
            evaluate();
        }
    }

    private void record(ReplicaCall call, Message.Response response) {
        switch (response) {
            case CandidatesResponse page -> {
                pages.put(call, page);
                call.close(Status.VALUE, "", elapsedNanos());
            }
            // This may pass, so the request is sent again.
            case Rejection refusal
            when refusal.reason() == Rejection.Reason.OTHER_PLACEMENT
                    || refusal.reason() == Rejection.Reason.OVERLOADED -> {
                call.detail = refusal.reason() + " " + refusal.detail();
                askAll();
            }
            case Rejection refusal ->
                call.close(Status.FAILED, refusal.reason() + " " + refusal.detail(), elapsedNanos());
            default -> lacksIndex = true;
        }
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos) {
            onClose();
            return;
        }
        if (elapsedNanos() >= resendDueNanos) {
            resendDueNanos = elapsedNanos() + withBackoff(failoverNanos());
            asked.calls().stream().filter(ReplicaCall::isOpen).forEach(call -> send(call.peer, request));
            askAll();
        }
        evaluate();
    }

    private void evaluate() {
        if (lacksIndex) {
            requests.remove(this);
            result.complete(Optional.empty());
        } else if (coordinator.routing() != routing) {
            requests.remove(this);
            start(coordinator, node, store, request, plan.withTimeout(Math.max(1, leftNanos())), result);
        } else if (findUncovered() == NONE && !hold.isHeldByHolder(elapsedNanos())) {
            requests.remove(this);
            result.complete(Optional.of(mergePages()));
        } else if (asked.isPending()) {
            wakeIn(hold.awaitsHolders() ? QuorumHold.RELINK_CHECK_NANOS : resendDueNanos - elapsedNanos());
        } else if (hasAskedAll) {
            onClose();
        } else {
            askAll();
            evaluate();
        }
    }

    /** Returns the first of the remaining partitions for which too few primaries have answered. */
    private int findUncovered() {
        if (isEnough(pages.entrySet().stream()
                .filter(page ->
                        !page.getKey().hasLostData() && page.getValue().lost().isEmpty())
                .count())) {
            return NONE;
        }
        for (int partition = request.partition(); partition < node.partitions(); partition++) {
            PreferenceList list = listOf(partition);
            int answers = 0;
            for (ReplicaCall call : pages.keySet()) {
                answers += list.isPrimary(call.peer) && counts(call, partition) ? 1 : 0;
            }
            if (answers < required) {
                return partition;
            }
        }
        return NONE;
    }

    private boolean counts(ReplicaCall call, int partition) {
        CandidatesResponse page = pages.get(call);
        return page != null && !call.hasLostData() && !page.lost().get(partition);
    }

    /** Beyond the end of the shortest page, the answer of one node is missing. */
    private CandidatesResponse mergePages() {
        NavigableSet<byte[]> all = new TreeSet<>(Arrays::compareUnsigned);
        pages.values().forEach(page -> all.addAll(page.positions()));
        boolean more = all.size() > request.recordsMax();
        for (CandidatesResponse page : pages.values()) {
            if (page.more()) {
                all.tailSet(page.positions().getLast(), /* inclusive= */ false).clear();
                more = true;
            }
        }
        return new CandidatesResponse(all.stream().limit(request.recordsMax()).toList(), more, new BitSet());
    }

    /** Fails with the answers of the primaries of a partition that has too few. */
    @Override
    public void onClose() {
        requests.remove(this);
        int partition = Math.max(request.partition(), findUncovered());
        PreferenceList list = listOf(partition);
        Quorum quorum = coordinator.quorum(Quorum.Kind.SCAN, store, partition, plan.r(), plan.pr());
        for (ReplicaCall call : asked.calls()) {
            if (call.isOk() && !counts(call, partition)) {
                call.close(Status.FAILED, Rejection.Reason.RECOVERING.toString(), call.elapsedNanos);
            }
            if (list.isPrimary(call.peer) || call.isOpen()) {
                quorum.add(call);
            }
        }
        result.completeExceptionally(quorum.failure(
                "find in " + store.name() + ", partition " + partition, Outcome.NOT_APPLIED, null, elapsedNanos()));
    }
}
