package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that wrong clocks neither lose an add nor end compaction, with the default settings (ADR 0046). */
@Tag("nightly")
class WrongClocksTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 5, DynamoConfig.empty().with("cluster.partitions", 16));
    private final List<String> order =
            NodeInspector.of(cluster.open("a")).place("likes", "post").preferenceList();
    private final List<String> fallbacks = order.subList(3, 5);
    private long acknowledged;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clocksSetBack_behindACut_loseNoAdd(boolean restarts) {
        addUntilCompacted();
        cutOffFallbacks();
        for (String id : fallbacks) {
            cluster.jumpClock(id, HOUR.negated());
        }
        if (restarts) {
            fallbacks.forEach(cluster::crash);
            fallbacks.forEach(cluster::boot);
            cluster.run(Duration.ofSeconds(40));
        }

        add(fallbacks.get(0));

        assertAllAddsCount();
    }

    @Test
    void allClocksSetBackTogether_loseNoAdd_andCompactionGoesOn() {
        cluster.ids().forEach(id -> cluster.jumpClock(id, HOUR));
        addUntilCompacted();
        cluster.ids().forEach(id -> cluster.jumpClock(id, HOUR.negated()));
        cutOffFallbacks();

        fallbacks.forEach(this::add);

        assertAllAddsCount();
        addUntilCompacted();
    }

    @Test
    void allClocksJumpAhead_underBusyWriters_refuseNoAdd() {
        addThroughAll();
        cluster.ids().forEach(id -> cluster.jumpClock(id, HOUR));

        for (int second = 0; second < 40; second++) {
            order.forEach(this::add);
            cluster.run(Duration.ofSeconds(1));
        }

        assertAllAddsCount();
    }

    @ParameterizedTest
    @ValueSource(ints = {-30, 365})
    void oneClockWasWrong_compactionResumes(int days) {
        addUntilCompacted();
        cluster.jumpClock(order.get(1), Duration.ofDays(days));
        for (int round = 0; round < 4; round++) {
            addThroughAll();
        }
        cluster.jumpClock(order.get(1), Duration.ofDays(-days));

        addUntilCompacted();

        assertAllAddsCount();
    }

    private void add(String id) {
        Counters.open(cluster.open(id), "likes").increment("post", 1);
        acknowledged++;
    }

    /** Waits so long afterwards that each writer will need a new actor. */
    private void addThroughAll() {
        order.forEach(this::add);
        cluster.run(Duration.ofSeconds(100));
    }

    private void addUntilCompacted() {
        long before = stored().compactedMillis();
        for (int round = 0; round < 8 && stored().compactedMillis() == before; round++) {
            addThroughAll();
        }
        assertThat(stored().compactedMillis()).isGreaterThan(before);
        assertThat(stored().uncompacted()).isLessThan(17);
    }

    private Document stored() {
        return cluster.open("a")
                .store("likes", Document.CODEC, Document.RECONCILER)
                .get("post")
                .value()
                .orElse(Document.EMPTY);
    }

    private void cutOffFallbacks() {
        for (String primary : order.subList(0, 3)) {
            for (String fallback : fallbacks) {
                cluster.disconnect(primary, fallback);
                cluster.disconnect(fallback, primary);
            }
        }
        cluster.run(Duration.ofSeconds(10));
    }

    private void assertAllAddsCount() {
        cluster.reconnectAll();
        cluster.run(Duration.ofMinutes(1));
        assertThat(Counters.open(cluster.open("a"), "likes").get("post", Option.r(3)))
                .isEqualTo(acknowledged);
    }
}
