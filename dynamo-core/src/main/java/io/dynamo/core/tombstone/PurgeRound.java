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
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Removes some deleted records, or obsolete version-vector entries, from all owners, after all members have agreed. See
 * the package for the steps. A member that does not agree ends the round; the records are tried again at the next
 * regular check.
 */
final class PurgeRound {

    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIESCE_MIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int TRIES = 3;

    private final PurgeLane purgeLane;
    private final int partition;
    private final String store;
    private final long epoch;
    private final Peer[] list;
    private final Runnable waiting;
    private final Consumer<Ended> done;
    private final long startNanos;
    private final long placement;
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
     * @param list the preference list of the partition, which contains all members
     * @param waiting called when the round begins to wait for old frames; the next round may start then
     */
    PurgeRound(
            PurgeLane purgeLane,
            List<Candidate> batch,
            long epoch,
            Peer[] list,
            Runnable waiting,
            Consumer<Ended> done) {
        this.purgeLane = purgeLane;
        this.partition = batch.get(0).key().partition();
        this.store = batch.get(0).key().store();
        this.epoch = epoch;
        this.list = list;
        this.waiting = waiting;
        this.done = done;
        this.items = batch;
        this.startNanos = purgeLane.services.runtime().nanoTime();
        this.placement = placement();
    }

    private long placement() {
        return purgeLane.services.routing().digest();
    }

    void start() {
        poll(Step.PREPARE, owners(), 1, this::prepared);
    }

    private List<Peer> owners() {
        List<Peer> owners = new ArrayList<>();
        for (Peer peer : list) {
            if (purgeLane.services.owners().owner(items.get(0).key(), peer.id()) != null) {
                owners.add(peer);
            }
        }
        return owners;
    }

    private void poll(Step step, List<Peer> members, int tries, Consumer<Map<String, PurgeResponse>> taken) {
        purgeLane.limits.polls.resume(PurgeLimits.weight(items), purgeLane.services.lane(), release -> {
            // If the placement has changed, a member that has joined meanwhile was not asked.
            if (purgeLane.isClosed() || placement != placement()) {
                end(epoch);
                release.run();
                return;
            }
            MemberPoll.ask(purgeLane, members, tries, request(step), answers -> {
                if (!purgeLane.isClosed()) {
                    taken.accept(answers);
                }
                // The next step is queued first, so that it goes before new rounds.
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

    private void prepared(Map<String, PurgeResponse> answers) {
        keepAgreed(owners(), answers);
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
            List<Integer> places = answer == null ? List.of() : answer.agreed();
            if (places.size() < items.size()) {
                blockedBy.add(member.id());
            }
            agreed.retainAll(places.stream()
                    .filter(place -> place >= 0 && place < items.size())
                    .map(place -> items.get(place))
                    .collect(Collectors.toCollection(LinkedHashSet::new)));
        }
        items = agreed;
    }

    private void quiesce() {
        poll(Step.QUIESCE, List.of(list), 1, answers -> {
            boolean isClear = answers.size() == list.length
                    && answers.values().stream()
                            .allMatch(answer -> answer.agreed().size() == items.size());
            long limitNanos = Math.max(QUIESCE_MIN_NANOS, waitNanos(purgeLane.services));
            if (isClear || purgeLane.services.runtime().nanoTime() - startNanos >= limitNanos) {
                quiesced(answers);
            } else {
                purgeLane.later(AGAIN_NANOS, this::quiesce);
            }
        });
    }

    private void quiesced(Map<String, PurgeResponse> answers) {
        keepAgreed(List.of(list), answers);
        if (items.isEmpty()) {
            end(epoch);
        } else {
            purgeLane.later(waitNanos(purgeLane.services), this::confirm);
            waiting.run();
        }
    }

    private void confirm() {
        poll(Step.CONFIRM, List.of(list), TRIES, answers -> {
            keepAgreed(List.of(list), answers);
            if (items.isEmpty()) {
                end(epoch);
            } else {
                // All members learn of the commit, so that any of them can recognize a snapshot.
                // An owner that misses the commit learns of it by anti-entropy.
                poll(Step.COMMIT, List.of(list), TRIES, ordered -> end(epoch));
            }
        });
    }

    private void end(long highest) {
        done.accept(new Ended(List.copyOf(blockedBy), highest));
    }

    /** Returns the lifetime of a frame and one tenth more, as clocks run at slightly different speeds. */
    static long waitNanos(LaneServices services) {
        return services.settings().requests().messageLifetime().toNanos() / 10 * 11;
    }
}
