package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.wire.Message;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that background work waits for a member that cannot store it, and resumes afterwards (ADR 0073). */
class RefusedWorkTest {
    private static final int KEYS = 60;
    private static final String VALUE = "v".repeat(10_000);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final TestCluster cluster =
            TestCluster.unstarted(3, "cluster.partitions", "4", "anti-entropy.interval", "10s");

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"FULL_DISK, false", "FULL_DISK, true", "HUNG_DISK, false", "FULL_MEMORY, false", "FULL_MEMORY, true"})
    void idleCluster_isQuiet_andCatchesUpAfterTheRemedy(Fault fault, boolean anotherLosesItsDisk) {
        if (fault == Fault.FULL_MEMORY) {
            cluster.changeEngine("a", TestEngine.inMemory(Fault.MEMORY_BYTES));
        }
        List.of("a", "b", "c").forEach(cluster::start);
        cluster.link();
        fault.inject(cluster, List.of("a"));
        for (int i = 0; i < KEYS; i++) {
            cluster.text("b").put("k" + i, VALUE);
        }
        for (int i = 0; i < 8; i++) {
            cluster.text("b").put("deleted" + i, "v");
            cluster.text("b").delete("deleted" + i);
        }
        if (anotherLosesItsDisk) {
            cluster.kill("c");
            cluster.changeEngine("c", new TestEngine());
            cluster.start("c");
        }
        cluster.time.run(MINUTE);
        cluster.network.forget();

        cluster.time.run(MINUTE);

        Map<String, Integer> requests = new TreeMap<>();
        cluster.network.sent(Message.Request.class).stream()
                .filter(sent -> sent.touches("a"))
                .forEach(sent -> requests.merge(sent.message().getClass().getSimpleName(), 1, Integer::sum));
        // A full engine still accepts deletes, so both other nodes offer it their records once per minute.
        assertThat(requests.values().stream().mapToInt(count -> count).sum())
                .as("%s", requests)
                .isLessThanOrEqualTo(fault == Fault.FULL_MEMORY ? 10 * KEYS : 0);
        assertThat(cluster.node("c").health().recovered()).isTrue();

        fault.remedy(cluster, List.of("a"));
        cluster.time.run(Duration.ofSeconds(20));
        assertThat(IntStream.range(0, KEYS))
                .allMatch(i -> cluster.values("a", "k" + i).contains(VALUE));
        assertThat(cluster.node("c").health().ready()).isTrue();
    }
}
