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
 *   <li>Hedging: a read that is slower than usual asks one more replica.
 *   <li>Failover: a replica that fails, or does not answer within {@link #resendNanos}, is replaced by the next node of
 *       the plan (a sloppy quorum, §4.6). A slow replica is also sent the request again, and its late answer counts.
 *   <li>Ring change: if the primaries have changed when the {@link Quorum} is met, the new ones are asked too.
 * </ul>
 *
 * <p>A {@link QuorumHold} may delay the result after the quorum is met.
 */
abstract class QuorumRequest extends CoordinatedRequest {
    /** The timeout has room for this many sends, however distant the replicas are. */
    private static final int SENDS_MIN = 2;

    /** A request is late after its timeout divided by this. The rest is for its hold, and for an update's write. */
    private static final int LATE_DIVISOR = 4;

    /** Messages may be lost, so they are resent this many times per {@link #retryBaseNanos} (normally one second). */
    static final int RESENDS = 4;
    /** How long a nearby replica may be unresponsive before it is replaced. */
    static final long FAILOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** The delay before resending to a replica that disagrees about the ring, to let both learn the latest one. */
    private static final long STATE_MISMATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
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
    // The index in replicaPlan of the next replica to ask.
    private int nextIndex;
    private long lastAskNanos;
    // Suspends evaluate() while several replicas are being asked, because this node may answer synchronously.
    private boolean isAsking;
    private boolean hasResult;
    private boolean isFinished;

    QuorumRequest(
            Coordinator coordinator,
            StorePolicy store,
            Quorum quorum,
            long timeoutNanos,
            @Nullable TraceRecorder recorder) {
        super(coordinator, store, timeoutNanos, recorder);
        this.quorum = quorum;
        this.hold = new QuorumHold(coordinator, quorum, timeoutNanos, retryBaseNanos);
        this.calls = quorum.calls();
        this.backlogNanos = Math.min(timeoutNanos / SENDS_MIN, coordinator.backlogNanos());
        this.resendNanos = Math.max(
                retryBaseNanos / RESENDS,
                Math.min(
                        timeoutNanos / SENDS_MIN,
                        backlogNanos + withMargin(coordinator.routing().distanceNanos())));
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
        isAsking = true;
        for (int i = 0; i < howMany; i++) {
            askNext();
        }
        if (quorum.isJoint()) {
            askPrimaries(quorum.laterLists());
        }
        isAsking = false;
        evaluate();
    }

    /**
     * Starts a read. If some of its first replicas have rejected writes, it also asks the nodes that those writes went
     * to instead, and briefly waits for all of them.
     */
    final void startRead(int howMany, int partition) {
        int writable = coordinator.writableNodesToRead(store.name(), partition, quorum.required());
        List<Peer> asked = writable == 0 ? List.of() : new ReplicaPlan(replicaPlan, targetCount).upTo(writable, quorum);
        if (!asked.isEmpty() && asked.stream().anyMatch(Peer::hasRejectedWrites)) {
            hold.awaitExtraReplicas(resendNanos);
            isAsking = true;
            asked.forEach(this::ask);
            nextIndex = Math.min(asked.size(), targetCount);
        }
        start(howMany - calls.size());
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
            if (rejection.reason() == Rejection.Reason.OTHER_PLACEMENT && !hasResult && !hasFailedStorage(call)) {
                // The resend is due resendNanos after askedNanos, so subtract that from the delay.
                call.askAgainIn(
                        STATE_MISMATCH_DELAY_NANOS - resendNanos,
                        coordinator.runtime().nanoTime());
                scheduleWake();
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
        askReplacement(call);
        evaluate();
    }

    private boolean hasFailedStorage(ReplicaCall call) {
        return coordinator.storageOf(call.peer) == StorageState.FAILED;
    }

    @Override
    protected final void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos || hasResult) {
            giveUp();
            return;
        }
        if (nowNanos >= lateNanos()) {
            quorum.markLate();
        }
        if (quorum.isJoint()) {
            var unused = askNewPrimaries();
        }
        isAsking = true;
        // Four timers may be due: asking answered replicas again, the hedge, resends, and failover to the next nodes.
        if (askAgainNanos() > 0 && nowNanos - lastAskNanos >= askAgainNanos()) {
            askAgain(nowNanos);
        }
        if (nowNanos - lastAskNanos >= hedgeNanos() && nextIndex < targetCount) {
            recordSendReason("hedge");
            askNext();
        }
        // A fallback's answer may count only once a primary whose link has returned is asked too.
        if (hold.hasAwaitedPrimary() || (nowNanos >= lateNanos() && quorum.anyCall(call -> !call.isPrimary))) {
            askRelinkedPrimaries();
        }
        int newlyOverdue = 0;
        for (ReplicaCall call : calls) {
            if (call.isOpen() && nowNanos - call.askedNanos >= resendNanos) {
                newlyOverdue += call.isOverdue ? 0 : 1;
                call.isOverdue = true;
            }
        }
        for (int index = 0, count = calls.size(); index < count; index++) {
            ReplicaCall call = calls.get(index);
            if (call.isOpen() && !call.peer.isSelf() && nowNanos - call.askedNanos >= resendNanos) {
                call.askedNanos = nowNanos;
                call.peer.recordRequest(nowNanos);
                recordSendReason("again");
                send(call);
            }
        }
        for (; newlyOverdue > 0; newlyOverdue--) {
            askNext();
        }
        resendNanos = hold.hasAwaitedPrimary() ? resendNanos : withBackoff(resendNanos);
        isAsking = false;
        evaluate();
    }

    private long lateNanos() {
        return startNanos + (deadlineNanos - startNanos) / LATE_DIVISOR;
    }

    /** Asks another replica, unless that was done when this one became overdue, or the result is known. */
    private void askReplacement(ReplicaCall call) {
        if (!call.isOverdue && !hasResult) {
            call.isOverdue = true;
            askNext();
        }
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
        if (!hasResult) {
            hasResult = true;
            fail();
        }
        finish();
    }

    private void finish() {
        if (!isFinished) {
            isFinished = true;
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
        isAsking = true;
        boolean isAsked = false;
        for (Peer peer : replicaPlan) {
            if (isUnaskedPrimary(peer)) {
                isAsked |= ask(peer);
            }
        }
        if (!isAsked) {
            askNext();
        }
        isAsking = false;
    }

    /** Asks the connected replicas whose calls have ended once more, if they may give a better answer now. */
    private void askAgain(long nowNanos) {
        lastAskNanos = nowNanos;
        for (int index = 0, count = calls.size(); index < count; index++) {
            ReplicaCall call = calls.get(index);
            if (!call.isOpen() && call.peer.isLinked() && quorum.isWorthAskingAgain(call)) {
                call.reopen();
                ask(call);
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
        return quorum.callTo(peer) == null && ask(peer, quorum.isPrimary(peer));
    }

    private boolean ask(Peer peer, boolean asPrimary) {
        return ask(quorum.add(peer, asPrimary));
    }

    private boolean ask(ReplicaCall call) {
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

    private void evaluate() {
        if (isAsking || isFinished) {
            return;
        }
        while (!hasResult) {
            boolean isMet = quorum.isMet();
            Reason held = isMet ? hold.reason(elapsedNanos(), resendNanos) : Reason.NONE;
            // The other reasons wait for open calls, but a missing primary may not even be connected yet.
            if (held == Reason.MISSING_PRIMARY) {
                scheduleWake();
                return;
            } else if (isMet && areAnswersSufficient() && held == Reason.NONE && !askNewPrimaries()) {
                hasResult = true;
                succeed();
            } else if (!primariesNeededAsFallbacks().isEmpty()) {
                isAsking = true;
                primariesNeededAsFallbacks().forEach(peer -> ask(peer, /* asPrimary= */ false));
                isAsking = false;
            } else if (quorum.isPending()) {
                scheduleWake();
                return;
            } else if (canAskMore()) {
                askMore();
            } else if (askAgainNanos() > 0) {
                scheduleWake();
                return;
            } else {
                hasResult = true;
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
                ask(call);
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
    long askAgainNanos() {
        return 0;
    }

    /** Asks new primaries if the routing table has changed; returns whether their answers are needed. */
    private boolean askNewPrimaries() {
        if (!quorum.refreshRouting()) {
            return false;
        }
        // This node may answer at once: its answer is evaluated below, together with the others.
        isAsking = true;
        askPrimaries(quorum.currentLists());
        isAsking = false;
        return !quorum.isMet();
    }

    /** Asks the primaries that have not been asked yet. */
    private void askPrimaries(List<PreferenceList> ofLists) {
        for (PreferenceList list : ofLists) {
            ReplicaPlan primaries = replicaPlan(list);
            for (int target = 0; target < primaries.targets(); target++) {
                ask(primaries.peers()[target]);
            }
        }
    }

    /** Sets the timer to the next hedge, resend, retry or deadline; after the result, to the wait for stragglers. */
    private void scheduleWake() {
        // A request that asked only this node waits for its disk, and needs a timeout as well.
        requests.add(this);
        long now = coordinator.runtime().nanoTime();
        long wake = deadlineNanos;
        if (hasResult) {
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
            if (askAgainNanos() > 0) {
                wake = Math.min(wake, Math.max(now + 1, lastAskNanos + askAgainNanos()));
            }
            if (nextIndex < targetCount) {
                wake = Math.min(
                        wake, Math.max(now + 1, lastAskNanos + Math.min(hedgeNanos(), deadlineNanos - startNanos)));
            }
            for (ReplicaCall call : calls) {
                if (call.isOpen() && !(call.peer.isSelf() && call.isOverdue)) {
                    wake = Math.min(wake, call.askedNanos + resendNanos);
                }
            }
        }
        wakeNanos = wake;
        requests.wakeBy(wake);
    }
}
