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
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the ring for a client (Dynamo §6.4). It is fetched from a random node at intervals, and at once when a
 * response shows that it has changed, or no node can be reached.
 */
final class RingCache {

    private static final Logger LOG = LoggerFactory.getLogger("io.dynamo.client");

    /**
     * The shortest time between two fetches. Without it, a client would ask all the time while nodes have different
     * rings.
     */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The time between two fetches while a member may have a new IP address. */
    private static final long MOVED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A random offset, so that clients that share a clock do not all prefer the same owner at once. */
    private final long firstTurn = ThreadLocalRandom.current().nextInt();

    private final ClientSettings settings;
    final Channels channels;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile @Nullable ClientRing ring;
    private volatile RingResponse stores = RingResponse.getDefaultInstance();
    private volatile Map<String, Integer> replicas = Map.of();
    private final ClusterClock clock = new ClusterClock();
    private volatile long askedNanos;
    // Both are guarded by this.
    private long askedTimeNanos = System.nanoTime() - PAUSE_NANOS;
    private CompletableFuture<Void> timeAnswered = CompletableFuture.completedFuture(null);

    RingCache(ClientSettings settings, Channels channels) {
        this.settings = settings;
        this.channels = channels;
    }

    /**
     * Fetches the ring from the first seed that answers. The first call of a process is slow, as it loads and compiles
     * its code. So silent seeds are asked again within {@code client.connect-timeout}.
     *
     * @param waits whether to ask again even if the seeds are down, or do not serve yet
     * @throws UnavailableException if none answers; with the reasons of the last attempts
     * @throws IllegalStateException if the seed belongs to another cluster
     */
    void first(boolean waits) {
        List<Address> seeds = new ArrayList<>(settings.seeds());
        Collections.shuffle(seeds, ThreadLocalRandom.current());
        long startNanos = System.nanoTime();
        long endNanos = startNanos + settings.connectTimeout().toNanos();
        List<ReplicaAnswer> tries = new ArrayList<>();
        boolean asksAgain;
        do {
            tries.clear();
            asksAgain = false;
            for (Address seed : seeds) {
                try {
                    take(seed, fetch(seed, Math.min(settings.timeout().toNanos(), endNanos - System.nanoTime())));
                    asksAgain = waits && stores.getNotServing();
                    if (!asksAgain) {
                        break;
                    }
                } catch (StatusRuntimeException e) {
                    if (e.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
                        throw new SecurityException(e.getStatus().getDescription(), e);
                    }
                    // Retrying does not fix a certificate error.
                    asksAgain |= (waits && !(e.getCause() instanceof SSLException))
                            || e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
                    tries.add(new ReplicaAnswer(
                            seed.host() + ":" + seed.port(),
                            ReplicaAnswer.Status.UNREACHABLE,
                            Duration.ofNanos(System.nanoTime() - startNanos),
                            reason(e.getStatus())));
                }
            }
        } while (asksAgain && pause(endNanos));
        if (ring == null) {
            String limit = asksAgain ? " within client.connect-timeout" : "";
            throw new UnavailableException("no seed has answered" + limit + ": " + tries);
        }
        agreeOnClock();
    }

    /** Waits, and returns whether to ask again. A last attempt without enough time would hide why the others failed. */
    private boolean pause(long endNanos) {
        channels.retry();
        boolean isLast = endNanos - System.nanoTime() < 2 * PAUSE_NANOS;
        long untilNanos = isLast ? endNanos : System.nanoTime() + PAUSE_NANOS;
        while (untilNanos - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(untilNanos - System.nanoTime());
        }
        return !isLast && !Thread.currentThread().isInterrupted();
    }

    private String reason(Status status) {
        return ConnectionErrors.text(status)
                + ConnectionErrors.advice(status, settings.tls().enabled(), "client.tls");
    }

    private RingResponse fetch(Address node, long timeoutNanos) {
        return AdminGrpc.newBlockingStub(channels.to(node))
                .withDeadlineAfter(Math.max(1, timeoutNanos), TimeUnit.NANOSECONDS)
                .ring(RingRequest.getDefaultInstance());
    }

    /** Asks more nodes for their time if the first one and this process disagree: either clock may be wrong. */
    private void agreeOnClock() {
        for (Address node : known().members()) {
            if (!clock.isDisputed()) {
                return;
            }
            try {
                take(node, fetch(node, settings.timeout().toNanos()));
            } catch (StatusRuntimeException e) {
                LOG.debug("could not fetch the cluster time from {}", node, e);
            }
        }
    }

    void refreshLater(ScheduledExecutorService timer) {
        long millis = settings.refresh().toMillis();
        var unused = timer.scheduleWithFixedDelay(this::refresh, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Fetches the ring from a node whose response named a different one. */
    void heard(long digest, Address node) {
        ClientRing known = ring;
        if (known != null && known.digest() != digest && System.nanoTime() - askedNanos > PAUSE_NANOS) {
            ask(node, known);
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
            ask(from.get(ThreadLocalRandom.current().nextInt(from.size())), known);
        }
    }

    /**
     * Asks all nodes for their time, after they have refused the id of a write. Their clocks or that of this
     * process may have jumped, which invalidates the known offsets.
     *
     * @return a future that completes when each node has answered or failed
     */
    synchronized CompletableFuture<Void> askTime() {
        if (System.nanoTime() - askedTimeNanos >= PAUSE_NANOS) {
            askedTimeNanos = System.nanoTime();
            ClientRing known = known();
            timeAnswered = CompletableFuture.allOf(known.members().stream()
                    .map(node -> fetchLater(node, known))
                    .toArray(CompletableFuture<?>[]::new));
        }
        return timeAnswered.copy();
    }

    /** Checks whether silent nodes answer again or have moved, so that no request has to wait to find out. */
    void probe() {
        ClientRing known = known();
        if (System.nanoTime() - askedNanos > MOVED_NANOS
                && known.members().stream().anyMatch(channels::mayHaveMoved)) {
            refresh();
        }
        known.members().stream().filter(channels::claimProbe).forEach(node -> {
            var unused = fetchLater(node, known);
        });
    }

    private void ask(Address node, ClientRing known) {
        if (asking.compareAndSet(false, true)) {
            askedNanos = System.nanoTime();
            var unused = fetchLater(node, known).thenRun(() -> asking.set(false));
        }
    }

    /** Fetches the ring without waiting for it. The future completes normally even if the node fails. */
    private CompletableFuture<Void> fetchLater(Address node, ClientRing known) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        StreamObserver<RingResponse> answer = new StreamObserver<>() {
            @Override
            public void onNext(RingResponse response) {
                take(node, response);
                channels.clearSuspicion(node);
            }

            @Override
            public void onError(Throwable thrown) {
                ended.complete(null);
                LOG.debug("could not fetch the ring from {}", node, thrown);
            }

            @Override
            public void onCompleted() {
                ended.complete(null);
            }
        };
        try {
            AdminGrpc.newStub(channels.to(node))
                    .withDeadlineAfter(settings.timeout().toNanos(), TimeUnit.NANOSECONDS)
                    .ring(
                            RingRequest.newBuilder()
                                    .setKnownDigest(known.digest())
                                    .build(),
                            answer);
        } catch (RuntimeException e) {
            answer.onError(e);
        }
        return ended;
    }

    private void take(Address from, RingResponse response) {
        String theirs = response.getCluster();
        // Once a node has answered, the client stays with that cluster, even if another one has the same name.
        String own = ring == null ? settings.cluster() : cluster();
        if (!own.isEmpty() && !own.equals(theirs) && !theirs.startsWith(own + "/")) {
            throw new IllegalStateException("node " + response.getNode() + " belongs to cluster \"" + theirs + "\"; "
                    + (ring == null ? "client.cluster is" : "this client has connected to") + " \"" + own + "\"");
        }
        clock.heard(from.toString(), response.getNowMillis(), System.currentTimeMillis());
        stores = response;
        replicas = response.getStoresList().stream()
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
            clock.keepOnly(needed);
        }
        response.getMemberIpsMap().forEach((id, ip) -> {
            Address member = addressOf(id);
            if (member != null) {
                channels.reportIp(member, ip);
            }
        });
    }

    /** Returns the cluster's name and id, as its nodes reported them. */
    String cluster() {
        return stores.getCluster();
    }

    Duration writeIdRetention() {
        return Duration.ofMillis(stores.getWriteIdRetentionMillis());
    }

    long digest() {
        return known().digest();
    }

    ClusterClock clock() {
        return clock;
    }

    /** Returns the time by the cluster's clock, for write ids. */
    long nowMillis() {
        return System.currentTimeMillis() + clock.aheadMillis();
    }

    /**
     * Returns the nodes to ask for a key: its owners, then the other nodes, and unreachable ones last. Within each group
     * the client's zone comes first.
     *
     * @param takesTurns whether the nearest owners take turns at coming first, as for a get (Dynamo §6.4). The order is the
     *     same for all keys, so that concurrent gets share their messages
     */
    List<Address> nodesFor(String store, String key, boolean takesTurns) {
        return route(store, key, takesTurns).nodes();
    }

    /** Returns the same nodes as {@link #nodesFor}, with the nearest owners that are up as the choices. */
    Route route(String store, String key, boolean takesTurns) {
        return settings.followsRing() ? preferred(store, key, takesTurns) : new Route(anyNodes(), 0);
    }

    /** Returns the route along a key's preference list, even if the client otherwise sends its requests to any node. */
    Route preferred(String store, String key, boolean takesTurns) {
        ClientRing known = known();
        List<Address> nodes = new ArrayList<>(known.preferenceList(key));
        int owners = Math.min(nodes.size(), replicasOf(store));
        int localOwners = known.moveLocalFirst(nodes.subList(0, owners));
        known.moveLocalFirst(nodes.subList(owners, nodes.size()));
        int nearest = localOwners > 0 ? localOwners : owners;
        long turn = firstTurn + System.nanoTime() / TURN_NANOS;
        for (int i = 1; takesTurns && i < nearest; i++) {
            if (rank(nodes.get(i), turn) < rank(nodes.get(0), turn)) {
                Collections.swap(nodes, 0, i);
            }
        }
        List<Address> ordered = reachableFirst(nodes);
        int choices = 0;
        while (choices < nearest
                && nodes.indexOf(ordered.get(choices)) < nearest
                && !channels.isDown(ordered.get(choices))) {
            choices++;
        }
        return new Route(ordered, choices);
    }

    /** Returns the N of a store. */
    int replicasOf(String store) {
        return replicas.getOrDefault(store, stores.getStoreDefaults().getN());
    }

    private static long rank(Address node, long turn) {
        return new SplittableRandom(turn << Integer.SIZE ^ node.hashCode()).nextLong();
    }

    /** Returns all nodes in random order, with the client's zone first and unreachable ones last. */
    List<Address> anyNodes() {
        List<Address> nodes = new ArrayList<>(known().members());
        Collections.shuffle(nodes, ThreadLocalRandom.current());
        known().moveLocalFirst(nodes);
        return reachableFirst(nodes);
    }

    /** Returns the members in the client's zone. */
    Set<Address> local() {
        return known().local();
    }

    private ClientRing known() {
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
        if (up.isEmpty() && System.nanoTime() - askedNanos > PAUSE_NANOS) {
            // The cached members may all have been replaced. Then the ring is fetched from a seed.
            refresh();
        }
        up.addAll(down);
        return up;
    }

    /** Returns the address of a member; null if the cached ring has no such member. */
    @Nullable
    Address addressOf(String id) {
        ClientRing known = known();
        int index = known.ids().indexOf(id);
        return index < 0 ? null : known.members().get(index);
    }
}
