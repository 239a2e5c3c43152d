package io.dynamo.core.antientropy;

import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.core.antientropy.Exchange.Mode;
import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.antientropy.Timetable.Pair;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.internal.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the exchanges of one lane's partitions. Of two owners, the first one in the preference list starts the
 * exchange. Each pair has its own random time, so that exchanges spread out.
 */
final class ExchangeScheduler {

    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FULL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double JITTER = 0.1;

    private final AntiEntropy antiEntropy;
    private final LaneServices services;
    // The pause between two exchanges of the same owners; 0 to start none.
    private final long everyNanos;
    private final NodeRuntime runtime;
    private final RandomGenerator random;
    private final Deque<Request> requested = new ArrayDeque<>();
    private final List<Exchange> running = new ArrayList<>();
    private final Map<Integer, Long> postponedUntilNanos = new TreeMap<>();
    private Timetable timetable = new Timetable();
    private long armedNanos = Long.MAX_VALUE;
    private boolean isClosed;

    private record Request(int partition, Peer peer, long inFlightNanos, Mode mode, Consumer<ExchangeResult> done) {}

    ExchangeScheduler(AntiEntropy antiEntropy, int number) {
        this.antiEntropy = antiEntropy;
        this.services = antiEntropy.services;
        this.everyNanos =
                services.settings().antiEntropy().every().map(Duration::toNanos).orElse(0L);
        this.runtime = services.runtime();
        this.random = runtime.random("repair-" + number);
    }

    private Peer[] list(int partition) {
        return services.routing().preferenceList(partition);
    }

    private int owners(Peer[] list) {
        return Math.min(list.length, services.routing().replicasMax());
    }

    private void add(int partition, Timetable before) {
        if (everyNanos == 0) {
            return;
        }
        Peer[] list = list(partition);
        boolean isMine = false;
        for (int rank = 0; rank < owners(list); rank++) {
            if (isMine) {
                Pair pair = new Pair(partition, list[rank].id());
                timetable.put(pair, before.nanosOr(pair, runtime.nanoTime() + random.nextLong(everyNanos)));
            }
            isMine |= list[rank].isSelf();
        }
    }

    void postpone(int partition, long nanos) {
        postponedUntilNanos.put(partition, runtime.nanoTime() + nanos);
    }

    void compareNow(int partition, Consumer<ExchangeResult> done) {
        others(partition)
                .forEach(peer ->
                        requested.add(new Request(partition, peer, Exchange.IN_FLIGHT_NANOS, Mode.COMPARE, done)));
        startNext();
    }

    /**
     * Returns the other owners of a partition, current and next. Leaves out members that were removed. None if this
     * node is not an owner.
     */
    List<Peer> others(int partition) {
        return isOwner(partition)
                ? allOwners(partition).stream()
                        .filter(owner -> !owner.isSelf() && !owner.isRemoved())
                        .toList()
                : List.of();
    }

    /** Returns whether this node is a current or next owner of a partition. */
    boolean isOwner(int partition) {
        return allOwners(partition).stream().anyMatch(Peer::isSelf);
    }

    private Set<Peer> allOwners(int partition) {
        Peer[] list = list(partition);
        Set<Peer> owners = new LinkedHashSet<>(Arrays.asList(list).subList(0, owners(list)));
        Peer[] moving = services.routing().movingList(partition);
        if (moving != null) {
            owners.addAll(Arrays.asList(moving).subList(0, owners(moving)));
        }
        return owners;
    }

    /** Aborts all running exchanges, as the owners are about to change. */
    void giveUpAll() {
        List.copyOf(running).forEach(Exchange::giveUp);
    }

    /** Exchanges these partitions from now on, and no others. An unchanged pair of owners keeps its schedule. */
    void schedule(Collection<Integer> partitions) {
        Timetable before = timetable;
        timetable = new Timetable();
        partitions.forEach(partition -> add(partition, before));
        startNext();
    }

    /**
     * Compares a partition with one owner without waiting for writes in flight, as the partition is known to differ.
     */
    void compareAtOnce(int partition, Peer peer, Mode mode, Consumer<ExchangeResult> done) {
        requested.add(new Request(partition, peer, 0, mode, done));
        startNext();
    }

    /** Returns whether a running exchange of a partition started before the given time. */
    boolean isComparing(int partition, long beforeNanos) {
        return running.stream().anyMatch(exchange -> exchange.mayUse(partition, beforeNanos));
    }

    boolean isCopying(int partition) {
        return running.stream().anyMatch(exchange -> exchange.isCopying(partition));
    }

    void close() {
        isClosed = true;
        requested.clear();
        List.copyOf(running).forEach(exchange -> {
            exchange.stop();
            ended(exchange);
        });
    }

    private void ended(Exchange exchange) {
        running.remove(exchange);
        antiEntropy.exchanges.decrementAndGet();
    }

    /** Starts at most one exchange, so that the lane's other tasks run in between. */
    private void startNext() {
        if (isClosed) {
            return;
        }
        Pair pair = timetable.due(runtime.nanoTime(), this::mayStart, Math.min(everyNanos, AGAIN_NANOS));
        Peer peer = pair == null ? null : peer(pair);
        if (requested.isEmpty() && peer == null) {
            armForTheNext();
        } else if (antiEntropy.exchanges.incrementAndGet()
                > services.settings().antiEntropy().exchangesMax()) {
            antiEntropy.exchanges.decrementAndGet();
            arm(runtime.nanoTime() + FULL_NANOS);
        } else {
            if (!requested.isEmpty()) {
                Request first = requested.remove();
                begin(first);
            } else if (pair != null && peer != null) {
                timetable.remove(pair);
                begin(new Request(
                        pair.partition(),
                        peer,
                        Exchange.IN_FLIGHT_NANOS,
                        Mode.YIELD_TO_COPY,
                        result -> timetable.put(pair, runtime.nanoTime() + pause(result.state()))));
            }
            startNextLater();
        }
    }

    private void startNextLater() {
        antiEntropy.lane.executeLater(this::startNext);
    }

    private void begin(Request what) {
        Exchange[] exchange = new Exchange[1];
        exchange[0] = new Exchange(antiEntropy, what.partition(), what.peer(), what.inFlightNanos(), result -> {
            ended(exchange[0]);
            emit(what, exchange[0], result);
            what.done().accept(result);
            startNextLater();
        });
        running.add(exchange[0]);
        if (allOwners(what.partition()).stream()
                .anyMatch(owner -> owner.id().equals(what.peer().id()))) {
            exchange[0].start(what.mode());
        } else {
            // The request was queued before a membership change. A former member would hold the slot until a timeout.
            exchange[0].giveUp();
        }
    }

    private void emit(Request what, Exchange exchange, ExchangeResult result) {
        if (result.state() == State.BUSY || result.state() == State.GIVEN_UP) {
            services.stats().notCompared(result.hashes(), result.state() == State.GIVEN_UP);
            return;
        }
        services.events()
                .emit(
                        ReplicasCompared.class,
                        (node, at) -> new ReplicasCompared(
                                node,
                                at,
                                what.partition(),
                                what.peer().id(),
                                result.hashes(),
                                exchange.path(),
                                result.repaired()));
    }

    /** Returns the pause until the same two owners compare again. */
    private long pause(State state) {
        return switch (state) {
            case PARTIAL, TAKEN, BUSY -> Math.min(everyNanos, AGAIN_NANOS);
            case EQUAL, COMPLETE, GIVEN_UP -> (long) (everyNanos * (1 - JITTER + 2 * JITTER * random.nextDouble()));
        };
    }

    private boolean mayStart(Pair pair) {
        Peer peer = peer(pair);
        Long untilNanos = postponedUntilNanos.get(pair.partition());
        return peer != null && peer.isLinked() && (untilNanos == null || untilNanos - runtime.nanoTime() <= 0);
    }

    private @Nullable Peer peer(Pair pair) {
        for (Peer peer : list(pair.partition())) {
            if (peer.id().equals(pair.peer())) {
                return peer;
            }
        }
        return null;
    }

    private void armForTheNext() {
        if (!timetable.isEmpty()) {
            long now = runtime.nanoTime();
            arm(now + Math.max(1, timetable.firstNanos() - now));
        }
    }

    /** Sets the one timer that serves all pairs; if it fires too early nothing is due. */
    private void arm(long nanos) {
        if (armedNanos == Long.MAX_VALUE || nanos - armedNanos < 0) {
            armedNanos = nanos;
            antiEntropy.lane.schedule(nanos - runtime.nanoTime(), () -> {
                if (armedNanos == nanos) {
                    armedNanos = Long.MAX_VALUE;
                }
                startNext();
            });
        }
    }
}
