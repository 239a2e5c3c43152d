package io.dynamo.core.node;

import io.dynamo.api.admin.Health;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.NodeStatus.Hints;
import io.dynamo.api.admin.NodeStatus.Requests;
import io.dynamo.api.admin.NodeStatus.Usage;
import io.dynamo.api.admin.StoreView;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.handoff.HintQuota.Waiting;
import io.dynamo.core.membership.Membership;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.wire.StatusProtocol.StatusRequest;
import io.dynamo.core.wire.StatusProtocol.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Reports the state of this node, from counters alone. Thread: any. */
final class StatusReporter {

    private final NodeServices services;
    private final NodeLanes lanes;
    private final Membership membership;
    private final Supplier<Health> health;
    private final DamageRepair damage;
    private final NodeCore.Jvm jvm;
    private final long startNanos;

    StatusReporter(
            NodeServices services,
            NodeLanes lanes,
            Membership membership,
            Supplier<Health> health,
            DamageRepair damage,
            NodeCore.Jvm jvm) {
        this.services = services;
        this.lanes = lanes;
        this.membership = membership;
        this.health = health;
        this.damage = damage;
        this.jvm = jvm;
        this.startNanos = services.runtime().nanoTime();
    }

    /** Answers the requests of other members. */
    void register() {
        lanes.of(0)
                .handlers()
                .on(
                        StatusRequest.class,
                        (caller, request) -> report(status -> caller.reply(new StatusResponse(status))));
    }

    /** Passes the state to a callback, on a lane. */
    void report(Consumer<NodeStatus> done) {
        collect(lanes.all().iterator(), new TreeMap<>(), false, done);
    }

    /** Reads the hints on one lane after another: from outside, a hint that is changing could be missed. */
    private void collect(
            Iterator<NodeLane> rest, SortedMap<String, Waiting> hints, boolean isCounting, Consumer<NodeStatus> done) {
        if (!rest.hasNext()) {
            done.accept(status(hints, isCounting));
            return;
        }
        NodeLane lane = rest.next();
        lane.lane().executeLater(() -> {
            boolean isComplete = lane.data().handoffs().addHintsTo(hints);
            collect(rest, hints, isCounting || !isComplete, done);
        });
    }

    private NodeStatus status(SortedMap<String, Waiting> hints, boolean isCounting) {
        Health now = health.get();
        SortedMap<String, String> unlinked = new TreeMap<>();
        now.missing()
                .forEach(id -> unlinked.put(
                        id, Objects.requireNonNull(membership.peer(id)).problem()));
        RecoveryState recovery = services.recovery();
        Map<String, Long> engine = services.engine().statistics();
        NodeStats.Figures counted = services.stats().figures();
        return new NodeStatus(
                jvm.version(),
                Duration.ofMillis(
                        TimeUnit.NANOSECONDS.toMillis(services.runtime().nanoTime() - startNanos)),
                now,
                Collections.unmodifiableSortedMap(unlinked),
                storageProblem(),
                IntStream.range(0, recovery.isAfterLoss() ? services.partitions() : 0)
                        .filter(recovery::isIncomplete)
                        .boxed()
                        .toList(),
                new Usage(
                        engine.getOrDefault("records.estimated", 0L),
                        engine.getOrDefault("bytes", 0L),
                        Math.max(0, services.engine().freeBytes()),
                        jvm.heapBytes().getAsLong(),
                        jvm.heapBytesMax()),
                new Requests(
                        counted.reads(),
                        counted.writes(),
                        counted.failures(),
                        counted.shed(),
                        services.stats().latencyHistogram().buckets()),
                stores(),
                byTarget(hints),
                isCounting);
    }

    List<StoreView> stores() {
        SortedSet<String> names = new TreeSet<>(services.stores().all().keySet());
        names.removeIf(name -> services.stores().of(name).isEmpty());
        names.addAll(services.settings().stores().keySet());
        names.addAll(membership.state().latest().replicas().keySet());
        names.remove("");
        return names.stream()
                .map(name -> new StoreView(
                        name,
                        services.stores().of(name).mode(),
                        membership.routing().quorum(name).n()))
                .toList();
    }

    private String storageProblem() {
        String failure = damage.problem().isEmpty() ? services.incarnations().problem() : damage.problem();
        return failure.isEmpty() && services.engine().isFull()
                ? "its storage is full: " + services.engine().whyFull()
                : failure;
    }

    private List<Hints> byTarget(SortedMap<String, Waiting> hints) {
        HintQuota.Figures figures = lanes.hints().figures();
        figures.missedWrites().byTarget().keySet().forEach(target -> hints.putIfAbsent(target, new Waiting(0, 0)));
        long nowMillis = services.runtime().wallMillis();
        List<Hints> all = new ArrayList<>();
        hints.forEach((target, waiting) -> {
            // Rounded up, as both times are rounded down.
            long ageMillis = waiting.count() == 0 ? 0 : Math.max(0, nowMillis - waiting.oldestMillis()) + 1;
            all.add(new Hints(target, waiting.count(), Duration.ofMillis(ageMillis), figures.missedBy(target)));
        });
        return all.stream().filter(one -> one.count() + one.missedWrites() > 0).toList();
    }
}
