package io.dynamo.core.antientropy;

import io.dynamo.core.antientropy.Exchange.Mode;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the partitions of one lane after the node has lost data: compares each with all its other owners until every
 * exchange has succeeded. An owner that cannot be reached delays only its own partitions. If an owner turns out to
 * have far more records, the partition is first copied from it in ranges.
 *
 * <p>A partition that moves is first copied in ranges from one current owner. Then it is compared in the same way, and
 * every owner must confirm it to every other (Dynamo §4.9). The change waits for that, so no former owner deletes data
 * that a next owner lacks.
 *
 * <p>Confined to the lane, except {@link #waitingFor}.
 */
final class PartitionRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionRecovery.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** After this many exchanges without a confirmation, a tree of either owner may be built from damaged digests. */
    private static final int ATTEMPTS_BEFORE_REBUILD = 3;

    private static final int ATTEMPTS_BEFORE_WARNING = 3;

    private final AntiEntropy antiEntropy;
    private final ExchangeScheduler scheduler;
    private final RecoveryState recovery;
    // The owners with which each partition must still be compared.
    private final Map<Integer, List<Peer>> open = new TreeMap<>();
    // The number of partitions that wait for each owner, by id.
    private final Map<String, Integer> openByOwner = new TreeMap<>();
    // The owners with which each partition was compared, and their data directories at that time.
    private final Map<Integer, List<Compared>> done = new TreeMap<>();
    // The owners that still have to confirm a partition, by id.
    private final Map<Integer, Map<String, Unconfirmed>> unconfirmed = new TreeMap<>();
    // Moving partitions of which this node may lack whole stores, until it has asked a current owner for them.
    private final SortedSet<Integer> uncopied = new TreeSet<>();
    // Partitions that do not move, and for which the one attempt to copy ranges has been planned.
    private final SortedSet<Integer> copied = new TreeSet<>();
    // The owners from which these partitions are about to be copied.
    private final Map<Integer, Peer> sources = new TreeMap<>();
    // Counts restarts of the recovery. Earlier exchanges do not count then: records may have been deleted since.
    private int restarts;
    // Partitions for which another owner still had its data.
    private final SortedSet<Integer> kept = new TreeSet<>();
    // Partitions that are compared a second time, because all other owners were recovering too.
    private final SortedSet<Integer> doubted = new TreeSet<>();
    private final List<Integer> lost = new ArrayList<>();
    private final Deque<Integer> round = new ArrayDeque<>();
    private int running;
    private boolean isStarting;
    private boolean isClosed;
    private boolean hasWarned;
    private volatile List<String> waitingFor = List.of();

    private record Compared(Peer peer, int dataGeneration, int restart) {

        boolean isLost() {
            return dataGeneration != peer.dataGeneration();
        }
    }

    /** The exchanges with one owner that have not confirmed a partition. */
    private static final class Unconfirmed {
        @Nullable
        ExchangeResult last;

        int count;
        // Incomplete exchanges that have repaired nothing.
        int failedAttempts;

        /** Returns whether both owners should rebuild their trees, and if so resets the count. */
        boolean takeRebuild() {
            boolean isDue = count >= ATTEMPTS_BEFORE_REBUILD;
            if (isDue) {
                count = 0;
            }
            return isDue;
        }
    }

    PartitionRecovery(AntiEntropy antiEntropy, ExchangeScheduler scheduler) {
        this.antiEntropy = antiEntropy;
        this.scheduler = scheduler;
        this.recovery = antiEntropy.services.recovery();
    }

    /** Starts or restarts the recovery of this node's incomplete partitions. */
    void begin(Collection<Integer> partitions) {
        boolean isIdle = open.isEmpty();
        restarts++;
        open.clear();
        openByOwner.clear();
        unconfirmed.clear();
        uncopied.clear();
        copied.clear();
        sources.clear();
        doubted.clear();
        hasWarned = false;
        for (int partition : partitions) {
            if (recovery.isIncomplete(partition)) {
                // Rebuild the trees from what is on disk.
                antiEntropy.trees.forget(partition);
                open.put(partition, new ArrayList<>());
                scheduler.others(partition).forEach(peer -> await(partition, peer));
                done.remove(partition);
                kept.remove(partition);
                if (routing().movingList(partition) != null
                        && routing().ownRank(partition) >= routing().replicasMin()) {
                    uncopied.add(partition);
                }
            }
        }
        if (!open.isEmpty()) {
            updateWaitingFor();
        }
        // A running round is followed by another one, which includes them.
        if (isIdle && !open.isEmpty()) {
            beginRound();
        }
    }

    void close() {
        isClosed = true;
    }

    /** Returns the ids of the members with which some partition must still be compared. Thread-safe. */
    List<String> waitingFor() {
        return waitingFor;
    }

    private void beginRound() {
        round.addAll(open.keySet());
        compareNext();
    }

    /** Compares one partition at a time, or several if members are distant, with all remaining owners at once. */
    private void compareNext() {
        if (isStarting) {
            return;
        }
        isStarting = true;
        while (running == 0 && !round.isEmpty() && !isClosed) {
            int count = Math.min(round.size(), routing().windowFactor());
            // A restart may queue a partition twice, but it must have only one exchange with each owner at a time.
            for (int partition :
                    Stream.generate(round::remove).limit(count).distinct().toList()) {
                Peer source = sources.containsKey(partition) ? sources.remove(partition) : source(partition);
                if (source == null) {
                    compare(partition);
                } else {
                    copy(partition, source);
                }
            }
        }
        isStarting = false;
        if (running == 0 && !isClosed) {
            endRound();
        }
    }

    /**
     * Returns the nearest owner from which a partition is to be copied in ranges; null if there is none now. It is ahead of this
     * node in the preference list, so no two owners wait for each other.
     */
    @Nullable
    Peer source(int partition) {
        if (!uncopied.contains(partition)) {
            return null;
        }
        return Stream.of(routing().preferenceList(partition))
                .takeWhile(peer -> !peer.isSelf())
                .filter(peer -> peer.isLinked() && others(partition).contains(peer))
                .min(Comparator.comparingLong(Peer::distanceNanos))
                .orElse(null);
    }

    private RoutingTable routing() {
        return antiEntropy.services.routing();
    }

    private void copy(int partition, Peer source) {
        int restart = restarts;
        running++;
        scheduler.compareAtOnce(partition, source, Mode.COPY, result -> {
            running--;
            boolean hasBegun =
                    result.state() != ExchangeResult.State.BUSY && result.state() != ExchangeResult.State.GIVEN_UP;
            if (hasBegun && restart == restarts) {
                uncopied.remove(partition);
                round.addFirst(partition);
            }
            compareNext();
        });
    }

    private void compare(int partition) {
        List<Peer> reachable = others(partition).stream().filter(Peer::isLinked).toList();
        running += reachable.size();
        Mode mode = mayCopy(partition) ? Mode.YIELD_TO_COPY : Mode.COMPARE;
        reachable.forEach(peer -> {
            Compared with = new Compared(peer, peer.dataGeneration(), restarts);
            boolean rebuild = unconfirmed(partition, peer).takeRebuild();
            scheduler.compareAtOnce(partition, peer, rebuild ? Mode.REBUILD : mode, result -> {
                running--;
                if (rebuild) {
                    // Not earlier: without trees of its own, this node sends no request.
                    antiEntropy.trees.forget(partition);
                }
                compared(partition, with, result);
                compareNext();
            });
        });
        endIfCompared(partition);
    }

    private boolean mayCopy(int partition) {
        return routing().movingList(partition) == null && !copied.contains(partition);
    }

    private List<Peer> others(int partition) {
        return open.getOrDefault(partition, List.of());
    }

    private void await(int partition, Peer peer) {
        others(partition).add(peer);
        openByOwner.merge(peer.id(), 1, Integer::sum);
    }

    private void stopAwaiting(int partition, Peer peer) {
        if (others(partition).remove(peer)) {
            openByOwner.computeIfPresent(peer.id(), (id, count) -> count == 1 ? null : count - 1);
        }
    }

    private void compared(int partition, Compared with, ExchangeResult result) {
        if (with.isLost() || with.restart() != restarts) {
            return;
        }
        if (result.state() == ExchangeResult.State.BUSY
                && mayCopy(partition)
                && RangeCopy.isWorthwhile(result.here(), result.there())) {
            copied.add(partition);
            sources.put(partition, with.peer());
            round.addFirst(partition);
        } else if (!result.hasAll()) {
            warnIfStuck(partition, with.peer(), result);
        } else if (needsConfirmation(partition, result)
                && !result.isConfirmed(unconfirmed(partition, with.peer()).last)) {
            awaitConfirmation(partition, with.peer(), result);
        } else {
            stopAwaiting(partition, with.peer());
            done.computeIfAbsent(partition, ignored -> new ArrayList<>()).add(with);
            if (!result.isPeerRecovering()) {
                kept.add(partition);
            }
            endIfCompared(partition);
            updateWaitingFor();
        }
    }

    private void warnIfStuck(int partition, Peer peer, ExchangeResult result) {
        boolean hasFailed = result.state() == ExchangeResult.State.PARTIAL && result.repaired() == 0;
        if (hasFailed
                && routing().movingList(partition) != null
                && ++unconfirmed(partition, peer).failedAttempts == ATTEMPTS_BEFORE_WARNING
                && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "node {}: the membership change is blocked: some records of partition {}"
                            + " cannot be exchanged with {}; see the logs of both",
                    antiEntropy.services.self().id(),
                    partition,
                    peer.id());
        }
    }

    /** After data loss, a node must not keep rejecting reads just because another owner accepts no writes. */
    private boolean needsConfirmation(int partition, ExchangeResult result) {
        return routing().movingList(partition) != null
                && !(recovery.isAfterLoss() && result.state() == ExchangeResult.State.TAKEN);
    }

    private Unconfirmed unconfirmed(int partition, Peer peer) {
        return unconfirmed
                .computeIfAbsent(partition, ignored -> new TreeMap<>())
                .computeIfAbsent(peer.id(), ignored -> new Unconfirmed());
    }

    /** Asks again right after the records were copied; if that fails, asks in the next round. */
    private void awaitConfirmation(int partition, Peer peer, ExchangeResult result) {
        if (result.state() == ExchangeResult.State.TAKEN) {
            return;
        }
        Unconfirmed attempts = unconfirmed(partition, peer);
        if (attempts.last == null && !round.contains(partition)) {
            round.addFirst(partition);
        }
        attempts.last = result;
        if (++attempts.count == ATTEMPTS_BEFORE_REBUILD && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "node {}: the membership change is blocked: {} does not confirm"
                            + " partition {}: it has {}, this node {}",
                    antiEntropy.services.self().id(),
                    peer.id(),
                    partition,
                    result.there(),
                    result.here());
        }
    }

    private void endIfCompared(int partition) {
        if (!open.containsKey(partition)) {
            return;
        }
        // An owner that lost its data after the exchange must be compared again.
        List<Compared> all = done.computeIfAbsent(partition, ignored -> new ArrayList<>());
        all.stream().filter(Compared::isLost).forEach(lost -> await(partition, lost.peer()));
        all.removeIf(Compared::isLost);
        boolean seemsLost = !kept.contains(partition) && recovery.isAfterLoss();
        if (others(partition).isEmpty() && seemsLost && doubted.add(partition)) {
            // The owner that was asked first may have copied the data since, from one that then lost it.
            all.forEach(compared -> await(partition, compared.peer()));
            all.clear();
        }
        if (others(partition).isEmpty()) {
            open.remove(partition);
            unconfirmed.remove(partition);
            uncopied.remove(partition);
            done.remove(partition);
            kept.remove(partition);
            // An old disk may list a partition that has moved since. It was compared with nobody, and is not lost.
            if (seemsLost && scheduler.isOwner(partition)) {
                lost.add(partition);
            }
            recovery.recovered(partition);
        }
    }

    private void updateWaitingFor() {
        waitingFor = List.copyOf(openByOwner.keySet());
    }

    private void endRound() {
        if (open.isEmpty()) {
            reportDataLoss();
        } else {
            antiEntropy.lane.schedule(ROUND_NANOS, () -> {
                if (!isClosed) {
                    beginRound();
                }
            });
        }
    }

    private void reportDataLoss() {
        if (!lost.isEmpty()) {
            antiEntropy.services.stats().lost(antiEntropy.services.self().id(), lost);
            lost.clear();
        }
    }
}
