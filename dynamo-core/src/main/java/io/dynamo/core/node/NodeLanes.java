package io.dynamo.core.node;

import io.dynamo.api.BackgroundWorkStatus;
import io.dynamo.api.BackgroundWorkStatus.Kind;
import io.dynamo.api.BackgroundWorkStatus.Work;
import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.admission.BackgroundThrottle;
import io.dynamo.core.antientropy.AntiEntropy;
import io.dynamo.core.antientropy.AntiEntropyContext;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.coordinator.Coordinator;
import io.dynamo.core.coordinator.CoordinatorContext;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.handoff.Handoff;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.link.MembershipCallbacks;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.peer.LaneRouting;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerContext;
import io.dynamo.core.peer.PendingRequests;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.HintsFullException;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaContext;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.tombstone.PurgeContext;
import io.dynamo.core.tombstone.PurgeLane;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.TransferProtocol.SizeResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the lanes of a node, and starts background work on each of them. Thread: any. */
final class NodeLanes implements MembershipCallbacks.Lanes {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLanes.class);
    private static final int DROPPED_AT_ONCE = 256;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PeerContext shared;
    private final CoordinatorContext coordinators;
    private final List<NodeLane> lanes = new ArrayList<>();
    private final Background background;
    // When members returned for which hints or missed writes were waiting, if they have not got all of these yet.
    private final Map<String, Long> returned = new ConcurrentSkipListMap<>();
    private final boolean hasHints;
    private final int partitions;
    private final ProgressEvents progressEvents;

    /**
     * Holds the number of lanes and partitions.
     *
     * @param lanes the number of lanes
     * @param partitions the number of partitions: Q
     */
    record Extent(int lanes, int partitions) {}

    /**
     * Groups the services that background work on all lanes shares.
     *
     * @param hints the room for hints, and their number
     * @param hintsAgeMaxMillis the age after which a hint is given to the other owners
     * @param throttle slows background work down while requests are slow
     * @param limiter limits the rate of hinted handoff
     * @param policies the policy of each store
     * @param antiEntropy the services for anti-entropy
     * @param purge the services for tombstone removal
     */
    record Background(
            HintQuota hints,
            long hintsAgeMaxMillis,
            BackgroundThrottle throttle,
            BackgroundRateLimiter limiter,
            StorePolicies policies,
            AntiEntropyContext antiEntropy,
            PurgeContext purge) {

        static Background of(NodeSettings settings, PeerContext shared, HintQuota hints, StorePolicies policies) {
            NodeRuntime runtime = shared.runtime();
            NodeSettings.Limits limits = settings.limits();
            BackgroundMemory memory = new BackgroundMemory(limits.backgroundBytesMax());
            BackgroundThrottle throttle = new BackgroundThrottle(
                    runtime, shared.stats(), limits.backgroundLatencyMax().toNanos(), shared.routing());
            return new Background(
                    hints,
                    limits.hints().ageMax().map(Duration::toMillis).orElse(Long.MAX_VALUE),
                    throttle,
                    new BackgroundRateLimiter(runtime, limits.hints().bytesPerSecond(), throttle, memory),
                    policies,
                    policies.antiEntropy(
                            shared,
                            new BackgroundRateLimiter(
                                    runtime, settings.antiEntropy().bytesPerSecond(), throttle, memory)),
                    policies.purge(shared));
        }
    }

    NodeLanes(
            ReplicaContext replicas,
            CoordinatorContext coordinators,
            Background background,
            Extent extent,
            Consumer<Throwable> broken) {
        this.coordinators = coordinators;
        this.shared = coordinators.shared();
        this.progressEvents = new ProgressEvents(shared.events());
        this.background = background;
        for (int number = 0; number < extent.lanes(); number++) {
            lanes.add(lane(replicas, number, broken));
        }
        partitionsIn(KeySpace.WRITE_IDS)
                .forEach(partition -> of(partition).data().replica().mayRememberIn(partition));
        List<Integer> withHints = partitionsIn(KeySpace.HINTS);
        withHints.forEach(partition -> of(partition).data().handoffs().mayBeIn(partition));
        this.hasHints = !withHints.isEmpty();
        this.partitions = extent.partitions();
    }

    private NodeLane lane(ReplicaContext replicas, int number, Consumer<Throwable> broken) {
        LaneRouting routing = new LaneRouting(shared.routing().get());
        PeerContext here = shared.in(routing);
        StorePolicies policies = background.policies();
        LaneData data = LaneData.of(replicas, here.owners(), background.hints(), policies.purgePolicy());
        Replica replica = data.replica();
        Lane lane = new Lane(shared.runtime(), replica::commitStaged, broken);
        replica.confineTo(lane);
        RandomGenerator random = shared.runtime().random("coordinator-" + number);
        PendingRequests requests = new PendingRequests(shared.runtime(), lane, number, random);
        Coordinator coordinator = new Coordinator(coordinators.in(here), requests, replica, data.handoffs(), random);
        Handoff handoff = new Handoff(
                here,
                requests,
                data.handoffs(),
                background.limiter(),
                policies::policy,
                background.hintsAgeMaxMillis());
        AntiEntropy antiEntropy =
                new AntiEntropy(background.antiEntropy().in(here), requests, replica, data.trees(), data.tombstones());
        PurgeLane purge = new PurgeLane(
                background.purge().in(here),
                requests,
                data.tombstones(),
                List.of(
                        requests::mayHold,
                        (key, beforeNanos) -> handoff.mayHold(key),
                        (key, beforeNanos) -> antiEntropy.isComparing(key.partition(), beforeNanos)));
        ReplicaRequestHandler handler = new ReplicaRequestHandler(data, coordinator, here, policies);
        OwnedPartitions owned = new OwnedPartitions(antiEntropy, purge);
        return new NodeLane(lane, routing, data, requests, coordinator, handoff, handler, antiEntropy, purge, owned);
    }

    /** Returns the partitions that have entries in a key space, without reading all of these. */
    private List<Integer> partitionsIn(KeySpace space) {
        List<Integer> found = new ArrayList<>();
        byte[] from = new byte[0];
        while (from != null) {
            try (StorageEngine.Scan scan = shared.engine().scan(space, from, null)) {
                if (!scan.hasNext()) {
                    break;
                }
                int partition = StoredKey.partitionOf(scan.next().getKey());
                found.add(partition);
                from = StoredKey.endOfPartition(partition);
            }
        }
        return found;
    }

    /** Returns the lane of a partition. */
    NodeLane of(int partition) {
        return lanes.get(partition % lanes.size());
    }

    List<NodeLane> all() {
        return lanes;
    }

    /** Reads what this node stores, on the lane of a partition. */
    <T> CompletableFuture<T> read(int partition, Function<LaneData, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        NodeLane lane = of(partition);
        lane.lane().execute(() -> {
            try {
                answer.complete(question.apply(lane.data()));
            } catch (StorageException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    /** Asks the owners of some partitions for their sizes. One lane does that, so that the others only serve. */
    CompletableFuture<Map<Integer, SizeResponse>> sizes(List<Integer> partitions) {
        return SizeSurvey.of(shared, lanes.get(0), partitions);
    }

    /** Returns what heartbeats tell other members about this node's background work. */
    Handshake.Background backgroundReport() {
        Handshake.Background told = background.throttle().told();
        progressEvents.look(
                background.throttle().figures().share(), shared.recovery().count(partitions));
        return told;
    }

    /** Counts the hints that an earlier incarnation has stored, while the lanes serve. */
    void findHints() {
        if (hasHints) {
            lanes.forEach(lane -> lane.lane().execute(() -> findHints(lane)));
        }
    }

    private void findHints(NodeLane lane) {
        try {
            if (lane.data().handoffs().countMore()) {
                shared.runtime().execute(() -> lane.lane().execute(() -> findHints(lane)));
            }
        } catch (StorageException e) {
            LOG.warn("cannot read the stored hints, retrying in 1 s: {}", e.getMessage());
            shared.runtime().schedule(RETRY_NANOS, () -> lane.lane().execute(() -> findHints(lane)));
        }
    }

    @Override
    public void own(BitSet owned) {
        for (NodeLane lane : lanes) {
            BitSet here = new BitSet();
            owned.stream().filter(partition -> of(partition) == lane).forEach(here::set);
            lane.lane().execute(() -> lane.owned().become(here));
        }
    }

    /** Starts anti-entropy and tombstone removal. */
    void startAntiEntropy() {
        lanes.forEach(lane -> lane.lane().execute(() -> {
            lane.antiEntropy().start();
            lane.purge().start();
        }));
    }

    @Override
    public void follow(RoutingTable table, Runnable done) {
        AtomicInteger open = new AtomicInteger(lanes.size());
        for (NodeLane lane : lanes) {
            lane.lane()
                    .execute(() -> lane.follow(table, () -> {
                        if (open.decrementAndGet() == 0) {
                            done.run();
                        }
                    }));
        }
    }

    @Override
    public void settle(boolean drops, Runnable done) {
        AtomicInteger open = new AtomicInteger(lanes.size());
        Runnable laneDone = () -> {
            if (open.decrementAndGet() == 0) {
                done.run();
            }
        };
        for (NodeLane lane : lanes) {
            lane.lane().execute(() -> {
                lane.antiEntropy().ownersChanged();
                if (drops) {
                    drop(lane, laneDone);
                } else {
                    laneDone.run();
                }
            });
        }
    }

    private void drop(NodeLane lane, Runnable done) {
        PeerContext here = shared.in(lane.routing());
        drop(lane, new FormerRecords(here, lane.data(), lane.owned(), partitionsOf(lane)), done);
    }

    private void drop(NodeLane lane, FormerRecords records, Runnable done) {
        try {
            boolean hasMore = records.slice(DROPPED_AT_ONCE);
            // Engines refuse writes while many others wait.
            lane.data().replica().whenCommitted(() -> {
                if (hasMore) {
                    later(lane, 0, () -> drop(lane, records, done));
                } else if (records.hasFailed()) {
                    later(lane, RETRY_NANOS, () -> drop(lane, done));
                } else {
                    done.run();
                }
            });
        } catch (StorageException | HintsFullException e) {
            LOG.warn("cannot delete the records of former partitions, retrying in 1 s: {}", e.getMessage());
            later(lane, RETRY_NANOS, () -> drop(lane, records, done));
        }
    }

    private void later(NodeLane lane, long nanos, Runnable task) {
        shared.runtime().schedule(nanos, () -> lane.lane().execute(task));
    }

    private List<Integer> partitionsOf(NodeLane lane) {
        return IntStream.range(0, partitions)
                .filter(partition -> of(partition) == lane)
                .boxed()
                .toList();
    }

    /** Starts recovery after data loss: copies missing data of all incomplete partitions from their other owners. */
    void startRecovery() {
        lanes.forEach(lane -> lane.lane().execute(() -> lane.antiEntropy().recover()));
    }

    /** Returns the members with which an incomplete partition has still to be compared. */
    List<String> waitingFor() {
        SortedSet<String> ids = new TreeSet<>();
        lanes.forEach(lane -> ids.addAll(lane.antiEntropy().waitingFor()));
        return List.copyOf(ids);
    }

    /** Returns the progress of background work. */
    BackgroundWorkStatus status(String node, NodeStats.Figures done, RecoveryState recovery) {
        HintQuota.Figures waiting = background.hints().figures();
        BackgroundThrottle.Figures throttle = background.throttle().figures();
        int incomplete = recovery.count(partitions);
        return new BackgroundWorkStatus(
                node,
                throttle.share(),
                duration(throttle.p99Nanos()),
                duration(throttle.baselineNanos()),
                List.of(
                        new Work(
                                Kind.HANDOFF,
                                done.handedOver(),
                                waiting.count() + waiting.missedWrites().count()),
                        new Work(
                                Kind.COMPARISON,
                                done.exchanges().count(),
                                background.antiEntropy().running().get()),
                        new Work(Kind.RECOVERY, partitions - incomplete, incomplete)));
    }

    private static Optional<Duration> duration(long nanos) {
        return nanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
    }

    /** Returns for each member the number of partitions in which tombstones cannot be purged before it answers. */
    Map<String, Integer> purgeBlocked() {
        SortedMap<String, Integer> all = new TreeMap<>();
        lanes.forEach(
                lane -> lane.purge().blocked().forEach((member, count) -> all.merge(member, count, Integer::sum)));
        return all;
    }

    /** Starts to deliver the hints and missed writes of a member that answers again. */
    void returned(Peer member) {
        long now = shared.runtime().wallMillis();
        if (background.hints().isAnyFor(member.id(), now)) {
            returned.put(member.id(), now);
            lanes.forEach(lane -> lane.lane().execute(() -> lane.handoff().returned(member)));
        }
    }

    /**
     * Returns whether this node has data to recover, or has not yet handed off what a returned member had missed. Later
     * misses do not count: under load there is always one.
     */
    boolean isCatchingUp() {
        returned.entrySet()
                .removeIf(one -> !isMember(one.getKey()) || !background.hints().isAnyFor(one.getKey(), one.getValue()));
        return !returned.isEmpty() || shared.recovery().count(partitions) > 0;
    }

    /** Returns whether a node was not removed meanwhile: then nobody can hand anything off to it. */
    private boolean isMember(String id) {
        return Stream.of(shared.routing().get().members())
                .anyMatch(member -> member.id().equals(id));
    }

    /** Deletes the write ids from before a time, and from after another. */
    void forgetWriteIds(long before, long after) {
        for (NodeLane lane : lanes) {
            lane.lane().execute(() -> lane.data().replica().forgetWriteIds(before, after));
        }
    }
}
