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
import io.dynamo.core.coordinator.ChangeWaits;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.GroupWaits;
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
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse.Failure;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the get, put, scan, size and probe requests of other nodes on one lane, and the writes that they forward (Dynamo
 * §4.5).
 */
final class ReplicaRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRequestHandler.class);

    /** The maximum number of forwarded writes that each of the two tables below remembers. */
    private static final int COPIES_MAX = 1_024;

    private final Replica replica;
    private final PendingHandoffs handoffs;
    private final Coordinator coordinator;
    private final ChangeWaits waits;
    private final GroupWaits groups;
    private final ReplicaLookup owners;
    private final LaneServices services;
    // Forwarded writes that are pending or were refused. The network may deliver a request twice. If the first copy was
    // answered "not applied", the second must not apply it.
    private final Map<Caller.Id, Optional<CoordinatePutResponse>> forwarded = new Latest<>();
    // Forwarded writes that were or may have been applied: a second copy must not be answered "not applied".
    private final Map<Caller.Id, Boolean> applied = new Latest<>();

    private static final class Latest<V> extends LinkedHashMap<Caller.Id, V> {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Caller.Id, V> eldest) {
            return size() > COPIES_MAX;
        }
    }

    ReplicaRequestHandler(
            LaneServices services,
            PendingHandoffs handoffs,
            Coordinator coordinator,
            ChangeWaits waits,
            GroupWaits groups) {
        this.replica = services.replica();
        this.handoffs = handoffs;
        this.coordinator = coordinator;
        this.waits = waits;
        this.groups = groups;
        this.owners = services.owners();
        this.services = services;
    }

    void register(RequestHandlers handlers) {
        handlers.onKey(GetReplicaRequest.class, this::get);
        handlers.onKey(PollKeyRequest.class, (caller, key, poll) -> waits.serve(caller, key, poll.seen()));
        handlers.onKey(PollGroupRequest.class, (caller, prefix, poll) -> groups.serve(caller, prefix, poll.cursor()));
        handlers.onKey(PutReplicaRequest.class, this::put);
        handlers.onKey(CoordinatePutRequest.class, this::coordinate);
        handlers.on(ScanRequest.class, this::scan);
        handlers.on(ProbeRequest.class, (caller, probe) -> probe(caller));
    }

    /** Reads the disk before it answers, so that a node with a stuck lane or disk stays silent (Dynamo §4.8.3). */
    private void probe(Caller caller) {
        try {
            new MetaStore(services.engine()).get(MetaKey.IDENTITY);
        } catch (StorageException e) {
            // Answer anyway: requests see the failure at once, and go to another replica.
            LOG.debug(
                    "a probe from {} found that this node's storage is failing",
                    caller.peer().id(),
                    e);
        }
        caller.reply(new ProbeResponse());
    }

    /** Rejects a read of a partition whose data may be lost, so that "not found" is not returned for a lost value. */
    private boolean rejectsRead(Caller caller, String store, int partition) {
        boolean isRecovering = services.isRecovering(store, partition);
        if (isRecovering) {
            caller.reject(Rejection.Reason.RECOVERING, "of partition " + partition);
        }
        return isRecovering;
    }

    private void get(Caller caller, StoredKey key, GetReplicaRequest request) {
        if (rejectsRead(caller, key.store(), key.partition())) {
            return;
        }
        Runnable served = served(caller, key);
        replica.read(key, (set, failure) -> {
            if (set != null) {
                served.run();
                Optional<Digest> known = request.known();
                boolean isKnown = known.isPresent() && known.get().equals(Digest.of(key.bytes(), set));
                Optional<Dot> minted = request.retried().flatMap(id -> replica.seenAs(key, set, id));
                caller.reply(new GetReplicaResponse(isKnown ? VersionSet.EMPTY : set, minted, isKnown));
            } else {
                caller.reject(failure);
            }
        });
    }

    private void put(Caller caller, StoredKey key, PutReplicaRequest request) {
        StorePolicy store = services.policy(request.store());
        String wrong = misplaced(key, request.hintFor());
        if (!wrong.isEmpty()) {
            caller.reject(Rejection.Reason.OTHER_PLACEMENT, wrong);
            return;
        }
        RecordPolicy policy = request.sync() ? store.policy().synced() : store.policy();
        ReplicaRole role = new ReplicaRole(request.hintFor());
        if (!request.hintFor().isEmpty() && !owners.isListed(key)) {
            caller.reject(Rejection.Reason.HINTS_FULL, "this node is joining or leaving the cluster");
            return;
        }
        Runnable served = served(caller, key);
        Consumer<@Nullable StorageException> done = failure -> {
            if (caller.request() == 0) {
                return;
            }
            if (failure == null) {
                served.run();
                caller.reply(new PutReplicaResponse(role.isFallback()));
            } else {
                caller.reject(failure);
            }
        };
        try {
            if (role.isFallback() && owners.owns(key)) {
                replica.requireRoomInQueue();
                handoffs.store(
                                key,
                                request.set(),
                                role.targets(),
                                services.runtime().wallMillis())
                        .await(done);
                return;
            }
            boolean isNews = replica.merge(key, request.set(), request.truncated(), policy, role, done);
            if (isNews && owners.owns(key)) {
                List<String> others = new ArrayList<>(owners.ids(key));
                others.remove(services.self().id());
                handoffs.missed(key, others);
            }
        } catch (NoRoomException e) {
            caller.reject(Rejection.Reason.HINTS_FULL, String.valueOf(e.getMessage()));
        } catch (StorageException e) {
            done.accept(e);
        }
    }

    /** Returns a callback that emits {@code RequestServed}. */
    private Runnable served(Caller caller, StoredKey key) {
        if (!services.events().isWatching()) {
            return () -> {};
        }
        long arrivedNanos = services.runtime().nanoTime();
        return () -> services.events()
                .emitToWatchers(
                        key.toString(),
                        (node, at) -> new RequestServed(
                                node,
                                at,
                                key.store(),
                                RecordEvents.text(key),
                                caller.peer().id(),
                                caller.request(),
                                Duration.ofNanos(services.runtime().nanoTime() - arrivedNanos)));
    }

    /**
     * Returns why this node must not store a write, or an empty text. Hints are only for owners. An owner stores one only while the partition moves.
     */
    private String misplaced(StoredKey key, List<String> hintFor) {
        if (hintFor.isEmpty()) {
            return owners.owns(key) ? "" : "this node is not a primary replica of " + key;
        }
        if (owners.owns(key) && !owners.isMoving(key)) {
            return "this node is a primary replica of " + key + ", and stores no hint of it for " + hintFor;
        }
        for (String target : hintFor) {
            if (owners.owner(key, target) == null) {
                return "hint for " + target + ", which is not a primary replica of " + key;
            }
        }
        return "";
    }

    private void scan(Caller caller, ScanRequest request) {
        if (rejectsRead(caller, request.store(), request.partition())) {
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
        Optional<CoordinatePutResponse> before = forwarded.putIfAbsent(caller.id(), Optional.empty());
        if (before != null) {
            // A refusal is repeated. If the first copy is still pending, its answer serves both.
            before.ifPresent(caller::reply);
            return;
        }
        WriteCommand write = request.write();
        WriteCommand command = !write.isRetry() && applied.containsKey(caller.id()) ? write.as(Attempt.RETRY) : write;
        WritePlan plan = new WritePlan(
                request.quorum().w(),
                request.quorum().pw(),
                request.quorum().durable(),
                TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()),
                false);
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        if (!coordinator.putForwarded(services.policy(request.store()), key, command, plan, result)) {
            answer(
                    caller,
                    failed(Failure.NOT_COORDINATOR, "not in the preference list of " + key, Outcome.NOT_APPLIED));
            return;
        }
        var unused = result.whenComplete(
                (done, failure) -> answer(caller, failure == null ? succeeded(done) : failed(failure)));
    }

    private void answer(Caller caller, CoordinatePutResponse response) {
        if (response.failure() == Failure.NONE || response.outcome() == Outcome.UNKNOWN) {
            // It may be sent again: its write id keeps it from being minted twice.
            forwarded.remove(caller.id());
            applied.put(caller.id(), true);
        } else {
            forwarded.put(caller.id(), Optional.of(response));
        }
        caller.reply(response);
    }

    private static CoordinatePutResponse succeeded(CoordinatedWrite done) {
        return new CoordinatePutResponse(
                Failure.NONE, "", Outcome.NOT_APPLIED, 0, 0, done.answers(), Optional.of(done.dot()), done.timestamp());
    }

    private static CoordinatePutResponse failed(Throwable failure) {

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
        // The refusal of a retry is wrapped, as an earlier attempt may have been applied.
        Throwable refusal =
                failure instanceof UnavailableException && failure.getCause() instanceof DynamoException known
                        ? known
                        : failure;
        Outcome outcome = failure instanceof DynamoException known ? known.outcome() : Outcome.NOT_APPLIED;
        return failed(kind(refusal), String.valueOf(refusal.getMessage()), outcome);
    }

    private static Failure kind(Throwable refusal) {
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
