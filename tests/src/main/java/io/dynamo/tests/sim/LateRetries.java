package io.dynamo.tests.sim;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Version;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.History.LateRetry;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Watches the disks for a replica that stores the retry of a write after it has replaced the first attempt (ADR 0004).
 */
final class LateRetries {

    private final VirtualCluster cluster;
    private final BiConsumer<Integer, LateRetry> observer;
    private final Map<WriteId, String> firstCoordinators = new TreeMap<>();
    // The first attempts in each record, by node and key.
    private final Map<String, List<WriteId>> held = new TreeMap<>();
    // The run in which a node replaced a first attempt, by node and write id.
    private final Map<String, Map<WriteId, Integer>> replacedInRun = new TreeMap<>();

    /** The observer receives the number of the write with each late retry. */
    LateRetries(VirtualCluster cluster, BiConsumer<Integer, LateRetry> observer) {
        this.cluster = cluster;
        this.observer = observer;
    }

    void stored(String node, WriteBatch batch) {
        for (WriteBatch.Change change : batch.changes()) {
            byte[] record = change.value();
            if (change.space() == KeySpace.RECORDS && record != null) {
                stored(
                        node,
                        StoredKey.parse(change.key()),
                        DotLedger.setIn(record).versions());
            }
        }
    }

    private void stored(String node, StoredKey key, List<Version> versions) {
        SimulatedMachine machine = cluster.machine(node);
        Map<WriteId, Integer> replaced = replacedInRun.computeIfAbsent(node, ignored -> new TreeMap<>());
        List<WriteId> firstAttempts = versions.stream()
                .filter(version -> !version.isRetry())
                .map(Version::writeId)
                .toList();
        // A coordinator stores its version before any other node can.
        firstAttempts.forEach(id -> firstCoordinators.putIfAbsent(id, node));
        for (WriteId id : held.getOrDefault(node + "/" + key, List.of())) {
            if (!firstAttempts.contains(id)) {
                replaced.put(id, machine.runs);
            }
        }
        held.put(node + "/" + key, firstAttempts);
        for (Version version : versions) {
            WriteId id = version.writeId();
            byte[] value = version.value();
            Integer run = version.isRetry() ? replaced.remove(id) : null;
            if (run != null && value != null) {
                Duration age = Duration.ofMillis(
                        machine.clock.wallMillis(cluster.scheduler().nowNanos()) - id.epochMillis());
                // The id is on the disk only as long as that disk lasts.
                age = machine.wipes > 0 ? ChronoUnit.FOREVER.getDuration() : age;
                observer.accept(
                        TestValues.numberIn(value),
                        new LateRetry(node.equals(firstCoordinators.get(id)), age, machine.runs > run));
            }
        }
    }
}
