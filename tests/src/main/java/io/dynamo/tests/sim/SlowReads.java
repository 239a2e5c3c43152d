package io.dynamo.tests.sim;

import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualRuntime;
import java.time.Duration;

/**
 * Switches the lanes of nodes between inline drains and disk threads, in half of the seeds. Virtual time cannot pass
 * within a task, so this reports a slow read to the node. The fast reads that follow switch it back. Until then, each
 * record seems to take a random time, which ends time slices at any point.
 */
final class SlowReads {

    private SlowReads() {}

    static void start(VirtualCluster cluster, Plan plan) {
        SeededRandom random = new SeededRandom(plan.seed(), "slow-reads");
        if (random.happens(0.5)) {
            repeat(cluster, random, plan.endNanos());
        }
    }

    private static void repeat(VirtualCluster cluster, SeededRandom random, long endNanos) {
        for (SimulatedMachine machine : cluster.machines()) {
            EmbeddedNode node = machine.node();
            if (node != null && random.happens(0.3)) {
                long nanos = Duration.ofSeconds(1).toNanos();
                node.core().services().readLatency().end(node.runtime().nanoTime() - nanos);
                long readNanosMax = random.between(5_000_000, 60_000_000);
                ((VirtualRuntime) node.runtime()).chargeReads(() -> random.between(0, readNanosMax));
            }
        }
        if (cluster.scheduler().nowNanos() < endNanos) {
            cluster.after(Duration.ofMillis(random.between(10, 1_000)), () -> repeat(cluster, random, endNanos));
        }
    }
}
