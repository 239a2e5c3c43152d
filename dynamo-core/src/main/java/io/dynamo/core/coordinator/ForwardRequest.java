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
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.spi.ByteStore.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a write to a coordinator, as this node is not an owner of the key (Dynamo §4.5).
 *
 * <p>A coordinator that does not answer is sent the write once more, then the next one is tried. The request to that
 * one says that the write may already be minted. When it is this node's turn, it coordinates the write itself, as a
 * fallback (§4.6).
 */
final class ForwardRequest extends CoordinatedRequest {

    /** Each send waits at least the retry base divided by this. Each coordinator is sent the write at most twice. */
    private static final int TRIES = 8;

    private static final long OTHER_STATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final StoredKey key;
    private final WriteCommand command;
    private final WritePlan plan;
    private final CompletableFuture<CoordinatedWrite> result;
    private final Peer[] coordinators;
    private final List<ReplicaAnswer> tried = new ArrayList<>();
    private final long retryNanos;
    private int place = -1;
    private int sendsToThis;
    // When the current coordinator was first asked, counted from the start of the request.
    private long askedNanos;
    private long lastIncarnationId;
    private boolean isEnded;
    // The coordinator knows another state of the cluster, and is asked again soon.
    private boolean hasOtherState;
    // The reason given by a coordinator that had no room for the write; empty if there was none.
    private String noRoom = "";
    // The reason given by a coordinator whose storage refused the write; empty if there was none.
    private String storageFailed = "";
    // A send was not answered: from now on the outcome is unknown.
    private boolean mayBeMinted;
    // A send to an earlier coordinator was not answered: the current one must read before it mints.
    private boolean mayBeMintedElsewhere;
    // Reports the success of an earlier coordinator, should the attempt of this node fail.
    private @Nullable Runnable lateSuccess;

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
        this.retryNanos = retryBaseNanos / TRIES;
        if (recorder != null) {
            PreferenceList list = PreferenceList.of(coordinator.routing(), store.name(), key.partition());
            recorder.begin(list.peers(), list.n(), plan.w());
        }
    }

    void start() {
        requests.add(this);
        next("");
    }

    /** Tries the next coordinator; fails if none is left. */
    private void next(String why) {
        if (place >= 0) {
            tried.add(new ReplicaAnswer(
                    coordinators[place].id(),
                    why.isEmpty() ? Status.NO_ANSWER : Status.FAILED,
                    Duration.ofNanos(elapsedNanos()),
                    why));
        }
        while (++place < coordinators.length) {
            mayBeMintedElsewhere |= mayBeMinted;
            sendsToThis = 0;
            askedNanos = elapsedNanos();
            if (coordinators[place].isSelf()) {
                coordinateHere();
                return;
            }
            if (send()) {
                return;
            }
            tried.add(new ReplicaAnswer(
                    coordinators[place].id(), Status.UNREACHABLE, Duration.ZERO, coordinators[place].problem()));
        }
        end(noneLeft());
    }

    private DynamoException noneLeft() {
        if (!mayBeMinted && !noRoom.isEmpty()) {
            return new OverloadedException("put " + key + ": " + noRoom, OperationLimit.RETRY_AFTER);
        }
        if (!mayBeMinted && !storageFailed.isEmpty()) {
            return new StorageFailedException("put " + key + ": " + storageFailed, null);
        }
        Outcome outcome = mayBeMinted ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        return unconfirmed("", outcome);
    }

    /**
     * Coordinates the write on this node, with all the time that is left. Another coordinator is tried only if this
     * node cannot store the write.
     */
    private void coordinateHere() {
        WriteCommand mine = mayBeMintedElsewhere ? command.as(Attempt.RETRY_ELSEWHERE) : command;
        long leftNanos = Math.max(1, deadlineNanos - coordinator.runtime().nanoTime());
        WritePlan rest = plan.within(leftNanos);
        wakeNanos = Long.MAX_VALUE;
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
                noRoom = String.valueOf(failure.getMessage());
                next(noRoom);
            } else if (failure instanceof StorageFailedException refusal && refusal.outcome() == Outcome.NOT_APPLIED) {
                storageFailed = String.valueOf(failure.getMessage());
                next(storageFailed);
            } else {
                finish();
                RetryOutcomes.unknownOnFailure(mine, result).completeExceptionally(failure);
            }
        });
        coordinator.coordinateIfRoom(store, key, mine, rest, here);
    }

    private boolean send() {
        Peer peer = coordinators[place];
        boolean isLinked = peer.isLinked();
        // A coordinator that has restarted counts as another one: it may have lost a version that its replicas have.
        long incarnationId = peer.incarnationId();
        mayBeMintedElsewhere |= mayBeMinted && incarnationId != lastIncarnationId;
        lastIncarnationId = incarnationId;
        boolean sent = send(
                peer,
                new CoordinatePutRequest(
                        store.name(),
                        key.key(),
                        command.as(attempt()),
                        new CoordinatePutRequest.Acks(plan.w(), plan.pw(), plan.durable())));
        if (sent) {
            sendsToThis++;
            wakeIn(isLast() ? withBackoff(waitNanos()) : waitNanos());
        } else if (isLinked) {
            // The frame may have arrived although the transport reports a failure: the connection broke too late.
            mayBeMinted = true;
        }
        if (recorder != null) {
            recorder.forwarded(peer.id(), elapsedNanos(), sent);
        }
        return sent;
    }

    private long waitNanos() {
        return Math.max(retryNanos, withMargin(distanceNanos(coordinators[place])));
    }

    /** Estimates the round trips of the write: to its coordinator, and from there to the last owner of its quorum. */
    private long distanceNanos(Peer to) {
        PreferenceList list = PreferenceList.of(coordinator.routing(), store.name(), key.partition());
        long[] distances = new long[list.owners()];
        Arrays.setAll(
                distances,
                rank -> list.peers()[rank].isUp()
                        ? list.peers()[rank].distanceNanos()
                        : coordinator.routing().distanceNanos());
        Arrays.sort(distances);
        return to.distanceNanos() + distances[list.within(Math.max(plan.w(), Math.max(plan.pw(), plan.durable()))) - 1];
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
                // But this node may be minting a retry, which only its own receipt covers (ADR 0003).
                lateSuccess = () -> succeed(from, late);
            } else {
                succeed(from, late);
            }
            return;
        }
        if (place >= coordinators.length || from != coordinators[place]) {
            return;
        }
        if (response instanceof CoordinatePutResponse answer) {
            onAnswer(from, answer);
        } else if (response instanceof Rejection rejection) {
            if (rejection.reason() == Rejection.Reason.OTHER_PLACEMENT) {
                // Nothing was applied. Both nodes learn the latest state of the cluster within moments.
                hasOtherState = true;
                wakeIn(OTHER_STATE_NANOS);
                return;
            }
            // The network may have delivered another copy of the frame to the incarnation that has ended.
            mayBeMinted |= rejection.reason() == Rejection.Reason.STALE_INCARNATION;
            refusedBy(from, rejection.reason() + " " + rejection.detail());
            if (rejection.reason() == Rejection.Reason.OVERLOADED) {
                refuse(new OverloadedException(from.id() + ": " + rejection.detail(), OperationLimit.RETRY_AFTER));
            } else {
                next(rejection.reason() + " " + rejection.detail());
            }
        }
    }

    private void onAnswer(Peer from, CoordinatePutResponse answer) {
        if (answer.failure() != CoordinatePutResponse.Failure.NONE) {
            refusedBy(from, answer.reason());
            mayBeMinted |= answer.outcome() == Outcome.UNKNOWN;
        }
        switch (answer.failure()) {
            case NONE -> succeed(from, answer);
            case NOT_COORDINATOR -> next(answer.reason());
            case NO_ROOM -> {
                noRoom = from.id() + ": " + answer.reason();
                next(noRoom);
            }
            case QUORUM -> {
                if (answer.outcome() == Outcome.NOT_APPLIED && !isLast()) {
                    // Another coordinator may reach more replicas.
                    next(answer.reason());
                } else {
                    endAs(answer);
                }
            }
            case OVERLOADED -> refuse(new OverloadedException(answer.reason(), OperationLimit.RETRY_AFTER));
            case LIMIT -> refuse(new LimitExceededException(answer.reason()));
            case STORAGE -> {
                storageFailed = from.id() + ": " + answer.reason();
                next(answer.reason());
            }
            case WRITE_ID -> {
                // A retry looks too old to a clock that is ahead. A new write is refused only if its id is taken.
                if (isLast() || (!mayBeMinted && !command.isRetry())) {
                    refuseId(answer.reason());
                } else {
                    next(answer.reason());
                }
            }
        }
    }

    private void endAs(CoordinatePutResponse answer) {
        end(new QuorumException(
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
            next("it reported success without identifying the new version");
            return;
        }
        if (recorder != null) {
            recorder.coordinatedBy(from.id(), elapsedNanos(), answer.answers());
        }
        if (!isCoordinatedHere()) {
            written(key);
            recordLoad(distanceNanos(from));
        }
        finish();
        result.complete(
                new CoordinatedWrite(answer.dot().get(), answer.timestamp(), from.id(), answer.answers(), trace()));
    }

    /** Reports a refused write id, unless only this request has sent the write again: then the caller may still retry it. */
    private void refuseId(String reason) {
        if (mayBeMinted && !command.isRetry()) {
            endUnknown(reason);
        } else {
            end(new WriteIdException(reason, Outcome.NOT_APPLIED, command.id()));
        }
    }

    /** Reports a refusal. It proves that nothing was applied only if every earlier send was answered. */
    private void refuse(DynamoException refusal) {
        if (mayBeMinted) {
            endUnknown(String.valueOf(refusal.getMessage()));
        } else {
            end(refusal);
        }
    }

    private void endUnknown(String lastAnswer) {
        tried.add(new ReplicaAnswer(
                coordinators[place].id(), Status.FAILED, Duration.ofNanos(elapsedNanos()), lastAnswer));
        end(unconfirmed("", Outcome.UNKNOWN));
    }

    /** Returns the failure of a write for which no coordinator has reported any acknowledgement. */
    private QuorumException unconfirmed(String when, Outcome outcome) {
        int required = PreferenceList.of(coordinator.routing(), store.name(), key.partition())
                .within(Math.max(plan.w(), plan.durable()));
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

    /** The write may have been minted already, and may be minted again. */
    @Override
    protected boolean mayHold(StoredKey other, long beforeNanos) {
        return key.equals(other);
    }

    @Override
    protected void onWake(long nowNanos) {
        if (hasOtherState && nowNanos < deadlineNanos) {
            hasOtherState = false;
            sendsToThis--;
            if (elapsedNanos() - askedNanos >= 2 * waitNanos() && !isLast()) {
                // Its storage may have failed, and then it never adopts the state. A late copy could still be minted.
                mayBeMinted = true;
                next("it uses another state of the cluster");
            } else if (!send()) {
                next("");
            }
            return;
        }
        mayBeMinted = true;
        coordinators[Math.min(place, coordinators.length - 1)].doubted();
        if (nowNanos >= deadlineNanos) {
            place = Math.min(place, coordinators.length - 1);
            tried.add(new ReplicaAnswer(
                    coordinators[place].id(), Status.NO_ANSWER, Duration.ofNanos(elapsedNanos()), ""));
            end(unconfirmed("", Outcome.UNKNOWN));
        } else if ((sendsToThis * waitNanos() >= 2 * retryNanos && !isLast()) || !send()) {
            next("");
        }
    }

    private boolean isLast() {
        return place == coordinators.length - 1;
    }

    @Override
    public void onClose() {
        end(unconfirmed(" before this node was closed, or the store dropped", Outcome.UNKNOWN));
    }

    private void end(DynamoException failure) {
        if (!isEnded) {
            if (!isCoordinatedHere()) {
                failed(key, failure);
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

    /** If so, the local request reports how the write ended. */
    private boolean isCoordinatedHere() {
        return place < coordinators.length && coordinators[place].isSelf();
    }
}
