package io.dynamo.core.coordinator;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.StorageMonitor;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.handoff.PendingHandoffs;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.ReplicaLookup;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.MedianClock;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.Fate;
import io.dynamo.spi.StorageException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the client requests of one lane (Dynamo §4.5). Each is one state machine, see the package.
 */
public final class Coordinator {
    /** Pacing delays a put by at most its timeout divided by this. */
    private static final int PACING_DIVISOR = 2;

    private final LaneServices services;
    private final Supplier<RoutingTable> routing;
    private final NodeSettings.Requests settings;
    private final OperationLimit limit;
    private final PendingRequests requests;
    private final Replica replica;
    private final PendingHandoffs handoffs;
    private final PutPace pace;
    private final RandomGenerator random;
    // Queued puts that have not started.
    private final Deque<Runnable> paced = new ArrayDeque<>();
    private boolean isClosed;

    /**
     * @param handoffs records the writes that other owners missed
     * @param random chooses the reads that repair all replicas
     */
    public Coordinator(
            LaneServices services,
            OperationLimit limit,
            PendingHandoffs handoffs,
            PutPace pace,
            RandomGenerator random) {
        this.services = services;
        this.routing = services::routing;
        this.settings = services.settings().requests();
        this.limit = limit;
        this.requests = services.requests();
        this.replica = services.replica();
        this.handoffs = handoffs;
        this.pace = pace;
        this.random = random;
    }

    /**
     * Reads a key.
     *
     * @param plan the quorum and the timeout
     * @param result completed on this lane
     */
    public void get(StorePolicy store, StoredKey key, ReadPlan plan, CompletableFuture<CoordinatedRead> result) {
        if (refuses(key.store(), result)) {
            return;
        }
        ReadRequest read = new ReadRequest(this, store, key, plan, result, null);
        boolean all = plan.askAll() || random.nextDouble() < settings.repairSample();
        // Callers choose R = 1 for cheap reads, so these are never sampled for read repair.
        read.start(plan.askAll() || (all && plan.r() > 1) ? read.targetCount() : plan.r());
    }

    /**
     * Reads a key from every member.
     *
     * @param result completed on this lane
     */
    public void getComplete(StoredKey key, long timeoutNanos, CompletableFuture<CoordinatedRead> result) {
        if (!refuses(key.store(), result)) {
            new CompleteReadRequest(this, key, timeoutNanos, result).start();
        }
    }

    /**
     * Writes a key: coordinates the write if this node is an owner and has room, else forwards it. A put may have to
     * wait for the {@link PutPace} first.
     *
     * @param plan the quorum and the timeout
     * @param result completed on this lane
     */
    public void put(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        int owners = PreferenceList.of(routing(), store.name(), key.partition()).owners();
        long nowNanos = runtime().nanoTime();
        long waitNanos = command.value() == null || isClosed
                ? 0
                : pace.waitNanos(owners, nowNanos, plan.timeoutNanos() / PACING_DIVISOR);
        if (waitNanos == 0) {
            route(store, key, command, plan, result);
        } else {
            Runnable put = () -> route(store, key, command, plan.within(plan.timeoutNanos() - waitNanos), result);
            paced.add(put);
            services.lane().schedule(waitNanos, () -> {
                if (paced.remove(put)) {
                    put.run();
                }
            });
        }
    }

    /** Reads several keys, with or without their values. A key whose result is empty needs a {@link #get}. */
    public void readBatch(
            StorePolicy store,
            List<StoredKey> keys,
            boolean withValues,
            ReadPlan plan,
            CompletableFuture<List<Optional<CoordinatedRead>>> result) {
        if (!refuses(store.name(), result)) {
            new BatchRead(this, store, plan, withValues, result).start(keys);
        }
    }

    /** Writes several keys. Each write must be a first attempt. */
    public void writeBatch(
            StorePolicy store,
            List<Map.Entry<StoredKey, WriteCommand>> puts,
            WritePlan plan,
            CompletableFuture<List<Fate>> result) {
        if (pace.isActive()) {
            result.complete(Collections.nCopies(puts.size(), Fate.NOT_APPLIED));
        } else if (!refuses(store.name(), result)) {
            new BatchWrite(this, store, plan, result).start(puts);
        }
    }

    private void beginPaced() {
        for (Runnable put = paced.poll(); put != null; put = paced.poll()) {
            put.run();
        }
    }

    private void route(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        CompletableFuture<CoordinatedWrite> reported = RetryOutcomes.unknownOnFailure(command, result);
        if (refuses(key.store(), reported)) {
            return;
        }
        boolean isOwner = owners().owns(key);
        PreferenceList list = PreferenceList.of(routing(), store.name(), key.partition());
        Peer[] others = isOwner && StorageRoom.isThere(services.engine(), replica, store, key, command)
                ? new Peer[0]
                : isOwner
                        ? CoordinatorSelection.others(list.peers(), list.n())
                        : CoordinatorSelection.of(list.peers(), list.n());
        if (others.length == 0) {
            coordinate(store, key, command, plan, reported);
        } else {
            // This node may have minted an earlier attempt.
            WriteCommand sent = isOwner && command.isRetry() ? command.as(Attempt.RETRY_ELSEWHERE) : command;
            new ForwardRequest(this, store, key, sent, plan, reported, others).start();
        }
    }

    /**
     * Coordinates a write that another node forwarded. It is never forwarded again, as its sender may reach no other
     * node. It counts towards the operation limit of this node.
     *
     * @param plan the quorum and the timeout
     * @param result completed on this lane
     * @return false if this node is not in the preference list of the key
     */
    public boolean putForwarded(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        if (Arrays.stream(routing().preferenceList(key.partition())).noneMatch(Peer::isSelf)) {
            return false;
        }
        CompletableFuture<CoordinatedWrite> reported = RetryOutcomes.unknownOnFailure(command, result);

        int bytes = command.value() == null ? 0 : command.value().length;
        boolean fits = limit.reserve(bytes);
        if (fits) {
            var unused = result.whenComplete((done, failure) -> limit.release(bytes));
        }
        if (!fits || !limit.enter()) {
            String reason = fits ? limit.refusal() : OperationLimit.BYTES_REFUSAL;
            reported.completeExceptionally(
                    new OverloadedException("put " + key + ": " + reason, OperationLimit.RETRY_AFTER));
            return true;
        }
        var unused = result.whenComplete((done, failure) -> limit.leave());
        if (!refuses(key.store(), reported)) {
            coordinateIfRoom(store, key, command, plan, reported);
        }
        return true;
    }

    /** Coordinates a forwarded write. If the disk is overloaded, refuses it, so that the next coordinator is tried. */
    void coordinateIfRoom(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        StorageMonitor storage = services.node().storage();
        if (storage.isOverloaded()) {
            stats().shed();
            result.completeExceptionally(new NoRoomException(storage.problem()));
        } else {
            coordinate(store, key, command, plan, result);
        }
    }

    /**
     * Reads a page of a scan from a quorum.
     *
     * @param plan the quorum and the timeout
     * @param result completed on this lane
     */
    public void scan(StorePolicy store, ScanRequest request, ReadPlan plan, CompletableFuture<PartitionPage> result) {
        if (!refuses(store.name(), result)) {
            PageRequest page = new PageRequest(this, store, request, plan, result);
            page.start(plan.askAll() ? page.targetCount() : plan.r());
        }
    }

    /**
     * Remembers the id of a write, so that a retry does not apply it twice. The write may be pending or complete.
     *
     * @param result its result, completed on this lane
     */
    public void remember(StoredKey key, WriteId id, CompletableFuture<CoordinatedWrite> result) {
        // The write may still be queued, and must have started before it can be remembered.
        beginPaced();
        requests.forEach(request -> {
            if (request instanceof CoordinatedRequest write) {
                write.remember(id);
            }
        });
        if (result.isDone()) {
            var unused = result.thenAccept(done -> {
                if (done.coordinator().equals(self().id())) {
                    replica.remember(key, id, done.dot());
                }
            });
        }
    }

    /** Ends all pending requests of the lane, and refuses new client requests. */
    public void close() {
        isClosed = true;
        beginPaced();
        requests.forEach(PendingRequest::onClose);
    }

    /** Ends the pending requests of stores that are being dropped, as they could send old records later. */
    public void abort(Set<String> stores) {
        beginPaced();
        requests.forEach(request -> {
            if (request instanceof CoordinatedRequest own && stores.contains(own.store.name())) {
                own.onClose();
            }
        });
    }

    /** Reads a page of a scan from the records of this node. */
    public void readPage(ScanRequest request, LocalPage.Answer answer) {
        LocalPage.read(services, request, answer);
    }

    /** Coordinates a write on this node, as an owner or as a fallback. */
    void coordinate(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        attempt(key, result, () -> {
            if (isDropping(key.store())) {
                throw dropped(key.store());
            }
            refuseOldWriteId(command);
            Replica.Remembered earlier =
                    command.attempt() == Attempt.ANONYMOUS ? null : replica.remembered(key, command.id());
            if (earlier != null && earlier.isHeld()) {
                new WriteRequest(this, store, key, command, plan, result).retry(earlier.dot(), VersionSet.EMPTY);
            } else if (mustReadFirst(key, command, earlier)) {
                readThenMint(store, key, command, plan, result);
            } else {
                mint(store, key, command, plan, result);
            }
        });
    }

    /**
     * Returns whether the write may have been minted, so that other replicas must be read before it is minted. Also
     * true if this node knows the write id but no longer has the version: it was handed off and overwritten, or lost.
     */
    private boolean mustReadFirst(StoredKey key, WriteCommand command, Replica.@Nullable Remembered earlier) {
        return switch (command.attempt()) {
            case RETRY_ELSEWHERE -> true;
            case RETRY_CHECKED -> false;
            case RETRY -> earlier != null || isRecovering(key.store(), key.partition());
            case FIRST, ANONYMOUS -> earlier != null;
        };
    }

    boolean isRecovering(String store, int partition) {
        return services.isRecovering(store, partition);
    }

    private static void attempt(StoredKey key, CompletableFuture<CoordinatedWrite> result, Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            result.completeExceptionally(new StorageFailedException("put " + key + ": " + e.getMessage(), e));
        } catch (DynamoException | NoRoomException e) {
            result.completeExceptionally(e);
        }
    }

    /**
     * Reads a majority before minting, so that a write that was minted elsewhere is not minted twice. If no majority
     * answers within two failover delays, the write is minted anyway: the node stays writeable, and readers show two
     * versions with the same write id once.
     */
    private void readThenMint(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        CompletableFuture<CoordinatedRead> read = new CompletableFuture<>();
        long startNanos = services.runtime().nanoTime();
        ReadRequest.beforeMint(this, store, key, command.id(), plan.timeoutNanos(), read);
        var unused = read.whenComplete((found, failure) -> {
            if (isClosed) {
                result.completeExceptionally(new UnavailableException(
                        "put " + key + ": the node was closed", Outcome.UNKNOWN, command.id(), null));
                return;
            }
            long leftNanos = plan.timeoutNanos() - (services.runtime().nanoTime() - startNanos);
            WritePlan rest = plan.within(Math.max(1, leftNanos));
            VersionSet known = found == null ? VersionSet.EMPTY : found.set();
            if (owners().owns(key)) {
                if (found != null) {
                    replica.merge(key, known, store.policy(), ignored -> {});
                }
                coordinate(store, key, command.as(Attempt.RETRY_CHECKED), rest, result);
            } else {
                retryOrMint(store, key, command.as(Attempt.RETRY_CHECKED), rest, result, known);
            }
        });
    }

    /**
     * Continues on a fallback. It stores the versions that it has read only if the write is among them. Otherwise it
     * would later hand off data that it only read (traps T21).
     */
    private void retryOrMint(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result,
            VersionSet known) {
        attempt(key, result, () -> {
            Dot there = mintedBefore(key, command.id(), known);
            if (there == null) {
                coordinate(store, key, command, plan, result);
            } else {
                new WriteRequest(this, store, key, command, plan, result).retry(there, known);
            }
        });
    }

    private @Nullable Dot mintedBefore(StoredKey key, WriteId id, VersionSet known) {
        Replica.Remembered here = replica.remembered(key, id);
        if (here != null && known.context().contains(here.dot())) {
            return here.dot();
        }
        for (Version version : known.versions()) {
            if (version.writeId().equals(id)) {
                return version.dot();
            }
        }
        return null;
    }

    private void mint(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        WriteRequest request = new WriteRequest(this, store, key, command, plan, result);
        if (!request.canReachEnough()) {
            request.refuseUnreachable();
            return;
        }
        checkMint(store, key, command);
        request.begin();
    }

    /** Throws if a write must not get a version on this node. */
    void checkMint(StorePolicy store, StoredKey key, WriteCommand command) {
        refuseBelowLowWatermark(key, command);
        WriteLimits.check(replica, store, key, command);
        StorageRoom.require(services.engine(), replica, store, key, command);
    }

    /**
     * A document may have been compacted up to the low watermark, and its merge would drop an older change (ADR 0046).
     */
    private void refuseBelowLowWatermark(StoredKey key, WriteCommand command) {
        long lowWatermarkMillis = services.node().lowWatermark().millis();
        if (command.sinceMillis() != 0 && command.sinceMillis() < lowWatermarkMillis) {
            throw new WriteIdException(
                    "put " + key + ": the change dates from " + Instant.ofEpochMilli(command.sinceMillis())
                            + "; allowed: " + Instant.ofEpochMilli(lowWatermarkMillis)
                            + " or later, which update chooses by itself",
                    command.isRetry() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                    command.id());
        }
    }

    private void refuseOldWriteId(WriteCommand command) {
        long age = clock().millis() - command.id().epochMillis();
        if (command.isRetry() && age > settings.idTtl().toMillis()) {
            throw new WriteIdException(
                    "write id " + command.id() + " is " + age
                            + " ms old; write-id.retention is "
                            + settings.idTtl().toMillis()
                            + " ms, so it is no longer known whether it was applied",
                    Outcome.UNKNOWN,
                    command.id());
        }
    }

    private boolean isDropping(String store) {
        return services.node().stores().dropping().contains(store);
    }

    /** Returns the failure of a request whose store was dropped. */
    public static DynamoException dropped(String store) {
        return new OverloadedException("store " + store + " is being dropped: retry later", OperationLimit.RETRY_AFTER);
    }

    private boolean refuses(String store, CompletableFuture<?> result) {
        if (isDropping(store)) {
            result.completeExceptionally(dropped(store));
            return true;
        }
        if (isClosed) {
            result.completeExceptionally(new UnavailableException("node " + self().id() + " is closed"));
            return true;
        }
        if (requests.isFull()) {
            services.stats().shed();
            result.completeExceptionally(new OverloadedException(
                    requests.size() + " requests are pending on one lane (worker queue) of this node: retry later",
                    OperationLimit.RETRY_AFTER));
            return true;
        }
        return false;
    }

    /**
     * Returns the period from which resend and failover delays are derived: four failover delays, or the timeout if that
     * is shorter (ADR 0066).
     */
    long retryBaseNanos(long timeoutNanos) {
        long failoverNanos =
                Math.max(QuorumRequest.FAILOVER_NANOS, 2 * routing().distanceNanos());
        return Math.min(timeoutNanos, QuorumRequest.RESENDS * failoverNanos);
    }

    /** Returns the delay after which a read asks one more replica, within the configured limits. */
    long hedgeNanos(long overdue) {
        return Math.min(
                settings.hedgeMax().toNanos(), Math.max(settings.hedgeMin().toNanos(), overdue));
    }

    Quorum quorum(Quorum.Kind kind, StorePolicy store, int partition, int required, int requiredOwners) {
        return new Quorum(kind, routing, store.name(), partition, required, requiredOwners);
    }

    PendingRequests requests() {
        return requests;
    }

    PendingHandoffs handoffs() {
        return handoffs;
    }

    NodeRuntime runtime() {
        return services.runtime();
    }

    MedianClock clock() {
        return services.node().clock();
    }

    Replica replica() {
        return replica;
    }

    RoutingTable routing() {
        return services.routing();
    }

    Peer self() {
        return services.self();
    }

    ReplicaLookup owners() {
        return services.owners();
    }

    NodeStats stats() {
        return services.stats();
    }

    EventSink events() {
        return services.events();
    }
}
