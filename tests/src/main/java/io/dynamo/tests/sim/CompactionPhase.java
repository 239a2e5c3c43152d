package io.dynamo.tests.sim;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.document.Document;
import io.dynamo.json.Records;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;

/**
 * Compacts the CRDT metadata that a run has left in a record with lists. One primary misses the compaction, and changes its
 * own copy of the lists meanwhile.
 */
final class CompactionPhase {

    /** Each new task has a vote, and this many old adds trigger a compaction. */
    private static final int TASKS = 17;

    /** Longer than the low watermark lags behind the clocks. */
    private static final Duration SUSPENSION = Duration.ofMinutes(15);

    private static final Duration RECONNECTION = Duration.ofSeconds(4);

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final long seed;
    private final ApplicationKey key;
    private final List<String> primaries;
    private long marks;

    CompactionPhase(VirtualCluster cluster, InvariantChecker checker, long seed, ApplicationKey key) {
        this.cluster = cluster;
        this.checker = checker;
        this.seed = seed;
        this.key = key;
        this.primaries = checker.disks.primaries(key.name);
    }

    void run() {
        try {
            if (primaries.size() > 1) {
                compact(primaries.get(0), primaries.get(1));
            }
        } catch (DynamoException e) {
            key.changes.violations.add("HEAL " + key.name + ": a call around the compaction failed: " + e);
        }
    }

    private void compact(String compacting, String isolated) {
        update(compacting, primaries.size(), TASKS, () -> {});
        long startMillis = cluster.clock().millis();
        // First the members agree on a low watermark, and then they wait for the writes in flight.
        suspend();
        suspend();
        update(compacting, 1, 0, () -> cluster.isolate(isolated));
        update(isolated, 1, 0, () -> {});
        cluster.reconnectAll();
        cluster.run(RECONNECTION);
        Option[] fromAll = {Option.r(primaries.size()), Option.pr(primaries.size())};
        Order merged = orders(isolated).get(Disks.keyOf(key.name), fromAll).orElse(Order.EMPTY);
        key.changes.read(merged);
        if (merged.count() != marks) {
            key.changes.violations.add(
                    "I1 " + key.name + ": the compaction has left " + merged.count() + " of " + marks);
        }
        cluster.open(compacting)
                .store(Application.RECORDS, Document.CODEC, Document.RECONCILER)
                .get(Disks.keyOf(key.name), fromAll)
                .value()
                .filter(document -> document.compactedMillis() > startMillis)
                .ifPresent(document -> checker.occurred(Feature.COMPACTION));
    }

    /** Lets time pass without events. */
    private void suspend() {
        cluster.ids().forEach(id -> cluster.pause(id, SUSPENSION));
        cluster.run(SUSPENSION.plus(RECONNECTION));
    }

    private void update(String node, int quorum, int insertsMin, Runnable afterRead) {
        int number = key.nextNumber();
        Order written = orders(node)
                .update(
                        Disks.keyOf(key.name),
                        old -> {
                            afterRead.run();
                            return key.changes.changeWithLists(old, number, insertsMin, seed);
                        },
                        Option.r(quorum),
                        Option.w(quorum),
                        Option.expiresAfter(Duration.ofDays(1)));
        key.changes.readBack(number, written);
        marks |= written.count();
    }

    private Records<Order> orders(String node) {
        return Records.open(cluster.open(node), Application.RECORDS, Order.EMPTY);
    }
}
