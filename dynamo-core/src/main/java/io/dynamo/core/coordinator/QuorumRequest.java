package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Trace;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the replicas of a partition until a quorum has answered (Dynamo §5), or the request times out. After the result
 * it waits a little longer for late answers.
 *
 * <p>After the hedge delay, a read asks one more replica. A replica that fails, or does not answer for a quarter of the timeout, is replaced by the next node of the
 * preference list (a sloppy quorum, §4.6). Its answer still counts if it comes late.
 *
 * <p>While the partition moves, a write needs a quorum of the current owners and a quorum of the next owners. The
 * preference lists are a snapshot. If the owners have changed when the quorum is reached, the new ones are asked, too,
 * and must give a quorum of their own (traps T17).
 */
abstract class QuorumRequest extends CoordinatedRequest {

    /**
     * The timeout is divided into this many parts; a request without an answer is sent again in each, as frames may be
     * lost.
     */
    private static final int RESENDS = 4;
    /** A replica that knows another state of the cluster is asked again after this time: both learn the latest one. */
    private static final long OTHER_STATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Waits for late answers end at multiples of this, so that many requests share one timer. */
    private static final long STRAGGLERS_END_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    final int partition;
    final List<ReplicaCall> calls = new ArrayList<>(3);
    final int required;
    final int requiredOwners;
    final long resendNanos;
    final PreferenceLists lists;
    private final Peer[] replicaPlan;
    private final int targetCount;
    private int next;
    private long lastAskNanos;
    // Replicas are being asked: the answers are evaluated once all have been asked.
    private boolean isAsking;
    private boolean isAnswered;
    private boolean isFinished;

    QuorumRequest(
            Coordinator home,
            StorePolicy store,
            int partition,
            Needs needs,
            long timeoutNanos,
            @Nullable TraceRecorder recorder) {
        super(home, store, timeoutNanos, recorder);
        this.partition = partition;
        this.required = needs.all();
        this.requiredOwners = needs.owners();
        this.resendNanos = timeoutNanos / RESENDS;
        this.lists = new PreferenceLists(home.routing(), store.name(), partition, kind() == Trace.What.WRITE);
        PreferenceList list = lists.first();
        ReplicaPlan ordered = replicaPlan(list);
        this.replicaPlan = ordered.peers();
        this.targetCount = ordered.targets();
        if (recorder != null) {
            recorder.begin(list.peers(), list.n(), list.within(required));
        }
    }

    /**
     * Holds the size of the quorum.
     *
     * @param all the number of answers: R or W
     * @param owners the number of them that must come from owners: PR or PW
     */
    record Needs(int all, int owners) {}

    /** Returns the message for another replica. */
    abstract Message.Request message(ReplicaCall call);

    /** Runs the request on this node; ends in {@link #accepted} or {@link #refused}. */
    abstract void askSelf(ReplicaCall call);

    /** Takes a response; returns its status, or null if it does not belong to this kind of request. */
    abstract @Nullable Status take(ReplicaCall call, Message.Response response);

    /** Returns whether the answer of a replica counts towards the quorum. */
    abstract boolean counts(ReplicaCall call);

    /** Returns how many answers of fallbacks count. */
    int countedFallbacks(PreferenceList list) {
        int count = 0;
        for (ReplicaCall call : calls) {
            count += !isOwnerIn(list, call) && list.contains(call.peer) && counts(call) ? 1 : 0;
        }
        return count;
    }

    /** Completes the result: the quorum is reached. */
    abstract void succeed();

    /** Fails the result: the quorum cannot be reached, or the request timed out. */
    abstract void fail();

    /** Runs once, when no more answers are awaited. */
    abstract void finished();

    /** Returns the delay after which one more replica is asked. */
    abstract long hedgeNanos();

    /** Returns how long to wait for late answers after the result. */
    abstract long stragglerNanos();

    /** Returns the replicas to ask, in order. */
    abstract ReplicaPlan replicaPlan(PreferenceList list);

    /** Returns the kind under which a trace shows a message to a replica. */
    Trace.What kind() {
        return Trace.What.READ;
    }

    String detail(ReplicaCall call) {
        return "";
    }

    /** Asks the first replicas. */
    final void start(int howMany) {
        isAsking = true;
        for (int i = 0; i < howMany; i++) {
            askNext();
        }
        if (lists.all().size() > 1) {
            askOwners(lists.all().subList(1, lists.all().size()));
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
        long elapsed = home.runtime().nanoTime() - call.askedNanos;
        if (response instanceof Rejection rejection) {
            if (rejection.reason() == Rejection.Reason.OTHER_PLACEMENT && !isAnswered) {
                call.askAgainIn(OTHER_STATE_NANOS - resendNanos, home.runtime().nanoTime());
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
        if (lists.all().size() > 1) {
            var unused = askNewOwners();
        }
        isAsking = true;
        if (againNanos() > 0 && nowNanos - lastAskNanos >= againNanos()) {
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

    /** Returns the answers so far, including an entry for each replica that could not be reached. */
    final List<ReplicaAnswer> answers() {
        long elapsed = elapsedNanos();
        List<ReplicaAnswer> answers = new ArrayList<>(calls.size());
        calls.forEach(call -> answers.add(call.toAnswer(elapsed)));
        return answers;
    }

    final int countedOwners(PreferenceList list) {
        int count = 0;
        for (ReplicaCall call : calls) {
            count += isOwnerIn(list, call) && counts(call) ? 1 : 0;
        }
        return count;
    }

    static boolean isOwnerIn(PreferenceList list, ReplicaCall call) {
        return call.isOwner && list.isOwner(call.peer);
    }

    final boolean isAnswered() {
        return isAnswered;
    }

    final Peer[] replicaPlan() {
        return replicaPlan;
    }

    final int targetCount() {
        return targetCount;
    }

    /** Returns the first call to a peer, or null if it was not asked. */
    final @Nullable ReplicaCall callTo(Peer peer) {
        for (ReplicaCall call : calls) {
            if (call.peer == peer) {
                return call;
            }
        }
        return null;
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
            if (callTo(peer) == null && ask(peer)) {
                return;
            }
        }
    }

    /** Asks the remaining owners, or else the next fallback: all answers are in, and they are not enough. */
    private void askMore() {
        isAsking = true;
        boolean isAsked = false;
        for (Peer peer : replicaPlan) {
            if (isOwner(peer) && peer.isLinked() && callTo(peer) == null) {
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
            if (!call.isOpen() && call.peer.isLinked() && isWorthAskingAgain(call)) {
                call.reopen();
                ask(call);
            }
        }
        // Next owners that were not up at first were left out.
        for (Peer peer : lists.laterOwners()) {
            if (peer.isLinked() && callTo(peer) == null) {
                ask(peer);
            }
        }
    }

    private boolean ask(Peer peer) {
        return ask(peer, isOwner(peer));
    }

    private boolean ask(Peer peer, boolean asOwner) {
        ReplicaCall call = new ReplicaCall(peer, asOwner);
        calls.add(call);
        return ask(call);
    }

    private boolean ask(ReplicaCall call) {
        Peer peer = call.peer;
        call.askedNanos = home.runtime().nanoTime();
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
            recorder.sent(call, kind(), elapsedNanos(), detail(call), isSent);
        }
    }

    private void evaluate() {
        if (isAsking || isFinished) {
            return;
        }
        while (!isAnswered) {
            if (lacks() == null && isEnough() && !askNewOwners()) {
                isAnswered = true;
                succeed();
            } else if (!ownersNeededAsFallbacks().isEmpty()) {
                isAsking = true;
                ownersNeededAsFallbacks().forEach(peer -> ask(peer, false));
                isAsking = false;
            } else if (hasOpen()) {
                rearm();
                return;
            } else if (next < replicaPlan.length) {
                askMore();
            } else if (againNanos() > 0) {
                rearm();
                return;
            } else {
                isAnswered = true;
                fail();
            }
        }
        if (hasOpen() && stragglerNanos() > 0) {
            rearm();
        } else {
            finish();
        }
    }

    /** Returns what is missing; null if the quorum is reached. */
    final @Nullable Shortfall lacks() {
        return Shortfall.inAny(this);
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
    long againNanos() {
        return 0;
    }

    /** Returns whether a replica may have a better answer if it is asked again. */
    boolean isWorthAskingAgain(ReplicaCall call) {
        return true;
    }

    /** Returns the time after which {@link #isEnough} may turn true without another answer; 0 if it cannot. */
    long patienceNanos() {
        return 0;
    }

    /** Asks new owners if the routing table has changed; returns whether their answers are needed. */
    private boolean askNewOwners() {
        if (!lists.follow(home.routing())) {
            return false;
        }
        // This node may answer at once: its answer is evaluated below, together with the others.
        isAsking = true;
        askOwners(lists.current());
        isAsking = false;
        return lacks() != null;
    }

    /** Asks the owners that have not been asked yet. */
    private void askOwners(List<PreferenceList> ofLists) {
        for (PreferenceList list : ofLists) {
            ReplicaPlan owners = replicaPlan(list);
            for (int target = 0; target < owners.targets(); target++) {
                if (callTo(owners.peers()[target]) == null) {
                    ask(owners.peers()[target]);
                }
            }
        }
    }

    private boolean hasOpen() {
        for (ReplicaCall call : calls) {
            if (call.isOpen()) {
                return true;
            }
        }
        return false;
    }

    final boolean isOwner(Peer peer) {
        return lists.isOwner(peer);
    }

    private void rearm() {
        // A request that asked only this node waits for its disk, and needs a timeout as well.
        requests.add(this);
        long now = home.runtime().nanoTime();
        long wake = deadlineNanos;
        if (isAnswered) {
            long late = now + stragglerNanos() + STRAGGLERS_END_NANOS;
            wake = Math.min(wake, late - Math.floorMod(late, STRAGGLERS_END_NANOS));
        } else {
            if (startNanos + patienceNanos() > now) {
                wake = Math.min(wake, startNanos + patienceNanos());
            }
            if (againNanos() > 0) {
                wake = Math.min(wake, Math.max(now + 1, lastAskNanos + againNanos()));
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
