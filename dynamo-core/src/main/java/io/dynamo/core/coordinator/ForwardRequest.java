package io.dynamo.core.coordinator;

import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.WriteIdException;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.NoRoomException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.Sequencing;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a write to a coordinator, because this node is not among the key's {@linkplain io.dynamo.api primaries} or
 * has no room for the write (Dynamo §4.5).
 *
 * <p>The candidates are tried in order. One that does not answer is sent the write once more, and then the next one is
 * tried. When it is this node's turn, it coordinates the write itself, as a fallback (§4.6).
 *
 * <p>The write of an update goes to the key's {@link Sequencer} first. A {@link SequencerWait} decides when to move on,
 * and the other candidates get an ordinary write.
 *
 * <p>After an unanswered send, the write may have been {@linkplain Replica#mint minted} without this node knowing.
 * Later candidates must therefore look for that version before they mint, and any failure has the outcome UNKNOWN.
 */
final class ForwardRequest extends CoordinatedRequest {

    private static final String NO_ANSWER = "";

    private final StoredKey key;
    private final WriteCommand command;
    private final WritePlan plan;
    private final CompletableFuture<CoordinatedWrite> result;
    private final Peer[] coordinators;
    private final List<ReplicaAnswer> tried = new ArrayList<>();
    private final long minWaitNanos;
    // The index of the current candidate in coordinators; -1 before the first one is tried.
    private int candidateIndex = -1;
    private int sendsToCurrent;
    // When the current coordinator was first asked, counted from the start of the request.
    private long askedNanos;
    private long lastIncarnationId;
    private boolean isEnded;
    // The current coordinator disagrees with this node about the ring, and will be asked again shortly.
    private boolean hasStateMismatch;
    // The reason given by a coordinator that had no room for the write; empty if there was none.
    private String noRoomReason = "";
    // The reason given by a coordinator whose storage refused the write; empty if there was none.
    private String storageReason = "";
    // A send was not answered: from now on the outcome is unknown.
    private boolean mayBeMinted;
    // A send to an earlier coordinator was not answered: the current one must read before it mints.
    private boolean mayBeMintedElsewhere;
    // Reports the success of an earlier coordinator, should the attempt of this node fail.
    private @Nullable Runnable lateSuccess;
    // Null unless the current candidate is the sequencer of an update.
    private @Nullable SequencerWait sequencerWait;
    private Sequencing sequencing;

    ForwardRequest(
            Coordinator coordinator,
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result,
            Peer[] coordinators) {
        super(coordinator, store, plan.timeoutNanos(), TraceRecorder.of(coordinator, key, plan.trace()));
        this.key = key;
        this.command = command;
        this.plan = plan;
        this.result = result;
        this.coordinators = coordinators;
        this.mayBeMintedElsewhere = command.attempt() == Attempt.RETRY_ELSEWHERE;
        this.minWaitNanos = timing.forwardNanos();
        this.sequencing = plan.sequencing();
        if (recorder != null) {
            PreferenceList list = PreferenceList.of(coordinator.routing(), store.name(), key.partition());
            recorder.begin(list.peers(), list.n(), plan.w());
        }
    }

    void start() {
        requests.add(this);
        tryNextCoordinator(/* why= */ "");
    }

    /** Tries the next coordinator, or fails if none is left. {@code why} is the reason for leaving the current one. */
    private void tryNextCoordinator(String why) {
        if (candidateIndex >= 0) {
            leaveSequencer(why.isEmpty());
            tried.add(new ReplicaAnswer(
                    coordinators[candidateIndex].id(),
                    why.isEmpty() ? Status.NO_ANSWER : Status.FAILED,
                    Duration.ofNanos(elapsedNanos()),
                    why));
        }
        while (++candidateIndex < coordinators.length) {
            mayBeMintedElsewhere |= mayBeMinted;
            sendsToCurrent = 0;
            askedNanos = elapsedNanos();
            if (coordinators[candidateIndex].isSelf()) {
                coordinateHere();
                return;
            }
            if (candidateIndex == 0 && plan.takesTurn()) {
                sequencerWait = new SequencerWait(
                        coordinators[0],
                        coordinator.routing().preferenceList(key.partition()),
                        startNanos,
                        plan,
                        waitNanos());
            }
            if (send()) {
                return;
            }
            leaveSequencer(/* isUnresponsive= */ true);
            tried.add(new ReplicaAnswer(
                    coordinators[candidateIndex].id(),
                    Status.UNREACHABLE,
                    Duration.ZERO,
                    coordinators[candidateIndex].problem()));
        }
        fail(noCoordinatorFailure());
    }

    private void leaveSequencer(boolean isUnresponsive) {
        if (sequencerWait != null) {
            sequencerWait = null;
            sequencing = isUnresponsive ? Sequencing.after(coordinators[0].id()) : Sequencing.NONE;
            coordinator.stats().recordMissedTurn();
        }
    }

    private DynamoException noCoordinatorFailure() {
        if (!mayBeMinted && !noRoomReason.isEmpty()) {
            return new OverloadedException("put " + key + ": " + noRoomReason, OperationLimit.RETRY_AFTER);
        }
        if (!mayBeMinted && !storageReason.isEmpty()) {
            return new StorageFailedException("put " + key + ": " + storageReason, null);
        }
        Outcome outcome = mayBeMinted ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        return unconfirmedFailure(/* when= */ "", outcome);
    }

    /**
     * Coordinates the write on this node, with all the time that is left. Another coordinator is tried only if this
     * node cannot store the write.
     */
    private void coordinateHere() {
        WriteCommand mine = mayBeMintedElsewhere ? command.withAttempt(Attempt.RETRY_ELSEWHERE) : command;
        long leftNanos = Math.max(1, deadlineNanos - coordinator.runtime().nanoTime());
        WritePlan rest = plan.withTimeout(leftNanos).with(sequencing);
        wakeNanos = Long.MAX_VALUE; // The local request has its own timer.
        CompletableFuture<CoordinatedWrite> here = new CompletableFuture<>();
        var unused = here.whenComplete((done, failure) -> {
            if (isEnded) {
                return;
            }
            if (failure == null) {
                finish();
                result.complete(done);
            } else if (lateSuccess != null) {
                lateSuccess.run();
            } else if (failure instanceof NoRoomException) {
                noRoomReason = String.valueOf(failure.getMessage());
                tryNextCoordinator(noRoomReason);
            } else if (failure instanceof StorageFailedException refusal && refusal.outcome() == Outcome.NOT_APPLIED) {
                storageReason = String.valueOf(failure.getMessage());
                tryNextCoordinator(storageReason);
            } else {
                finish();
                RetryOutcomes.unknownOnFailure(mine, result).completeExceptionally(failure);
            }
        });
        coordinator.coordinateIfRoom(store, key, mine, rest, here);
    }

    /** Sends the write to the current candidate and sets the timer. Returns false if the candidate is unreachable. */
    private boolean send() {
        Peer peer = coordinators[candidateIndex];
        boolean wasConnected = peer.isLinked();
        // A restart changes the incarnation id. The node may have lost a version that it minted and replicated before,
        // so it counts as another coordinator.
        long incarnationId = peer.incarnationId();
        mayBeMintedElsewhere |= mayBeMinted && incarnationId != lastIncarnationId;
        lastIncarnationId = incarnationId;
        boolean sent = send(
                peer,
                new CoordinatePutRequest(
                        store.name(), key.key(), command.withAttempt(attempt()), plan.acks(), sequencing));
        if (sent) {
            sendsToCurrent++;
            wakeIn(
                    sequencerWait != null
                            ? sequencerWait.onSent(requests.nanoTime())
                            : isLast() ? withBackoff(waitNanos()) : waitNanos());
        } else if (wasConnected) {
            // The connection may have broken after it delivered the message, although the transport reports a failure.
            mayBeMinted = true;
        }
        if (recorder != null) {
            recorder.recordForward(peer.id(), elapsedNanos(), sent);
        }
        return sent;
    }

    private long waitNanos() {
        return Math.max(minWaitNanos, withMargin(distanceNanos(coordinators[candidateIndex])));
    }

    /** Estimates the round trips of the write: to its coordinator, and from there to the last primary of its quorum. */
    private long distanceNanos(Peer to) {
        PreferenceList list = PreferenceList.of(coordinator.routing(), store.name(), key.partition());
        long[] distances = new long[list.primaryCount()];
        Arrays.setAll(
                distances,
                rank -> list.peers()[rank].isUp()
                        ? list.peers()[rank].distanceNanos()
                        : coordinator.routing().distanceNanos());
        Arrays.sort(distances);
        int awaited = plan.awaitsAll() ? list.n() : Math.max(plan.w(), Math.max(plan.pw(), plan.durable()));
        return to.distanceNanos() + distances[list.capped(awaited) - 1];
    }

    private Attempt attempt() {
        if (mayBeMintedElsewhere) {
            return Attempt.RETRY_ELSEWHERE;
        }
        return command.isRetry() ? Attempt.RETRY : Attempt.FIRST;
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        if (response instanceof CoordinatePutResponse late && late.dot().isPresent()) {
            // A success counts from every coordinator that was asked, however late it comes.
            if (isCoordinatedHere()) {
                // This node may be minting a second version. A context built from the late answer would not cover that
                // version, so the answer is used only if the local attempt fails (ADR 0003).
                lateSuccess = () -> succeed(from, late);
            } else {
                succeed(from, late);
            }
            return;
        }
        if (candidateIndex >= coordinators.length || from != coordinators[candidateIndex]) {
            return;
        }
        if (response instanceof CoordinatePutResponse answer) {
            onAnswer(from, answer);
        } else if (response instanceof Rejection rejection) {
            if (rejection.reason() == Rejection.Reason.OTHER_PLACEMENT) {
                // Nothing was applied. Both nodes learn the latest state of the cluster within moments.
                hasStateMismatch = true;
                wakeIn(RequestTiming.STATE_MISMATCH_DELAY_NANOS);
                return;
            }
            // The node has restarted, but may have received a duplicate of the message before the restart.
            mayBeMinted |= rejection.reason() == Rejection.Reason.STALE_INCARNATION;
            recordRefusal(from, rejection.reason() + " " + rejection.detail());
            if (rejection.reason() == Rejection.Reason.OVERLOADED) {
                refuse(new OverloadedException(from.id() + ": " + rejection.detail(), OperationLimit.RETRY_AFTER));
            } else {
                tryNextCoordinator(rejection.reason() + " " + rejection.detail());
            }
        }
    }

    private void onAnswer(Peer from, CoordinatePutResponse answer) {
        if (answer.failure() != CoordinatePutResponse.Failure.NONE) {
            recordRefusal(from, answer.reason());
            mayBeMinted |= answer.outcome() == Outcome.UNKNOWN;
        }
        switch (answer.failure()) {
            case NONE -> succeed(from, answer);
            case TURN -> onTurnRefused(answer);
            case NOT_COORDINATOR -> tryNextCoordinator(answer.reason());
            case NO_ROOM -> {
                noRoomReason = from.id() + ": " + answer.reason();
                tryNextCoordinator(noRoomReason);
            }
            case QUORUM -> {
                if (answer.outcome() == Outcome.NOT_APPLIED && !isLast()) {
                    // Another coordinator may reach more replicas.
                    tryNextCoordinator(answer.reason());
                } else {
                    endWithQuorumFailure(answer);
                }
            }
            case OVERLOADED -> refuse(new OverloadedException(answer.reason(), OperationLimit.RETRY_AFTER));
            case LIMIT -> refuse(new LimitExceededException(answer.reason()));
            case STORAGE -> {
                storageReason = from.id() + ": " + answer.reason();
                tryNextCoordinator(answer.reason());
            }
            case WRITE_ID -> {
                // The write id was refused. A retry may only look too old to a node whose clock is ahead, so another
                // node is tried. A first attempt is refused only if its id is already in use, which is final.
                if (isLast() || (!mayBeMinted && !command.isRetry())) {
                    refuseId(answer.reason());
                } else {
                    tryNextCoordinator(answer.reason());
                }
            }
        }
    }

    /**
     * Reports that another update came first. The sequencer gives all copies of a request the same answer, so even a
     * resent write is not applied. If it has restarted, the write has been sent as a retry, whose answer counts instead.
     */
    private void onTurnRefused(CoordinatePutResponse answer) {
        if (!mayBeMintedElsewhere) {
            finish();
            result.completeExceptionally(new TurnRefusedException(answer.current()));
        }
    }

    private void endWithQuorumFailure(CoordinatePutResponse answer) {
        fail(new QuorumException(
                answer.reason(),
                outcome(answer),
                answer.required(),
                answer.acknowledged(),
                answer.answers(),
                command.id()));
    }

    private void succeed(Peer from, CoordinatePutResponse answer) {
        if (answer.dot().isEmpty()) {
            mayBeMinted = true;
            tryNextCoordinator("it reported success without identifying the new version");
            return;
        }
        if (recorder != null) {
            recorder.recordRemoteWrite(from.id(), elapsedNanos(), answer.answers());
        }
        if (!isCoordinatedHere()) {
            recordWrite(key);
            recordLoad(distanceNanos(from));
        }
        finish();
        result.complete(
                new CoordinatedWrite(answer.dot().get(), answer.timestamp(), from.id(), answer.answers(), trace()));
    }

    /** Reports a refused write id. If this request's own resend may be the cause, reports UNKNOWN instead. */
    private void refuseId(String reason) {
        if (mayBeMinted && !command.isRetry()) {
            endUnknown(reason);
        } else {
            fail(new WriteIdException(reason, Outcome.NOT_APPLIED, command.id()));
        }
    }

    /** Reports a refusal. It proves that nothing was applied only if every earlier send was answered. */
    private void refuse(DynamoException refusal) {
        if (mayBeMinted) {
            endUnknown(String.valueOf(refusal.getMessage()));
        } else {
            fail(refusal);
        }
    }

    private void endUnknown(String lastAnswer) {
        tried.add(new ReplicaAnswer(
                coordinators[candidateIndex].id(), Status.FAILED, Duration.ofNanos(elapsedNanos()), lastAnswer));
        fail(unconfirmedFailure(/* when= */ "", Outcome.UNKNOWN));
    }

    /** Returns the failure of a write for which no coordinator has reported any acknowledgement. */
    private QuorumException unconfirmedFailure(String when, Outcome outcome) {
        int required = PreferenceList.of(coordinator.routing(), store.name(), key.partition())
                .capped(Math.max(plan.w(), plan.durable()));
        return new QuorumException(
                "forwarded write of " + key + ", which no coordinator confirmed" + when,
                outcome,
                required,
                0,
                tried,
                command.id());
    }

    private Outcome outcome(CoordinatePutResponse answer) {
        return mayBeMinted ? Outcome.UNKNOWN : answer.outcome();
    }

    /** Delays the purge of the key's tombstones, because this write may be a retry of one that they have replaced. */
    @Override
    protected boolean mayHold(StoredKey other, long beforeNanos) {
        return key.equals(other);
    }

    @Override
    protected void onWake(long nowNanos) {
        if (hasStateMismatch && nowNanos < deadlineNanos) {
            hasStateMismatch = false;
            sendsToCurrent--;
            if (elapsedNanos() - askedNanos >= 2 * waitNanos() && !isLast()) {
                // The mismatch persists: a node whose storage has failed never adopts a new ring. Move on, but assume
                // that the node may still receive and mint a delayed copy of the write.
                mayBeMinted = true;
                tryNextCoordinator("it uses another state of the cluster");
            } else if (!send()) {
                tryNextCoordinator(NO_ANSWER);
            }
            return;
        }
        if (sequencerWait != null && nowNanos < deadlineNanos && !isLast()) {
            awaitSequencer(sequencerWait, nowNanos);
            return;
        }
        // No answer came. Give up at the deadline, move on after twice the minimum wait, and otherwise send again.
        mayBeMinted = true;
        coordinators[Math.min(candidateIndex, coordinators.length - 1)].requestProbe();
        if (nowNanos >= deadlineNanos) {
            candidateIndex = Math.min(candidateIndex, coordinators.length - 1);
            tried.add(new ReplicaAnswer(
                    coordinators[candidateIndex].id(), Status.NO_ANSWER, Duration.ofNanos(elapsedNanos()), ""));
            fail(unconfirmedFailure(/* when= */ "", Outcome.UNKNOWN));
        } else if ((sendsToCurrent * waitNanos() >= 2 * minWaitNanos && !isLast()) || !send()) {
            tryNextCoordinator(NO_ANSWER);
        }
    }

    private void awaitSequencer(SequencerWait wait, long nowNanos) {
        SequencerWait.Action action = wait.onWake(nowNanos);
        if (action == SequencerWait.Action.PROBE) {
            coordinators[0].recordRequest(nowNanos);
            send(coordinators[0], new ProbeRequest(key.partition()));
        }
        if (action == SequencerWait.Action.PROBE || action == SequencerWait.Action.WAIT) {
            wakeIn(wait.delayNanos(nowNanos));
            return;
        }
        mayBeMinted = true;
        if (action == SequencerWait.Action.GIVE_UP || !send()) {
            tryNextCoordinator(NO_ANSWER);
        }
    }

    private boolean isLast() {
        return candidateIndex == coordinators.length - 1;
    }

    @Override
    public void onClose() {
        fail(unconfirmedFailure(" before this node was closed, or the store dropped", Outcome.UNKNOWN));
    }

    private void fail(DynamoException failure) {
        if (!isEnded) {
            if (!isCoordinatedHere()) {
                recordFailure(key, failure);
            }
            finish();
            result.completeExceptionally(failure);
        }
    }

    private void finish() {
        isEnded = true;
        requests.remove(this);
        if (!isCoordinatedHere()) {
            emitDone(command.operation(), key, command.id());
        }
    }

    /** Returns whether this node is the current coordinator. Its own request then records the metrics and events. */
    private boolean isCoordinatedHere() {
        return candidateIndex < coordinators.length && coordinators[candidateIndex].isSelf();
    }
}
