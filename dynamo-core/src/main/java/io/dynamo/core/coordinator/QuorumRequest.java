package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Trace;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the replicas of a partition until a quorum has answered (Dynamo §5), or the request times out. After the result
 * it waits a little longer for late answers.
 *
 * <p>After the hedge delay, a read asks one more replica. A replica that fails, or does not answer within the failover
 * delay, is replaced by the next node of the preference list (a sloppy quorum, §4.6). Its answer still counts if it
 * comes late. If the owners have changed when the {@link Quorum} is met, the new ones are asked too.
 */
abstract class QuorumRequest extends CoordinatedRequest {
    /** The timeout has room for this many sends, however distant the replicas are. */
    private static final int SENDS_MIN = 2;

    /**
     * The number of intervals in the retry base. An unanswered request is resent once per interval, as frames may be lost.
     */
    static final int RESENDS = 4;
    /** How long a nearby replica may be silent before it is replaced. */
    static final long FAILOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * The delay before retrying a replica that has a different cluster state, so that both can learn the latest one.
     */
    private static final long OTHER_STATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The longest wait for late answers: each waiting request holds its record in memory. */
    private static final long STRAGGLER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long late answers of nearby replicas are awaited after the result. */
    private static final long STRAGGLER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Waits for late answers end at multiples of this, so that many requests share one timer. */
    private static final long STRAGGLERS_END_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    final Quorum quorum;
    final List<ReplicaCall> calls;

    private final Peer[] replicaPlan;
    private final int targetCount;
    long resendNanos;
    private int next;
    private long lastAskNanos;
    // Replicas are being asked: the answers are evaluated once all have been asked.
    private boolean isAsking;
    private boolean isAnswered;
    private boolean isFinished;

    QuorumRequest(
            Coordinator coordinator,
            StorePolicy store,
            Quorum quorum,
            long timeoutNanos,
            @Nullable TraceRecorder recorder) {
        super(coordinator, store, timeoutNanos, recorder);
        this.quorum = quorum;
        this.calls = quorum.calls();
        this.resendNanos = Math.max(
                retryBaseNanos / RESENDS,
                Math.min(
                        timeoutNanos / SENDS_MIN,
                        withMargin(coordinator.routing().distanceNanos())));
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

    /** Runs the request on this node; ends in {@link #accepted} or {@link #refused}. */
    abstract void askSelf(ReplicaCall call);

    /** Takes a response; returns its status, or null if it does not belong to this kind of request. */
    abstract @Nullable Status take(ReplicaCall call, Message.Response response);

    /** Completes the result: the quorum is reached. */
    abstract void succeed();

    /** Fails the result: the quorum cannot be reached, or the request timed out. */
    abstract void fail();

    /** Returns the delay after which one more replica is asked. */
    abstract long hedgeNanos();

    /** Runs once, when no more answers are awaited. */
    void finished() {}

    /** Returns whether late answers are still of use after the result. */
    boolean awaitsStragglers() {
        return false;
    }

    /** Returns the replicas to ask, in order. */
    abstract ReplicaPlan replicaPlan(PreferenceList list);

    String detail(ReplicaCall call) {
        return "";
    }

    /** Asks the first replicas. */
    final void start(int howMany) {
        isAsking = true;
        for (int i = 0; i < howMany; i++) {
            askNext();
        }
        if (quorum.isJoint()) {
            askOwners(quorum.laterLists());
        }
        isAsking = false;
        evaluate();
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
            if (rejection.reason() == Rejection.Reason.OTHER_PLACEMENT && !isAnswered) {
                call.askAgainIn(
                        OTHER_STATE_NANOS - resendNanos, coordinator.runtime().nanoTime());
                rearm();
                return;
            }
            refused(call, rejection.reason() + " " + rejection.detail());
            return;
        }
        if (call.isLost()) {
            refused(call, "it was restarted without its data");
            return;
        }
        Status status = take(call, response);
        if (status != null) {
            call.peer.answered(elapsed);
            accepted(call, status);
        }
    }

    /** Records the answer of a replica. */
    final void accepted(ReplicaCall call, Status status) {
        call.close(status, "", elapsedNanos());
        acceptedBy(call, status);
        evaluate();
    }

    /** Records the failure of a replica, and asks another one. */
    final void refused(ReplicaCall call, String why) {
        call.close(Status.FAILED, why, elapsedNanos());
        refusedBy(call.peer, why);
        replace(call);
        evaluate();
    }

    @Override
    protected final void onWake(long nowNanos) {
        if (nowNanos >= deadlineNanos || isAnswered) {
            giveUp();
            return;
        }
        if (quorum.isJoint()) {
            var unused = askNewOwners();
        }
        isAsking = true;
        if (retryNanos() > 0 && nowNanos - lastAskNanos >= retryNanos()) {
            askAgain(nowNanos);
        }
        if (nowNanos - lastAskNanos >= hedgeNanos() && next < targetCount) {
            because("hedge");
            askNext();
        }
        int silent = 0;
        for (ReplicaCall call : calls) {
            if (call.isOpen() && nowNanos - call.askedNanos >= resendNanos) {
                silent += call.isOverdue ? 0 : 1;
                call.isOverdue = true;
            }
        }
        for (int place = 0, before = calls.size(); place < before; place++) {
            ReplicaCall call = calls.get(place);
            if (call.isOpen() && !call.peer.isSelf() && nowNanos - call.askedNanos >= resendNanos) {
                call.askedNanos = nowNanos;
                call.peer.asked(nowNanos);
                because("again");
                send(call);
            }
        }
        for (; silent > 0; silent--) {
            askNext();
        }
        resendNanos = withBackoff(resendNanos);
        isAsking = false;
        evaluate();
    }

    /** Asks another replica, unless that was done when this one became overdue, or the result is known. */
    private void replace(ReplicaCall call) {
        if (!call.isOverdue && !isAnswered) {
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

    final long awaitedDistanceNanos() {
        return quorum.longest(ReplicaCall::isOpen, Peer::distanceNanos);
    }

    private void giveUp() {
        if (!isAnswered) {
            isAnswered = true;
            fail();
        }
        finish();
    }

    private void finish() {
        if (!isFinished) {
            isFinished = true;
            requests.remove(this);
            finished();
        }
    }

    /** Asks the next replica of the plan that can be reached. */
    private void askNext() {
        while (next < replicaPlan.length) {
            Peer peer = replicaPlan[next++];
            if (quorum.callTo(peer) == null && ask(peer)) {
                return;
            }
        }
    }

    /** Asks the remaining owners, or else the next fallback: all answers are in, and they are not enough. */
    private void askMore() {
        isAsking = true;
        boolean isAsked = false;
        for (Peer peer : replicaPlan) {
            if (quorum.isOwner(peer) && peer.isLinked() && quorum.callTo(peer) == null) {
                isAsked |= ask(peer);
            }
        }
        if (!isAsked) {
            askNext();
        }
        isAsking = false;
    }

    private void askAgain(long nowNanos) {
        lastAskNanos = nowNanos;
        for (int place = 0, before = calls.size(); place < before; place++) {
            ReplicaCall call = calls.get(place);
            if (!call.isOpen() && call.peer.isLinked() && quorum.isWorthAskingAgain(call)) {
                call.reopen();
                ask(call);
            }
        }
        // Next owners that were not up at first were left out.
        for (Peer peer : quorum.laterOwners()) {
            if (peer.isLinked() && quorum.callTo(peer) == null) {
                ask(peer);
            }
        }
    }

    private boolean ask(Peer peer) {
        return ask(peer, quorum.isOwner(peer));
    }

    private boolean ask(Peer peer, boolean asOwner) {
        return ask(quorum.add(peer, asOwner));
    }

    private boolean ask(ReplicaCall call) {
        Peer peer = call.peer;
        call.askedNanos = coordinator.runtime().nanoTime();
        lastAskNanos = call.askedNanos;
        if (peer.isSelf()) {
            traceSent(call, true);
            askSelf(call);
            return true;
        }
        requests.add(this);
        peer.asked(call.askedNanos);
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
            recorder.sent(
                    call, quorum.isWrite() ? Trace.What.WRITE : Trace.What.READ, elapsedNanos(), detail(call), isSent);
        }
    }

    private void evaluate() {
        if (isAsking || isFinished) {
            return;
        }
        while (!isAnswered) {
            if (quorum.isMet() && isEnough() && !askNewOwners()) {
                isAnswered = true;
                succeed();
            } else if (!ownersNeededAsFallbacks().isEmpty()) {
                isAsking = true;
                ownersNeededAsFallbacks().forEach(peer -> ask(peer, false));
                isAsking = false;
            } else if (quorum.isPending()) {
                rearm();
                return;
            } else if (next < replicaPlan.length) {
                askMore();
            } else if (retryNanos() > 0) {
                rearm();
                return;
            } else {
                isAnswered = true;
                fail();
            }
        }
        if (quorum.isPending() && awaitsStragglers()) {
            rearm();
        } else {
            finish();
        }
    }

    /** Returns whether the request may succeed now that the quorum is reached. */
    boolean isEnough() {
        return true;
    }

    /** Returns the owners to ask a second time, as fallbacks in a preference list in which they are not owners. */
    List<Peer> ownersNeededAsFallbacks() {
        return List.of();
    }

    /** Returns the delay after which replicas that have answered are asked again; 0 for never. */
    long retryNanos() {
        return 0;
    }

    /** Returns the time after which {@link #isEnough} may turn true without another answer; 0 if it cannot. */
    long maxWaitNanos() {
        return 0;
    }

    /** Asks new owners if the routing table has changed; returns whether their answers are needed. */
    private boolean askNewOwners() {
        if (!quorum.followRouting()) {
            return false;
        }
        // This node may answer at once: its answer is evaluated below, together with the others.
        isAsking = true;
        askOwners(quorum.currentLists());
        isAsking = false;
        return !quorum.isMet();
    }

    /** Asks the owners that have not been asked yet. */
    private void askOwners(List<PreferenceList> ofLists) {
        for (PreferenceList list : ofLists) {
            ReplicaPlan owners = replicaPlan(list);
            for (int target = 0; target < owners.targets(); target++) {
                if (quorum.callTo(owners.peers()[target]) == null) {
                    ask(owners.peers()[target]);
                }
            }
        }
    }

    private void rearm() {
        // A request that asked only this node waits for its disk, and needs a timeout as well.
        requests.add(this);
        long now = coordinator.runtime().nanoTime();
        long wake = deadlineNanos;
        if (isAnswered) {
            // This may outlast a short timeout: a distant owner that is not heard would be sent every write twice.
            long trips = 2 * quorum.longest(ReplicaCall::isOpen, Peer::longestTripNanos);
            long wait = Math.max(trips, awaitedDistanceNanos() > 0 ? resendNanos : 0);
            long late = now + Math.min(STRAGGLER_NANOS_MAX, Math.max(STRAGGLER_NANOS, wait)) + STRAGGLERS_END_NANOS;
            wake = late - Math.floorMod(late, STRAGGLERS_END_NANOS);
        } else {
            if (startNanos + maxWaitNanos() > now) {
                wake = Math.min(wake, startNanos + maxWaitNanos());
            }
            if (retryNanos() > 0) {
                wake = Math.min(wake, Math.max(now + 1, lastAskNanos + retryNanos()));
            }
            if (next < targetCount) {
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
