package io.dynamo.client;

import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.proto.StoreSettings;
import io.dynamo.spi.Address;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the ring for a client (Dynamo §6.4). The ring is fetched from a random node at intervals. It is fetched at once
 * if no node can be reached, or if a response carries a different ring digest (a hash of the ring). Each fetch also
 * returns the store settings and the node's time. Thread-safe.
 *
 * <p>{@link Seeds} fills the cache for the first time, {@link Router} computes routes from it, and {@link ClockSync}
 * decides when further nodes are asked for their time.
 */
final class RingCache {

    private static final Logger LOG = LoggerFactory.getLogger("io.dynamo.client");

    /**
     * The minimum time between fetches, also from seeds and for the nodes' times. Without it, a client would fetch
     * continuously while nodes disagree or are down.
     */
    static final long FETCH_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The time between fetches while a member is down: it may be back at a new IP address, which a fetch reports. */
    private static final long IP_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientSettings settings;
    final Channels channels;
    final SeedClusters seedClusters;
    final ClusterClock clock = new ClusterClock();
    private final AtomicBoolean isFetching = new AtomicBoolean();
    private volatile @Nullable ClientRing ring; // null until a seed has answered
    private volatile RingResponse lastResponse = RingResponse.getDefaultInstance();
    private volatile Map<String, Integer> replicasByStore = Map.of();
    private volatile long lastFetchNanos;

    RingCache(ClientSettings settings, Channels channels) {
        this.settings = settings;
        this.channels = channels;
        this.seedClusters = new SeedClusters(settings.cluster());
    }

    /** The outcome of a fetch. The response is null if the fetch has failed. */
    record Reply(Address node, @Nullable RingResponse response, Status status) {}

    /**
     * Starts a fetch from each node, and returns a queue that receives one reply for each. The cache is not updated:
     * the caller passes the responses that it wants to {@link #onRingResponse}.
     *
     * @param observer sees each reply first, on a network thread, even if the queue is no longer read
     */
    BlockingQueue<Reply> askAll(List<Address> nodes, long timeoutNanos, Consumer<Reply> observer) {
        BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
        for (Address node : nodes) {
            fetch(node, RingRequest.getDefaultInstance(), timeoutNanos, observer.andThen(replies::add));
        }
        return replies;
    }

    /** Records the cluster of a seed that has answered. */
    void recordSeed(Reply reply) {
        if (reply.response() != null) {
            seedClusters.add(reply.node(), reply.response().getCluster());
        }
    }

    /** Returns whether a cluster's {@code NAME/ID} matches a name, a {@code NAME/ID}, or "" for any cluster. */
    static boolean isCluster(String reported, String wanted) {
        return wanted.isEmpty() || reported.equals(wanted) || reported.startsWith(wanted + "/");
    }

    private void fetch(Address node, RingRequest request, long timeoutNanos, Consumer<Reply> receiver) {
        StreamObserver<RingResponse> answer = new StreamObserver<>() {
            private @Nullable RingResponse response;

            @Override
            public void onNext(RingResponse received) {
                response = received;
            }

            @Override
            public void onError(Throwable thrown) {
                LOG.debug("could not fetch the ring from {}", node, thrown);
                receiver.accept(new Reply(node, /* response= */ null, Status.fromThrowable(thrown)));
            }

            @Override
            public void onCompleted() {
                receiver.accept(new Reply(node, response, Status.OK));
            }
        };
        AdminGrpc.newStub(channels.channelTo(node))
                .withDeadlineAfter(Math.max(1, timeoutNanos), TimeUnit.NANOSECONDS)
                .ring(request, answer);
    }

    void scheduleRefresh(ScheduledExecutorService timer) {
        long millis = settings.refresh().toMillis();
        var unused = timer.scheduleWithFixedDelay(this::refresh, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Fetches the ring from a node if the digest in its response differs from that of the cached ring. */
    void onRingDigest(long digest, Address node) {
        ClientRing known = currentRing();
        if (known.digest() != digest && System.nanoTime() - lastFetchNanos > FETCH_GAP_NANOS) {
            fetchIfIdle(node, known);
        }
    }

    /** Fetches the ring when no member can be reached, because they may all have been replaced. */
    void onAllMembersDown() {
        if (System.nanoTime() - lastFetchNanos > FETCH_GAP_NANOS) {
            refresh();
        }
    }

    /** Fetches the ring from a random member, as a fixed one might be outdated, or from a seed if all are down. */
    private void refresh() {
        ClientRing known = currentRing();
        List<Address> nodes =
                known.members().stream().filter(node -> !channels.isDown(node)).toList();
        List<Address> from = nodes.isEmpty() ? settings.seeds() : nodes;
        fetchIfIdle(from.get(ThreadLocalRandom.current().nextInt(from.size())), known);
    }

    /** Checks whether unresponsive nodes answer again or have moved, so that no request has to wait to find out. */
    void probe() {
        ClientRing known = currentRing();
        if (System.nanoTime() - lastFetchNanos > IP_CHECK_NANOS
                && known.members().stream().anyMatch(channels::mayHaveMoved)) {
            refresh();
        }
        known.members().stream().filter(channels::claimProbe).forEach(node -> {
            var unused = fetchAsync(node, known);
        });
    }

    private void fetchIfIdle(Address node, ClientRing known) {
        if (isFetching.compareAndSet(false, true)) {
            lastFetchNanos = System.nanoTime();
            var unused = fetchAsync(node, known).thenRun(() -> isFetching.set(false));
        }
    }

    /** Fetches the ring and updates the cache, without waiting. The future completes even if the node fails. */
    CompletableFuture<Void> fetchAsync(Address node, ClientRing known) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        CompletableFuture<Void> ended = reply.thenAccept(received -> onReply(received, known))
                .exceptionally(failure -> {
                    LOG.debug("could not refresh the ring from {}", node, failure);
                    return null;
                });
        try {
            RingRequest request =
                    RingRequest.newBuilder().setKnownDigest(known.digest()).build();
            fetch(node, request, settings.timeout().toNanos(), reply::complete);
        } catch (RuntimeException e) {
            reply.completeExceptionally(e);
        }
        return ended;
    }

    private void onReply(Reply reply, ClientRing known) {
        Address node = reply.node();
        RingResponse response = reply.response();
        if (response != null) {
            // A stale DNS record can lead to another member. A mere seed may lead to any of them.
            boolean isMereSeed = !known.members().contains(node);
            boolean isIntended = node.equals(addressOf(response.getNode())) || isMereSeed;
            if (isMereSeed) {
                recordSeed(reply);
            }
            channels.verify(node, isIntended && response.getCluster().equals(cluster()));
            onRingResponse(response);
            channels.clearSuspicion(node);
        }
    }

    /**
     * Stores the response's time, its store settings and, if it has changed, its ring.
     *
     * @throws IllegalStateException if the node belongs to another cluster
     */
    void onRingResponse(RingResponse response) {
        String reported = response.getCluster();
        // At first, client.cluster (empty for any) must match. Later the id must match too, as in NAME/ID.
        String own = ring == null ? settings.cluster() : cluster();
        if (!isCluster(reported, own)) {
            throw new IllegalStateException("node " + response.getNode() + " belongs to cluster \"" + reported + "\"; "
                    + (ring == null ? "client.cluster is" : "this client has connected to") + " \"" + own + "\"");
        }
        clock.recordNodeTime(response.getNode(), response.getNowMillis(), System.currentTimeMillis());
        lastResponse = response;
        replicasByStore = response.getStoresList().stream()
                .collect(Collectors.toMap(StoreSettings::getName, StoreSettings::getN));
        ClientRing known = ring;
        if (known == null || known.digest() != response.getDigest()) {
            ClientRing fresh = ClientRing.of(response, settings.zone());
            if (!settings.zone().isEmpty() && fresh.local().isEmpty()) {
                LOG.warn(
                        "client.zone = {}, but no member has that node.zone, so requests go to any zone; the members have: {}",
                        settings.zone(),
                        response.getMembersList().stream()
                                .map(Member::getZone)
                                .distinct()
                                .toList());
            }
            ring = fresh;
            Set<Address> needed = new LinkedHashSet<>(fresh.members());
            needed.addAll(settings.seeds());
            channels.keepOnly(needed);
            clock.keepOnly(fresh.ids());
        }
        response.getMemberIpsMap().forEach((id, ip) -> {
            Address member = addressOf(id);
            if (member != null) {
                channels.reportIp(member, ip);
            }
        });
    }

    /** Returns the cluster's name and id in the form {@code NAME/ID}. */
    String cluster() {
        return lastResponse.getCluster();
    }

    Duration writeIdRetention() {
        return Duration.ofMillis(lastResponse.getWriteIdRetentionMillis());
    }

    /** Returns {@code limits.value} of the node that answered last; 0 if that node does not report it. */
    int valueBytesMax() {
        return lastResponse.getValueBytesMax();
    }

    long digest() {
        return currentRing().digest();
    }

    int replicasOf(String store) {
        return replicasByStore.getOrDefault(
                store, lastResponse.getStoreDefaults().getN());
    }

    /** Returns whether a seed has answered. Most other methods may only be called after that. */
    boolean hasRing() {
        return ring != null;
    }

    ClientRing currentRing() {
        return Objects.requireNonNull(ring, "the client is not connected");
    }

    /** Returns the address of a member; null if the cached ring has no such member. */
    @Nullable
    Address addressOf(String id) {
        ClientRing known = currentRing();
        int index = known.ids().indexOf(id);
        return index < 0 ? null : known.members().get(index);
    }
}
