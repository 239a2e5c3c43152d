package io.dynamo.tests.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.WriteResult;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A dot is never reused, whatever happens to the disk or the clock (traps T3 to T6): one test for each cause. All
 * writes are blind, so that a write result shows only its own dot.
 */
class DotsAreNeverReusedTest {

    private static final String UNCACHED = "cache.bytes";

    private final List<Dot> dots = new ArrayList<>();

    private void put(TestCluster cluster, String node, int times) {
        for (int i = 0; i < times; i++) {
            WriteResult result = cluster.text(node).put("k", "value" + dots.size(), Context.none(), Option.w(1));
            CausalContext seen = TestCluster.seen(result.context());
            List<Dot> minted = new ArrayList<>(seen.vector());
            minted.addAll(seen.detached());
            assertThat(minted).as("a blind put has seen its own dot only").hasSize(1);
            dots.add(minted.get(0));
        }
    }

    private void assertAllDiffer(int count) {
        assertThat(dots).hasSize(count).doesNotHaveDuplicates();
    }

    /** The last write of each incarnation reaches the other replicas, but not the disk of the node that minted it. */
    @Test
    void killedNode_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(3)) {
            for (int run = 0; run < 4; run++) {
                put(cluster, "a", 2);
                cluster.engine("a").holdsWrites = true;
                put(cluster, "a", 1);
                cluster.engine("a").holdsWrites = false;
                cluster.restart("a");
            }
            assertAllDiffer(12);
        }
    }

    /** The disk is rolled back by some writes, including its incarnation. */
    @Test
    void lostLog_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(3)) {
            put(cluster, "a", 2);
            TestEngine earlier = cluster.engine("a").copy();
            put(cluster, "a", 3);
            cluster.changeEngine("a", earlier);
            cluster.restart("a");
            put(cluster, "a", 5);
            assertAllDiffer(10);
        }
    }

    /** A single node: with others it would be refused, as they remember its directory. */
    @Test
    void wipedDisk_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(1)) {
            put(cluster, "a", 3);
            cluster.changeEngine("a", new TestEngine());
            cluster.restart("a");
            put(cluster, "a", 3);
            assertAllDiffer(6);
        }
    }

    @Test
    void restoredBackup_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(1)) {
            put(cluster, "a", 2);
            TestEngine backup = cluster.engine("a").copy();
            for (int restore = 0; restore < 3; restore++) {
                put(cluster, "a", 2);
                cluster.changeEngine("a", backup.copy());
                cluster.restart("a");
            }
            put(cluster, "a", 2);
            assertAllDiffer(10);
        }
    }

    /** Two processes on copies of one disk, neither of which hears of the other. */
    @Test
    void copiedDisk_bothCopiesRunning_neverShareADot() {
        try (TestCluster one = TestCluster.of(1);
                TestCluster two = TestCluster.of(1)) {
            put(one, "a", 2);
            two.changeEngine("a", one.engine("a").copy());
            one.restart("a");
            two.restart("a");
            // Both clusters draw from the same sequence of seeds. One more restart makes them differ.
            two.restart("a");
            put(one, "a", 3);
            put(two, "a", 3);
            assertAllDiffer(8);
        }
    }

    /** Like a fallback after it has delivered a hint. */
    @Test
    void recordDeliveredAndForgotten_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(3, UNCACHED, "0B")) {
            for (int round = 0; round < 3; round++) {
                put(cluster, "a", 2);
                cluster.engine("a").forgetRecords();
            }
            assertAllDiffer(6);
        }
    }

    /** No node remembers the key, so nothing can warn its next writer. */
    @Test
    void purgedKey_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(3, UNCACHED, "0B")) {
            put(cluster, "a", 2);
            cluster.text("a").delete("k", cluster.text("a").get("k").context(), Option.w(3));
            for (String node : List.of("a", "b", "c")) {
                cluster.engine(node).forgetRecords();
            }
            put(cluster, "a", 2);
            assertThat(cluster.values("a", "k")).containsExactly("value2", "value3");
            assertAllDiffer(4);
        }
    }

    /** The partition returns with a record that shows this node's own actor, but not its highest counter. */
    @Test
    void partitionThatMovedAwayAndBack_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(3, UNCACHED, "0B")) {
            put(cluster, "a", 1);
            cluster.repair("k");
            cluster.network.lose(message -> message.touches("a"));
            put(cluster, "a", 3);
            cluster.engine("a").forgetRecords();
            cluster.network.heal();
            cluster.link();
            cluster.repair("k");
            assertThat(cluster.values("a", "k")).as("what the others knew").containsExactly("value0");

            put(cluster, "a", 3);

            assertAllDiffer(7);
            cluster.repair("k");
            assertThat(cluster.values("b", "k")).containsExactly("value0", "value4", "value5", "value6");
        }
    }

    @Test
    void clockSetBack_neverReusesADot() {
        try (TestCluster cluster = TestCluster.of(3)) {
            put(cluster, "a", 3);
            for (Duration back : List.of(Duration.ofHours(-1), Duration.ofDays(-30))) {
                cluster.setClock("a", back);
                cluster.restart("a");
                put(cluster, "a", 3);
            }
            assertAllDiffer(9);
        }
    }
}
