package io.dynamo.core.node;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.IndexLookup;
import io.dynamo.core.coordinator.PartitionPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.CandidatesResponse;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.OperationLimit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Admits the requests of the application and of remote clients, and starts each on the {@link Lane} of its key, where
 * this node coordinates it. Thread-safe, and never blocks.
 */
public final class LocalRequests {

    /** A client's request waits for a stuck lane for its timeout divided by this, so that it can fail over. */
    private static final int CLIENT_STUCK_DIVISOR = 4;

    private final NodeServices services;
    private final NodeLanes lanes;
    private final LaneWatchdog watchdog;
    private final OperationLimit limit;
    private final BooleanSupplier isClosed;

    LocalRequests(
            NodeServices services,
            NodeLanes lanes,
            LaneWatchdog watchdog,
            OperationLimit limit,
            BooleanSupplier isClosed) {
        this.services = services;
        this.lanes = lanes;
        this.watchdog = watchdog;
        this.limit = limit;
        this.isClosed = isClosed;
    }

    /** Reads a key with the quorum and timeout of the plan, and returns the merged versions of the replicas. */
    public CompletableFuture<CoordinatedRead> get(String store, byte[] key, ReadPlan plan) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        NodeLane lane = lanes.of(storedKey.partition());
        StorePolicy policy = lane.services().policy(store);
        return runOn(
                lane,
                plan.timeoutNanos(),
                stuckLimitNanos(plan.timeoutNanos(), plan.isForClient()),
                /* isWrite= */ false,
                result -> lane.coordinator().get(policy, storedKey, plan, result));
    }

    /** Waits for a version that {@code seen} lacks, and returns a primary's context; empty if nothing has changed. */
    public CompletableFuture<CausalContext> awaitChange(
            String store, byte[] key, CausalContext seen, long nanos, boolean isForClient) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        return longPoll(
                storedKey, (lane, result) -> lane.longPolls().await(storedKey, seen, nanos, isForClient, result));
    }

    /**
     * Waits for commits under a key prefix. It asks the primary with the given rank in the preference list, and
     * {@code cursor} is the position in that primary's change log up to which the caller has read.
     */
    public CompletableFuture<GroupChangesResponse> awaitGroup(
            StoredKey prefix, int rank, long cursor, long nanos, boolean isForClient) {
        return longPoll(
                prefix, (lane, result) -> lane.groups().await(prefix, rank, cursor, nanos, isForClient, result));
    }

    /** Starts a {@linkplain io.dynamo.internal.watch long poll} on the lane of its key. */
    private <T> CompletableFuture<T> longPoll(StoredKey storedKey, BiConsumer<NodeLane, CompletableFuture<T>> start) {
        CompletableFuture<T> result = new CompletableFuture<>();
        NodeLane lane = lanes.of(storedKey.partition());
        boolean isQueued = lane.longPolls().offer(() -> {
            // Skip cancelled long polls: no limit counts them, so a flood of them could cause unlimited reads.
            if (!result.isCancelled() && checkOpen(result) && lane.longPolls().admits(storedKey, result)) {
                start.accept(lane, result);
            }
        });
        if (!isQueued) {
            result.completeExceptionally(new OverloadedException(
                    "long poll for " + storedKey + ": a quarter of limits.lane-queue is in use: retry later",
                    OperationLimit.RETRY_AFTER));
        }
        return result;
    }

    /** Reads a key from every member. */
    public CompletableFuture<CoordinatedRead> getFromAll(String store, byte[] key, long timeoutNanos) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        NodeLane lane = lanes.of(storedKey.partition());
        return runOn(
                lane,
                timeoutNanos,
                /* stuckLimitNanos= */ timeoutNanos,
                /* isWrite= */ false,
                result -> lane.coordinator().getFromAll(storedKey, timeoutNanos, result));
    }

    /**
     * Writes a key, and returns the new version and the answers of the replicas.
     *
     * @param generation the store's generation as the caller knows it. Dropping a store raises its generation, so a
     *     write meant for the dropped store cannot reach a new store of the same name
     */
    public CompletableFuture<CoordinatedWrite> put(
            String store, long generation, byte[] key, WriteCommand command, WritePlan plan) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        NodeLane lane = lanes.of(storedKey.partition());
        StorePolicy policy = lane.services().policy(store);
        return runOn(
                lane,
                plan.timeoutNanos(),
                stuckLimitNanos(plan.timeoutNanos(), plan.isForClient()),
                /* isWrite= */ true,
                result -> {
                    if (isDropped(store, generation)) {
                        DynamoException refusal = Coordinator.dropped(store);
                        result.completeExceptionally(
                                command.isRetry() ? Failures.asUnknown(command.id(), refusal) : refusal);
                    } else {
                        CompletableFuture<CoordinatedWrite> written = new CompletableFuture<>();
                        var unused = written.whenComplete((done, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (!result.complete(done)) {
                                // The watchdog has reported the outcome as unknown, so the caller may retry.
                                lane.lane()
                                        .executeLater(() ->
                                                lane.coordinator().rememberWriteId(storedKey, command.id(), written));
                            }
                        });
                        lane.coordinator().put(policy, storedKey, command, plan, written);
                    }
                });
    }

    /** Returns whether a store is being dropped, or has been since the caller saw {@code generation}. */
    boolean isDropped(String store, long generation) {
        // Check "dropping" first. A drop ends by raising the generation and then clearing "dropping", so with the
        // opposite order, a drop that ends between the two checks would pass both.
        return services.stores().dropping().contains(store) || services.stores().generation(store) != generation;
    }

    /**
     * Remembers the id of a write whose caller has given up, so that a retry creates no second version. Call this after
     * {@link #put}, so that the lane has already assigned the write's dot (version id) if this node coordinates it. If
     * the write was forwarded, its coordinator remembers the id in any case.
     */
    public void rememberWriteId(String store, byte[] key, WriteId id, CompletableFuture<CoordinatedWrite> sent) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        NodeLane lane = lanes.of(storedKey.partition());
        lane.lane().executeFromApplication(() -> lane.coordinator().rememberWriteId(storedKey, id, sent));
    }

    /** Remembers the id of a write whose batch has ended, if this node has its version. */
    public void rememberBatchedWriteId(String store, byte[] key, WriteId id) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        NodeLane lane = lanes.of(storedKey.partition());
        lane.lane().executeFromApplication(() -> lane.coordinator().rememberBatchedWriteId(storedKey, id));
    }

    /** Ends the turn of a caller that will not write. If the lane is full, the turn ends by its timer instead. */
    public void endTurn(String store, byte[] key, long caller) {
        StoredKey storedKey = services.storedKeyOf(store, key);
        NodeLane lane = lanes.of(storedKey.partition());
        var _ = lane.lane()
                .offer(
                        () -> lane.coordinator().endTurn(storedKey, caller),
                        services.settings().limits().laneQueueMax());
    }

    /** Reads one page of a scan of a partition, with the quorum and timeout of the plan. */
    public CompletableFuture<PartitionPage> scan(ScanRequest request, ReadPlan plan) {
        NodeLane lane = lanes.of(request.partition());
        StorePolicy policy = lane.services().policy(request.store());
        return runOn(
                lane,
                plan.timeoutNanos(),
                stuckLimitNanos(plan.timeoutNanos(), plan.isForClient()),
                /* isWrite= */ false,
                result -> lane.coordinator().scan(policy, request, plan, result));
    }

    /** Reads one page of the keys that may match the request's query. The result is empty if an index is not complete. */
    public CompletableFuture<Optional<CandidatesResponse>> lookUp(ScanRequest request, ReadPlan plan) {
        NodeLane lane = lanes.of(request.lanePartition(services.partitions()));
        StorePolicy policy = lane.services().policy(request.store());
        return runOn(
                lane,
                plan.timeoutNanos(),
                stuckLimitNanos(plan.timeoutNanos(), plan.isForClient()),
                /* isWrite= */ false,
                result -> IndexLookup.start(lane.coordinator(), services, policy, request, plan, result));
    }

    /**
     * Starts a request on a lane, or fails it if it waits too long in the queue. If starting it throws or the lane gets
     * stuck, the request fails, so that its caller does not wait forever. The outcome of a write is then unknown.
     */
    <T> CompletableFuture<T> runOn(
            NodeLane lane,
            long timeoutNanos,
            long stuckLimitNanos,
            boolean isWrite,
            Consumer<CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (!checkOpen(result)) {
            return result;
        }

        if (LaneWatchdog.isStuck(lane.lane(), stuckLimitNanos)) {
            result.completeExceptionally(stuck(Outcome.NOT_APPLIED));
            return result;
        }
        Outcome outcome = isWrite ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        // Set by the lane when it begins the request, or by the watchdog to prevent that.
        AtomicBoolean isClaimed = new AtomicBoolean();
        long queuedNanos = services.runtime().nanoTime();
        lane.lane().executeFromApplication(() -> {
            if (isClaimed.getAndSet(true)) {
                return;
            }
            try {
                if (!services.backlog()
                        .admit(services.runtime().nanoTime() - queuedNanos, Math.max(0, timeoutNanos), isWrite)) {
                    limit.countRejected();
                    result.completeExceptionally(new OverloadedException(
                            "the node could not begin the request in time: retry later", OperationLimit.RETRY_AFTER));
                } else {
                    request.accept(result);
                }
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(new UnavailableException("the node stopped: " + e, outcome, null, e));
                throw e;
            }
        });
        // Memory has no read that could hang.
        if (!result.isDone() && !services.engine().isInMemory()) {
            watchdog.watch(
                    lane.lane(),
                    result,
                    stuckLimitNanos,
                    () -> result.completeExceptionally(
                            stuck(isClaimed.getAndSet(true) ? outcome : Outcome.NOT_APPLIED)));
        }
        return result;
    }

    /** Returns how long a request waits for a lane that is stuck. */
    static long stuckLimitNanos(long timeoutNanos, boolean isForClient) {
        return isForClient ? timeoutNanos / CLIENT_STUCK_DIVISOR : timeoutNanos;
    }

    private UnavailableException stuck(Outcome outcome) {
        return new UnavailableException(
                "node " + services.id() + " cannot serve this key, as " + LaneWatchdog.PROBLEM + ": use another node",
                outcome,
                null,
                null);
    }

    /** Returns whether the node accepts requests. If it does not, fails {@code result} with the reason. */
    private boolean checkOpen(CompletableFuture<?> result) {
        if (isClosed.getAsBoolean()) {
            result.completeExceptionally(new UnavailableException("node " + services.id() + " is closed"));
        } else if (!services.stopReason().isEmpty()) {
            result.completeExceptionally(new UnavailableException("node " + services.id() + " stopped: "
                    + services.stopReason().get()));
        } else {
            return true;
        }
        return false;
    }
}
