package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An increment on fallback nodes expires with its counter, although they know only the store's default (ADR 0029). */
class FallbackIncrementExpiryTest {
    private static final Duration DEFAULT_LIFETIME = Duration.ofSeconds(60);
    private static final Duration LONGER = DEFAULT_LIFETIME.plusSeconds(10);

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1,
            5,
            DynamoConfig.empty()
                    .with("cluster.partitions", 8)
                    .with("limits.siblings-max", 4)
                    .with("stores.counts.expires-after", "60s"));
    private final List<String> nodes =
            NodeInspector.of(cluster.open("a")).place("counts", "k").preferenceList();
    private final Counters primary = Counters.open(cluster.open(nodes.get(0)), "counts");
    private final Counters fallback = Counters.open(cluster.open(nodes.get(3)), "counts");

    @Test
    void longLivedCounter_getsAllIncrements_andStillExpires() {
        primary.add("k", 1000, Option.expiresAfter(Duration.ofMinutes(5)));
        isolateFallbacks();
        incrementInThreeLifetimes();
        heal();

        assertThat(primary.get("k")).isEqualTo(1222);
        assertThat(primary.add("k", 1)).isEqualTo(1223);
        cluster.run(Duration.ofMinutes(3));
        assertThat(primary.get("k")).isZero();
    }

    @Test
    void counter_thatIsRenewedMeanwhile_getsAllIncrements() {
        primary.add("k", 1000, Option.expiresAfter(LONGER.multipliedBy(2)));
        isolateFallbacks();
        fallback.increment("k", 1);
        cluster.run(LONGER);
        primary.add("k", 10, Option.expiresAfter(LONGER.multipliedBy(2)));
        heal();

        assertThat(primary.get("k")).isEqualTo(1011);
    }

    @Test
    void counter_thatExpiresMeanwhile_takesItsIncrementsWithIt() {
        primary.add("k", 1000);
        isolateFallbacks();
        incrementInThreeLifetimes();
        heal();

        assertThat(primary.get("k")).isEqualTo(200);
        cluster.run(DEFAULT_LIFETIME);
        assertThat(primary.get("k")).isZero();
    }

    @Test
    void counter_thatIsCreatedLater_getsNoExpiredIncrements() {
        isolateFallbacks();
        incrementInThreeLifetimes();
        primary.add("k", 1000, Option.neverExpires());
        heal();

        assertThat(primary.get("k")).isEqualTo(1200);
    }

    @Test
    void increment_beyondTheLimitOfSiblings_isRefused_andLosesNoOther() {
        primary.add("k", 1000, Option.neverExpires());
        isolateFallbacks();
        for (int i = 0; i < 4; i++) {
            fallback.increment("k", 1);
            cluster.run(LONGER);
        }
        assertThatThrownBy(() -> fallback.increment("k", 1))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("primary replica");
        heal();

        assertThat(primary.add("k", 10)).isEqualTo(1014);
    }

    private void incrementInThreeLifetimes() {
        for (int amount : List.of(1, 10, 100)) {
            cluster.run(amount == 1 ? Duration.ZERO : LONGER);
            fallback.increment("k", amount);
            fallback.increment("k", amount);
        }
    }

    private void isolateFallbacks() {
        cluster.run(Duration.ofSeconds(1));
        cluster.isolate(nodes.get(3), nodes.get(4));
        cluster.run(Duration.ofSeconds(10));
    }

    private void heal() {
        cluster.heal();
        cluster.run(Duration.ofSeconds(20));
    }
}
