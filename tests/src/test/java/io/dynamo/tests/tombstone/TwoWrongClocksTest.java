package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Option;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two wrong clocks of five expire nothing early, even if their nodes restart and reach each other first. */
class TwoWrongClocksTest {

    private static final Option LIFETIME = Option.expiresAfter(Duration.ofMinutes(30));
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final TestCluster cluster = TestCluster.of(5, "anti-entropy.interval", "1m");
    private final List<String> wrong = cluster.preferenceList("k").subList(0, 2);
    private final String writer = wrong.get(0);

    @BeforeEach
    void write() {
        cluster.text(writer).put("k", "old", LIFETIME, Option.w(3));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void oneRestartsInANetworkPartition_learnsTheTimeFromTheOther(int hours) {
        restartBoth(hours);
        cluster.link();
        partition();
        cluster.kill(writer);
        cluster.start(writer);
        cluster.time.run(SETTLE);

        assertUpdateSurvives();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void bothRestart_openWaitsForAThirdClock(int hours) {
        cluster.network.slow(
                message -> wrong.contains(message.from()) != wrong.contains(message.to()),
                Duration.ofMillis(400).toNanos());
        restartBoth(hours);
        cluster.awaitReady(writer, SETTLE);

        assertUpdateSurvives();
    }

    @Test
    void bothRestartInANetworkPartition_dropNothing() {
        partition();
        restartBoth(1);
        cluster.time.run(SETTLE);

        assertThat(cluster.values(writer, "k")).containsExactly("old");
    }

    private void partition() {
        cluster.network.lose(message -> wrong.contains(message.from()) != wrong.contains(message.to()));
    }

    private void restartBoth(int hours) {
        wrong.forEach(cluster::kill);
        for (String node : wrong) {
            cluster.setClock(node, Duration.ofHours(hours));
            cluster.start(node);
        }
    }

    private void assertUpdateSurvives() {
        cluster.text(writer).update("k", old -> Optional.of(old.orElse("") + "+"), LIFETIME);
        cluster.network.heal();
        cluster.time.run(SETTLE);
        assertThat(cluster.text(writer).get("k", Option.r(3)).siblings()).containsExactly("old+");
    }
}
