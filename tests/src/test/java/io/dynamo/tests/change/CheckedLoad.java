package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.scripted.TestEngine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Writes and reads through the nodes of a deployment while time passes, and checks what they promise: no acknowledged
 * write is lost, and a node that is ready has its data.
 */
final class CheckedLoad {

    static final String PREFIX = "live-";

    private static final int N = 3;
    private static final Duration TICK = Duration.ofMillis(250);

    /** The time in which the last writes end, and their hints are delivered. */
    private static final Duration REST = Duration.ofSeconds(3);

    private final VirtualHosts hosts;
    private final Deployment cluster;
    private final Random random;

    // The keys that all their primaries had after the previous mistake, and those that were acknowledged since.
    private final Map<String, StoredKey> settled = new LinkedHashMap<>();
    private final List<String> recent = new ArrayList<>();

    // The keys that each read of two primaries must find. Those that a fallback has acknowledged are not among them
    // yet.
    private final List<String> visible = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private List<DynamoNode> ready = List.of();
    private int copies;
    private int keys;

    CheckedLoad(VirtualHosts hosts, Deployment cluster, Random random) {
        this.hosts = hosts;
        this.cluster = cluster;
        this.random = random;
        tick();
    }

    /** Writes from now on with a W that survives the loss of some nodes' data, or not at all if there is no such W. */
    void survive(int lostNodes) {
        copies = lostNodes < N ? Math.max(2, lostNodes + 1) : 0;
    }

    /** Gives up the settled keys of some partitions. Later writes to these partitions must survive. */
    void excuse(List<Integer> partitions) {
        settled.values().removeIf(key -> partitions.contains(key.partition()));
        visible.removeIf(key -> !settled.containsKey(key) && !recent.contains(key));
    }

    /** Stops writing, and checks all keys. The network must be calm. */
    void settle() {
        copies = 0;
        cluster.run(REST);
        cluster.awaitReady();
        cluster.running().forEach(this::assertHasItsKeys);

        // This read also repairs the primaries that have missed a write.
        int all = Math.min(N, cluster.running().size());
        assertThat(cluster.found(any(cluster.running()), recent, Option.r(all), Option.pr(all)))
                .as("acknowledged writes")
                .containsAll(recent);
        cluster.run(TICK);
        recent.forEach(key -> settled.put(key, stored(key)));
        recent.clear();
        visible.clear();
        visible.addAll(settled.keySet());
    }

    private void tick() {
        assertThat(violations).isEmpty();
        List<String> open = cluster.open();
        List<String> readyIds = open.stream().filter(cluster::isReady).toList();
        readyIds.stream().filter(id -> !ready.contains(cluster.node(id))).forEach(this::assertHasItsKeys);
        ready = readyIds.stream().map(cluster::node).toList();
        if (copies > 0 && !open.isEmpty()) {
            write(any(open), PREFIX + keys++);
        }
        if (!readyIds.isEmpty() && !visible.isEmpty()) {
            // Mostly one of the latest keys, which are most at risk.
            read(any(readyIds), visible.get(visible.size() - 1 - random.nextInt(1 + random.nextInt(visible.size()))));
        }
        hosts.after(TICK, this::tick);
    }

    /** Looks into the engine: a read would find the key elsewhere, and repair it. */
    private void assertHasItsKeys(String id) {
        TestEngine engine = cluster.engines.get(id);
        List<String> lacking = settled.keySet().stream()
                .filter(key -> engine.get(KeySpace.RECORDS, settled.get(key).bytes()) == null && isPrimary(id, key))
                .toList();
        assertThat(lacking)
                .as("keys that node %s lacks although it is ready", id)
                .isEmpty();
    }

    private boolean isPrimary(String id, String key) {
        return NodeInspector.of(cluster.node(id)).place("notes", key).preferenceList().stream()
                .limit(N)
                .anyMatch(id::equals);
    }

    private static StoredKey stored(String key) {
        return StoredKey.of("notes", key.getBytes(StandardCharsets.UTF_8), Deployment.PARTITIONS);
    }

    /** Members recognize an old backup by the synced writes that it lacks. */
    private void write(String through, String key) {
        Option synced = Option.durable(cluster.isInMemory ? 0 : copies);
        onSuccess(cluster.notes(through).put(key, "value", Context.none(), Option.w(copies), synced), result -> {
            recent.add(key);
            if (result.hinted().isEmpty()) {
                visible.add(key);
            }
        });
    }

    private void read(String through, String key) {
        onSuccess(cluster.notes(through).get(key, Option.pr(2)), result -> {
            if (result.value().isEmpty() && visible.contains(key)) {
                violations.add("node " + through + " was ready, and did not find " + key);
            }
        });
    }

    /** A request may fail, but only in a documented way. */
    private <T> void onSuccess(CompletionStage<T> request, Consumer<T> then) {
        var unused = request.whenComplete((result, failure) -> {
            if (failure == null) {
                then.accept(result);
            } else if (!(failure instanceof DynamoException || failure.getCause() instanceof DynamoException)) {
                violations.add("a request failed with " + failure);
            }
        });
    }

    private String any(List<String> ids) {
        return ids.get(random.nextInt(ids.size()));
    }
}
