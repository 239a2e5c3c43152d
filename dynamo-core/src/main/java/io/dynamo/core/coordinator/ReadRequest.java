package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates a get (Dynamo §4.5, §5): asks R replicas, and one more whenever one is overdue or fails. It merges and
 * returns their versions, then sends the merged record to stale owners (read repair, {@link #finished}).
 */
final class ReadRequest extends QuorumRequest {

    private static final int FALLBACKS_ASKED = 2;
    /** The read before a retried write takes at most the retry base of the write divided by this. */
    private static final int BEFORE_MINT_DIVISOR = 2;

    /** A read that misses writes of its session asks the replicas again this many times within the retry base. */
    private static final int SESSION_RETRIES = 8;
    /** From this size on, replicas are asked with the digest of a record, and send theirs only if it differs. */
    private static final int LARGE_BYTES = 4 << 10;

    private final StoredKey key;
    private final CompletableFuture<CoordinatedRead> result;
    // The write that is minted after this read unless a replica knows it; null for any other read.
    private final @Nullable WriteId retried;
    private final SessionGuarantee session;
    // The quorum was reached: if the read still fails, writes of the session were missing.
    private boolean hadQuorum;
    // How long a read before minting waits for healthy replicas beyond its majority.
    private long maxWaitNanos;
    private VersionSet merged = VersionSet.EMPTY;
    // The answer to each call, by its index in calls; null while it is pending.
    private VersionSet[] answers = new VersionSet[4];
    // The first large answer, usually this node's. It never changes: a late answer must refer to the same versions.
    private @Nullable VersionSet large;

    ReadRequest(
            Coordinator coordinator,
            StorePolicy store,
            StoredKey key,
            ReadPlan plan,
            CompletableFuture<CoordinatedRead> result,
            @Nullable WriteId retried) {
        super(
                coordinator,
                store,
                coordinator.quorum(Quorum.Kind.READ, store, key.partition(), plan.r(), plan.pr()),
                plan.timeoutNanos(),
                retried != null ? null : TraceRecorder.of(coordinator, key, plan.trace()));
        this.key = key;
        this.result = result;
        this.retried = retried;
        this.session = plan.session();
    }

    /** Reads for a write that may have been minted already: a majority, and fallbacks that may have minted it. */
    static void beforeMint(
            Coordinator coordinator,
            StorePolicy store,
            StoredKey key,
            WriteId id,
            long writeTimeoutNanos,
            CompletableFuture<CoordinatedRead> result) {
        int n = coordinator.routing().quorum(store.name()).n();
        int majority = n / 2 + 1;
        long baseNanos = coordinator.retryBaseNanos(writeTimeoutNanos);
        long timeoutNanos = baseNanos / BEFORE_MINT_DIVISOR;
        ReadRequest beforeMint = new ReadRequest(
                coordinator, store, key, new ReadPlan(majority, 0, false, timeoutNanos, false), result, id);
        long failoverNanos = baseNanos / RESENDS;
        // The wait must end before a forwarding node fails over again. A short timeout has already shrunk by then.
        beforeMint.maxWaitNanos = baseNanos < writeTimeoutNanos ? failoverNanos * 3 / 4 : failoverNanos;
        beforeMint.start(n + FALLBACKS_ASKED);
    }

    /**
     * Prefers owners to fallbacks, which only know what was written during one outage (traps T14). Among owners it
     * prefers this node, as that costs no message, then the fastest.
     */
    @Override
    ReplicaPlan replicaPlan(PreferenceList list) {
        return ReplicaPlan.of(list).sorted((one, other) -> {
            int byRole = Integer.compare(role(one), role(other));
            return byRole != 0 ? byRole : Long.compare(one.cost(), other.cost());
        });
    }

    @Override
    long hedgeNanos() {
        long distance = awaitedDistanceNanos();
        return distance + coordinator.hedgeNanos(quorum.longest(ReplicaCall::isOpen, Peer::overdueNanos) - distance);
    }

    private int role(Peer peer) {
        return !peer.isUp() ? 2 : quorum.isOwner(peer) ? 0 : 1;
    }

    /**
     * Returns whether this read may still write an old version: always if it precedes a mint, otherwise if it began
     * before that time.
     */
    @Override
    protected boolean mayHold(StoredKey other, long beforeNanos) {
        return key.equals(other) && (retried != null || startNanos - beforeNanos <= 0);
    }

    @Override
    Message.Request message(ReplicaCall call) {
        Optional<Digest> known = large == null ? Optional.empty() : Optional.of(Digest.of(key.bytes(), large));
        return new GetReplicaRequest(store.name(), key.key(), Optional.ofNullable(retried), known);
    }

    @Override
    void askSelf(ReplicaCall call) {
        if (coordinator.isRecovering(store.name(), key.partition())) {
            refused(call, Rejection.Reason.RECOVERING.toString());
            return;
        }
        coordinator.replica().read(key, (set, failure) -> {
            if (set != null) {
                accepted(call, mergeAnswer(call, set));
            } else {
                refused(call, String.valueOf(failure));
            }
        });
    }

    @Override
    @Nullable
    Status take(ReplicaCall call, Message.Response response) {
        if (!(response instanceof GetReplicaResponse get)) {
            return null;
        }
        if (retried != null && get.minted().isPresent()) {
            coordinator.replica().remember(key, retried, get.minted().get());
        }
        VersionSet set = get.isKnown() ? large : get.set();
        return set == null ? null : mergeAnswer(call, set);
    }

    private Status mergeAnswer(ReplicaCall call, VersionSet set) {
        int place = calls.indexOf(call);
        if (place >= answers.length) {
            answers = Arrays.copyOf(answers, place + 2);
        }
        if (recorder != null) {
            recorder.received(call.peer.id(), set);
        }
        if (large == null && set.encodedBytes() >= LARGE_BYTES) {
            large = set;
        }
        answers[place] = set;
        merged = merged.merge(set);
        return set.hasValue() ? Status.VALUE : set.isEmpty() ? Status.NOT_FOUND : Status.TOMBSTONE;
    }

    /**
     * A read with a session waits until the answers include the writes that the session has seen. A read before a mint
     * waits for all replicas that are up: one of them may have the only copy of the write, or be the only one to know
     * that it was replaced.
     */
    @Override
    boolean isEnough() {
        hadQuorum = true;
        if (retried == null) {
            return session.isSatisfiedBy(merged);
        }
        return elapsedNanos() >= maxWaitNanos() || !quorum.awaitsHealthyReplica();
    }

    @Override
    long maxWaitNanos() {
        return maxWaitNanos;
    }

    @Override
    long retryNanos() {
        return !hadQuorum || session.isNone() || session.isExpired() ? 0 : retryBaseNanos / SESSION_RETRIES;
    }

    @Override
    void succeed() {
        if (retried == null) {
            read(key, merged.versions().size());
        }
        recordLoad(quorum.longest(ReplicaCall::isOk, Peer::distanceNanos));
        boolean isGivenUp = session.isSatisfiedBy(merged) && !session.isKeptBy(merged);
        result.complete(new CoordinatedRead(merged, quorum.answered(), isConverged(), trace(), isGivenUp));
    }

    private boolean isConverged() {
        for (VersionSet known : answers) {
            if (known != null && known != merged && known.merge(merged) != known) {
                return false;
            }
        }
        return true;
    }

    @Override
    void fail() {
        String operation = "get " + key + (session.isKeptBy(merged) ? "" : " with all writes of its session");
        QuorumException failure = quorum.failure(operation, Outcome.NOT_APPLIED, null, elapsedNanos());
        if (retried == null) {
            failed(key, failure);
        }
        result.completeExceptionally(failure);
    }

    @Override
    boolean awaitsStragglers() {
        return true;
    }

    /**
     * Read repair, after the wait for late answers: sends the merged record to the owners that answered with older data.
     * Fallbacks are left alone: they would have to hand off data that was only read (traps T21).
     */
    @Override
    void finished() {
        if (!merged.isEmpty()) {
            repair();
        }
        emitDone(NodeEvent.Operation.GET, key, null);
    }

    private void repair() {
        for (int place = 0; place < calls.size(); place++) {
            ReplicaCall call = calls.get(place);
            VersionSet known = place < answers.length ? answers[place] : null;
            if (known == null || !call.isOwner || known.merge(merged) == known) {
                continue;
            }
            repaired(call.peer, merged);
            if (call.peer.isSelf()) {
                if (coordinator.owners().owns(key)) {
                    coordinator.replica().merge(key, merged, store.policy(), failure -> {});
                }
            } else {
                call.peer.send(
                        0, TimeUnit.SECONDS.toMicros(1), new PutReplicaRequest(store.name(), key.key(), merged, false));
            }
        }
    }
}
