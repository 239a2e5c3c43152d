package io.dynamo.core.node;

import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.GroupLongPolls;
import io.dynamo.core.coordinator.KeyLongPolls;
import io.dynamo.core.coordinator.LocalPage;
import io.dynamo.core.coordinator.TurnRefusedException;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.handoff.PendingHandoffs;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.ReplicaLookup;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse.Failure;
import io.dynamo.core.wire.ReplicaProtocol.EndTurnRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of other nodes for the partitions of one {@link Lane}: gets, puts, batches, scans,
 * {@linkplain io.dynamo.internal.watch long polls}, health probes, and writes forwarded for coordination (Dynamo §4.5).
 *
 * <p>This node stores a put either as a {@linkplain io.dynamo.api primary} or as a fallback, which keeps a hint for the
 * primaries that the request names.
 */
final class ReplicaRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRequestHandler.class);

    /** The maximum number of forwarded writes that each of the two tables below remembers. */
    private static final int REMEMBERED_WRITES_MAX = 1_024;

    private final Replica replica;
    private final PendingHandoffs handoffs;
    private final Coordinator coordinator;
    private final KeyLongPolls longPolls;
    private final GroupLongPolls groups;
    private final ReplicaLookup primaries;
    private final LaneServices services;
    // Forwarded writes that are pending (empty) or were refused (the response). The network may deliver a request
    // twice. If the first copy was answered "not applied", the second must not be applied.
    private final Map<Caller.Id, Optional<CoordinatePutResponse>> pendingOrRefused = new Latest<>();
    // Forwarded writes that were or may have been applied: a second copy must not be answered "not applied".
    private final Map<Caller.Id, Boolean> maybeApplied = new Latest<>();

    private static final class Latest<V> extends LinkedHashMap<Caller.Id, V> {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Caller.Id, V> eldest) {
            return size() > REMEMBERED_WRITES_MAX;
        }
    }

    ReplicaRequestHandler(
            LaneServices services,
            PendingHandoffs handoffs,
            Coordinator coordinator,
            KeyLongPolls longPolls,
            GroupLongPolls groups) {
        this.replica = services.replica();
        this.handoffs = handoffs;
        this.coordinator = coordinator;
        this.longPolls = longPolls;
        this.groups = groups;
        this.primaries = services.primaries();
        this.services = services;
    }

    void register(RequestHandlers handlers) {
        handlers.onKey(GetReplicaRequest.class, this::get);
        handlers.onKey(PollKeyRequest.class, (caller, key, poll) -> longPolls.serve(caller, key, poll.seen()));
        handlers.onKey(PollGroupRequest.class, (caller, prefix, poll) -> groups.serve(caller, prefix, poll.cursor()));
        handlers.onKey(PutReplicaRequest.class, this::put);
        handlers.onKey(CoordinatePutRequest.class, this::coordinate);
        handlers.onKey(
                EndTurnRequest.class, (_, key, end) -> coordinator.sequencer().endTurn(key, end.caller()));
        handlers.on(ScanRequest.class, this::scan);
        handlers.on(ProbeRequest.class, (caller, probe) -> probe(caller));
    }

    /** Answers only after a disk read, so that a node with a stuck lane or disk fails the probe (Dynamo §4.8.3). */
    private void probe(Caller caller) {
        try {
            new MetaStore(services.engine()).get(MetaKey.IDENTITY);
        } catch (StorageException e) {
            // Answer anyway: a disk that fails at once delays no request, because the sender tries another replica.
            LOG.debug(
                    "a probe from {} found that this node's storage is failing",
                    caller.peer().id(),
                    e);
        }
        caller.reply(new ProbeResponse());
    }

    /** Returns whether a partition may lack data. It serves no reads then, because "not found" could be wrong. */
    private boolean isRecovering(int partition) {
        return services.recovery().hasLost(partition);
    }

    /** Rejects a read, and returns true, if the partition is recovering. */
    private boolean rejectIfRecovering(Caller caller, int partition) {
        boolean isRecovering = isRecovering(partition);
        if (isRecovering) {
            caller.reject(Rejection.Reason.RECOVERING, "of partition " + partition);
        }
        return isRecovering;
    }

    private void get(Caller caller, StoredKey key, GetReplicaRequest request) {
        if (rejectIfRecovering(caller, key.partition())) {
            return;
        }
        if (request.isTakeover() && coordinator.isSequencerOf(key)) {
            caller.reject(Rejection.Reason.OTHER_PLACEMENT, "this node still orders the updates of the key");
            return;
        }
        boolean isInDoubt =
                request.isForMajority() && services.node().snapshotCheck().isPending();
        String risk = request.isForMajority() ? primaries.snapshotRisk(key) : "";
        if (!risk.isEmpty()) {
            caller.reject(Rejection.Reason.RECOVERING, risk);
            return;
        }
        Runnable emitServed = servedEventEmitter(caller, key);
        replica.read(key, (set, failure) -> {
            if (set != null) {
                emitServed.run();
                // Omit the versions if the coordinator already has them. If it is retrying a write, also report the dot
                // (version id) that an earlier attempt created, so that it does not create a second version.
                Optional<Digest> known = request.known();
                boolean isKnown = known.isPresent() && known.get().equals(Digest.of(key.bytes(), set));
                Optional<Dot> minted = request.retried().flatMap(id -> replica.findDot(key, set, id));
                caller.reply(new GetReplicaResponse(isKnown ? VersionSet.EMPTY : set, minted, isKnown, isInDoubt));
            } else {
                caller.reject(failure);
            }
        });
    }

    private void put(Caller caller, StoredKey key, PutReplicaRequest request) {
        StorePolicy store = services.policy(request.store());
        String placementError = placementProblem(key, request.hintFor());
        if (!placementError.isEmpty()) {
            caller.reject(Rejection.Reason.OTHER_PLACEMENT, placementError);
            return;
        }
        RecordPolicy policy = request.sync() ? store.policy().synced() : store.policy();
        ReplicaRole role = new ReplicaRole(request.hintFor());
        if (!request.hintFor().isEmpty() && !primaries.isListed(key)) {
            caller.reject(Rejection.Reason.HINTS_FULL, "this node is joining or leaving the cluster");
            return;
        }
        Runnable emitServed = servedEventEmitter(caller, key);
        Consumer<@Nullable StorageException> done = failure -> {
            if (caller.request() == 0) { // the sender expects no response
                return;
            }
            if (failure == null) {
                emitServed.run();
                caller.reply(new PutReplicaResponse(role.isFallback()));
            } else {
                caller.reject(failure);
            }
        };
        try {
            // While a partition moves, a primary may also act as a fallback for another primary.
            if (role.isFallback() && primaries.owns(key)) {
                replica.requireRoomInQueue();
                handoffs.storeHint(
                                key,
                                request.set(),
                                role.targets(),
                                services.runtime().wallMillis())
                        .whenEnded(done);
                return;
            }
            merge(key, request.set(), request.truncated(), policy, role, done);
        } catch (NoRoomException e) {
            caller.reject(Rejection.Reason.HINTS_FULL, String.valueOf(e.getMessage()));
        } catch (StorageException e) {
            done.accept(e);
        }
    }

    private void merge(
            StoredKey key,
            VersionSet set,
            CausalContext truncated,
            RecordPolicy policy,
            ReplicaRole role,
            Consumer<@Nullable StorageException> done) {
        boolean hasStaleRetry = replica.merge(key, set, truncated, policy, role, done);
        // The request contained a late retry of a write that is already overwritten here. The other primaries may
        // have accepted that retry, so schedule this record for delivery to them.
        if (hasStaleRetry && primaries.owns(key)) {
            List<String> otherPrimaries = new ArrayList<>(primaries.ids(key));
            otherPrimaries.remove(services.self().id());
            handoffs.recordMissedWrite(key, otherPrimaries);
        }
    }

    /** Serves the first of the given entries of a batch, for one {@link TimeSlice}. Returns how many it has served. */
    int serveSlice(ServedBatch batch, List<Integer> indexes) {
        RecordPolicy ofStore = services.policy(batch.request.store()).policy();
        RecordPolicy policy = batch.request.sync() ? ofStore.synced() : ofStore;
        TimeSlice slice = services.startSlice();
        int served = 0;
        for (; served < indexes.size() && slice.hasTime(); served++) {
            if (batch.request.isWrite()) {
                putEntry(batch, indexes.get(served), policy);
            } else {
                compareEntry(batch, indexes.get(served));
            }
        }
        return served;
    }

    private void compareEntry(ServedBatch batch, int index) {
        StoredKey key = batch.keys.get(index);
        if (isRecovering(key.partition())) {
            batch.answer(index, /* isConfirmed= */ false);
            return;
        }
        BatchReplicaRequest.Entry entry = batch.request.entries().get(index);
        CausalContext expected = entry.set().context();
        Runnable emitServed = servedEventEmitter(batch.caller, key);
        replica.read(key, (set, _) -> {
            if (set != null) {
                emitServed.run();
            }
            if (set != null && entry.wantsSet()) {
                batch.answer(index, set);
            } else {
                batch.answer(index, set != null && expected.equals(set.context()));
            }
        });
    }

    private void putEntry(ServedBatch batch, int index, RecordPolicy policy) {
        StoredKey key = batch.keys.get(index);
        if (!primaries.owns(key)) {
            batch.answer(index, /* isConfirmed= */ false);
            return;
        }
        BatchReplicaRequest.Entry entry = batch.request.entries().get(index);
        Runnable emitServed = servedEventEmitter(batch.caller, key);
        Consumer<@Nullable StorageException> done = failure -> {
            if (failure == null) {
                emitServed.run();
            }
            batch.answer(index, failure == null);
        };
        try {
            merge(key, entry.set(), entry.truncated(), policy, ReplicaRole.PRIMARY, done);
        } catch (StorageException e) {
            done.accept(e);
        }
    }

    /** Returns a callback that emits {@code RequestServed}. */
    private Runnable servedEventEmitter(Caller caller, StoredKey key) {
        if (!services.events().isWatching()) {
            return () -> {};
        }
        long arrivedNanos = services.runtime().nanoTime();
        return () -> services.events()
                .emitToWatchers(
                        key.name(),
                        (node, at) -> new RequestServed(
                                node,
                                at,
                                key.store(),
                                RecordEvents.keyText(key),
                                caller.peer().id(),
                                caller.request(),
                                Duration.ofNanos(services.runtime().nanoTime() - arrivedNanos)));
    }

    /**
     * Returns why this node must not store a write; empty if it may. The target of a hint must be a primary. A primary
     * itself stores hints only while the partition moves. {@code hintFor} is empty unless the write is a hint.
     */
    private String placementProblem(StoredKey key, List<String> hintFor) {
        if (hintFor.isEmpty()) {
            return primaries.owns(key) ? "" : "this node is not a primary replica of " + key;
        }
        if (primaries.owns(key) && !primaries.isMoving(key)) {
            return "this node is a primary replica of " + key + ", and stores no hint of it for " + hintFor;
        }
        for (String target : hintFor) {
            if (primaries.primary(key, target) == null) {
                return "hint for " + target + ", which is not a primary replica of " + key;
            }
        }
        return "";
    }

    private void scan(Caller caller, ScanRequest request) {
        if (request.query().isPresent()) {
            try {
                caller.reply(LocalPage.candidates(services.node(), request));
            } catch (StorageException e) {
                caller.reject(e);
            }
            return;
        }
        if (rejectIfRecovering(caller, request.partition())) {
            return;
        }
        coordinator.readPage(request, (page, failure) -> {
            if (page != null) {
                caller.reply(page);
            } else {
                caller.reject(failure);
            }
        });
    }

    private void coordinate(Caller caller, StoredKey key, CoordinatePutRequest request) {
        Optional<CoordinatePutResponse> before = pendingOrRefused.putIfAbsent(caller.id(), Optional.empty());
        if (before != null) {
            // This is a duplicate. Repeat the refusal, if any; otherwise the pending first copy will send the answer.
            before.ifPresent(caller::reply);
            return;
        }
        WriteCommand write = request.write();
        WriteCommand command =
                !write.isRetry() && maybeApplied.containsKey(caller.id()) ? write.withAttempt(Attempt.RETRY) : write;
        WritePlan plan = WritePlan.of(request, caller);
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        if (!coordinator.putForwarded(services.policy(request.store()), key, command, plan, result)) {
            recordAndReply(
                    caller,
                    failed(Failure.NOT_COORDINATOR, "not in the preference list of " + key, Outcome.NOT_APPLIED));
            return;
        }
        var unused = result.whenComplete(
                (done, failure) -> recordAndReply(caller, failure == null ? succeeded(done) : failed(failure)));
    }

    private void recordAndReply(Caller caller, CoordinatePutResponse response) {
        if (response.failure() == Failure.NONE || response.outcome() == Outcome.UNKNOWN) {
            // A second copy may run as a retry: its write id prevents a second version.
            pendingOrRefused.remove(caller.id());
            maybeApplied.put(caller.id(), true);
        } else {
            // The table keeps no values. A caller whose first answer was lost asks for them again.
            pendingOrRefused.put(
                    caller.id(),
                    Optional.of(
                            response.current().isEmpty()
                                    ? response
                                    : CoordinatePutResponse.turnRefused(Optional.empty())));
        }
        caller.reply(response);
    }

    /** Builds a success response. Its reason, outcome and two quorum counts describe failures, and are placeholders. */
    static CoordinatePutResponse succeeded(CoordinatedWrite done) {
        return new CoordinatePutResponse(
                Failure.NONE, "", Outcome.NOT_APPLIED, 0, 0, done.answers(), Optional.of(done.dot()), done.timestamp());
    }

    private static CoordinatePutResponse failed(Throwable failure) {
        if (failure instanceof TurnRefusedException refused) {
            return CoordinatePutResponse.turnRefused(refused.current());
        }
        if (failure instanceof QuorumException quorum) {
            return new CoordinatePutResponse(
                    Failure.QUORUM,
                    quorum.operation(),
                    quorum.outcome(),
                    quorum.required(),
                    quorum.acknowledged(),
                    quorum.replicas(),
                    Optional.empty(),
                    0);
        }
        // A refused retry is wrapped in an UnavailableException, because an earlier attempt may have been applied.
        // Report the kind of the inner refusal, but the outcome of the wrapper.
        Throwable refusal =
                failure instanceof UnavailableException && failure.getCause() instanceof DynamoException known
                        ? known
                        : failure;
        Outcome outcome = failure instanceof DynamoException known ? known.outcome() : Outcome.NOT_APPLIED;
        return failed(failureKind(refusal), String.valueOf(refusal.getMessage()), outcome);
    }

    private static Failure failureKind(Throwable refusal) {
        if (refusal instanceof OverloadedException) {
            return Failure.OVERLOADED;
        } else if (refusal instanceof NoRoomException) {
            return Failure.NO_ROOM;
        } else if (refusal instanceof LimitExceededException) {
            return Failure.LIMIT;
        } else if (refusal instanceof WriteIdException) {
            return Failure.WRITE_ID;
        }
        return refusal instanceof StorageFailedException ? Failure.STORAGE : Failure.NOT_COORDINATOR;
    }

    private static CoordinatePutResponse failed(Failure failure, String reason, Outcome outcome) {
        return new CoordinatePutResponse(failure, reason, outcome, 0, 0, List.of(), Optional.empty(), 0);
    }
}
