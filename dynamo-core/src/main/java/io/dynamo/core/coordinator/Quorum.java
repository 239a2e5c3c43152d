package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.WriteId;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers of replicas towards R or W (Dynamo §4.5, §4.6). This class sends nothing and reads no clock. A
 * quorum that is neither {@linkplain #isMet met} nor {@linkplain #isPending pending} can only be reached by asking more
 * replicas.
 *
 * <p>The quorum must be met in each of its {@linkplain PreferenceList preference lists}. The <em>first list</em> is the
 * one in force when the request began, and usually the only one. There are <em>later lists</em> in two cases: a write
 * to a partition that is moving to other nodes also needs the list that applies after the move, and a change of the
 * routing table during the request adds the lists of the new table (traps T17). The <em>current lists</em> are those of
 * the latest table.
 */
final class Quorum {

    /** Decides which answers count. */
    enum Kind {
        READ,
        WRITE,
        SCAN
    }

    private final Kind kind;
    private final Supplier<RoutingTable> routing;
    private final String store;
    private final int partition;
    private final int required;
    private final int requiredPrimaries;
    private final List<ReplicaCall> calls = new ArrayList<>(3);
    private final List<PreferenceList> lists = new ArrayList<>(1);
    private RoutingTable lastRouting;
    // The index in lists at which the current lists, those of the snapshot, begin.
    private int currentListsStart;
    private boolean isLate;

    /**
     * @param required the number of answers: R or W
     * @param requiredPrimaries the number of them that must come from primaries: PR or PW
     */
    Quorum(
            Kind kind,
            Supplier<RoutingTable> routing,
            String store,
            int partition,
            int required,
            int requiredPrimaries) {
        this(kind, routing, routing.get(), store, partition, required, requiredPrimaries);
    }

    /** Creates the quorum of a request that began under an earlier routing table. */
    Quorum(
            Kind kind,
            Supplier<RoutingTable> routing,
            RoutingTable atStart,
            String store,
            int partition,
            int required,
            int requiredPrimaries) {
        this.kind = kind;
        this.routing = routing;
        this.store = store;
        this.partition = partition;
        this.required = required;
        this.requiredPrimaries = requiredPrimaries;
        this.lastRouting = atStart;
        addLists();
    }

    private void addLists() {
        currentListsStart = lists.size();
        lists.add(PreferenceList.of(lastRouting, store, partition));
        PreferenceList moving = isWrite() ? PreferenceList.moving(lastRouting, store, partition) : null;
        if (moving != null) {
            lists.add(moving);
        }
    }

    /**
     * Adopts the latest routing table, and returns whether it has changed. The new lists replace all but the first,
     * because a node to which the partition is no longer moving would never answer.
     */
    boolean refreshRouting() {
        RoutingTable now = routing.get();
        if (now == lastRouting) {
            return false;
        }
        lastRouting = now;
        laterLists().clear();
        addLists();
        return true;
    }

    /** Records that the request has used a good part of its timeout. */
    void markLate() {
        isLate = true;
    }

    boolean isWrite() {
        return kind == Kind.WRITE;
    }

    /** Returns whether the quorum must be met in more than one preference list. */
    boolean isJoint() {
        return lists.size() > 1;
    }

    PreferenceList firstList() {
        return lists.get(0);
    }

    List<PreferenceList> laterLists() {
        return lists.subList(1, lists.size());
    }

    /** Returns the lists of the latest routing table that this quorum has seen. */
    List<PreferenceList> currentLists() {
        return lists.subList(currentListsStart, lists.size());
    }

    List<Peer> laterPrimaries() {
        return lists.stream()
                .skip(1)
                .flatMap(list -> Arrays.stream(list.peers(), 0, list.primaryCount()))
                .toList();
    }

    /** Returns whether a node is a primary in a current list. */
    boolean isPrimary(Peer peer) {
        for (int i = currentListsStart; i < lists.size(); i++) {
            if (lists.get(i).isPrimary(peer)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of answers that the first list must give. */
    int required() {
        return firstList().capped(required);
    }

    int requiredPrimaries() {
        return firstList().capped(requiredPrimaries);
    }

    /** Adds a replica that is being asked. Its answer is recorded in the returned call. */
    ReplicaCall add(Peer peer, boolean asPrimary) {
        ReplicaCall call = new ReplicaCall(peer, asPrimary);
        calls.add(call);
        return call;
    }

    /** Adds a replica that was asked for several keys at once. */
    void add(ReplicaCall shared) {
        calls.add(shared);
    }

    /**
     * Returns whether a further node may be asked. A read may ask every primary and N fallbacks, because writes have
     * gone to the first ones. It asks more only while fewer than R nodes seem to work, as in a network partition.
     */
    boolean mayAsk(Peer peer) {
        return isWrite()
                || isPrimary(peer)
                || count(call -> !call.isPrimary) < firstList().primaryCount()
                || count(call -> call.isOk() || (call.isOpen() && !call.isOverdue)) < required();
    }

    private long count(Predicate<ReplicaCall> condition) {
        return calls.stream().filter(condition).count();
    }

    /** Returns a call for each replica asked. The list grows as more are asked; callers must not change it. */
    List<ReplicaCall> calls() {
        return calls;
    }

    /** Returns the first call to a peer, or null if it was not asked. */
    @Nullable
    ReplicaCall callTo(Peer peer) {
        for (ReplicaCall call : calls) {
            if (call.peer == peer) {
                return call;
            }
        }
        return null;
    }

    boolean isMet() {
        return unmetList() == null;
    }

    /** Returns whether an answer is outstanding. */
    boolean isPending() {
        return anyCall(ReplicaCall::isOpen);
    }

    /** Returns whether all answers are in, and the only primaries that have failed are stuck, which may soon pass. */
    boolean isStalled() {
        return anyCall(call -> call.isStuck)
                && !anyCall(call -> call.isOpen() || (call.isPrimary && !call.isOk() && !call.isStuck));
    }

    boolean anyCall(Predicate<ReplicaCall> condition) {
        for (ReplicaCall call : calls) {
            if (condition.test(call)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the maximum of a duration over the replicas whose calls match a condition; 0 if none matches. */
    long longest(Predicate<ReplicaCall> among, ToLongFunction<Peer> nanos) {
        long longest = 0;
        for (ReplicaCall call : calls) {
            longest = Math.max(longest, among.test(call) ? nanos.applyAsLong(call.peer) : 0);
        }
        return longest;
    }

    boolean awaitsHealthyReplica() {
        return anyCall(call -> call.isOpen() && call.peer.isUp());
    }

    boolean awaitsHealthyPrimary() {
        return anyCall(call -> call.isPrimary && call.isOpen() && call.peer.isUp());
    }

    /** Returns the first list in which the quorum is not met; null if there is none. */
    @Nullable
    PreferenceList unmetList() {
        for (PreferenceList list : lists) {
            if (!isMetIn(list)) {
                return list;
            }
        }
        return null;
    }

    boolean isMetIn(PreferenceList list) {
        return hasEnoughAnswers(list) && countPrimaries(list) >= list.capped(requiredPrimaries);
    }

    /** Returns whether a list has given R or W answers, regardless of PR or PW. */
    boolean hasEnoughAnswers(PreferenceList list) {
        int missing = list.capped(required) - countPrimaries(list);
        return missing <= 0 || countFallbacks(list) >= missing;
    }

    /** Returns whether every list has given R or W answers without its fallbacks. */
    boolean isMetByPrimaries() {
        for (PreferenceList list : lists) {
            if (countPrimaries(list) < list.capped(required)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the primaries of the first list that have neither answered nor refused the request. */
    Stream<Peer> unansweredPrimaries() {
        return Arrays.stream(firstList().peers(), 0, firstList().primaryCount()).filter(primary -> {
            ReplicaCall call = callTo(primary);
            return call == null || !(call.isOk() || call.status == Status.FAILED);
        });
    }

    /**
     * Returns whether an answer counts towards the quorum. A fallback's "not found" counts only when no primary that
     * may have the key is still expected to answer (traps T14).
     */
    private boolean counts(ReplicaCall call) {
        return call.isOk()
                && switch (kind) {
                    case READ ->
                        call.isInDoubt
                                ? hasEveryPrimary()
                                : call.isPrimary || call.status != Status.NOT_FOUND || allPrimariesAnswered();
                    case WRITE -> !call.hasLostData();
                    case SCAN -> call.isPrimary;
                };
    }

    /** Returns whether each primary of each list has answered, so that one with all acknowledged writes is among them. */
    private boolean hasEveryPrimary() {
        return lists.stream()
                .flatMap(list -> Arrays.stream(list.peers(), 0, list.primaryCount()))
                .allMatch(primary -> primary.isRemoved() || anyCall(call -> call.peer == primary && call.isOk()));
    }

    /**
     * Returns whether no primary is left that could be waited for. A late request gives up a single silent one if
     * another has answered, as a slow node must not be worse than a dead one. Several suggest overload instead.
     */
    private boolean allPrimariesAnswered() {
        PreferenceList list = PreferenceList.of(routing.get(), store, partition);
        boolean hasPrimaryAnswer = anyCall(call -> call.isPrimary && call.isOk());
        boolean mayGiveUpOne = isLate && hasPrimaryAnswer;
        for (int rank = 0; rank < list.primaryCount(); rank++) {
            if (!hasAnsweredOrIsDown(list.peers()[rank], hasPrimaryAnswer)) {
                ReplicaCall call = callTo(list.peers()[rank]);
                if (!mayGiveUpOne || call == null || !call.isOpen()) {
                    return false;
                }
                mayGiveUpOne = false;
            }
        }
        return true;
    }

    /**
     * Returns whether a primary has answered, is unreachable, or has lost its data. One that cannot use its disk counts
     * as down only if another has answered, because such a fault may hit all of them at once. After any other failure,
     * that node may have the key (traps T30).
     */
    private boolean hasAnsweredOrIsDown(Peer primary, boolean hasPrimaryAnswer) {
        ReplicaCall call = callTo(primary);
        if (call == null) {
            return !primary.isLinked();
        }
        // A stalled disk also makes a node suspected. Unlike a network partition, it does not delay heartbeats.
        boolean isSilent =
                call.isOverdue && primary.isSuspected() && (hasPrimaryAnswer || !primary.isHeartbeatOnTime());
        return call.isOk()
                || call.status == Status.UNREACHABLE
                || call.isRecovering
                || (hasPrimaryAnswer && (call.isStuck || call.hasFailedStorage))
                || (call.isOpen() && (!primary.isLinked() || isSilent));
    }

    private static boolean isPrimaryIn(PreferenceList list, ReplicaCall call) {
        return call.isPrimary && list.isPrimary(call.peer);
    }

    private int countPrimaries(PreferenceList list) {
        int count = 0;
        for (ReplicaCall call : calls) {
            count += isPrimaryIn(list, call) && counts(call) ? 1 : 0;
        }
        return count;
    }

    private int countFallbacks(PreferenceList list) {
        if (isWrite()) {
            return countHints(list);
        }
        int count = 0;
        for (ReplicaCall call : calls) {
            count += !isPrimaryIn(list, call) && list.contains(call.peer) && counts(call) ? 1 : 0;
        }
        return count;
    }

    /**
     * Counts the fallbacks that have stored a hint. Each counts in place of one primary, until that primary
     * acknowledges: then the two copies count as one, because the fallback will hand its copy off and delete it (traps
     * T15).
     */
    private int countHints(PreferenceList list) {
        int count = 0;
        boolean[] isCovered = new boolean[list.primaryCount()];
        ReplicaCall selfCall = null;
        for (ReplicaCall call : calls) {
            if (selfCall == null && call.peer.isSelf()) {
                selfCall = call;
            } else if (coverOnePrimary(call, list, isCovered)) {
                count++;
            }
        }
        // This node is matched last. Its hint is for all primaries, so it could otherwise claim the only primary that
        // another fallback can replace.
        return selfCall != null && coverOnePrimary(selfCall, list, isCovered) ? count + 1 : count;
    }

    /** Marks one unacknowledged primary as covered by the call's hint; returns false if no such primary is left. */
    private boolean coverOnePrimary(ReplicaCall call, PreferenceList list, boolean[] isCovered) {
        if (call.status != Status.HINTED
                || call.hasLostData()
                || (list.isPrimary(call.peer) && hasAcknowledged(call.peer))) {
            return false;
        }
        for (int rank = 0; rank < isCovered.length; rank++) {
            Peer primary = list.peers()[rank];
            if (!isCovered[rank] && call.hintFor.contains(primary.id()) && !hasAcknowledged(primary)) {
                isCovered[rank] = true;
                return true;
            }
        }
        return false;
    }

    boolean hasAcknowledged(Peer peer) {
        ReplicaCall call = callTo(peer);
        return call != null && call.status == Status.ACKNOWLEDGED && !call.hasLostData();
    }

    boolean isHintedFor(Peer primary) {
        return anyCall(
                call -> call.status == Status.HINTED && !call.hasLostData() && call.hintFor.contains(primary.id()));
    }

    /** Returns whether a replica may give a better answer. A fallback without the key will not receive it later. */
    boolean isWorthAskingAgain(ReplicaCall call) {
        return isWrite() ? !call.isOk() : call.isPrimary || call.status != Status.NOT_FOUND;
    }

    /** Returns the ids of the replicas that have answered. */
    List<String> answered() {
        List<String> ids = new ArrayList<>(calls.size());
        for (ReplicaCall call : calls) {
            if (call.isOk()) {
                ids.add(call.peer.id());
            }
        }
        return ids;
    }

    /** Returns the answers so far, including an entry for each replica that could not be reached. */
    List<ReplicaAnswer> answers(long elapsedNanos) {
        List<ReplicaAnswer> answers = new ArrayList<>(calls.size());
        calls.forEach(call -> answers.add(call.toAnswer(elapsedNanos)));
        return answers;
    }

    /** Returns the failure of the request. It names the option that was not met, and why an answer did not count. */
    QuorumException failure(String operation, Outcome outcome, @Nullable WriteId id, long elapsedNanos) {
        return failure(operation, outcome, id, elapsedNanos, /* isPrDefault= */ false);
    }

    /** If {@code isPrDefault}, a failure for lack of a primary also says how to do without one. */
    QuorumException failure(
            String operation, Outcome outcome, @Nullable WriteId id, long elapsedNanos, boolean isPrDefault) {
        PreferenceList list = unmetList();
        // If R or W is met, then PR or PW is the cause. The list is null if the quorum is met but did not suffice.
        boolean primariesOnly = list != null && hasEnoughAnswers(list);
        int needed = list == null ? required() : list.capped(primariesOnly ? requiredPrimaries : required);
        int fallbacksLeft = list == null || primariesOnly ? 0 : countFallbacks(list);
        int counted = list == null ? 0 : countPrimaries(list) + fallbacksLeft;
        List<ReplicaAnswer> answers = answers(elapsedNanos);
        for (int i = 0; i < answers.size(); i++) {
            ReplicaCall call = calls.get(i);
            if (!call.isOk()) {
                continue;
            }
            String why = list == null
                    ? "the responses received did not satisfy the request"
                    : whyNotCounted(call, list, primariesOnly);
            // Only as many fallbacks as were counted go without a remark. The rest were redundant.
            if (why.isEmpty() && list != null && !isPrimaryIn(list, call) && fallbacksLeft-- <= 0) {
                why = "the primary replicas that this fallback node substitutes for are already counted";
            }
            String detail = why.isEmpty() ? "" : "does not count: " + why;
            ReplicaAnswer answer = answers.get(i);
            answers.set(i, new ReplicaAnswer(answer.node(), call.okStatus(), answer.elapsed(), detail));
        }
        String option = primariesOnly ? " with " + (isWrite() ? "pw" : "pr") + " = " + needed : "";
        String advice = primariesOnly && isPrDefault ? " (the default; pr = 0 accepts what fallback nodes hold)" : "";
        String primaries =
                list != null && list != firstList() ? " at the replicas that are taking over its partition" : "";
        return new QuorumException(operation + option + advice + primaries, outcome, needed, counted, answers, id);
    }

    /** Returns why a successful answer does not count in a list; empty if it counts. */
    private String whyNotCounted(ReplicaCall call, PreferenceList list, boolean primariesOnly) {
        // A node that acknowledged as a primary of another list has stored no hint, so it is no fallback in this list.
        boolean isFallback =
                call.status == Status.HINTED || (call.status != Status.ACKNOWLEDGED && list.contains(call.peer));
        if (!isPrimaryIn(list, call) && (primariesOnly || !isFallback)) {
            return "it is not a primary replica";
        }
        if (counts(call)) {
            return "";
        } else if (call.isInDoubt) {
            return "it runs with storage.accept-snapshot, and needs all members to check its data: start or reconnect the missing ones, or remove those that are lost";
        }
        return call.hasLostData()
                ? "it lost its data after it had answered"
                : "a primary replica may have newer data than this fallback node";
    }
}
