package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write that sets an expiry, and a concurrent one that keeps it, give the result of either serial order. */
class ConcurrentExpiryTest {

    record Trial(String plan, @Sum long logins) {
        Trial afterLogin() {
            return new Trial(plan, logins + 1);
        }
    }

    private static final Duration LIFETIME = Duration.ofSeconds(30);
    private static final Option EXPIRING = Option.expiresAfter(LIFETIME);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(14, 3, DynamoConfig.empty().with("cluster.partitions", 16));
    private final Records<Trial> a = Records.open(cluster.open("a"), "trials", new Trial("", 0));
    private final Records<Trial> b = Records.open(cluster.open("b"), "trials", new Trial("", 0));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void record_expires_andHasBothChangesUntilThen(boolean exists) {
        if (exists) {
            a.put("k", new Trial("full", 0), Option.w(3));
        }
        await(b.async().update("k", Trial::afterLogin), a.async().update("k", Trial::afterLogin, EXPIRING));

        cluster.run(LIFETIME.dividedBy(2));
        assertThat(b.get("k")).map(Trial::logins).contains(2L);
        cluster.run(LIFETIME);
        assertThat(b.get("k")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void counter_expires_andHasBothAdditionsUntilThen(boolean exists) {
        Counters first = Counters.open(cluster.node("a"), "counts");
        Counters second = Counters.open(cluster.node("b"), "counts");
        if (exists) {
            first.add("k", 100, Option.w(3));
        }
        await(second.async().add("k", 1), first.async().add("k", 1, EXPIRING));

        cluster.run(LIFETIME.dividedBy(2));
        assertThat(second.get("k")).isEqualTo(exists ? 102 : 2);
        cluster.run(LIFETIME);
        assertThat(second.scan("")).isEmpty();
    }

    @Test
    void update_thatMergesBothWrites_keepsTheChosenExpiry() {
        a.put("k", new Trial("full", 0), Option.w(3));
        await(b.async().update("k", Trial::afterLogin), a.async().update("k", trial -> trial, EXPIRING));

        assertThat(b.update("k", Trial::afterLogin).logins()).isEqualTo(2);
        cluster.run(LIFETIME.multipliedBy(2));
        assertThat(a.get("k")).isEmpty();
    }

    @Test
    void updates_acrossANetworkPartition_expireAtTheChosenTime() {
        a.put("k", new Trial("full", 0), Option.w(3));
        cluster.isolate("a");
        a.update("k", trial -> trial, EXPIRING, Option.r(1), Option.w(1));
        cluster.run(Duration.ofSeconds(5));
        b.update("k", Trial::afterLogin);
        cluster.run(LIFETIME.multipliedBy(2));
        cluster.heal();
        cluster.run(Duration.ofSeconds(20));

        assertThat(b.get("k")).isEmpty();
    }

    @Test
    void record_createdAgainAfterItsDelete_doesNotInheritTheOldExpiry() {
        a.put("k", new Trial("trial", 0), EXPIRING);
        a.delete("k");
        b.update("k", Trial::afterLogin);

        cluster.run(LIFETIME.multipliedBy(2));
        assertThat(a.get("k")).contains(new Trial("", 1));
    }

    @Test
    void record_createdAgainAfterItsExpiry_isNotEndedByIt() {
        a.put("k", new Trial("trial", 7), Option.w(3));
        await(b.async().update("k", Trial::afterLogin), a.async().update("k", trial -> trial, EXPIRING));
        cluster.run(LIFETIME.plusSeconds(1));
        b.update("k", Trial::afterLogin);

        cluster.run(LIFETIME.multipliedBy(2));
        assertThat(a.get("k")).contains(new Trial("", 1));
    }

    @Test
    void increment_onFallbacks_doesNotEndTheNextLifeOfItsCounter() {
        SimulatedCluster five = SimulatedCluster.start(
                1, 5, DynamoConfig.empty().with("cluster.partitions", 16).with("stores.counts.expires-after", "2m"));
        List<String> nodes =
                NodeInspector.of(five.open("a")).place("counts", "k").preferenceList();
        Counters primary = Counters.open(five.open(nodes.get(0)), "counts");
        Counters fallback = Counters.open(five.open(nodes.get(3)), "counts");
        primary.add("k", 1);
        five.isolate(nodes.get(3), nodes.get(4));
        five.run(Duration.ofSeconds(15));
        fallback.increment("k", 10);
        five.run(Duration.ofSeconds(110));
        primary.add("k", 100);
        five.heal();

        five.run(Duration.ofMinutes(1));
        assertThat(primary.get("k")).isEqualTo(100);
    }

    private void await(CompletionStage<?> first, CompletionStage<?> second) {
        cluster.await(first, Duration.ofSeconds(5));
        cluster.await(second, Duration.ofSeconds(5));
    }
}
