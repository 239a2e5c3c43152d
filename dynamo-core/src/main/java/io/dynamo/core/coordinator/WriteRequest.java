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
import io.dynamo.spi.StorageException;
import io.dynamo.spi.internal.ByteStore.Attempt;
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
 * Coordinates a put or delete (Dynamo §4.5): {@linkplain Replica#mint mints} a version with a new {@link Dot}, stores
 * it here, sends it to the other replicas, and succeeds after W acknowledgements. If a
 * {@linkplain io.dynamo.api primary} is down, slow or failing, a fallback stores a hint and counts in its place (§4.6).
 *
 * <p>A membership change may move the partition to other nodes. Meanwhile the quorum is <em>joint</em>: the write needs
 * one quorum of the current primaries and one of the future primaries. A node that is in only one of these sets deletes
 * its record if the other set ends up with the partition. So it counts for the other set's quorum only if it also
 * stores a hint, like any fallback.
 *
 * <p>Once the version is minted, every failure has the outcome UNKNOWN: a replica may have stored it.
 */
final class WriteRequest extends QuorumRequest {

    // A hedge asks one more replica after a short delay. A write asks all N at once, so it never hedges.
    private static final long NO_HEDGE_NANOS = Long.MAX_VALUE / 2;
    /** A joining node that no fallback can replace is asked this many times per retry base (normally one second). */
    private static final int JOINING_TRIES = 16;

    private final StoredKey key;
    private final WriteCommand command;
    private final WritePlan plan;
    private final CompletableFuture<CoordinatedWrite> result;
    // Null until the version is minted.
    private @Nullable Dot dot;
    private VersionSet set = VersionSet.EMPTY;
    private CausalContext truncated = CausalContext.EMPTY; // the entries dropped by clock truncation (§4.4)
    // The primaries for which fallbacks store hints. It only grows, so that a later fallback covers all of them.
    private final Set<String> hintTargets = new TreeSet<>();
    // The replica that must sync the write, if the store requires one sync among the N replicas (§6.1); else null.
    private @Nullable Peer syncReplica;
    // The local commit may end before or after this node's call is created; the later event completes the call.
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

    /** Returns whether enough replicas are connected. If not, the write fails before anything is minted. */
    boolean canReachEnough() {
        return countConnected(quorum::isPrimary) >= quorum.requiredPrimaries()
                && countConnected(peer -> true) >= quorum.required();
    }

    private int countConnected(Predicate<Peer> among) {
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
    void mintAndSend() {
        syncReplica = chooseSyncReplica();
        Replica.Minted minted = coordinator
                .replica()
                .mint(
                        key,
                        withTombstoneMetadata(coordinator.replica(), key, command),
                        policy(),
                        coordinator.primaries().role(key),
                        this::onLocalCommit);
        truncated = minted.truncated();
        if (!truncated.isEmpty()) {
            coordinator.stats().recordTruncation();
        }
        replicate(minted.dot(), minted.set());
    }

    /**
     * Returns the command to mint. Tombstone metadata records which CRDT content a delete has removed. A delete that
     * has none inherits the longest metadata of the tombstones that it replaces, so that the content which they removed
     * does not come back (ADR 0045).
     */
    static WriteCommand withTombstoneMetadata(Replica replica, StoredKey key, WriteCommand command) {
        if (command.value() != null || command.tombstoneMetadata() != null) {
            return command;
        }
        return replica.peek(key).tombstoneMetadataSeenBy(command.seen()).stream()
                .max(Comparator.comparingInt(tombstoneMetadata -> tombstoneMetadata.length))
                .map(command::withTombstoneMetadata)
                .orElse(command);
    }

    /** Sends the version that an earlier attempt has minted, merged with the versions found, and mints nothing. */
    void retry(Dot earlier, VersionSet found) {
        syncReplica = chooseSyncReplica();
        set = coordinator.replica().peek(key).merge(found);
        coordinator
                .replica()
                .merge(
                        key,
                        set,
                        CausalContext.EMPTY,
                        policy(),
                        coordinator.primaries().role(key),
                        this::onLocalCommit);
        replicate(earlier, set);
    }

    private void replicate(Dot minted, VersionSet all) {
        dot = minted;
        set = all;
        if (recorder != null) {
            recorder.sending(all);
        }
        if (plan.awaitsAll()) {
            hold.awaitExtraReplicas(resendNanos);
        }
        start(targetCount());
    }

    @Override
    String traceDetail(ReplicaCall call) {
        String version = call.peer.isSelf() ? "version " + dot : "";
        String entries = version.isEmpty() || truncated.isEmpty() ? "" : ", forgot " + truncated.entries() + " entries";
        return version + entries + (call.peer == syncReplica ? (version.isEmpty() ? "" : ", ") + "must sync it" : "");
    }

    private RecordPolicy policy() {
        return isSyncedBy(coordinator.self()) ? store.policy().synced() : store.policy();
    }

    /**
     * Returns whether a replica must sync the write. All of them must with the option {@code durable}. All must also
     * sync instead of one while the partition moves, because the one synced copy may be deleted when the move ends.
     */
    private boolean isSyncedBy(Peer peer) {
        return plan.durable() > 0
                || (store.syncsOne() && coordinator.primaries().isMoving(key))
                || peer == syncReplica;
    }

    private void onLocalCommit(@Nullable Exception failure) {
        isLocalDone = true;
        localFailure = failure == null ? null : String.valueOf(failure.getMessage());
        ReplicaCall call = selfCall;
        if (call != null) {
            completeSelfCall(call, localFailure);
        }
    }

    @Override
    void askSelf(ReplicaCall call) {
        call.hintFor = call.isPrimary ? List.of() : coordinator.primaries().ids(key);
        if (call != quorum.callTo(call.peer)) {
            // The quorum knows this node by another call, so this is a second one, which asks it as a fallback.
            storeHint(call);
            return;
        }
        selfCall = call;
        if (isLocalDone) {
            completeSelfCall(call, localFailure);
        }
    }

    private void storeHint(ReplicaCall call) {
        try {
            coordinator
                    .handoffs()
                    .storeHint(key, set, call.hintFor, coordinator.runtime().wallMillis())
                    .whenEnded(failure ->
                            completeSelfCall(call, failure == null ? null : String.valueOf(failure.getMessage())));
        } catch (NoRoomException | StorageException e) {
            onRefused(call, String.valueOf(e.getMessage()));
        }
    }

    private void completeSelfCall(ReplicaCall call, @Nullable String failure) {
        if (failure == null) {
            onAccepted(call, successStatus(call));
        } else {
            onRefused(call, failure);
        }
    }

    /** Delays the purge of the key's tombstones, as this write may still send versions that they have replaced. */
    @Override
    protected boolean mayHold(StoredKey other, long beforeNanos) {
        return key.equals(other);
    }

    @Override
    Message.Request message(ReplicaCall call) {
        if (!call.isPrimary && call.hintFor.isEmpty()) {
            call.hintFor = primariesToHintFor();
        }
        return new PutReplicaRequest(store.name(), key.key(), set, isSyncedBy(call.peer), truncated, call.hintFor);
    }

    /**
     * Returns the primaries for which a fallback is to store a hint: those that have not acknowledged the write and are
     * overdue, unreachable or down. Each fallback stores the hint for all of them, as another fallback may fail. While
     * the partition moves, all primaries that have not acknowledged are returned, because either quorum may need the
     * hint.
     */
    private List<String> primariesToHintFor() {
        List<String> unacknowledged = new ArrayList<>(3);
        for (Peer peer : coordinator.primaries().findAll(key)) {
            if (!quorum.hasAcknowledged(peer)) {
                ReplicaCall call = quorum.callTo(peer);
                unacknowledged.add(peer.id());
                if (!peer.isUp() || (call != null && (call.isOverdue || call.status == Status.UNREACHABLE))) {
                    hintTargets.add(peer.id());
                }
            }
        }
        List<String> missing =
                unacknowledged.stream().filter(hintTargets::contains).toList();
        // Empty if a primary that was down when the request began is up by now.
        return missing.isEmpty() || coordinator.primaries().isMoving(key) ? unacknowledged : missing;
    }

    /**
     * Returns the nodes that have stored the record, and should store a hint too so that they count in the other quorum
     * of a moving partition. This is needed when that quorum lacks answers from primaries that are down or overdue.
     */
    @Override
    List<Peer> primariesNeededAsFallbacks() {
        boolean isDue = quorum.isJoint() && (!quorum.awaitsHealthyPrimary() || elapsedNanos() >= resendNanos);
        // unmet is the first set of primaries, current or future, that lacks its quorum.
        PreferenceList unmet = isDue && coordinator.primaries().isMoving(key) ? quorum.unmetList() : null;
        if (unmet == null || quorum.hasEnoughAnswers(unmet)) {
            return List.of();
        }
        // Only the preference list used for reads has fallbacks: a joining or leaving node may be gone before it
        // delivers its hints.
        return Arrays.stream(coordinator.routing().preferenceList(key.partition()))
                .filter(peer -> quorum.hasAcknowledged(peer) && !unmet.isPrimary(peer))
                .filter(peer -> calls.stream().noneMatch(call -> call.peer == peer && !call.isPrimary))
                .toList();
    }

    /**
     * Keeps asking while only the quorum of the future primaries is missing. A cluster with fewer than W members cannot
     * reach that quorum without its joining nodes, so the write waits, within its timeout, until they have started.
     */
    @Override
    long pollIntervalNanos() {
        boolean isWaiting = quorum.isJoint() && quorum.isMetIn(quorum.firstList()) && !quorum.isMet();
        return isWaiting && localFailure == null ? timing.retryBaseNanos() / JOINING_TRIES : 0;
    }

    @Override
    @Nullable
    Status recordResponse(ReplicaCall call, Message.Response response) {
        // A node may be asked to store both a record and a hint, so the response must be of the kind that this call
        // asked for: a hint if and only if hintFor is not empty. Otherwise a duplicate response to one call would count
        // for the other.
        return response instanceof PutReplicaResponse put && put.isHint() != call.hintFor.isEmpty()
                ? successStatus(call)
                : null;
    }

    private static Status successStatus(ReplicaCall call) {
        return call.isPrimary ? Status.ACKNOWLEDGED : Status.HINTED;
    }

    @Override
    void succeed() {
        Dot minted = dot;
        if (minted == null) {
            throw new IllegalStateException("a write cannot be acknowledged before it is minted");
        }
        recordWrite(key);
        recordLoad(quorum.longest(ReplicaCall::isOk, Peer::distanceNanos));
        result.complete(new CoordinatedWrite(
                minted, timestamp(), coordinator.self().id(), quorum.answers(elapsedNanos()), trace()));
    }

    private long timestamp() {
        return Math.max(command.seenTimestamp(), set.highestTimestamp());
    }

    @Override
    void fail() {
        // The caller of an anonymous write learns its id only from this failure, and may then retry with it.
        if (command.attempt() == Attempt.ANONYMOUS) {
            rememberWriteId(command.id());
        }
        Outcome outcome = dot == null ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
        QuorumException failure = quorum.failure(describe(), outcome, command.id(), elapsedNanos());
        recordFailure(key, failure);
        result.completeExceptionally(failure);
    }

    @Override
    void rememberWriteId(WriteId id) {
        Dot minted = dot;
        if (minted != null && id.equals(command.id())) {
            coordinator.replica().storeWriteId(key, id, minted);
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
        // If enough replicas are connected in total, the shortage must be one of primaries (the option pw).
        boolean lacksPrimaries = countConnected(peer -> true) >= all;
        int needed = lacksPrimaries ? quorum.requiredPrimaries() : all;
        String operation = describe() + (lacksPrimaries ? " with pw = " + needed : "") + " was not started, as only "
                + (lacksPrimaries
                        ? countConnected(quorum::isPrimary) + " of its primary replicas"
                        : countConnected(peer -> true) + " of its replicas")
                + " can be reached";
        QuorumException failure =
                new QuorumException(operation, Outcome.NOT_APPLIED, needed, 0, unreachable, command.id());
        recordFailure(key, failure);
        emitDone(command.operation(), key, command.id());
        result.completeExceptionally(failure);
    }

    private String describe() {
        return (command.value() == null ? "delete " : "put ") + key;
    }

    @Override
    void onFinished() {
        if (dot != null && localFailure == null) {
            syncUnlessSynced(dot);
            recordMissedWrites();
        }
        emitDone(command.operation(), key, command.id());
    }

    /** Syncs the write on this node if the replica chosen for that has not acknowledged it. */
    private void syncUnlessSynced(Dot minted) {
        Peer chosen = syncReplica;
        ReplicaCall call = chosen == null || chosen.isSelf() ? null : quorum.callTo(chosen);
        boolean isUnsynced = chosen != null && !chosen.isSelf() && (call == null || !call.isOk() || call.hasLostData());
        // If this node was a fallback, it may have handed the write off and deleted it. Handoff has then synced it.
        if (isUnsynced && mayStillStore(minted)) {
            coordinator
                    .replica()
                    .merge(
                            key,
                            set,
                            CausalContext.EMPTY,
                            store.policy().synced(),
                            coordinator.primaries().role(key),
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

    /** Schedules a later delivery (a missed write) to each primary that has not acknowledged and has no hint. */
    private void recordMissedWrites() {
        if (!coordinator.primaries().owns(key)) {
            return;
        }
        List<String> missed = new ArrayList<>(0);
        for (Peer primary : coordinator.primaries().findAll(key)) {
            if (!primary.isSelf() && !quorum.hasAcknowledged(primary) && !quorum.isHintedFor(primary)) {
                missed.add(primary.id());
            }
        }
        if (!missed.isEmpty()) {
            coordinator.handoffs().recordMissedWrite(key, missed);
            missed.forEach(target -> coordinator.handoffs().emitStored(key, target));
        }
    }

    /** Waits briefly for slow but healthy replicas before their writes are recorded as missed. */
    @Override
    boolean awaitsStragglers() {
        return quorum.awaitsHealthyReplica();
    }
}
