package io.dynamo.tests.health;

import io.dynamo.api.DynamoException;
import io.dynamo.api.admin.Health;
import io.dynamo.metrics.NodeMetrics;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs four nodes through a fault under a light load, and observes them as probes and Prometheus do. */
final class FaultRun implements AutoCloseable {
    static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(30);
    private static final List<String> NODES = List.of("a", "b", "c", "d");

    private final TestCluster cluster =
            TestCluster.unstarted(NODES.size(), "cluster.partitions", "4", "anti-entropy.interval", "1m");
    private final Fault fault;
    private final List<String> affected;
    private final IdentityHashMap<Object, MeterRegistry> registries = new IdentityHashMap<>();
    private final List<Map<String, Double>> scrapes = new ArrayList<>();
    private List<String> responding = NODES;
    private int writes;

    FaultRun(Fault fault, boolean isOnAll) {
        this.fault = fault;
        this.affected = isOnAll ? NODES : List.of("a");
        if (fault == Fault.FULL_MEMORY) {
            NODES.forEach(id -> cluster.changeEngine(id, TestEngine.inMemory(Fault.MEMORY_BYTES)));
        }
        NODES.forEach(cluster::start);
        cluster.link();
        IntStream.range(0, 20).forEach(i -> cluster.text("a").put("old" + i, "value"));
        cluster.time.run(TestCluster.SECOND);
        scrape();
    }

    void inject() {
        fault.inject(cluster, affected);
        responding = NODES.stream()
                .filter(id -> fault.responds() || !affected.contains(id))
                .toList();
    }

    void remedy() {
        fault.remedy(cluster, affected);
        responding = NODES;
    }

    void run(Duration duration) {
        for (long i = duration.dividedBy(SCRAPE_INTERVAL); i > 0; i--) {
            long endNanos = cluster.time.nowNanos() + SCRAPE_INTERVAL.toNanos();
            responding.forEach(this::write);
            cluster.time.run(Duration.ofNanos(endNanos - cluster.time.nowNanos()));
            cluster.network.forget();
            scrape();
        }
    }

    private void write(String id) {
        try {
            cluster.text(id).put(cluster.keyOn(id, 1), "value" + writes);
            cluster.text(id).put("new" + writes, "value");
            cluster.text(id).delete("new" + writes);
        } catch (DynamoException expected) {
            // The table is about what the nodes report, whether or not requests succeed.
        }
        writes++;
    }

    private void scrape() {
        Map<String, Double> samples = new TreeMap<>();
        for (String id : responding) {
            MeterRegistry registry = registries.computeIfAbsent(cluster.node(id), started -> {
                MeterRegistry fresh = new SimpleMeterRegistry();
                new NodeMetrics(cluster.node(id)).bindTo(fresh);
                return fresh;
            });
            registry.forEachMeter(meter -> samples.put(
                    series(meter.getId()), meter.measure().iterator().next().getValue()));
        }
        scrapes.add(samples);
    }

    /** Names a meter as Prometheus does. MonitoringIT checks the names in the rules against a real scrape. */
    private static String series(Meter.Id id) {
        return id.getName().replace('.', '_').replace('-', '_')
                + (id.getType() == Meter.Type.COUNTER ? "_total" : "")
                + id.getTags().stream()
                        .map(tag -> tag.getKey() + "=\"" + tag.getValue() + "\"")
                        .collect(Collectors.joining(",", "{job=\"dynamo\",", "}"));
    }

    /** Returns the samples of each scrape so far, by series. */
    List<Map<String, Double>> scrapes() {
        return scrapes;
    }

    /** Returns the nodes that pass a check, in the words of the table. */
    String passing(Predicate<Health> check) {
        List<String> ids = responding.stream()
                .filter(id -> check.test(cluster.node(id).health()))
                .toList();
        return Map.of(NODES, "all", NODES.subList(1, 4), "others", NODES.subList(2, 4), "other two", List.of(), "none")
                .getOrDefault(ids, ids.toString());
    }

    /** Returns the status that the last node collects; empty if it does not respond. */
    Optional<ClusterStatus> status() {
        if (responding.isEmpty()) {
            return Optional.empty();
        }
        CompletableFuture<ClusterStatus> status =
                cluster.node("d").admin().status().toCompletableFuture();
        cluster.time.runUntil(status::isDone, Duration.ofSeconds(10));
        return Optional.of(status.join());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
