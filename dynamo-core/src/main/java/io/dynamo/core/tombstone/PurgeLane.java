package io.dynamo.core.tombstone;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PartitionListener;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RequestHandlers;
import io.dynamo.core.tombstone.Tombstones.Candidate;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes tombstones and obsolete version-vector entries in the partitions of one lane. Checks regularly for records
 * that are old enough. In partitions where this node is the first owner, starts a {@link PurgeRound}. Also answers the
 * rounds of other nodes.
 *
 * <p>Confined to the lane.
 */
public final class PurgeLane implements PartitionListener {

    private static final Logger LOG = LoggerFactory.getLogger(PurgeLane.class);
    private static final int BYTES_MAX = 32 << 10;
    private static final int ENTRY_BYTES = 32;
    private static final long AT_ONCE_NANOS = 1;

    final LaneServices services;
    final PendingRequests requests;
    final PurgeRequestHandler handler;
    private final Tombstones tombstones;
    private final long everyNanos;
    private final SortedSet<Integer> partitions = new TreeSet<>();
    // The highest round number seen, by partition.
    private final SortedMap<Integer, Long> epochs = new TreeMap<>();
    private final TreeSet<Integer> running = new TreeSet<>();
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
    public PurgeLane(LaneServices services, Tombstones tombstones, List<ResurrectionSource> sources) {
        this.services = services;
        this.requests = services.requests();
        this.tombstones = tombstones;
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
            later(services.runtime().random("purge-" + requests.number()).nextLong(everyNanos), this::round);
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

    /** Returns the members that blocked the latest purge rounds, with the number of partitions. Thread: any. */
    public Map<String, Integer> blocked() {
        return blocked;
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

    private void round() {
        List.copyOf(partitions).forEach(this::look);
        later(everyNanos, this::round);
    }

    private void look(int partition) {
        // A next owner has no part in purging yet, and could bring back versions that it copied earlier.
        if (running.contains(partition)
                || services.recovery().isIncomplete(partition)
                || services.routing().isMoving()) {
            return;
        }
        try {
            List<Candidate> batch = batch(tombstones.due(partition, PurgeRequest.ITEMS_MAX));
            Peer[] list = services.routing().preferenceList(partition);
            if (batch.isEmpty() || !list[0].isSelf()) {
                blockedBy(partition, List.of());
                return;
            }
            List<String> unlinked = Arrays.stream(list)
                    .filter(peer -> !peer.isLinked())
                    .map(Peer::id)
                    .toList();
            if (unlinked.isEmpty()) {
                startRound(partition, batch, list);
            } else {
                blockedBy(partition, unlinked);
            }
        } catch (StorageException e) {
            LOG.warn("cannot look for tombstones to purge in partition {}, will retry: {}", partition, e.getMessage());
        }
    }

    /**
     * Returns the candidates that belong to the same store as the one that has waited longest, up to a maximum size.
     */
    private static List<Candidate> batch(List<Candidate> due) {
        List<Candidate> batch = new ArrayList<>();
        int bytes = 0;
        for (Candidate one : due) {
            if (!one.key().store().equals(due.get(0).key().store())) {
                continue;
            }
            bytes += one.key().bytes().length + ENTRY_BYTES * one.entries().entries();
            if (bytes > BYTES_MAX && !batch.isEmpty()) {
                break;
            }
            batch.add(one);
        }
        return batch;
    }

    private void startRound(int partition, List<Candidate> batch, Peer[] list) {
        long epoch = Math.max(tombstones.epoch(partition), epochs.getOrDefault(partition, 0L)) + 1;
        running.add(partition);
        new PurgeRound(this, batch, epoch, list, ended -> {
                    running.remove(partition);
                    epochs.put(partition, ended.epoch());
                    blockedBy(partition, partitions.contains(partition) ? ended.blockedBy() : List.of());
                    if (ended.purged() == batch.size()) {
                        later(AT_ONCE_NANOS, () -> look(partition));
                    }
                })
                .start();
    }

    private void blockedBy(int partition, List<String> members) {
        List<String> before = members.isEmpty() ? blockedBy.remove(partition) : blockedBy.put(partition, members);
        if (!members.equals(before == null ? List.of() : before)) {
            SortedMap<String, Integer> counted = new TreeMap<>();
            blockedBy.values().forEach(all -> all.forEach(member -> counted.merge(member, 1, Integer::sum)));
            blocked = Collections.unmodifiableSortedMap(counted);
        }
    }
}
