package io.dynamo.tests.node;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.admin.Health;
import io.dynamo.tests.scripted.TestCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose threads are stuck is not serving, but a slow one is. */
class StuckThreadsTest {

    private final TestCluster cluster = TestCluster.of(1, "cluster.partitions", "8");
    private final List<Health> seen = new ArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Lets time pass. A task that calls this holds its lane meanwhile. */
    private void spend(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.time.run(ofSeconds(1));
            seen.add(cluster.node("a").health());
        }
    }

    private void onDataLane(Runnable task) {
        var unused = cluster.core("a").read(7, data -> {
            task.run();
            return data;
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void taskThatHangs_endsServing_untilItReturns(boolean isOnControlLane) {
        if (isOnControlLane) {
            cluster.core("a").services().control().execute(() -> spend(12));
        } else {
            onDataLane(() -> spend(12));
        }
        spend(1);

        assertThat(seen.subList(0, 8)).allMatch(Health::ready);
        assertThat(seen.get(11)).matches(health -> health.live() && !health.serving() && !health.recovered());
        assertThat(seen.get(11).problem()).contains("stuck", "log");
        assertThat(seen.get(12)).matches(Health::ready);
    }

    @Test
    void longQueueOfSlowTasks_keepsServing() {
        onDataLane(() -> {
            for (int task = 0; task < 10; task++) {
                onDataLane(() -> spend(8));
            }
        });

        assertThat(seen).hasSize(80).allMatch(Health::serving);
    }

    @Test
    void pauseOfTheProcess_duringATask_isForgottenWhenItEnds() {
        onDataLane(() -> {
            cluster.standStill("a");
            cluster.time.run(ofSeconds(60));
            cluster.resume("a");
            seen.add(cluster.node("a").health());
            spend(3);
        });

        assertThat(seen).hasSize(4).allMatch(Health::serving);
    }
}
