package io.dynamo.core.node;

import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.NodeEvent.RequestServed;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.WriteCommand;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.handoff.PendingHandoffs;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.ReplicaLookup;
import io.dynamo.core.replica.HintsFullException;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse.Failure;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysRequest;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the get, put, list, size and probe requests of other nodes on one lane, and the writes that they forward (Dynamo
 * §4.5).
 */
final class ReplicaRequestHandler {

    /** The most forwarded writes that each of the two tables below remembers. */
    private static final int COPIES_MAX = 1_024;

    private final Replica replica;
    private final PendingHandoffs handoffs;
    private final Coordinator coordinator;
    private final ReplicaLookup owners;
    private final LaneServices services;
    // Forwarded writes that are pending or were refused. The network may deliver a request twice. If the first copy was
    // answered "not applied", the second must not apply it.
    private final Map<Forwarded, Optional<CoordinatePutResponse>> forwarded = new Latest<>();
    // Forwarded writes that were or may have been applied: a second copy must not be answered "not applied".
    private final Map<Forwarded, Boolean> applied = new Latest<>();

    private record Forwarded(String from, long request) {}

    private static final class Latest<V> extends LinkedHashMap<Forwarded, V> {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Forwarded, V> eldest) {
            return size() > COPIES_MAX;
        }
    }

    ReplicaRequestHandler(LaneServices services, PendingHandoffs handoffs, Coordinator coordinator) {
        this.replica = services.replica();
        this.handoffs = handoffs;
        this.coordinator = coordinator;
        this.owners = services.owners();
        this.services = services;
    }

    /** Serves a request; returns false if it is of another kind. */
    boolean serve(Peer from, @Nullable StoredKey key, Message.Request request) {
        if (request instanceof ListKeysRequest list) {
            listKeys(from, list);
        } else if (request instanceof ProbeRequest probe) {
            ProbeRequestHandler.answer(services.engine(), from, probe);
        } else if (request instanceof SizeRequest size) {
            SizeRequestHandler.answer(services, from, size);
        } else if (key != null && request instanceof GetReplicaRequest get) {
            get(from, key, get);
        } else if (key != null && request instanceof PutReplicaRequest put) {
            put(from, key, services.policy(put.store()), put);
        } else if (key != null && request instanceof CoordinatePutRequest put) {
            coordinate(from, key, services.policy(put.store()), put);
        } else {
            return false;
        }
        return true;
    }

    /** Rejects a read of a partition whose data may be lost, so that "not found" is not returned for a lost value. */
    private boolean rejectsRead(Peer from, long request, String store, int partition) {
        boolean isRecovering = services.isRecovering(store, partition);
        if (isRecovering) {
            from.send(new Rejection(request, Rejection.Reason.RECOVERING, "of partition " + partition));
        }
        return isRecovering;
    }

    private void get(Peer from, StoredKey key, GetReplicaRequest request) {
        if (rejectsRead(from, request.request(), key.store(), key.partition())) {
            return;
        }
        Runnable served = served(from, key, request.request());
        replica.read(key, (set, failure) -> {
            if (set != null) {
                served.run();
                from.send(new GetReplicaResponse(
                        request.request(), set, request.repeated().flatMap(id -> replica.seenAs(key, set, id))));
            } else {
                reject(from, request.request(), failure);
            }
        });
    }

    private void put(Peer from, StoredKey key, StorePolicy store, PutReplicaRequest request) {
        String wrong = misplaced(key, request.hintFor());
        if (!wrong.isEmpty()) {
            reject(from, request, Rejection.Reason.OTHER_PLACEMENT, wrong);
            return;
        }
        RecordPolicy policy = request.sync() ? store.policy().synced() : store.policy();
        ReplicaRole role = new ReplicaRole(request.hintFor());
        if (!request.hintFor().isEmpty() && !owners.isListed(key)) {
            reject(from, request, Rejection.Reason.HINTS_FULL, "this node joins or leaves the cluster");
            return;
        }
        boolean couldDrop = services.recovery().mayDrop(key.partition());
        Runnable served = served(from, key, request.request());
        try {
            boolean isNews = replica.merge(key, request.set(), request.forgotten(), policy, role, failure -> {
                if (request.request() == 0) {
                    return;
                }
                if (failure == null) {
                    served.run();
                    boolean mayDrop = couldDrop || services.recovery().mayDrop(key.partition());
                    from.send(new PutReplicaResponse(request.request(), mayDrop));
                } else {
                    reject(from, request.request(), failure);
                }
            });
            if (isNews && owners.owns(key)) {
                List<String> others = new ArrayList<>(owners.ids(key));
                others.remove(services.self().id());
                handoffs.missed(key, others);
            }
        } catch (HintsFullException e) {
            reject(from, request, Rejection.Reason.HINTS_FULL, String.valueOf(e.getMessage()));
        }
    }

    /** A request has arrived. Returns what tells those who watch its key that it is answered. */
    private Runnable served(Peer from, StoredKey key, long request) {
        if (!services.events().isWatching()) {
            return () -> {};
        }
        long arrivedNanos = services.runtime().nanoTime();
        return () -> services.events()
                .tellWatchers(
                        key.toString(),
                        (node, at) -> new RequestServed(
                                node,
                                at,
                                key.store(),
                                RecordEvents.text(key),
                                from.id(),
                                request,
                                Duration.ofNanos(services.runtime().nanoTime() - arrivedNanos)));
    }

    /**
     * Returns why this node must not store a write, or an empty text. Only fallbacks store hints, and only for owners.
     */
    private String misplaced(StoredKey key, List<String> hintFor) {
        if (owners.owns(key) != hintFor.isEmpty()) {
            return hintFor.isEmpty()
                    ? "this node is not an owner of " + key
                    : "this node is an owner of " + key + ", and takes no hint of it for " + hintFor;
        }
        for (String target : hintFor) {
            if (owners.owner(key, target) == null) {
                return "hint for " + target + ", which is not an owner of " + key;
            }
        }
        return "";
    }

    private static void reject(Peer from, PutReplicaRequest request, Rejection.Reason reason, String why) {
        if (request.request() != 0) {
            from.send(new Rejection(request.request(), reason, why));
        }
    }

    private void listKeys(Peer from, ListKeysRequest request) {
        if (rejectsRead(from, request.request(), request.store(), request.partition())) {
            return;
        }
        coordinator.listKeys(
                request.store(), request.partition(), request.after(), request.limit(), (page, failure) -> {
                    if (page != null) {
                        from.send(new ListKeysResponse(request.request(), page.entries(), page.more()));
                    } else {
                        reject(from, request.request(), failure);
                    }
                });
    }

    private void coordinate(Peer from, StoredKey key, StorePolicy store, CoordinatePutRequest request) {
        Forwarded name = new Forwarded(from.id(), request.request());
        Optional<CoordinatePutResponse> before = forwarded.putIfAbsent(name, Optional.empty());
        if (before != null) {
            // A refusal is repeated. If the first copy is still pending, its answer serves both.
            before.ifPresent(from::send);
            return;
        }
        CoordinatePutRequest.Write write = request.write();
        WriteCommand command = new WriteCommand(
                write.id(),
                write.seen(),
                write.blind(),
                write.seenTimestamp(),
                write.value(),
                attempt(request.earlier(), applied.containsKey(name)));
        WritePlan plan = new WritePlan(
                request.quorum().w(),
                request.quorum().pw(),
                request.quorum().durable(),
                TimeUnit.MICROSECONDS.toNanos(request.timeoutMicros()),
                false,
                write.expiresAfterMillis());
        CompletableFuture<CoordinatedWrite> result = new CompletableFuture<>();
        if (!coordinator.putForwarded(store, key, command, plan, result)) {
            answer(
                    from,
                    name,
                    failed(request.request(), Failure.NOT_COORDINATOR, "not in the preference list of " + key));
            return;
        }
        var unused = result.whenComplete((done, failure) -> answer(
                from, name, failure == null ? succeeded(request.request(), done) : failed(request.request(), failure)));
    }

    private static WriteCommand.Attempt attempt(CoordinatePutRequest.EarlierAttempt earlier, boolean wasApplied) {
        return switch (earlier) {
            case NONE -> wasApplied ? WriteCommand.Attempt.RETRY : WriteCommand.Attempt.FIRST;
            case AT_RECEIVER -> WriteCommand.Attempt.RETRY;
            case ELSEWHERE -> WriteCommand.Attempt.RETRY_ELSEWHERE;
        };
    }

    private void answer(Peer from, Forwarded name, CoordinatePutResponse response) {
        if (response.failure() == Failure.NONE || response.outcome() == Outcome.UNKNOWN) {
            // It may be sent again: its write id prevents that it is minted twice.
            forwarded.remove(name);
            applied.put(name, true);
        } else {
            forwarded.put(name, Optional.of(response));
        }
        from.send(response);
    }

    private static CoordinatePutResponse succeeded(long request, CoordinatedWrite done) {
        return new CoordinatePutResponse(
                request,
                Failure.NONE,
                "",
                Outcome.NOT_APPLIED,
                0,
                0,
                done.answers(),
                Optional.of(done.dot()),
                done.timestamp());
    }

    private static CoordinatePutResponse failed(long request, Throwable failure) {
        String reason = String.valueOf(failure.getMessage());
        if (failure instanceof QuorumException quorum) {
            return new CoordinatePutResponse(
                    request,
                    Failure.QUORUM,
                    quorum.operation(),
                    quorum.outcome(),
                    quorum.required(),
                    quorum.acknowledged(),
                    quorum.replicas(),
                    Optional.empty(),
                    0);
        }
        if (failure instanceof OverloadedException) {
            return failed(request, Failure.OVERLOADED, reason);
        }
        if (failure instanceof HintsFullException) {
            return failed(request, Failure.HINTS_FULL, reason);
        }
        if (failure instanceof LimitExceededException) {
            return failed(request, Failure.LIMIT, reason);
        }
        if (failure instanceof IllegalStateException) {
            return failed(request, Failure.NOT_COORDINATOR, reason);
        }
        return failed(request, failure instanceof DynamoException ? Failure.STORAGE : Failure.WRITE_ID, reason);
    }

    private static CoordinatePutResponse failed(long request, Failure failure, String reason) {
        return new CoordinatePutResponse(
                request, failure, reason, Outcome.NOT_APPLIED, 0, 0, List.of(), Optional.empty(), 0);
    }

    private static void reject(Peer from, long request, @Nullable StorageException failure) {
        from.send(new Rejection(request, Rejection.Reason.STORAGE_FAILED, String.valueOf(failure)));
    }
}
