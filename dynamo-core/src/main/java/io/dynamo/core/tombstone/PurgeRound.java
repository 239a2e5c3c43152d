package io.dynamo.core.tombstone;

import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.tombstone.Tombstones.Candidate;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest.Step;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Leads one round that removes a batch of deleted records or obsolete version-vector entries from all primaries.
 * That is safe only if no older version is left anywhere, because it would bring the deleted value back. The steps are:
 *
 * <ol>
 *   <li>PREPARE: the primaries check that they have the same records on disk.
 *   <li>QUIESCE: all members check that nothing on them can bring back an older version. This is repeated every second
 *     until they all agree or time runs out. The round then waits for messages in flight to expire.
 *   <li>CONFIRM: all members check that they have not restarted or stored a hint for the keys meanwhile.
 *   <li>COMMIT: the primaries remove the items.
 * </ol>
 *
 * <p>Each step keeps only the items that every member asked agrees to. The others are left for a later round.
 * The <em>epoch</em> is the round's number in its partition. A primary refuses a number that it has already seen.
 */
final class PurgeRound {

    private static final long QUIESCE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIESCE_MIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int TRIES = 3;

    private final PurgeLane purgeLane;
    private final int partition;
    private final String store;
    private final long epoch;
    private final Peer[] preferenceList;
    private final Consumer<List<Candidate>> defer;
    private final Runnable waiting;
    private final Consumer<Ended> done;
    private final long startNanos;
    private final long placementDigest;
    private final SortedSet<String> blockedBy = new TreeSet<>();
    private List<Candidate> items;

    /**
     * The result of a round.
     *
     * @param blockedBy the members that did not agree to all items
     * @param epoch the highest round number seen
     */
    record Ended(List<String> blockedBy, long epoch) {}

    /**
     * @param batch the candidates, at least one, all of one store and partition
     * @param preferenceList the preference list of the partition, which contains all members
     * @param defer receives the end of the batch if a primary has not reached it, for the next round
     * @param waiting called when the round begins to wait for old messages; the next round may start then
     */
    PurgeRound(
            PurgeLane purgeLane,
            List<Candidate> batch,
            long epoch,
            Peer[] preferenceList,
            Consumer<List<Candidate>> defer,
            Runnable waiting,
            Consumer<Ended> done) {
        this.purgeLane = purgeLane;
        this.partition = batch.get(0).key().partition();
        this.store = batch.get(0).key().store();
        this.epoch = epoch;
        this.preferenceList = preferenceList;
        this.defer = defer;
        this.waiting = waiting;
        this.done = done;
        this.items = batch;
        this.startNanos = purgeLane.services.runtime().nanoTime();
        this.placementDigest = placementDigest();
    }

    private long placementDigest() {
        return purgeLane.services.routing().digest();
    }

    void start() {
        poll(Step.PREPARE, primaries(), /* tries= */ 1, this::onPrepared);
    }

    private List<Peer> primaries() {
        List<Peer> primaries = new ArrayList<>();
        for (Peer peer : preferenceList) {
            if (purgeLane.services.primaries().primary(items.get(0).key(), peer.id()) != null) {
                primaries.add(peer);
            }
        }
        return primaries;
    }

    /** Sends a step to the members, as soon as the node's limit on concurrent polls allows it. */
    private void poll(Step step, List<Peer> members, int tries, Consumer<Map<String, PurgeResponse>> onAnswers) {
        purgeLane.limits.polls.resume(PurgeLimits.weight(items), purgeLane.services.lane(), release -> {
            // Give up if the assignment of partitions has changed: a member that has joined meanwhile was not asked.
            if (purgeLane.isClosed() || placementDigest != placementDigest()) {
                end(epoch);
                release.run();
                return;
            }
            MemberPoll.ask(purgeLane, members, tries, request(step), answers -> {
                if (!purgeLane.isClosed()) {
                    onAnswers.accept(answers);
                }
                // Free the capacity only now that the next step is queued, so that it runs before new rounds.
                release.run();
            });
        });
    }

    private PurgeRequest request(Step step) {
        List<PurgeRequest.Item> asked = items.stream()
                .map(one -> new PurgeRequest.Item(one.key().key(), one.digest(), one.entries()))
                .toList();
        return new PurgeRequest(step, partition, epoch, store, asked);
    }

    private void onPrepared(Map<String, PurgeResponse> answers) {
        // A primary with a slow disk stops early, so the items after its last agreement are not refused yet.
        for (PurgeResponse answer : answers.values()) {
            int reached = answer.agreed().stream().max(Integer::compare).orElse(-1) + 1;
            if (reached > 0 && reached < items.size()) {
                defer.accept(List.copyOf(items.subList(reached, items.size())));
                items = items.subList(0, reached);
            }
        }
        keepAgreed(primaries(), answers);
        long highest = epoch;
        for (PurgeResponse answer : answers.values()) {
            highest = Math.max(highest, answer.epoch());
        }
        if (items.isEmpty() || highest > epoch) {
            end(highest);
        } else {
            quiesce();
        }
    }

    /** Continues only with the items that all of these members agree to. */
    private void keepAgreed(List<Peer> members, Map<String, PurgeResponse> answers) {
        List<Candidate> agreed = new ArrayList<>(items);
        for (Peer member : members) {
            PurgeResponse answer = answers.get(member.id());
            List<Integer> indexes = answer == null ? List.of() : answer.agreed();
            Set<Candidate> accepted = indexes.stream()
                    .filter(index -> index >= 0 && index < items.size())
                    .map(index -> items.get(index))
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            if (accepted.size() < items.size()) {
                blockedBy.add(member.id());
            }
            agreed.retainAll(accepted);
        }
        items = agreed;
    }

    private void quiesce() {
        poll(
                Step.QUIESCE,
                List.of(preferenceList),
                /* tries= */ 1,
                answers -> {
                    boolean isClear = answers.size() == preferenceList.length
                            && answers.values().stream()
                                    .allMatch(answer -> answer.agreed().size() == items.size());
                    long limitNanos = Math.max(QUIESCE_MIN_NANOS, messageExpiryNanos(purgeLane.services));
                    if (isClear || purgeLane.services.runtime().nanoTime() - startNanos >= limitNanos) {
                        onQuiesced(answers);
                    } else {
                        purgeLane.schedule(QUIESCE_RETRY_NANOS, this::quiesce);
                    }
                });
    }

    private void onQuiesced(Map<String, PurgeResponse> answers) {
        keepAgreed(List.of(preferenceList), answers);
        if (items.isEmpty()) {
            end(epoch);
        } else {
            purgeLane.schedule(messageExpiryNanos(purgeLane.services), this::confirm);
            waiting.run();
        }
    }

    private void confirm() {
        poll(Step.CONFIRM, List.of(preferenceList), TRIES, answers -> {
            keepAgreed(List.of(preferenceList), answers);
            if (items.isEmpty()) {
                end(epoch);
            } else {
                // All members learn of the commit, so that any of them can recognize a disk restored from a snapshot.
                // A primary that misses the commit learns of it by anti-entropy.
                poll(Step.COMMIT, List.of(preferenceList), TRIES, ignored -> end(epoch));
            }
        });
    }

    private void end(long highest) {
        done.accept(new Ended(List.copyOf(blockedBy), highest));
    }

    /** Returns the lifetime of a message and one tenth more, as clocks run at slightly different speeds. */
    static long messageExpiryNanos(LaneServices services) {
        return services.settings().requests().messageLifetime().toNanos() / 10 * 11;
    }
}
