package io.dynamo.core.tombstone;

import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.PerPartition;
import io.dynamo.core.tombstone.Tombstones.Candidate;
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

/** Answers the steps of a purge round, from this node or another one. Confined to the lane. */
final class PurgeRequestHandler {

    /** A round always ends well within this multiple of its wait time. */
    private static final int WATCH_WAITS = 10;

    private final LaneServices services;
    private final Tombstones tombstones;
    private final ResurrectionSources resurrectionSources;
    private final PerPartition<Prepared> prepared = new PerPartition<>();
    private final Map<Round, Watch> watches = new LinkedHashMap<>();

    /**
     * An answer to PREPARE, kept so that a repeated request gets the same answer.
     *
     * @param agreed the indexes of the accepted items; null until the answer is synced
     */
    private record Prepared(
            Caller.Id caller, long epoch, @Nullable List<Integer> agreed) {

        boolean isOf(Caller.Id other, PurgeRequest same) {
            return caller.equals(other) && epoch == same.epoch();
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
     * @param hints the number of hints stored before
     * @param confirmed the records that this node has confirmed, and may be ordered to remove
     */
    private record Watch(long sinceNanos, long hints, Map<StoredKey, Digest> confirmed) {}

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
     * PREPARE: agrees to the items whose durable record is the same here. The answer and the number of the round are
     * synced first, so a disk with a lower number is an old copy.
     */
    private void prepare(
            Caller.Id caller, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        int partition = request.partition();
        long known = tombstones.epoch(partition);
        Prepared before = prepared.get(partition);
        if (before != null && before.isOf(caller, request)) {
            if (before.agreed() != null) {
                done.accept(new PurgeResponse(known, before.agreed()));
            }
            return;
        }
        if (request.epoch() <= known || services.recovery().isIncomplete(partition)) {
            done.accept(new PurgeResponse(known, List.of()));
            return;
        }
        List<Integer> agreed = places(items, tombstones::agrees);
        prepared.put(partition, new Prepared(caller, request.epoch(), null));
        tombstones.sync(partition, request.epoch(), failure -> {
            if (failure == null) {
                prepared.put(partition, new Prepared(caller, request.epoch(), agreed));
                done.accept(new PurgeResponse(request.epoch(), agreed));
            } else {
                done.accept(null);
            }
        });
    }

    /** Returns the indexes of the items that a condition accepts. */
    private static List<Integer> places(List<Candidate> items, Predicate<Candidate> which) {
        List<Integer> places = new ArrayList<>(items.size());
        for (int place = 0; place < items.size(); place++) {
            if (which.test(items.get(place))) {
                places.add(place);
            }
        }
        return places;
    }

    /**
     * QUIESCE: agrees to an item if nothing on this node can bring back an older version. All owners have prepared, so
     * requests that begin from now on see the tombstone; earlier ones must have ended. The answer is synced, because a
     * crash must not bring back a delivered hint.
     */
    private void quiesce(
            String sender, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        int partition = request.partition();
        long known = tombstones.epoch(partition);
        if (request.epoch() < known) {
            done.accept(new PurgeResponse(known, List.of()));
            return;
        }
        Watch watch = watches.computeIfAbsent(Round.of(sender, request), this::watch);
        List<Integer> agreed = places(
                items,
                item -> tombstones.hasStayedWithoutHint(item.key(), watch.hints())
                        && !resurrectionSources.isAny(item.key(), watch.sinceNanos()));
        List<StoredKey> clear =
                agreed.stream().map(place -> items.get(place).key()).toList();
        tombstones.sync(
                partition,
                request.epoch(),
                clear,
                failure -> done.accept(failure == null ? new PurgeResponse(request.epoch(), agreed) : null));
    }

    /** Withdraws from all running rounds, as a restart does. */
    void forgetRounds() {
        watches.clear();
    }

    private Watch watch(Round round) {
        services.lane().schedule(WATCH_WAITS * PurgeRound.waitNanos(services), () -> watches.remove(round));
        return new Watch(services.runtime().nanoTime(), tombstones.hints(), new LinkedHashMap<>());
    }

    /**
     * CONFIRM: agrees to an item if no hint was stored for it since QUIESCE. A frame that was in the network then may
     * have brought one. After a restart the node does not know, and agrees to nothing. Each member knows its own
     * incarnation, so no entry of a running one is pruned, whatever the clocks say.
     */
    private void confirm(
            String sender, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        Watch watch = watches.get(Round.of(sender, request));
        long known = tombstones.epoch(request.partition());
        if (watch == null) {
            done.accept(new PurgeResponse(known, List.of()));
            return;
        }
        // A start with a clock that is behind makes the previous incarnation look too old for retries.
        IncarnationStore incarnations = services.node().incarnations();
        boolean mayPrune = incarnations.hasRunFor(services.settings().requests().idTtl());
        List<Integer> agreed = places(
                items,
                item -> (item.isPurge() || mayPrune)
                        && item.entries().actors().stream().noneMatch(incarnations.runs()::isRunning)
                        && tombstones.hasStayedWithoutHint(item.key(), watch.hints())
                        && !tombstones.hasHint(item.key()));
        agreed.stream()
                .map(items::get)
                .filter(item -> services.replica().owns(item.key()))
                .forEach(item -> watch.confirmed().put(item.key(), item.digest()));
        done.accept(new PurgeResponse(known, agreed));
    }

    /**
     * COMMIT: removes the items that this node has confirmed in the same round. A record that was written since PREPARE
     * has seen the tombstone, and stays.
     */
    private void commit(
            String sender, PurgeRequest request, List<Candidate> items, Consumer<@Nullable PurgeResponse> done) {
        int partition = request.partition();
        // Round 0: another owner repeats a purge that this node missed. Only that owner has to remember it.
        boolean isRepeated = request.epoch() == 0;
        Watch watch = watches.remove(Round.of(sender, request));
        List<Integer> agreed = places(
                items,
                item -> isRepeated
                        || (watch != null
                                && item.digest().equals(watch.confirmed().get(item.key()))));
        for (int place : agreed) {
            Candidate item = items.get(place);
            if (tombstones.remove(item) && !item.isPurge()) {
                services.stats().pruned();
            }
        }
        tombstones.committed(partition, request.epoch());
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
