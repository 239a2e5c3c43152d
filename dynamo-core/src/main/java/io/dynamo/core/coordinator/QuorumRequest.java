package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Trace;
import io.dynamo.core.coordinator.QuorumHold.Reason;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the replicas of a partition until a quorum has answered (Dynamo §5), or the request times out. After the result
 * it waits a little longer for late answers (<em>stragglers</em>).
 *
 * <p>Replicas are asked in the order of a {@link ReplicaPlan}: normally the {@linkplain io.dynamo.api primaries}, then
 * the fallbacks. The first N of the plan are its <em>targets</em>. Each node asked has a {@link ReplicaCall}, which is
 * <em>open</em> until the node answers. After every answer and timer, {@link #evaluate} decides whether to succeed,
 * wait, ask more replicas, or fail. More replicas are asked in these cases:
 *
 * <ul>
 *   <li>Hedging: a read that is slower than usual asks one more target ({@link #hedgeDueNanos}).
 *   <li>Failover: a replica that refuses, cannot be reached, or does not answer within {@link #resendNanos}, is
 *       replaced once by the next node of the plan (a sloppy quorum, §4.6). A slow replica is also sent the request
 *       again, and its late answer counts ({@link #resendDueNanos}).
 *   <li>Shortfall: all answers are in, but do not suffice ({@link #askMore}).
 *   <li>Outage: a read also asks the nodes that may hold writes for its primaries ({@link #startRead}).
 *   <li>Ring change: if the primaries have changed when the {@link Quorum} is met, the new ones are asked too.
 *   <li>A returning link: a request that is late or held asks the primaries that were disconnected at first.
 *   <li>Polling: replicas that have answered or refused are asked again while that may help ({@link #pollDueNanos}).
 * </ul>
 *
 * <p>A {@link QuorumHold} may delay the result after the quorum is met.
 */
abstract class QuorumRequest extends CoordinatedRequest {
    /** The states of a request, which it passes in this order. */
    private enum State {
        /** The result is unknown. Only in this state are replicas asked. The quorum may be met, but held. */
        AWAITING_QUORUM,
        /** {@link #succeed} or {@link #fail} was called, exactly once. Late answers are still recorded. */
        AWAITING_STRAGGLERS,
        /** {@link #onFinished} was called, exactly once. The request has no timer, and receives no more responses. */
        FINISHED
    }

    private static final long NEVER = Long.MAX_VALUE;

    /** A request is late after its timeout divided by this. The rest is for its hold, and for an update's write. */
    private static final int LATE_DIVISOR = 4;

    /** The longest wait for late answers: each waiting request holds its record in memory. */
    private static final long STRAGGLER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long late answers of nearby replicas are awaited after the result. */
    private static final long STRAGGLER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Waits for late answers end at multiples of this, so that many requests share one timer. */
    private static final long STRAGGLERS_END_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    final Quorum quorum;
    final QuorumHold hold;
    final List<ReplicaCall> calls;

    private final Peer[] replicaPlan;
    private final int targetCount;
    // Postpones hedges and resends while requests queue for the disk, because they would only lengthen the queues.
    final long backlogNanos;
    long resendNanos;
    // The index in replicaPlan of the next replica to ask. It never decreases. Later ones may have been asked out of
    // turn, and are then skipped.
    private int nextIndex;
    // When any replica was last asked, not counting resends. Hedging and polling count from here.
    private long lastAskNanos;
    private State state = State.AWAITING_QUORUM;
    // True only inside deferEvaluation.
    private boolean isEvaluationDeferred;

    QuorumRequest(
            Coordinator coordinator,
            StorePolicy store,
            Quorum quorum,
            long timeoutNanos,
            @Nullable TraceRecorder recorder) {
        super(coordinator, store, timeoutNanos, recorder);
        this.quorum = quorum;
        this.hold = new QuorumHold(coordinator, quorum, timing);
        this.calls = quorum.calls();
        this.backlogNanos = Math.min(timeoutNanos / SENDS_MIN, coordinator.backlogNanos());
        this.resendNanos = failoverNanos();
        PreferenceList list = quorum.firstList();
        ReplicaPlan ordered = replicaPlan(list);
        this.replicaPlan = ordered.peers();
        this.targetCount = ordered.targets();
        if (recorder != null) {
            recorder.begin(list.peers(), list.n(), quorum.required());
        }
    }

    /** Returns the message for another replica. */
    abstract Message.Request message(ReplicaCall call);

    /** Runs the request on this node; ends in {@link #onAccepted} or {@link #onRefused}. */
    abstract void askSelf(ReplicaCall call);

    /** Records the content of a response, and returns its status; null if the response is to be ignored. */
    abstract @Nullable Status recordResponse(ReplicaCall call, Message.Response response);

    /** Completes the result: the quorum is reached. */
    abstract void succeed();

    /** Fails the result: the quorum cannot be reached, or the request timed out. */
    abstract void fail();

    /** Returns the delay after which one more replica is asked. */
    abstract long hedgeNanos();

    /** Runs once, when no more answers are awaited. */
    void onFinished() {}

    /** Returns whether late answers are still of use after the result. */
    boolean awaitsStragglers() {
        return false;
    }

    /** Returns the replicas to ask, in order. */
    abstract ReplicaPlan replicaPlan(PreferenceList list);

    /** Returns the text that the trace shows for the message to a replica. */
    String traceDetail(ReplicaCall call) {
        return "";
    }

    /** Asks the first replicas of the plan and, if the partition is moving, its future primaries. */
    final void start(int howMany) {
        deferEvaluation(() -> {
            for (int i = 0; i < howMany; i++) {
                askNext();
            }
            if (quorum.isJoint()) {
                askTargets(quorum.laterLists());
            }
        });
        evaluate();
    }

    /**
     * Asks several replicas as one step. This node may answer at once, and evaluating that answer could end the request
     * before the others are asked. So the caller must evaluate afterwards. Calls of this method do not nest.
     */
    private void deferEvaluation(Runnable asking) {
        isEvaluationDeferred = true;
        asking.run();
        isEvaluationDeferred = false;
    }

    /**
     * Starts a read. If some of its first replicas have rejected writes, it also asks the nodes that those writes went
     * to instead, and briefly waits for all of them. After an outage, it asks the {@link WriteHolders}.
     */
    final void startRead(int howMany, int partition) {
        int writable = coordinator.writableNodesToRead(store.name(), partition, quorum.required());
        List<Peer> asked = writable == 0 ? List.of() : new ReplicaPlan(replicaPlan, targetCount).upTo(writable, quorum);
        if (!asked.isEmpty() && asked.stream().anyMatch(Peer::hasRejectedWrites)) {
            hold.awaitExtraReplicas(resendNanos);
            deferEvaluation(() -> asked.forEach(this::ask));
            nextIndex = Math.min(asked.size(), targetCount);
        }
        List<Peer> holders = coordinator.writeHolders(store.name(), partition, quorum.required());
        if (!holders.isEmpty()) {
            hold.awaitHolders(holders);
            deferEvaluation(
                    () -> Arrays.stream(replicaPlan).filter(holders::contains).forEach(this::ask));
            while (nextIndex < targetCount && quorum.callTo(replicaPlan[nextIndex]) != null) {
                nextIndex++;
            }
        }
        start(howMany - (holders.isEmpty() ? calls.size() : nextIndex));
    }

    @Override
    protected final void onResponse(Peer from, Message.Response response) {
        for (ReplicaCall call : calls) {
            if (call.peer == from && call.isOpen()) {
                handle(call, response);
                break;
            }
        }
    }

    private void handle(ReplicaCall call, Message.Response response) {
        long elapsed = coordinator.runtime().nanoTime() - call.askedNanos;
        if (response instanceof Rejection rejection) {
            // A node whose storage has failed cannot store a new ring, so it would disagree for good.
            if (rejection.reason() == Rejection.Reason.OTHER_PLACEMENT
                    && state == State.AWAITING_QUORUM
                    && !hasFailedStorage(call)) {
                // The resend is due resendNanos after askedNanos, so subtract that from the delay.
                call.resendIn(
                        RequestTiming.STATE_MISMATCH_DELAY_NANOS - resendNanos,
                        coordinator.runtime().nanoTime());
                scheduleWake();
                return;
            }
            if (rejection.reason() == Rejection.Reason.OVERLOADED
                    && state == State.AWAITING_QUORUM
                    && hold.awaitsHolders()) {
                // The call stays open, and is resent.
                return;
            }
            call.isRecovering = rejection.reason() == Rejection.Reason.RECOVERING;
            call.isStuck = rejection.reason() == Rejection.Reason.STUCK;
            onRefused(call, rejection.reason() + " " + rejection.detail());
            return;
        }
        if (call.hasLostData()) {
            onRefused(call, "it was restarted without its data");
            return;
        }
        Status status = recordResponse(call, response);
        if (status != null) {
            call.peer.recordResponseTime(elapsed);
            if (!call.isOverdue && elapsed < RequestTiming.QUICK_NANOS + withMargin(call.peer.distanceNanos())) {
                call.peer.promptness().recordQuickAnswer(call.askedNanos + elapsed);
            }
            onAccepted(call, status);
        }
    }

    /** Records the answer of a replica. */
    final void onAccepted(ReplicaCall call, Status status) {
        call.close(status, "", elapsedNanos());
        recordAcceptance(call, status);
        evaluate();
    }

    /** Records the failure of a replica, and asks another one. */
    final void onRefused(ReplicaCall call, String why) {
        call.close(Status.FAILED, why, elapsedNanos());
        call.hasFailedStorage = hasFailedStorage(call);
        recordRefusal(call.peer, why);
        // A replica is replaced only once, and an overdue one has been.
        if (!call.isOverdue && state == State.AWAITING_QUORUM) {
            call.isOverdue = true;
            askNext();
        }
        evaluate();
    }

    private boolean hasFailedStorage(ReplicaCall call) {
        return coordinator.storageOf(call.peer) == StorageState.FAILED;
    }

    @Override
    protected final void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos || state != State.AWAITING_QUORUM) {
            giveUp();
            return;
        }
        if (nowNanos >= lateNanos()) {
            quorum.markLate();
        }
        if (quorum.isJoint()) {
            var unused = askNewPrimaries();
        }
        deferEvaluation(() -> runTimers(nowNanos));
        evaluate();
    }

    private void runTimers(long nowNanos) {
        if (nowNanos >= pollDueNanos()) {
            poll(nowNanos);
        }
        if (nowNanos >= hedgeDueNanos()) {
            recordSendReason("hedge");
            askNext();
        }
        // A fallback's answer may count only once a primary whose link has returned is asked too.
        if (hold.hasAwaitedPrimary()
                || hold.hasAwaitedNotice()
                || (nowNanos >= lateNanos() && quorum.anyCall(call -> !call.isPrimary))) {
            askRelinkedPrimaries();
        }
        resendAndFailOver(nowNanos);
    }

    /** Sends the overdue calls again, and asks a further replica for each that is overdue for the first time. */
    private void resendAndFailOver(long nowNanos) {
        int newlyOverdue = 0;
        boolean isAnyResent = false;
        for (ReplicaCall call : calls) {
            if (nowNanos >= resendDueNanos(call)) {
                newlyOverdue += call.isOverdue ? 0 : 1;
                call.isOverdue = true;
            }
        }
        for (int index = 0, count = calls.size(); index < count; index++) {
            ReplicaCall call = calls.get(index);
            if (nowNanos >= resendDueNanos(call)) {
                call.askedNanos = nowNanos;
                call.peer.recordRequest(nowNanos);
                recordSendReason("again");
                isAnyResent = true;
                send(call);
            }
        }
        // No other node can replace a holder, and asking more of them would add to an overload.
        for (; newlyOverdue > 0 && !(hold.awaitsHolders() && quorum.isMet()); newlyOverdue--) {
            askNext();
        }
        // A held request wakes often, which must not postpone its resends.
        boolean keepsInterval =
                hold.hasAwaitedPrimary() || hold.hasAwaitedNotice() || (hold.awaitsHolders() && !isAnyResent);
        resendNanos = keepsInterval ? resendNanos : withBackoff(resendNanos);
    }

    /** Returns when the request is late, so that the quorum may give up a single silent primary. */
    private long lateNanos() {
        return startNanos + (deadlineNanos - startNanos) / LATE_DIVISOR;
    }

    /** Returns when the replicas whose calls have ended are asked again. */
    private long pollDueNanos() {
        return pollIntervalNanos() > 0 ? lastAskNanos + pollIntervalNanos() : NEVER;
    }

    /** Returns when one more replica is asked although none has failed. Only targets are asked for this reason. */
    private long hedgeDueNanos() {
        return nextIndex < targetCount ? lastAskNanos + Math.min(hedgeNanos(), deadlineNanos - startNanos) : NEVER;
    }

    /** Returns when an open call is overdue, and is resent. A call to this node becomes overdue only once. */
    private long resendDueNanos(ReplicaCall call) {
        return call.isOpen() && !(call.peer.isSelf() && call.isOverdue) ? call.askedNanos + resendNanos : NEVER;
    }

    @Override
    public final void onClose() {
        giveUp();
    }

    final Peer[] replicaPlan() {
        return replicaPlan;
    }

    final int targetCount() {
        return targetCount;
    }

    /** Returns the longest network round trip to a replica that has yet to answer; 0 if all are in this zone. */
    final long awaitedDistanceNanos() {
        return quorum.longest(ReplicaCall::isOpen, Peer::distanceNanos);
    }

    private void giveUp() {
        if (state == State.AWAITING_QUORUM) {
            state = State.AWAITING_STRAGGLERS;
            fail();
        }
        finish();
    }

    private void finish() {
        if (state != State.FINISHED) {
            state = State.FINISHED;
            requests.remove(this);
            onFinished();
        }
    }

    /** Asks the next replica of the plan that can be reached. */
    private void askNext() {
        while (hasNext()) {
            if (ask(replicaPlan[nextIndex++])) {
                return;
            }
        }
    }

    private boolean hasNext() {
        return nextIndex < replicaPlan.length && quorum.mayAsk(replicaPlan[nextIndex]);
    }

    /** Returns whether {@link #askMore} has anything left to try. */
    private boolean canAskMore() {
        return hasNext()
                || Arrays.stream(replicaPlan, nextIndex, replicaPlan.length).anyMatch(this::isUnaskedPrimary);
    }

    private boolean isUnaskedPrimary(Peer peer) {
        return quorum.isPrimary(peer) && peer.isLinked() && quorum.callTo(peer) == null;
    }

    /** Asks the remaining primaries, or else the next fallback. Called when all answers are in but do not suffice. */
    private void askMore() {
        boolean isAsked = false;
        for (Peer peer : replicaPlan) {
            if (isUnaskedPrimary(peer)) {
                isAsked |= ask(peer);
            }
        }
        if (!isAsked) {
            askNext();
        }
    }

    /** Asks the connected replicas whose calls have ended once more, if they may give a better answer now. */
    private void poll(long nowNanos) {
        lastAskNanos = nowNanos;
        for (int index = 0, count = calls.size(); index < count; index++) {
            ReplicaCall call = calls.get(index);
            if (!call.isOpen() && call.peer.isLinked() && quorum.isWorthAskingAgain(call)) {
                call.reopen();
                dispatch(call);
            }
        }
        // The future primaries of a moving partition were skipped if they were down when the request began.
        for (Peer peer : quorum.laterPrimaries()) {
            if (peer.isLinked()) {
                ask(peer);
            }
        }
    }

    /** Asks a node unless it has been asked, as each call counts towards the quorum. Returns whether it was reached. */
    private boolean ask(Peer peer) {
        return quorum.callTo(peer) == null && dispatch(quorum.add(peer, quorum.isPrimary(peer)));
    }

    /** Runs a new or reopened call on this node, or sends it. Returns false if its replica cannot be reached. */
    private boolean dispatch(ReplicaCall call) {
        Peer peer = call.peer;
        call.askedNanos = coordinator.runtime().nanoTime();
        lastAskNanos = call.askedNanos;
        if (peer.isSelf()) {
            traceSent(call, /* isSent= */ true);
            askSelf(call);
            return true;
        }
        requests.add(this);
        peer.recordRequest(call.askedNanos);
        boolean sent = send(call);
        if (!sent) {
            call.close(Status.UNREACHABLE, peer.problem(), elapsedNanos());
        }
        return sent;
    }

    private boolean send(ReplicaCall call) {
        boolean sent = send(call.peer, message(call));
        traceSent(call, sent);
        return sent;
    }

    private void traceSent(ReplicaCall call, boolean isSent) {
        if (recorder != null) {
            recorder.recordSent(
                    call,
                    quorum.isWrite() ? Trace.Kind.WRITE : Trace.Kind.READ,
                    elapsedNanos(),
                    traceDetail(call),
                    isSent);
        }
    }

    /** Decides what follows an answer or a timer. Unless the request finishes, it leaves a timer set. */
    private void evaluate() {
        if (isEvaluationDeferred || state == State.FINISHED) {
            return;
        }
        while (state == State.AWAITING_QUORUM) {
            boolean isMet = quorum.isMet();
            Reason held = isMet ? hold.reason(elapsedNanos(), resendNanos) : Reason.NONE;
            // The other reasons wait for open calls, but a missing primary may not even be connected yet.
            if (held == Reason.MISSING_PRIMARY || held == Reason.NEW_OUTAGE) {
                scheduleWake();
                return;
            } else if (isMet && areAnswersSufficient() && held == Reason.NONE && !askNewPrimaries()) {
                state = State.AWAITING_STRAGGLERS;
                succeed();
            } else if (!primariesNeededAsFallbacks().isEmpty()) {
                List<Peer> needed = primariesNeededAsFallbacks();
                deferEvaluation(() -> needed.forEach(peer -> dispatch(quorum.add(peer, /* asPrimary= */ false))));
            } else if (quorum.isPending()) {
                scheduleWake();
                return;
            } else if (canAskMore()) {
                deferEvaluation(this::askMore);
            } else if (pollIntervalNanos() > 0) {
                scheduleWake();
                return;
            } else {
                state = State.AWAITING_STRAGGLERS;
                fail();
            }
        }
        if (quorum.isPending() && awaitsStragglers()) {
            scheduleWake();
        } else {
            finish();
        }
    }

    private void askRelinkedPrimaries() {
        quorum.unansweredPrimaries().filter(Peer::isLinked).forEach(primary -> {
            ReplicaCall call = quorum.callTo(primary);
            if (call == null) {
                ask(primary);
            } else if (!call.isOpen()) {
                call.reopen();
                dispatch(call);
            }
        });
    }

    /** Returns whether the answers contain all that the request needs, now that there are enough of them. */
    boolean areAnswersSufficient() {
        return true;
    }

    /** Returns the primaries of a moving partition to ask again, as fallbacks for its other preference list. */
    List<Peer> primariesNeededAsFallbacks() {
        return List.of();
    }

    /** Returns the delay after which replicas that have answered are asked again; 0 for never. */
    long pollIntervalNanos() {
        return 0;
    }

    /** Asks new primaries if the routing table has changed; returns whether their answers are needed. */
    private boolean askNewPrimaries() {
        if (!quorum.refreshRouting()) {
            return false;
        }
        deferEvaluation(() -> askTargets(quorum.currentLists()));
        return !quorum.isMet();
    }

    /** Asks the targets of each list that have not been asked yet. They include fallbacks if a primary is down. */
    private void askTargets(List<PreferenceList> ofLists) {
        for (PreferenceList list : ofLists) {
            ReplicaPlan plan = replicaPlan(list);
            for (int target = 0; target < plan.targets(); target++) {
                ask(plan.peers()[target]);
            }
        }
    }

    /** Sets the timer to the next hedge, resend, retry or deadline; after the result, to the wait for stragglers. */
    private void scheduleWake() {
        // A request that asked only this node waits for its disk, and needs a timeout as well.
        requests.add(this);
        long now = coordinator.runtime().nanoTime();
        long wake = deadlineNanos;
        if (state != State.AWAITING_QUORUM) {
            // The wait for stragglers ignores the deadline. With a short timeout, a distant primary would otherwise
            // always acknowledge too late, and be sent every write a second time. The end is rounded to share a timer.
            long twoTripsNanos = 2 * quorum.longest(ReplicaCall::isOpen, Peer::longestTripNanos);
            long wait = Math.max(twoTripsNanos, awaitedDistanceNanos() > 0 ? resendNanos : 0);
            long late = now + Math.min(STRAGGLER_NANOS_MAX, Math.max(STRAGGLER_NANOS, wait)) + STRAGGLERS_END_NANOS;
            wake = late - Math.floorMod(late, STRAGGLERS_END_NANOS);
        } else {
            wake = Math.min(wake, startNanos + hold.nextCheckNanos(now - startNanos));
            if (lateNanos() > now) {
                wake = Math.min(wake, lateNanos());
            }
            wake = Math.min(wake, Math.max(now + 1, Math.min(pollDueNanos(), hedgeDueNanos())));
            for (ReplicaCall call : calls) {
                wake = Math.min(wake, resendDueNanos(call));
            }
        }
        wakeNanos = wake;
        requests.wakeBy(wake);
    }
}
