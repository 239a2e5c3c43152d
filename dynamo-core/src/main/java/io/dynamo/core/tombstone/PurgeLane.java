package io.dynamo.core.tombstone;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PartitionListener;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.tombstone.Tombstones.Candidate;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes expired values, tombstones and obsolete version-vector entries in the partitions of one lane. In partitions
 * where this node is the first owner, starts a {@link PurgeSweep} regularly. Also answers the rounds of other nodes.
 *
 * <p>Confined to the lane.
 */
public final class PurgeLane implements PartitionListener {

    private static final Logger LOG = LoggerFactory.getLogger(PurgeLane.class);
    static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The entries that an owner checks when it starts no round, to correct outdated ones. */
    private static final int GLANCE = 16;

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
    private final SortedMap<Integer, List<String>> blockedBy = new TreeMap<>();
    private volatile Map<String, Integer> blocked = Collections.emptyMap();
    private boolean isClosed;

    /**
     * Creates the purging of a lane; {@link #start} begins it.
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
            later(services.runtime().random("purge-" + requests.number()).nextLong(everyNanos), this::lookAtAll);
            later(SECOND_NANOS, this::expire);
        }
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
     * Forgets what recent rounds have proved, because a member has returned on an old disk, which may hold older
     * versions. Rounds that have not committed here remove nothing, and pruned entries may be needed again.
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

    void later(long nanos, Runnable task) {
        services.lane().schedule(nanos, () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    /** Runs a task that needs no other member, when the node has room for that many records. */
    void locally(int records, Consumer<Runnable> task) {
        limits.local.start(records, services.lane(), release -> {
            if (!isClosed) {
                task.accept(release);
            }
        });
    }

    private long slowestMillis() {
        return services.routing().slowestMillis(services.runtime());
    }

    private void expire() {
        expire(slowestMillis(), 0, null);
    }

    /** Drops the expired values from a partition on, one page for each commit. */
    private void expire(long nowMillis, int from, @Nullable Due after) {
        for (int partition : partitions.tailSet(from, true)) {
            if (expiring.mayBeDue(partition, nowMillis)) {
                Due start = partition == from ? after : null;
                locally(ExpiringValues.PAGE, release -> expirePage(nowMillis, partition, start, release));
                return;
            }
        }
        later(SECOND_NANOS, this::expire);
    }

    private void expirePage(long nowMillis, int partition, @Nullable Due after, Runnable release) {
        try {
            Due last = expiring.drop(partition, nowMillis, after);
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
        expire(nowMillis, partition + 1, null);
    }

    private void lookAtAll() {
        List.copyOf(partitions).forEach(this::look);
        later(everyNanos, this::lookAtAll);
    }

    private void look(int partition) {
        if (checking.contains(partition) || !isStable(partition)) {
            return;
        }
        if (!tombstones.mayBeDue(partition, services.runtime().wallMillis())) {
            blockedBy(partition, List.of());
        } else if (leads(partition)) {
            checking.add(partition);
            new PurgeSweep(this, partition, slowestMillis(), refusing -> checked(partition, refusing)).next();
        } else {
            checking.add(partition);
            locally(GLANCE, release -> {
                boolean isAnyDue = !due(partition, services.runtime().wallMillis(), null, GLANCE)
                        .candidates()
                        .isEmpty();
                checked(partition, isAnyDue && isFirstOwner(partition) ? unavailable(partition) : List.of());
                release.run();
            });
        }
    }

    private void checked(int partition, List<String> blockingMembers) {
        checking.remove(partition);
        blockedBy(partition, blockingMembers);
    }

    /** Returns whether this node may start a round in a partition now. */
    boolean leads(int partition) {
        return isStable(partition)
                && isFirstOwner(partition)
                && unavailable(partition).isEmpty();
    }

    /** A next owner has no part in purging yet, and could bring back versions that it copied earlier. */
    private boolean isStable(int partition) {
        return !services.recovery().isIncomplete(partition)
                && !services.routing().isMoving();
    }

    private boolean isFirstOwner(int partition) {
        return services.routing().ownRank(partition) == 0;
    }

    /** Returns the members that are not linked. */
    private List<String> unavailable(int partition) {
        return Arrays.stream(services.routing().preferenceList(partition))
                .filter(peer -> !peer.isLinked())
                .map(Peer::id)
                .toList();
    }

    /** Returns a page of {@link Tombstones#due}; an empty one if the storage cannot be read. */
    Tombstones.Page due(int partition, long nowMillis, @Nullable Due after, int most) {
        try {
            return tombstones.due(partition, nowMillis, after, most);
        } catch (StorageException e) {
            LOG.warn("cannot look for tombstones to purge in partition {}, will retry: {}", partition, e.getMessage());
            return new Tombstones.Page(List.of(), null);
        }
    }

    /** Starts a {@link PurgeRound}; {@code done} receives the members that did not agree to all of the batch. */
    void startRound(List<Candidate> batch, Runnable waiting, Consumer<List<String>> done) {
        int partition = batch.get(0).key().partition();
        epochs.merge(partition, tombstones.epoch(partition), Math::max);
        long epoch = epochs.merge(partition, 1L, Long::sum);
        int weight = PurgeLimits.weight(batch);
        limits.running.addAndGet(weight);
        new PurgeRound(this, batch, epoch, services.routing().preferenceList(partition), waiting, ended -> {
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
