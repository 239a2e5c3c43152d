package io.dynamo.core.tombstone;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PartitionListener;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.replica.Leftovers;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.tombstone.Tombstones.Candidate;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the removal of expired values, tombstones and obsolete version-vector entries in the partitions of one
 * {@link Lane}, to which it is confined.
 *
 * <p>Every second, it replaces expired values and leftovers by tombstones. A tombstone is {@linkplain Tombstones purged} only after
 * all members have agreed in a {@link PurgeRound}. So at each purge interval, this class checks every partition, and
 * starts a {@link PurgeSweep}, a series of rounds, if records are due, this node is first in the preference list, and
 * all members are connected. It also answers the purge requests of other nodes.
 */
public final class PurgeLane implements PartitionListener {

    private static final Logger LOG = LoggerFactory.getLogger(PurgeLane.class);
    static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many entries of the purge queue a primary checks if it cannot start a sweep, to correct outdated ones. */
    private static final int SPOT_CHECK_ENTRIES = 16;

    final LaneServices services;
    final PurgeLimits limits;
    final PendingRequests requests;
    final PurgeRequestHandler handler;
    private final Tombstones tombstones;
    private final ExpiringValues expiring;
    private final long everyNanos;
    private final NavigableSet<Integer> partitions = new TreeSet<>();
    // The highest round number seen, by partition.
    private final SortedMap<Integer, Long> epochs = new TreeMap<>();
    // The partitions whose regular check has not ended.
    private final SortedSet<Integer> checking = new TreeSet<>();
    // Running polls; closing the lane abandons them.
    final List<MemberPoll> memberPolls = new ArrayList<>();
    // The members that block purging, by partition; and for other threads, the number of partitions by member.
    private final SortedMap<Integer, List<String>> blockedBy = new TreeMap<>();
    private volatile Map<String, Integer> blocked = Collections.emptyMap();
    private BiConsumer<StoredKey, VersionSet> eraser = (_, _) -> {};
    private boolean isClosed;

    /**
     * Creates the scheduler of a lane, which does nothing until {@link #start} is called.
     *
     * @param sources everything on the lane that sends or merges records
     */
    public PurgeLane(
            LaneServices services,
            Tombstones tombstones,
            ExpiringValues expiring,
            PurgeLimits limits,
            List<ResurrectionSource> sources) {
        this.services = services;
        this.limits = limits;
        this.requests = services.requests();
        this.tombstones = tombstones;
        this.expiring = expiring;
        this.everyNanos = everyNanos(services.settings().antiEntropy());
        this.handler = new PurgeRequestHandler(services, tombstones, new ResurrectionSources(tombstones, sources));
    }

    /**
     * Returns the interval between two checks of a partition, or 0 if purging is off. It is off if anti-entropy is:
     * that is the only way for a replica to learn of a purge that it has missed.
     */
    public static long everyNanos(NodeSettings.AntiEntropy settings) {
        return settings.every()
                .flatMap(every -> settings.purgeEvery())
                .map(Duration::toNanos)
                .orElse(0L);
    }

    @Override
    public void gained(int partition) {
        partitions.add(partition);
    }

    @Override
    public void lost(int partition) {
        partitions.remove(partition);
        blockedBy(partition, List.of());
    }

    /** Starts the regular checks, if purging is enabled. */
    public void start() {
        if (everyNanos > 0) {
            schedule(
                    services.runtime().random("purge-" + requests.laneNumber()).nextLong(everyNanos),
                    this::checkAllPartitions);
            schedule(SECOND_NANOS, this::expire);
        }
    }

    /** Sets what deletes the {@link Leftovers} of a record. Call it before {@link #start}. */
    public void onLeftovers(BiConsumer<StoredKey, VersionSet> erase) {
        eraser = erase;
    }

    /** Registers the handler for the purge rounds of other nodes. */
    public void register(RequestHandlers handlers) {
        handlers.on(
                PurgeRequest.class,
                (caller, request) -> handler.answer(caller.id(), request, response -> {
                    if (response != null) {
                        caller.reply(response);
                    }
                }));
    }

    /** Returns the members that blocked the latest purge rounds, with the number of partitions. Thread-safe. */
    public Map<String, Integer> blocked() {
        return blocked;
    }

    /**
     * Discards the results of recent rounds, because a member has returned on an old disk, which may hold older
     * versions. Rounds that have not committed here will remove nothing, and pruned entries are accepted again.
     */
    public void invalidateProofs() {
        handler.forgetRounds();
        tombstones.forgetPruned();
    }

    /** Abandons running rounds. They are repeated after the next start. */
    public void close() {
        isClosed = true;
        memberPolls.forEach(MemberPoll::stop);
        memberPolls.clear();
    }

    boolean isClosed() {
        return isClosed;
    }

    void schedule(long nanos, Runnable task) {
        services.lane().schedule(nanos, () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    /** Runs a task once the limit on local work admits that many records. It must call its argument when it ends. */
    void runLocalWork(int records, Consumer<Runnable> task) {
        limits.local.start(records, services.lane(), release -> {
            if (!isClosed) {
                task.accept(release);
            }
        });
    }

    /** Returns the time on the slowest clock among the members; 0 until the clocks of a majority are known. */
    private long slowestMillis() {
        return services.routing().slowestClockMillis(services.runtime());
    }

    private void expire() {
        expire(slowestMillis(), /* from= */ 0, /* after= */ null);
    }

    /** Drops the expired values of partition {@code from} and all later ones, one page per commit. */
    private void expire(long nowMillis, int from, @Nullable Due after) {
        for (int partition : partitions.tailSet(from, true)) {
            if (expiring.mayBeDue(partition, nowMillis)) {
                Due start = partition == from ? after : null;
                runLocalWork(ExpiringValues.PAGE, release -> expirePage(nowMillis, partition, start, release));
                return;
            }
        }
        schedule(SECOND_NANOS, this::expire);
    }

    private void expirePage(long nowMillis, int partition, @Nullable Due after, Runnable release) {
        try {
            Due last = expiring.drop(partition, nowMillis, after, services.startSlice(), this::eraseLeftovers);
            if (last != null) {
                services.replica().whenCommitted(() -> {
                    release.run();
                    expire(nowMillis, partition, last);
                });
                return;
            }
        } catch (StorageException e) {
            LOG.debug("cannot look for expired values in partition {}, will retry: {}", partition, e.getMessage());
        }
        release.run();
        expire(nowMillis, partition + 1, /* after= */ null);
    }

    /** One delete is enough, so it is left to the first primary that is available. */
    private void eraseLeftovers(StoredKey key, VersionSet set) {
        boolean isFirst = Arrays.stream(services.routing().preferenceList(key.partition()))
                .takeWhile(peer -> !peer.isSelf())
                .noneMatch(services::canStore);
        if (isFirst) {
            eraser.accept(key, set);
        }
    }

    private void checkAllPartitions() {
        List.copyOf(partitions).forEach(this::checkPartition);
        schedule(everyNanos, this::checkAllPartitions);
    }

    private void checkPartition(int partition) {
        if (checking.contains(partition) || !isStable(partition)) {
            return;
        }
        if (!tombstones.mayBeDue(partition, services.runtime().wallMillis())) {
            blockedBy(partition, List.of());
        } else if (mayStartRound(partition)) {
            checking.add(partition);
            new PurgeSweep(this, partition, slowestMillis(), refusing -> onChecked(partition, refusing))
                    .startNextRound();
        } else {
            checking.add(partition);
            // This node cannot lead a round now. If it should and records are due, report the unavailable members.
            runLocalWork(SPOT_CHECK_ENTRIES, release -> {
                boolean isAnyDue = !readDuePage(partition, services.runtime().wallMillis(), null, SPOT_CHECK_ENTRIES)
                        .candidates()
                        .isEmpty();
                onChecked(partition, isAnyDue && isFirstPrimary(partition) ? unavailableMembers(partition) : List.of());
                release.run();
            });
        }
    }

    private void onChecked(int partition, List<String> blockingMembers) {
        checking.remove(partition);
        blockedBy(partition, blockingMembers);
    }

    boolean mayStartRound(int partition) {
        return isStable(partition)
                && isFirstPrimary(partition)
                && unavailableMembers(partition).isEmpty();
    }

    /**
     * Returns whether this node is not recovering lost data of the partition, and no membership change is in progress.
     * A future primary does not take part in purging yet, and could bring back versions that it has already copied.
     */
    private boolean isStable(int partition) {
        return !services.recovery().isIncomplete(partition)
                && !services.routing().isMoving();
    }

    private boolean isFirstPrimary(int partition) {
        return services.routing().ownRank(partition) == 0;
    }

    private List<String> unavailableMembers(int partition) {
        return Arrays.stream(services.routing().preferenceList(partition))
                .filter(peer -> !services.canStore(peer))
                .map(Peer::id)
                .toList();
    }

    /** Returns a page of {@link Tombstones#readDuePage}; an empty one if the storage cannot be read. */
    Tombstones.Page readDuePage(int partition, long nowMillis, @Nullable Due after, int limit) {
        try {
            return tombstones.readDuePage(partition, nowMillis, after, limit, services.startSlice());
        } catch (StorageException e) {
            LOG.warn("cannot look for tombstones to purge in partition {}, will retry: {}", partition, e.getMessage());
            return new Tombstones.Page(List.of(), null);
        }
    }

    /**
     * Starts a {@link PurgeRound} with the next epoch (round number). {@code done} receives the members that did not
     * agree to all of the batch.
     */
    void startRound(
            List<Candidate> batch, Consumer<List<Candidate>> defer, Runnable waiting, Consumer<List<String>> done) {
        int partition = batch.get(0).key().partition();
        epochs.merge(partition, tombstones.epoch(partition), Math::max);
        long epoch = epochs.merge(partition, 1L, Long::sum);
        int weight = PurgeLimits.weight(batch);
        limits.running.addAndGet(weight);
        new PurgeRound(this, batch, epoch, services.routing().preferenceList(partition), defer, waiting, ended -> {
                    limits.running.addAndGet(-weight);
                    epochs.merge(partition, ended.epoch(), Math::max);
                    done.accept(ended.blockedBy());
                })
                .start();
    }

    /** Records the members that block the purging of a partition, unless this node has lost the partition. */
    void blockedBy(int partition, List<String> blockingMembers) {
        List<String> members = partitions.contains(partition) ? blockingMembers : List.of();
        List<String> before = members.isEmpty() ? blockedBy.remove(partition) : blockedBy.put(partition, members);
        if (!members.equals(before == null ? List.of() : before)) {
            SortedMap<String, Integer> counted = new TreeMap<>();
            blockedBy.values().forEach(all -> all.forEach(member -> counted.merge(member, 1, Integer::sum)));
            blocked = Collections.unmodifiableSortedMap(counted);
        }
    }
}
