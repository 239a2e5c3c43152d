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
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers of replicas towards R or W (Dynamo §4.5, §4.6). It sends nothing and reads no clock. A quorum that
 * is neither {@linkplain #isMet met} nor {@linkplain #isPending pending} is impossible unless more replicas are asked.
 *
 * <p>A quorum must be met in each of its preference lists, usually just one. A write has a second list while its
 * partition moves. If the owners change during a request, the lists of the new owners are added (traps T17).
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
    private final int requiredOwners;
    private final List<ReplicaCall> calls = new ArrayList<>(3);
    private final List<PreferenceList> lists = new ArrayList<>(1);
    private RoutingTable snapshot;
    // The index of the snapshot's first list.
    private int current;

    /**
     * @param required the number of answers: R or W
     * @param requiredOwners the number of them that must come from owners: PR or PW
     */
    Quorum(Kind kind, Supplier<RoutingTable> routing, String store, int partition, int required, int requiredOwners) {
        this.kind = kind;
        this.routing = routing;
        this.store = store;
        this.partition = partition;
        this.required = required;
        this.requiredOwners = requiredOwners;
        this.snapshot = routing.get();
        addLists();
    }

    private void addLists() {
        current = lists.size();
        lists.add(PreferenceList.of(snapshot, store, partition));
        PreferenceList moving = isWrite() ? PreferenceList.moving(snapshot, store, partition) : null;
        if (moving != null) {
            lists.add(moving);
        }
    }

    /**
     * Returns whether the routing table has changed. If so, its lists replace all but the first: a node that is no
     * longer a next owner would never answer.
     */
    boolean followRouting() {
        RoutingTable now = routing.get();
        if (now == snapshot) {
            return false;
        }
        snapshot = now;
        laterLists().clear();
        addLists();
        return true;
    }

    boolean isWrite() {
        return kind == Kind.WRITE;
    }

    /** Returns whether there is more than one preference list. */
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
        return lists.subList(current, lists.size());
    }

    /** Returns the owners in all lists but the first. */
    List<Peer> laterOwners() {
        return lists.stream()
                .skip(1)
                .flatMap(list -> Arrays.stream(list.peers(), 0, list.owners()))
                .toList();
    }

    /** Returns whether a node is an owner in a current list. */
    boolean isOwner(Peer peer) {
        for (int i = current; i < lists.size(); i++) {
            if (lists.get(i).isOwner(peer)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of answers that the first list must give. */
    int required() {
        return firstList().within(required);
    }

    int requiredOwners() {
        return firstList().within(requiredOwners);
    }

    /** Adds a replica that is being asked. Its answer is recorded in the returned call. */
    ReplicaCall add(Peer peer, boolean asOwner) {
        ReplicaCall call = new ReplicaCall(peer, asOwner);
        calls.add(call);
        return call;
    }

    /** Returns the live list of calls; not to be changed. */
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

    boolean anyCall(Predicate<ReplicaCall> condition) {
        for (ReplicaCall call : calls) {
            if (condition.test(call)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the longest of a time among some of the replicas that were asked; 0 if there is none. */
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
        return hasEnoughAnswers(list) && countOwners(list) >= list.within(requiredOwners);
    }

    /** Returns whether a list has given R or W answers, regardless of PR or PW. */
    boolean hasEnoughAnswers(PreferenceList list) {
        int missing = list.within(required) - countOwners(list);
        return missing <= 0 || countFallbacks(list) >= missing;
    }

    /** Returns whether every list has given R or W answers without its fallbacks. */
    boolean isMetByOwners() {
        for (PreferenceList list : lists) {
            if (countOwners(list) < list.within(required)) {
                return false;
            }
        }
        return true;
    }

    /** A fallback's "not found" counts only if no owner is left that may know the key (traps T14). */
    private boolean counts(ReplicaCall call) {
        return call.isOk()
                && switch (kind) {
                    case READ -> call.isOwner || call.status != Status.NOT_FOUND || allOwnersAnswered();
                    case WRITE -> !call.isLost();
                    case SCAN -> call.isOwner;
                };
    }

    private boolean allOwnersAnswered() {
        PreferenceList list = PreferenceList.of(routing.get(), store, partition);
        for (int rank = 0; rank < list.owners(); rank++) {
            if (!hasAnsweredOrIsDown(list.peers()[rank])) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether an owner has answered or cannot be reached. One that failed does not qualify: it may have the
     * key.
     */
    private boolean hasAnsweredOrIsDown(Peer owner) {
        ReplicaCall call = callTo(owner);
        if (call == null) {
            return !owner.isLinked();
        }
        return call.isOk()
                || call.status == Status.UNREACHABLE
                || (call.isOpen() && (!owner.isLinked() || (call.isOverdue && owner.isSuspected())));
    }

    private static boolean isOwnerIn(PreferenceList list, ReplicaCall call) {
        return call.isOwner && list.isOwner(call.peer);
    }

    private int countOwners(PreferenceList list) {
        int count = 0;
        for (ReplicaCall call : calls) {
            count += isOwnerIn(list, call) && counts(call) ? 1 : 0;
        }
        return count;
    }

    private int countFallbacks(PreferenceList list) {
        if (isWrite()) {
            return countHints(list);
        }
        int count = 0;
        for (ReplicaCall call : calls) {
            count += !isOwnerIn(list, call) && list.contains(call.peer) && counts(call) ? 1 : 0;
        }
        return count;
    }

    /**
     * A fallback counts in place of one owner, until that owner acknowledges: then the two copies count as one, as the
     * fallback hands its copy off and deletes it (traps T15).
     */
    private int countHints(PreferenceList list) {
        int count = 0;
        boolean[] isCovered = new boolean[list.owners()];
        ReplicaCall own = null;
        for (ReplicaCall call : calls) {
            if (own == null && call.peer.isSelf()) {
                own = call;
            } else if (coversAnother(call, list, isCovered)) {
                count++;
            }
        }
        // This node stores its hint for all owners. Counted first, it would take the only owner of another fallback.
        return own != null && coversAnother(own, list, isCovered) ? count + 1 : count;
    }

    private boolean coversAnother(ReplicaCall call, PreferenceList list, boolean[] isCovered) {
        if (call.status != Status.HINTED || call.isLost() || (list.isOwner(call.peer) && hasAcknowledged(call.peer))) {
            return false;
        }
        for (int rank = 0; rank < isCovered.length; rank++) {
            Peer owner = list.peers()[rank];
            if (!isCovered[rank] && call.hintFor.contains(owner.id()) && !hasAcknowledged(owner)) {
                isCovered[rank] = true;
                return true;
            }
        }
        return false;
    }

    boolean hasAcknowledged(Peer peer) {
        ReplicaCall call = callTo(peer);
        return call != null && call.status == Status.ACKNOWLEDGED && !call.isLost();
    }

    boolean isHintedFor(Peer owner) {
        return anyCall(call -> call.status == Status.HINTED && !call.isLost() && call.hintFor.contains(owner.id()));
    }

    /** Returns whether a replica may give a better answer. A fallback without the key will not receive it later. */
    boolean isWorthAskingAgain(ReplicaCall call) {
        return isWrite() ? !call.isOk() : call.isOwner || call.status != Status.NOT_FOUND;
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
        PreferenceList list = unmetList();
        boolean ownersOnly = list != null && hasEnoughAnswers(list);
        int needed = list == null ? required() : list.within(ownersOnly ? requiredOwners : required);
        int fallbacks = list == null || ownersOnly ? 0 : countFallbacks(list);
        int counted = list == null ? 0 : countOwners(list) + fallbacks;
        List<ReplicaAnswer> answers = answers(elapsedNanos);
        for (int i = 0; i < answers.size(); i++) {
            ReplicaCall call = calls.get(i);
            if (!call.isOk()) {
                continue;
            }
            String why = list == null
                    ? "the responses received did not satisfy the request"
                    : whyNotCounted(call, list, ownersOnly);
            if (why.isEmpty() && list != null && !isOwnerIn(list, call) && fallbacks-- <= 0) {
                why = "the primary replicas that this fallback node substitutes for are already counted";
            }
            String detail = why.isEmpty() ? "" : "does not count: " + why;
            ReplicaAnswer answer = answers.get(i);
            answers.set(i, new ReplicaAnswer(answer.node(), call.okStatus(), answer.elapsed(), detail));
        }
        String option = ownersOnly ? " with " + (isWrite() ? "pw" : "pr") + " = " + needed : "";
        String owners =
                list != null && list != firstList() ? " at the replicas that are taking over its partition" : "";
        return new QuorumException(operation + option + owners, outcome, needed, counted, answers, id);
    }

    private String whyNotCounted(ReplicaCall call, PreferenceList list, boolean ownersOnly) {
        // An owner of another list has stored no hint for this one.
        boolean isFallback =
                call.status == Status.HINTED || (call.status != Status.ACKNOWLEDGED && list.contains(call.peer));
        if (!isOwnerIn(list, call) && (ownersOnly || !isFallback)) {
            return "it is not a primary replica";
        }
        if (counts(call)) {
            return "";
        }
        return call.isLost()
                ? "it lost its data after it had answered"
                : "a primary replica may have newer data than this fallback node";
    }
}
