package io.dynamo.client;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.client.tls.ConnectionErrors;
import io.dynamo.proto.StoreSettings;
import io.dynamo.spi.Address;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the ring for a client, and computes the {@link Route} of each request from it (Dynamo §6.4). The ring is
 * fetched from a random node at intervals. It is fetched at once if no node can be reached, or if a response carries a
 * different ring digest (a hash of the ring). Each fetch also returns the store settings and the node's time. That time
 * is needed for write ids, which make retries safe and contain a timestamp that nodes check against their clocks.
 */
final class RingCache {

    private static final Logger LOG = LoggerFactory.getLogger("io.dynamo.client");

    /** The minimum time between fetches. Without it, a client would fetch continuously while nodes disagree. */
    private static final long FETCH_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The time between fetches while a member is down: it may be back at a new IP address, which a fetch reports. */
    private static final long IP_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The length of a turn: the period for which calls prefer one primary replica. Taking turns spreads the load. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A random offset, so that clients that share a clock do not all prefer the same primary at once. */
    private final long turnOffset = ThreadLocalRandom.current().nextInt();

    private final ClientSettings settings;
    final Channels channels;
    private final AtomicBoolean isFetching = new AtomicBoolean();
    private final Map<String, Address> seedsByCluster = new ConcurrentHashMap<>();
    private volatile @Nullable ClientRing ring; // null until a seed has answered
    private volatile RingResponse lastResponse = RingResponse.getDefaultInstance();
    private volatile Map<String, Integer> replicasByStore = Map.of();
    private final ClusterClock clock = new ClusterClock();
    private volatile long lastFetchNanos;
    // Both are guarded by this.
    private long lastTimeFetchNanos = System.nanoTime() - FETCH_GAP_NANOS;
    private CompletableFuture<Void> timeFetch = CompletableFuture.completedFuture(null);

    RingCache(ClientSettings settings, Channels channels) {
        this.settings = settings;
        this.channels = channels;
    }

    /**
     * Asks all seeds for the ring at once, and returns when one that serves has answered. The others may be silent or
     * refuse the client. A new JVM's first call may time out merely because classes are still loading, so after a
     * timeout the seeds are asked again, until {@code client.connect-timeout} has passed.
     *
     * @param waitsForCluster whether to ask again even if the seeds are down, or do not serve yet
     * @throws UnavailableException if none answers; with the reasons of the last attempts
     * @throws IllegalStateException if none serves, and one belongs to another cluster
     */
    void fetchFromSeeds(boolean waitsForCluster) {
        try {
            askSeeds(waitsForCluster);
            agreeOnClock();
            channels.keepOnly(currentRing().members()); // or a retired seed would be dialed for ever
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("the calling thread was interrupted while the client was connecting");
        }
    }

    private void askSeeds(boolean waitsForCluster) throws InterruptedException {
        List<Address> seeds = settings.seeds();
        long startNanos = System.nanoTime();
        long endNanos = startNanos + settings.connectTimeout().toNanos();
        List<ReplicaAnswer> tries = new ArrayList<>();
        boolean asksAgain;
        do {
            tries.clear();
            asksAgain = false;
            RuntimeException refusal = null;
            BlockingQueue<Reply> replies =
                    askAll(seeds, Math.min(settings.timeout().toNanos(), endNanos - System.nanoTime()));
            for (int i = 0; i < seeds.size(); i++) {
                Reply reply = replies.take();
                Status status = reply.status();
                if (status.getCode() == Status.Code.PERMISSION_DENIED) {
                    refusal = new SecurityException(status.getDescription(), status.asRuntimeException());
                } else if (reply.response() == null) {
                    tries.add(new ReplicaAnswer(
                            reply.node().host() + ":" + reply.node().port(),
                            ReplicaAnswer.Status.UNREACHABLE,
                            Duration.ofNanos(System.nanoTime() - startNanos),
                            reason(status)));
                } else {
                    try {
                        onRingResponse(reply.response());
                        if (!reply.response().getNotServing()) {
                            return;
                        }
                    } catch (IllegalStateException otherCluster) {
                        refusal = new IllegalStateException("seed " + reply.node() + ": " + otherCluster.getMessage());
                    }
                }
                // Retrying does not fix a certificate error.
                asksAgain |= (waitsForCluster && !(status.getCause() instanceof SSLException))
                        || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
            }
            if (refusal != null) {
                throw refusal;
            }
        } while (asksAgain && (waitsForCluster || ring == null) && sleepBeforeRetry(endNanos));
        if (ring == null) {
            String limit = asksAgain ? " within client.connect-timeout" : "";
            throw new UnavailableException("no seed has answered" + limit + ": " + tries);
        }
    }

    /**
     * Sleeps between two rounds over the seeds, and returns whether to start another. A round without enough time is
     * skipped, because its timeouts would hide why the earlier rounds failed.
     */
    private boolean sleepBeforeRetry(long endNanos) throws InterruptedException {
        channels.reconnect();
        boolean isLast = endNanos - System.nanoTime() < 2 * FETCH_GAP_NANOS;
        long untilNanos = isLast ? endNanos : System.nanoTime() + FETCH_GAP_NANOS;
        while (untilNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(untilNanos - System.nanoTime());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return !isLast;
    }

    private String reason(Status status) {
        return ConnectionErrors.text(status)
                + ConnectionErrors.advice(status, settings.tls().enabled(), "client.tls");
    }

    /** Asks more nodes for their time if the first one and this process disagree: either clock may be wrong. */
    private void agreeOnClock() throws InterruptedException {
        List<Address> members = clock.isDisputed() ? currentRing().members() : List.of();
        BlockingQueue<Reply> replies = askAll(members, settings.timeout().toNanos());
        for (int i = 0; i < members.size() && clock.isDisputed(); i++) {
            Reply reply = replies.take();
            if (reply.response() != null) {
                onRingResponse(reply.response());
            }
        }
    }

    /** The outcome of a fetch. The response is null if the fetch has failed. */
    private record Reply(Address node, @Nullable RingResponse response, Status status) {}

    /** Starts a fetch from each node, and returns a queue that receives one reply for each. */
    private BlockingQueue<Reply> askAll(List<Address> nodes, long timeoutNanos) {
        BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
        for (Address node : nodes) {
            fetch(node, RingRequest.getDefaultInstance(), timeoutNanos, reply -> {
                warnOfSecondCluster(reply);
                replies.add(reply);
            });
        }
        return replies;
    }

    /** The fastest seed decides on the cluster, so even a reply that arrives after connecting is compared. */
    private void warnOfSecondCluster(Reply reply) {
        RingResponse response = reply.response();
        if (response != null
                && isCluster(response.getCluster(), settings.cluster())
                && seedsByCluster.putIfAbsent(response.getCluster(), reply.node()) == null
                && seedsByCluster.size() > 1) {
            LOG.warn(
                    "client.seeds leads to different clusters, and the client uses the one that answers first: {};"
                            + " remove the wrong seeds, or set client.cluster to the intended NAME/ID",
                    seedsByCluster);
        }
    }

    /** Returns whether a cluster's {@code NAME/ID} matches a name, a {@code NAME/ID}, or "" for any cluster. */
    private static boolean isCluster(String reported, String wanted) {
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
        ClientRing known = ring;
        if (known != null && known.digest() != digest && System.nanoTime() - lastFetchNanos > FETCH_GAP_NANOS) {
            fetchIfIdle(node, known);
        }
    }

    /** Fetches the ring from a random node, because a fixed one might have an outdated ring. */
    private void refresh() {
        ClientRing known = ring;
        if (known != null) {
            List<Address> nodes = known.members().stream()
                    .filter(node -> !channels.isDown(node))
                    .toList();
            List<Address> from = nodes.isEmpty() ? settings.seeds() : nodes;
            fetchIfIdle(from.get(ThreadLocalRandom.current().nextInt(from.size())), known);
        }
    }

    /**
     * Asks all nodes for their time, after a node has refused the id of a write. Their clocks or that of this process
     * may have jumped, which invalidates the known offsets.
     *
     * @return a future that completes when each node has answered or failed
     */
    synchronized CompletableFuture<Void> fetchNodeTimes() {
        if (System.nanoTime() - lastTimeFetchNanos >= FETCH_GAP_NANOS) {
            lastTimeFetchNanos = System.nanoTime();
            ClientRing known = currentRing();
            timeFetch = CompletableFuture.allOf(known.members().stream()
                    .map(node -> fetchAsync(node, known))
                    .toArray(CompletableFuture<?>[]::new));
        }
        return timeFetch.copy();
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

    /** Fetches the ring without waiting for it. The future completes normally even if the node fails. */
    private CompletableFuture<Void> fetchAsync(Address node, ClientRing known) {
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
            boolean isIntended = node.equals(addressOf(response.getNode()))
                    || !known.members().contains(node);
            channels.verify(node, isIntended && response.getCluster().equals(cluster()));
            onRingResponse(response);
            channels.clearSuspicion(node);
        }
    }

    /** Checks the response's cluster, then stores its time, its store settings and, if it has changed, its ring. */
    private void onRingResponse(RingResponse response) {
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

    long digest() {
        return currentRing().digest();
    }

    ClusterClock clock() {
        return clock;
    }

    /** Returns the estimated time of the nodes' clocks, for the timestamps in write ids. */
    long nowMillis() {
        return System.currentTimeMillis() + clock.aheadMillis();
    }

    /**
     * Returns the nodes to ask for a key: its {@linkplain io.dynamo.api primaries}, then the other nodes, and
     * unreachable ones last. Within each of these parts, the client's zone comes first. A primary that
     * {@linkplain SlowNodes keeps pausing} follows the other primaries, even those in other zones.
     *
     * @param takesTurns whether the nearest primaries take turns at coming first, except for a slow one. During a turn,
     *     all keys prefer the same nodes, so that concurrent calls can be batched into one message
     */
    List<Address> nodesFor(String store, String key, boolean takesTurns) {
        return route(store, key, takesTurns).nodes();
    }

    /** Returns {@link #nodesFor} as a route, which also says how many of its first nodes are equally good (or 0). */
    Route route(String store, String key, boolean takesTurns) {
        return settings.followsRing() ? preferenceRoute(store, key, takesTurns) : new Route(anyNodes(), 0);
    }

    /** Returns the route along a key's preference list, even if the client otherwise sends its requests to any node. */
    Route preferenceRoute(String store, String key, boolean takesTurns) {
        ClientRing known = currentRing();
        List<Address> nodes = new ArrayList<>(known.preferenceList(key));
        int primaries = Math.min(nodes.size(), replicasOf(store));
        int steady = demoteThoseThatKeepPausing(nodes.subList(0, primaries));
        int localPrimaries = known.moveLocalFirst(nodes.subList(0, steady));
        known.moveLocalFirst(nodes.subList(primaries, nodes.size()));
        // The nearest primaries are those in the client's zone, or all primaries if it has none.
        int nearest = localPrimaries > 0 ? localPrimaries : steady;
        long turn = turnOffset + System.nanoTime() / TURN_NANOS;
        for (int i = 1; takesTurns && i < nearest; i++) {
            if (rank(nodes.get(i), turn) < rank(nodes.get(0), turn)) {
                Collections.swap(nodes, 0, i);
            }
        }
        List<Address> ordered = reachableFirst(nodes);
        // Count how many of the leading nodes are nearest primaries that are up.
        int choices = 0;
        while (choices < nearest
                && nodes.indexOf(ordered.get(choices)) < nearest
                && !channels.isDown(ordered.get(choices))) {
            choices++;
        }
        if (takesTurns && choices > 1) {
            channels.slowNodes.demoteFirstIfSlow(ordered.subList(0, choices), System.nanoTime());
        }
        return new Route(ordered, choices);
    }

    private int demoteThoseThatKeepPausing(List<Address> nodes) {
        return channels.slowNodes.demoteThoseThatKeepPausing(nodes, channels::isDown, System.nanoTime());
    }

    /** Returns whether the usual coordinator of a key has had a long pause, so that clients may be using others. */
    boolean hasPausedCoordinator(String store, String key) {
        if (channels.slowNodes.isEmpty() || !settings.followsRing()) {
            return false;
        }
        ClientRing known = currentRing();
        List<Address> primaries = new ArrayList<>(
                known.preferenceList(key).stream().limit(replicasOf(store)).toList());
        known.moveLocalFirst(primaries);
        for (Address primary : primaries.subList(0, Math.max(0, primaries.size() - 1))) {
            if (channels.slowNodes.hasLongPause(primary, System.nanoTime())) {
                return true;
            } else if (!channels.isDown(primary)) {
                return false;
            }
        }
        return false;
    }

    int replicasOf(String store) {
        return replicasByStore.getOrDefault(
                store, lastResponse.getStoreDefaults().getN());
    }

    /** Returns a pseudo-random number that is fixed for a node during one turn. The lowest one is asked first. */
    private static long rank(Address node, long turn) {
        return new SplittableRandom(turn << Integer.SIZE ^ node.hashCode()).nextLong();
    }

    /** Returns all nodes in random order, with the client's zone first and unreachable ones last. */
    List<Address> anyNodes() {
        List<Address> nodes = new ArrayList<>(currentRing().members());
        Collections.shuffle(nodes, ThreadLocalRandom.current());
        currentRing().moveLocalFirst(nodes.subList(0, demoteThoseThatKeepPausing(nodes)));
        return reachableFirst(nodes);
    }

    Set<Address> localZoneNodes() {
        return currentRing().local();
    }

    private ClientRing currentRing() {
        ClientRing known = ring;
        if (known == null) {
            throw new IllegalStateException("the client is not connected");
        }
        return known;
    }

    private List<Address> reachableFirst(List<Address> nodes) {
        List<Address> up = new ArrayList<>(nodes.size());
        List<Address> down = new ArrayList<>(0);
        for (Address node : nodes) {
            (channels.isDown(node) ? down : up).add(node);
        }
        if (up.isEmpty() && System.nanoTime() - lastFetchNanos > FETCH_GAP_NANOS) {
            // The cached members may all have been replaced. Then the ring is fetched from a seed.
            refresh();
        }
        up.addAll(down);
        return up;
    }

    /** Returns the address of a member; null if the cached ring has no such member. */
    @Nullable
    Address addressOf(String id) {
        ClientRing known = currentRing();
        int index = known.ids().indexOf(id);
        return index < 0 ? null : known.members().get(index);
    }
}
