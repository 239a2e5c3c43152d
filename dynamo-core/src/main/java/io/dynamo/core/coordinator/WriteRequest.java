package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.WriteId;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates a put or delete (Dynamo §4.5): mints the version, stores it here, sends it to the other replicas, and
 * succeeds after W acknowledgements. Fallbacks store hints for owners that are suspected, slow or failing, and count in
 * their place (§4.6).
 *
 * <p>While the partition moves, a node may be only a current or only a next owner. Its record does not count for the
 * other owners, as the end of the change or an abort deletes it. It counts for them as any fallback does: with a hint.
 *
 * <p>Once the version is minted, every failure has the outcome UNKNOWN: a replica may have stored it.
 */
final class WriteRequest extends QuorumRequest {

    private static final long NO_HEDGE_NANOS = Long.MAX_VALUE / 2;
    /** A joining node is asked this many times within the retry base, if no fallback can take its place. */
    private static final int JOINING_TRIES = 16;
    /**
     * Owners are preferred to fallbacks for the retry base divided by this. A forwarding node waits twice as long.
     */
    private static final int OWNERS_FIRST = 16;

    private final StoredKey key;
    private final WriteCommand command;
    private final WritePlan plan;
    private final CompletableFuture<CoordinatedWrite> result;
    private @Nullable Dot dot;
    private VersionSet set = VersionSet.EMPTY;
    private CausalContext truncated = CausalContext.EMPTY;
    // The owners for which fallbacks store hints. It only grows, so that a later fallback covers all of them.
    private final Set<String> hintTargets = new TreeSet<>();
    // The replica that must sync the write, in a store where one of N does (§6.1).
    private @Nullable Peer syncing;
    private @Nullable ReplicaCall selfCall;
    private boolean isLocalDone;
    private @Nullable String localFailure;

    WriteRequest(
            Coordinator coordinator,
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        super(
                coordinator,
                store,
                coordinator.quorum(
                        Quorum.Kind.WRITE, store, key.partition(), Math.max(plan.w(), plan.durable()), plan.pw()),
                plan.timeoutNanos(),
                TraceRecorder.of(coordinator, key, plan.trace()));
        this.key = key;
        this.command = command;
        this.plan = plan;
        this.result = result;
    }

    /** Plans the first N healthy nodes, and this node, which stores the write first. */
    @Override
    ReplicaPlan replicaPlan(PreferenceList list) {
        return ReplicaPlan.of(list).withSelf();
    }

    @Override
    long hedgeNanos() {
        return NO_HEDGE_NANOS;
    }

    /** Returns whether enough replicas are linked. If not, the write fails before anything is minted. */
    boolean canReachEnough() {
        return reachable(quorum::isOwner) >= quorum.requiredOwners() && reachable(peer -> true) >= quorum.required();
    }

    private int reachable(Predicate<Peer> among) {
        int reachable = 0;
        for (Peer peer : replicaPlan()) {
            reachable += peer.isLinked() && among.test(peer) ? 1 : 0;
        }
        return reachable;
    }

    /**
     * Chooses the replica that syncs the write. Other nodes are preferred, as this node's own acknowledgement would
     * wait for its disk. A retry chooses the same replica while the same ones are up.
     */
    private @Nullable Peer chooseSyncReplica() {
        if (!store.syncsOne() || plan.durable() > 0) {
            return null;
        }
        List<Peer> others = new ArrayList<>(targetCount());
        for (int i = 0; i < targetCount(); i++) {
            Peer peer = replicaPlan()[i];
            if (!peer.isSelf() && peer.isLinked() && peer.isUp()) {
                others.add(peer);
            }
        }
        return others.isEmpty()
                ? coordinator.self()
                : others.get((int) Math.floorMod(command.id().random(), (long) others.size()));
    }

    /** Mints the version, stores it, and sends it to the other replicas. */
    void begin() {
        syncing = chooseSyncReplica();
        Replica.Minted minted = coordinator
                .replica()
                .mint(
                        key,
                        withTombstoneMetadata(),
                        policy(),
                        coordinator.owners().role(key),
                        this::localDone);
        truncated = minted.truncated();
        if (!truncated.isEmpty()) {
            coordinator.stats().truncated();
        }
        replicate(minted.dot(), minted.set());
    }

    /**
     * Lets a delete without tombstone metadata inherit the longest that it replaces. Otherwise a delete by token would
     * undo an earlier delete by key (ADR 0045).
     */
    private WriteCommand withTombstoneMetadata() {
        if (command.value() != null || command.tombstoneMetadata() != null) {
            return command;
        }
        return coordinator.replica().peek(key).tombstoneMetadataSeenBy(command.seen()).stream()
                .max(Comparator.comparingInt(tombstoneMetadata -> tombstoneMetadata.length))
                .map(command::leaving)
                .orElse(command);
    }

    /** Sends the version that an earlier attempt has minted, merged with the versions found, and mints nothing. */
    void retry(Dot earlier, VersionSet found) {
        syncing = chooseSyncReplica();
        set = coordinator.replica().peek(key).merge(found);
        coordinator
                .replica()
                .merge(
                        key,
                        set,
                        CausalContext.EMPTY,
                        policy(),
                        coordinator.owners().role(key),
                        this::localDone);
        replicate(earlier, set);
    }

    private void replicate(Dot minted, VersionSet all) {
        dot = minted;
        set = all;
        if (recorder != null) {
            recorder.sending(all);
        }
        start(targetCount());
    }

    @Override
    String detail(ReplicaCall call) {
        String version = call.peer.isSelf() ? "version " + dot : "";
        String entries = version.isEmpty() || truncated.isEmpty() ? "" : ", forgot " + truncated.entries() + " entries";
        return version + entries + (call.peer == syncing ? (version.isEmpty() ? "" : ", ") + "must sync it" : "");
    }

    private RecordPolicy policy() {
        return isSyncedBy(coordinator.self()) ? store.policy().synced() : store.policy();
    }

    /**
     * Returns whether a replica must sync the write. With the option {@code durable} all of them do. One of N is not
     * enough while the partition moves either, as the end of the change or an abort may delete that copy.
     */
    private boolean isSyncedBy(Peer peer) {
        return plan.durable() > 0 || (store.syncsOne() && coordinator.owners().isMoving(key)) || peer == syncing;
    }

    private void localDone(@Nullable Exception failure) {
        isLocalDone = true;
        localFailure = failure == null ? null : String.valueOf(failure.getMessage());
        ReplicaCall call = selfCall;
        if (call != null) {
            complete(call, localFailure);
        }
    }

    @Override
    void askSelf(ReplicaCall call) {
        call.hintFor = call.isOwner ? List.of() : coordinator.owners().ids(key);
        if (call != quorum.callTo(call.peer)) {
            storeHint(call);
            return;
        }
        selfCall = call;
        if (isLocalDone) {
            complete(call, localFailure);
        }
    }

    private void storeHint(ReplicaCall call) {
        try {
            coordinator
                    .handoffs()
                    .store(key, set, call.hintFor, coordinator.runtime().wallMillis())
                    .await(failure -> complete(call, failure == null ? null : String.valueOf(failure.getMessage())));
        } catch (NoRoomException | StorageException e) {
            refused(call, String.valueOf(e.getMessage()));
        }
    }

    private void complete(ReplicaCall call, @Nullable String failure) {
        if (failure == null) {
            accepted(call, stored(call));
        } else {
            refused(call, failure);
        }
    }

    @Override
    protected boolean mayHold(StoredKey other, long beforeNanos) {
        return key.equals(other);
    }

    @Override
    Message.Request message(ReplicaCall call) {
        if (!call.isOwner && call.hintFor.isEmpty()) {
            call.hintFor = missing();
        }
        return new PutReplicaRequest(store.name(), key.key(), set, isSyncedBy(call.peer), truncated, call.hintFor);
    }

    /**
     * Returns the owners for which a fallback is to store a hint: those that have not acknowledged the write and are
     * overdue, unreachable or down. Each fallback stores the hint for all of them, as another fallback may fail. While the
     * partition moves, the others are targets too: the hint may be needed for a quorum of which no owner is missing yet.
     */
    private List<String> missing() {
        List<String> open = new ArrayList<>(3);
        for (Peer peer : coordinator.owners().of(key)) {
            if (!quorum.hasAcknowledged(peer)) {
                ReplicaCall call = quorum.callTo(peer);
                open.add(peer.id());
                if (!peer.isUp() || (call != null && (call.isOverdue || call.status == Status.UNREACHABLE))) {
                    hintTargets.add(peer.id());
                }
            }
        }
        List<String> missing = open.stream().filter(hintTargets::contains).toList();
        // Empty if an owner that was down when the request began is up by now.
        return missing.isEmpty() || coordinator.owners().isMoving(key) ? open : missing;
    }

    /** Owners are asked for hints when a quorum lacks answers, and the missing owners are down or overdue. */
    @Override
    List<Peer> ownersNeededAsFallbacks() {
        boolean isTime = quorum.isJoint() && (!isOwnerExpected() || elapsedNanos() >= resendNanos);
        PreferenceList unmet = isTime && coordinator.owners().isMoving(key) ? quorum.unmetList() : null;
        if (unmet == null || quorum.hasEnoughAnswers(unmet)) {
            return List.of();
        }
        // Only the preference list used for reads has fallbacks: a joining or leaving node may be gone before it
        // delivers its hints.
        return Arrays.stream(coordinator.routing().preferenceList(key.partition()))
                .filter(peer -> quorum.hasAcknowledged(peer) && !unmet.isOwner(peer))
                .filter(peer -> calls.stream().noneMatch(call -> call.peer == peer && !call.isOwner))
                .toList();
    }

    /**
     * Fallbacks count once all owners that are up have answered, or after a moment. So while W owners are up, they have
     * the write, and the next read finds it.
     */
    @Override
    boolean isEnough() {
        return quorum.isMetByOwners() || !isOwnerExpected() || elapsedNanos() >= maxWaitNanos();
    }

    private boolean isOwnerExpected() {
        return quorum.anyCall(call -> call.isOwner && call.isOpen() && call.peer.isUp());
    }

    @Override
    long maxWaitNanos() {
        for (ReplicaCall call : calls) {
            if (!call.isOwner) {
                return retryBaseNanos / OWNERS_FIRST + awaitedDistanceNanos();
            }
        }
        return 0;
    }

    /**
     * A cluster with fewer than W members cannot reach a quorum of the next owners without the joining nodes. So a
     * write that has the quorum of its first list waits within its timeout until these nodes have opened.
     */
    @Override
    long retryNanos() {
        boolean isWaiting = quorum.isJoint() && quorum.isMetIn(quorum.firstList()) && !quorum.isMet();
        return isWaiting && localFailure == null ? retryBaseNanos / JOINING_TRIES : 0;
    }

    @Override
    @Nullable
    Status take(ReplicaCall call, Message.Response response) {
        // A repeated acknowledgement of an owner's record says nothing about its hint.
        return response instanceof PutReplicaResponse put && put.isHint() != call.hintFor.isEmpty()
                ? stored(call)
                : null;
    }

    private static Status stored(ReplicaCall call) {
        return call.isOwner ? Status.ACKNOWLEDGED : Status.HINTED;
    }

    @Override
    void succeed() {
        Dot minted = dot;
        if (minted == null) {
            throw new IllegalStateException("a write cannot be acknowledged before it is minted");
        }
        written(key);
        recordLoad(quorum.longest(ReplicaCall::isOk, Peer::distanceNanos));
        result.complete(new CoordinatedWrite(
                minted, timestamp(), coordinator.self().id(), quorum.answers(elapsedNanos()), trace()));
    }

    private long timestamp() {
        return Math.max(command.seenTimestamp(), set.highestTimestamp());
    }

    @Override
    void fail() {
        if (command.attempt() == Attempt.ANONYMOUS) {
            remember(command.id());
        }
        Outcome outcome = dot == null ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
        QuorumException failure = quorum.failure(describe(), outcome, command.id(), elapsedNanos());
        failed(key, failure);
        result.completeExceptionally(failure);
    }

    @Override
    void remember(WriteId id) {
        Dot minted = dot;
        if (minted != null && id.equals(command.id())) {
            coordinator.replica().remember(key, id, minted);
        }
    }

    /** Fails the write before anything is minted, as too few replicas can be reached. */
    void refuseUnreachable() {
        List<ReplicaAnswer> unreachable = new ArrayList<>();
        for (Peer peer : replicaPlan()) {
            if (!peer.isLinked()) {
                unreachable.add(new ReplicaAnswer(peer.id(), Status.UNREACHABLE, Duration.ZERO, peer.problem()));
            }
        }
        int all = quorum.required();
        boolean lacksOwners = reachable(peer -> true) >= all;
        int needed = lacksOwners ? quorum.requiredOwners() : all;
        String operation = describe() + (lacksOwners ? " with pw = " + needed : "") + " was not started, as only "
                + (lacksOwners
                        ? reachable(quorum::isOwner) + " of its owners"
                        : reachable(peer -> true) + " of its replicas")
                + " can be reached";
        QuorumException failure =
                new QuorumException(operation, Outcome.NOT_APPLIED, needed, 0, unreachable, command.id());
        failed(key, failure);
        emitDone(command.operation(), key, command.id());
        result.completeExceptionally(failure);
    }

    private String describe() {
        return (command.value() == null ? "delete " : "put ") + key;
    }

    @Override
    void finished() {
        if (dot != null && localFailure == null) {
            syncUnlessSynced(dot);
            recordMissedWrites();
        }
        emitDone(command.operation(), key, command.id());
    }

    /** Syncs the write on this node if the replica chosen for that has not acknowledged it. */
    private void syncUnlessSynced(Dot minted) {
        Peer chosen = syncing;
        ReplicaCall call = chosen == null || chosen.isSelf() ? null : quorum.callTo(chosen);
        boolean isOpen = chosen != null && !chosen.isSelf() && (call == null || !call.isOk() || call.isLost());
        // If this node was a fallback, it may have handed the write off by now, which syncs it as well.
        if (isOpen && mayStillStore(minted)) {
            coordinator
                    .replica()
                    .merge(
                            key,
                            set,
                            CausalContext.EMPTY,
                            store.policy().synced(),
                            coordinator.owners().role(key),
                            ignored -> {});
        }
    }

    private boolean mayStillStore(Dot minted) {
        try {
            return coordinator.replica().peek(key).context().contains(minted);
        } catch (StorageException e) {
            // The merge reads the record again, and handles a failure.
            return true;
        }
    }

    /** Records a missed write for each owner that has not acknowledged it, unless a fallback stores a hint for it. */
    private void recordMissedWrites() {
        if (!coordinator.owners().owns(key)) {
            return;
        }
        List<String> missed = new ArrayList<>(0);
        for (Peer owner : coordinator.owners().of(key)) {
            if (!owner.isSelf() && !quorum.hasAcknowledged(owner) && !quorum.isHintedFor(owner)) {
                missed.add(owner.id());
            }
        }
        if (!missed.isEmpty()) {
            coordinator.handoffs().missed(key, missed);
            missed.forEach(target -> coordinator.handoffs().emitStored(key, target));
        }
    }

    /** Waits briefly for slow replicas before missed writes are recorded. Does not wait for suspected ones. */
    @Override
    boolean awaitsStragglers() {
        return quorum.awaitsHealthyReplica();
    }
}
