package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.coordinator.BatchKey.Answers;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Collects the quorums for all keys of a {@link Batch}, with one message per primary replica (ADR 0060). It asks no
 * fallbacks and resends nothing: the caller retries a key without a quorum as a single-key request.
 *
 * <p>It sends once all lanes have added their {@linkplain BatchPart parts}, or without the slow ones after the longest
 * hedge delay. A read asks R primaries, and hedges as a single read does.
 */
final class BatchRequest extends CoordinatedRequest {
    // Every transport accepts a message of 512 KiB. The margin is for the metadata of the last entry.
    static final int MESSAGE_BYTES_MAX = 448 << 10;

    /** How much longer than a single read a replica may take for each key, before another one is asked. */
    private static final long HEDGE_NANOS_PER_KEY = TimeUnit.MICROSECONDS.toNanos(20);

    private static final long NEVER = Long.MAX_VALUE;

    private final Batch batch;
    private final BatchPart.Terms terms;
    private final ReplicaCall self;
    private final List<BatchPart<?>> parts = new ArrayList<>();
    /** The parts whose own answer has not been counted. */
    private final List<BatchPart<?>> uncommitted = new ArrayList<>();

    private final List<Call> unanswered = new ArrayList<>();
    private final Map<List<Peer>, Answers> answersByPrimaries = new LinkedHashMap<>();
    private long hedgeDueNanos = NEVER;
    private boolean isDecided;
    private volatile boolean isFinished;

    BatchRequest(Batch batch, BatchPart<?> first) {
        super(first.coordinator, first.store, first.leftNanos(), /* recorder= */ null);
        this.batch = batch;
        this.terms = first.terms;
        this.self = first.self;
        if (terms.isShortcut()) {
            deadlineNanos = Math.min(deadlineNanos, startNanos + failoverNanos());
        }
    }

    Lane lane() {
        return requests.lane();
    }

    boolean isFinished() {
        return isFinished;
    }

    void start() {
        requests.add(this);
        scheduleWake();
    }

    /** Sends the parts that are ready, and decides what follows. */
    void advance() {
        if (isFinished || requests.nanoTime() >= deadlineNanos) {
            onClose();
            return;
        }
        int firstNew = parts.size();
        for (BatchPart<?> part = batch.nextPart(); part != null; part = batch.nextPart()) {
            parts.add(part);
            uncommitted.add(part);
            part.keys.forEach(key -> key.answers = noAnswers(key.list));
        }
        ask(parts.subList(firstNew, parts.size()), terms.asked(), key -> true);
        if (requests.nanoTime() >= hedgeDueNanos) {
            askOneMore();
        }
        evaluate();
    }

    private Answers noAnswers(PreferenceList list) {
        return answersByPrimaries.computeIfAbsent(
                Arrays.asList(list.peers()).subList(0, list.primaryCount()),
                primaries -> new Answers(
                        primaries.stream()
                                .sorted(Comparator.comparingLong(Peer::cost))
                                .toList(),
                        List.of()));
    }

    /** Asks the next primaries of some keys. Returns whether there were any. */
    private boolean ask(List<BatchPart<?>> ofParts, int howMany, Predicate<BatchKey> needsThem) {
        Map<Peer, Call> calls = new LinkedHashMap<>();
        for (BatchPart<?> part : ofParts) {
            for (BatchKey key : part.keys) {
                List<Peer> primaries = key.answers.primaries;
                int end = needsThem.test(key) ? key.asked + Math.min(howMany, primaries.size() - key.asked) : 0;
                for (; key.asked < end; key.asked++) {
                    addToCall(calls, primaries.get(key.asked), key);
                }
            }
        }
        calls.values().forEach(Call::send);
        if (!calls.isEmpty() && terms.kind() == Quorum.Kind.READ) {
            hedgeDueNanos = requests.nanoTime()
                    + calls.values().stream().mapToLong(Call::hedgeNanos).max().orElseThrow();
        }
        return !calls.isEmpty();
    }

    private void addToCall(Map<Peer, Call> calls, Peer primary, BatchKey key) {
        if (primary.isSelf()) {
            return;
        }
        Call call = calls.get(primary);
        if (call == null || call.bytes + key.messageBytes > MESSAGE_BYTES_MAX) {
            if (call != null) {
                call.send();
            }
            call = new Call(primary);
            calls.put(primary, call);
        }
        call.keys.add(key);
        call.bytes += key.messageBytes;
    }

    private boolean askOneMore() {
        hedgeDueNanos = NEVER;
        countOwnAnswers();
        decide();
        return ask(parts, /* howMany= */ 1, key -> !key.hasQuorum && !key.isDenied);
    }

    /** Reports the results once every key is decided, and ends the request once no answer is of use. */
    private void evaluate() {
        countOwnAnswers();
        if (batch.isTaken()) {
            boolean isReadyNow = !isDecided && decide();
            while (!isReadyNow && !isDecided && unanswered.isEmpty() && askOneMore()) {
                // All answers are in, but do not suffice. A message that cannot be sent is answered at once.
            }
            if ((unanswered.isEmpty() && uncommitted.isEmpty())
                    || (isReadyNow && terms.kind() == Quorum.Kind.READ && !terms.isSampled())) {
                isDecided |= isReadyNow;
                onClose();
                return;
            } else if (isReadyNow) {
                isDecided = true;
                parts.forEach(part -> part.report(/* isLast= */ false));
            } else if (!isDecided && terms.isShortcut() && hasAnyQuorum()) {
                // The calls that have their result must not wait long for keys that may get none.
                long graceNanos = coordinator.backlogNanos() + Math.max(RequestTiming.QUICK_NANOS, elapsedNanos());
                deadlineNanos = Math.min(deadlineNanos, requests.nanoTime() + graceNanos);
            }
        }
        scheduleWake();
    }

    private boolean hasAnyQuorum() {
        return parts.stream().anyMatch(part -> part.keys.stream().anyMatch(key -> key.hasQuorum));
    }

    private void countOwnAnswers() {
        uncommitted.removeIf(part -> {
            boolean isCommitted = part.isCommitted();
            for (int i = 0; isCommitted && i < part.keys.size(); i++) {
                BatchKey key = part.keys.get(i);
                key.answers = key.isStoredHere ? key.answers.with(self) : key.answers;
            }
            return isCommitted;
        });
    }

    /** Marks the keys that have their quorum now. Returns whether no key needs another answer. */
    private boolean decide() {
        Map<Answers, Boolean> decisions = new LinkedHashMap<>();
        RoutingTable routing = coordinator.routing();
        boolean isEachDecided = true;
        for (BatchPart<?> part : parts) {
            for (BatchKey key : part.keys) {
                // A ring change may treat partitions differently that had the same primaries.
                Boolean isMet = part.routing == routing ? decisions.get(key.answers) : null;
                if (isMet == null) {
                    isMet = isMet(part.routing, key);
                    if (part.routing == routing) {
                        decisions.put(key.answers, isMet);
                    }
                }
                key.hasQuorum = isMet && !key.isDenied;
                isEachDecided &= isMet || key.isDenied;
            }
        }
        return isEachDecided;
    }

    private boolean isMet(RoutingTable atStart, BatchKey key) {
        int required = terms.required();
        Quorum quorum = new Quorum(
                terms.kind(), coordinator::routing, atStart, store.name(), key.key.partition(), required, required);
        key.answers.confirmedBy.forEach(quorum::add);
        var unused = quorum.refreshRouting();
        return quorum.isMet();
    }

    private void scheduleWake() {
        long now = requests.nanoTime();
        long slowLanesDueNanos = batch.isTaken() ? NEVER : now + coordinator.hedgeNanos(NEVER);
        wakeIn(Math.min(deadlineNanos, Math.min(hedgeDueNanos, slowLanesDueNanos)) - now);
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {}

    @Override
    protected void onWake(long nowNanos) {
        advance();
    }

    /** Finishes the request, once. It is also called when all have answered, and at the timeout. */
    @Override
    public void onClose() {
        if (isFinished) {
            return;
        }
        isFinished = true;
        requests.remove(this);
        unanswered.forEach(requests::remove);
        countOwnAnswers();
        if (!isDecided) {
            var unused = decide();
        }
        for (BatchPart<?> unsent = batch.nextPart(); unsent != null; unsent = batch.nextPart()) {
            parts.add(unsent);
        }
        parts.forEach(part -> part.report(/* isLast= */ true));
    }

    /** One message. It has a request id of its own, because a primary may get several from one batch. */
    private final class Call extends PendingRequest {
        final List<BatchKey> keys = new ArrayList<>();
        long bytes;
        private final ReplicaCall replica;

        Call(Peer primary) {
            super(BatchRequest.this.requests, BatchRequest.this.leftNanos());
            this.replica = new ReplicaCall(primary, /* isPrimary= */ true);
            this.wakeNanos = NEVER; // The request removes its calls when it ends.
        }

        void send() {
            if (requests.isFull()) {
                return;
            }
            requests.add(this);
            replica.peer.recordRequest(requests.nanoTime());
            boolean isWrite = terms.kind() == Quorum.Kind.WRITE;
            var entries = keys.stream().map(key -> key.entry).toList();
            if (send(replica.peer, new BatchReplicaRequest(store.name(), isWrite, terms.isSynced(), entries))) {
                unanswered.add(this);
            } else {
                requests.remove(this);
            }
        }

        long hedgeNanos() {
            long distanceNanos = replica.peer.distanceNanos();
            long usualNanos = replica.peer.overdueNanos() - distanceNanos + keys.size() * HEDGE_NANOS_PER_KEY;
            return distanceNanos + coordinator.backlogNanos() + coordinator.hedgeNanos(usualNanos);
        }

        @Override
        protected void onResponse(Peer from, Message.Response response) {
            if (from != replica.peer) {
                return;
            }
            requests.remove(this);
            unanswered.remove(this);
            boolean isWrite = terms.kind() == Quorum.Kind.WRITE;
            if (response instanceof BatchReplicaResponse answer
                    && answer.confirmed().size() == keys.size()
                    && !replica.hasLostData()) {
                replica.status = Status.ACKNOWLEDGED;
                for (int i = 0; i < keys.size(); i++) {
                    BatchKey key = keys.get(i);
                    VersionSet set = i < answer.sets().size() ? answer.sets().get(i) : VersionSet.EMPTY;
                    if (answer.confirmed().get(i) && !key.isDenied && (!key.entry.wantsSet() || key.agreesWith(set))) {
                        key.answers = key.answers.with(replica);
                    } else if (!isWrite) {
                        key.isDenied = true; // A single read merges the versions, and repairs the replicas.
                        key.needsRepair = terms.isSampled();
                    }
                }
            }
            evaluate();
        }

        @Override
        protected void onWake(long nowNanos) {}
    }
}
