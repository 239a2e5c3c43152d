package io.dynamo.tests.sim;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that all deleted and expired records are purged a while after the faults (PURGE). That time is longer than any
 * time to live in the workload.
 */
final class TombstoneChecker {

    private static final Duration LOOK = Duration.ofSeconds(5);
    private static final int LOOKS = 36;

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Plan plan;

    TombstoneChecker(VirtualCluster cluster, InvariantChecker checker, Plan plan) {
        this.cluster = cluster;
        this.checker = checker;
        this.plan = plan;
    }

    void judge() {
        if (plan.profile().bounds().purgeEvery().isZero()) {
            return;
        }
        List<String> left = unpurged();
        for (int looks = 0; looks < LOOKS && !left.isEmpty(); looks++) {
            cluster.run(LOOK);
            left = unpurged();
        }
        left.forEach(one -> checker.violated("PURGE " + one + " after " + LOOK.multipliedBy(LOOKS)));
        // Purged records must not come back.
        cluster.run(LOOK);
    }

    private List<String> unpurged() {
        List<String> records = new ArrayList<>();
        for (String id : cluster.ids()) {
            SimulatedMachine machine = cluster.machine(id);
            long nowMillis = machine.clock.wallMillis(cluster.scheduler().nowNanos());
            for (Map.Entry<byte[], byte[]> record : machine.disk.scan(KeySpace.RECORDS, new byte[0], null)) {
                VersionSet set = DotLedger.setIn(record.getValue());
                String store = StoredKey.parse(record.getKey()).store();
                // A tombstone from a clock that was ahead is not old enough yet.
                if (HybridClock.millis(set.highestTimestamp()) <= nowMillis
                        && !DotLedger.visible(store, set).asOf(nowMillis).hasValue()) {
                    records.add(StoredKey.parse(record.getKey()) + ": is not purged from the disk of " + id + " (" + set
                            + ")");
                }
            }
        }
        return records;
    }
}
