package io.dynamo.core.tombstone;

import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.tombstone.Tombstones.Candidate;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Answers the four steps of a {@link PurgeRound}, in which all members agree to {@linkplain Tombstones purge} deleted
 * records, or to prune obsolete version-vector entries. The steps are PREPARE, QUIESCE, CONFIRM and COMMIT, and this
 * node or another one leads them. Each response lists the indexes of the items that this node agrees to, so an empty
 * list is a refusal.
 *
 * <p>A COMMIT with epoch 0 belongs to no round: with it, another primary reports a purge that this node has missed.
 * Confined to one {@link Lane}.
 */
final class PurgeRequestHandler {

    /** The state of a round is kept for this multiple of {@link PurgeRound#messageExpiryNanos}; rounds end much sooner. */
    private static final int RETENTION_FACTOR = 10;

    private final LaneServices services;
    private final Tombstones tombstones;
    private final ResurrectionSources resurrectionSources;
    private final PerPartition<Prepared> prepared = new PerPartition<>();
    private final Map<Round, RoundState> roundStates = new LinkedHashMap<>();

    /**
     * An answer to PREPARE, kept so that a repeated request gets the same answer.
     *
     * @param agreed the indexes of the accepted items; null until the answer is synced
     */
    private record Prepared(
            Caller.Id caller, long epoch, @Nullable List<Integer> agreed) {

        boolean isOf(Caller.Id other, PurgeRequest request) {
            return caller.equals(other) && epoch == request.epoch();
        }
    }

    private record Round(String sender, int partition, long epoch) {

        static Round of(String sender, PurgeRequest request) {
            return new Round(sender, request.partition(), request.epoch());
        }
    }

    /**
     * What this node remembers of a round from QUIESCE on.
     *
     * @param hints the count of hints ever stored by this lane at the first QUIESCE, to detect those stored later
     * @param confirmed the records that this node has confirmed, and may be ordered to remove
     */
    private record RoundState(long sinceNanos, long hints, Map<StoredKey, Digest> confirmed) {}

    PurgeRequestHandler(LaneServices services, Tombstones tombstones, ResurrectionSources resurrectionSources) {
        this.services = services;
        this.tombstones = tombstones;
        this.resurrectionSources = resurrectionSources;
    }

    /**
     * Answers a request, at once or after a sync.
     *
     * @param done receives the answer; null to send none, as if the request was lost
     */
    void answer(Caller.Id caller, PurgeRequest request, Consumer<@Nullable PurgeResponse> done) {
        String sender = caller.node();
        // Refuse all rounds during a membership change: a future primary may have copied an older version.
        if (services.routing().isMoving() && request.epoch() != 0) {
            done.accept(new PurgeResponse(request.epoch(), List.of()));
            return;
        }
        try {
            services.replica().requireRoomInQueue();
            List<Candidate> items = new ArrayList<>(request.items().size());
            for (PurgeRequest.Item item : request.items()) {
                StoredKey key = StoredKey.of(
                        request.store(), item.key(), services.node().partitions());
                if (key.partition() != request.partition()) {
                    return;
                }
                items.add(new Candidate(key, item.digest(), item.entries()));
            }
            switch (request.step()) {
                case PREPARE -> prepare(caller, request, items, done);
                case QUIESCE -> quiesce(sender, request, items, done);
                case CONFIRM -> confirm(sender, request, items, done);
                case COMMIT -> commit(sender, request, items, done);
                default -> throw new IllegalStateException("no such step: " + request.step());
            }
        } catch (StorageException e) {
            done.accept(null);
        }
    }

    /**
     * PREPARE: agrees to the items whose durable record is the same here. The records and the epoch are synced before
     * the response, so if this node later starts with a lower epoch, its disk is known to be an old copy. On a slow disk,
     * it agrees only to the items that it can check in one {@link TimeSlice}, which keeps the later steps short too.
     */
    private void prepare(
            Caller.Id caller, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        int partition = request.partition();
        long knownEpoch = tombstones.epoch(partition);
        Prepared before = prepared.get(partition);
        if (before != null && before.isOf(caller, request)) {
            if (before.agreed() != null) {
                done.accept(new PurgeResponse(knownEpoch, before.agreed()));
            }
            return;
        }
        if (request.epoch() <= knownEpoch || services.recovery().isIncomplete(partition)) {
            done.accept(new PurgeResponse(knownEpoch, List.of()));
            return;
        }
        TimeSlice slice = services.startSlice();
        List<Integer> agreed = new ArrayList<>();
        // An empty answer refuses the whole batch, so it must not stop before its first agreement.
        for (int index = 0; index < items.size() && (slice.hasTime() || agreed.isEmpty()); index++) {
            if (tombstones.agrees(items.get(index))) {
                agreed.add(index);
            }
        }
        prepared.put(partition, new Prepared(caller, request.epoch(), null));
        tombstones.syncEpoch(partition, request.epoch(), failure -> {
            if (failure == null) {
                prepared.put(partition, new Prepared(caller, request.epoch(), agreed));
                done.accept(new PurgeResponse(request.epoch(), agreed));
            } else {
                done.accept(null);
            }
        });
    }

    /** Returns the indexes of the items that a condition accepts. */
    private static List<Integer> indexesWhere(List<Candidate> items, Predicate<Candidate> isAccepted) {
        List<Integer> indexes = new ArrayList<>(items.size());
        for (int index = 0; index < items.size(); index++) {
            if (isAccepted.test(items.get(index))) {
                indexes.add(index);
            }
        }
        return indexes;
    }

    /**
     * QUIESCE: agrees to an item if nothing on this node can bring back an older version. All primaries have prepared,
     * so requests that begin from now on see the tombstone; earlier ones must have ended. The answer is synced, because
     * a crash must not bring back a delivered hint.
     */
    private void quiesce(
            String sender, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        int partition = request.partition();
        long knownEpoch = tombstones.epoch(partition);
        if (request.epoch() < knownEpoch) {
            done.accept(new PurgeResponse(knownEpoch, List.of()));
            return;
        }
        RoundState state = roundStates.computeIfAbsent(Round.of(sender, request), this::newRoundState);
        List<Integer> agreed = indexesWhere(
                items,
                item -> tombstones.hasStayedWithoutHint(item.key(), state.hints())
                        && !resurrectionSources.mayResurrect(item.key(), state.sinceNanos()));
        List<StoredKey> agreedKeys =
                agreed.stream().map(index -> items.get(index).key()).toList();
        tombstones.syncEpoch(
                partition,
                request.epoch(),
                agreedKeys,
                failure -> done.accept(failure == null ? new PurgeResponse(request.epoch(), agreed) : null));
    }

    /** Withdraws from all running rounds, as a restart does. */
    void forgetRounds() {
        roundStates.clear();
    }

    private RoundState newRoundState(Round round) {
        services.lane()
                .schedule(RETENTION_FACTOR * PurgeRound.messageExpiryNanos(services), () -> roundStates.remove(round));
        return new RoundState(services.runtime().nanoTime(), tombstones.hintCount(), new LinkedHashMap<>());
    }

    /**
     * CONFIRM: agrees to an item if no hint was stored for it since QUIESCE; a message that was in flight then may have
     * brought one. A node that has restarted since cannot know that, and agrees to nothing. It also refuses to prune
     * the entries of an {@link Incarnation} that it knows to be running, whatever the clocks say.
     */
    private void confirm(
            String sender, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        RoundState state = roundStates.get(Round.of(sender, request));
        long knownEpoch = tombstones.epoch(request.partition());
        if (state == null) {
            done.accept(new PurgeResponse(knownEpoch, List.of()));
            return;
        }
        // An incarnation counts as ended when the next one starts. If the clock was behind at this node's start, its
        // previous incarnation seems to have ended earlier than it did, and its writes may still be retried. So prune
        // only once the current one has run for as long as writes may be retried.
        IncarnationStore incarnations = services.node().incarnations();
        boolean mayPrune = incarnations.hasRunFor(services.settings().requests().idTtl());
        List<Integer> agreed = indexesWhere(
                items,
                item -> (item.isPurge() || mayPrune)
                        && item.entries().actors().stream().noneMatch(incarnations.knownIncarnations()::isRunning)
                        && tombstones.hasStayedWithoutHint(item.key(), state.hints())
                        && !tombstones.hasHint(item.key()));
        agreed.stream()
                .map(items::get)
                .filter(item -> services.replica().owns(item.key()))
                .forEach(item -> state.confirmed().put(item.key(), item.digest()));
        done.accept(new PurgeResponse(knownEpoch, agreed));
    }

    /**
     * COMMIT: removes the items that this node has confirmed in the same round. A record that was written since PREPARE
     * is no longer the tombstone that the members agreed on, and stays.
     */
    private void commit(
            String sender, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        int partition = request.partition();
        // Epoch 0: another primary reports a purge that this node missed. It needs no confirmation and is not
        // remembered.
        boolean isRepeated = request.epoch() == 0;
        RoundState state = roundStates.remove(Round.of(sender, request));
        List<Integer> agreed = indexesWhere(
                items,
                item -> isRepeated
                        || (state != null
                                && item.digest().equals(state.confirmed().get(item.key()))));
        for (int index : agreed) {
            Candidate item = items.get(index);
            if (tombstones.remove(item) && !item.isPurge()) {
                services.stats().pruned();
            }
        }
        tombstones.recordCommit(partition, request.epoch());
        PurgeResponse answer = new PurgeResponse(tombstones.epoch(partition), agreed);
        if (isRepeated || agreed.isEmpty()) {
            done.accept(answer);
        } else {
            tombstones.rememberRemoved(
                    partition,
                    agreed.stream().map(items::get).toList(),
                    failure -> done.accept(failure == null ? answer : null));
        }
    }
}
