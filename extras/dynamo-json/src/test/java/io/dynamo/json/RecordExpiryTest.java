package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A record keeps all acknowledged changes until its key expires. */
class RecordExpiryTest {

    public record Cart(String owner, Set<String> items, @Sum long points) {}

    private static final Cart EMPTY = new Cart("guest", Set.of(), 0);
    private static final Duration LIFETIME = Duration.ofSeconds(5);

    @Test
    void change_concurrentWithAnExtension_outlivesTheOldExpiry() {
        SimulatedCluster cluster =
                SimulatedCluster.start(1, 3, DynamoConfig.empty().with("cluster.partitions", 16));
        Records<Cart> a = Records.open(cluster.open("a"), "carts", EMPTY);
        Records<Cart> b = Records.open(cluster.open("b"), "carts", EMPTY);
        a.update("k", cart -> new Cart(cart.owner(), Set.of("tea"), 0), Option.expiresAfter(LIFETIME));
        var change = a.async().update("k", cart -> new Cart(cart.owner(), Set.of("book"), cart.points() + 5));
        var extension = b.async()
                .update(
                        "k",
                        cart -> new Cart("alice", cart.items(), cart.points()),
                        Option.expiresAfter(LIFETIME.multipliedBy(3)));
        cluster.await(change, LIFETIME);
        cluster.await(extension, LIFETIME);

        cluster.run(LIFETIME.multipliedBy(2));
        a.update("k", cart -> new Cart(cart.owner(), cart.items(), cart.points() + 1));
        assertThat(b.get("k")).contains(new Cart("alice", Set.of("book"), 6));

        cluster.run(LIFETIME);
        assertThat(b.get("k")).isEmpty();
    }

    @Test
    void put_thatFindsTheKeyExpired_replacesItOnTheSideThatStillHasTheLongerLifetime() {
        DynamoConfig config = DynamoConfig.of(Map.of("storage.engine", "memory", "quorum.r", "1", "quorum.w", "1"));
        SimulatedCluster cluster = SimulatedCluster.start(1, 2, config);
        Records<Cart> a = Records.open(cluster.open("a"), "carts", EMPTY);
        Records<Cart> b = Records.open(cluster.open("b"), "carts", EMPTY);
        a.put("k", new Cart("alice", Set.of("tea"), 0), Option.expiresAfter(Duration.ofMinutes(30)), Option.w(2));
        cluster.isolate("b");
        b.update("k", cart -> cart, Option.expiresAfter(LIFETIME));
        cluster.run(LIFETIME.multipliedBy(2));

        assertThat(b.get("k")).isEmpty();
        b.put("k", new Cart("alice", Set.of("book"), 0));
        a.update("k", cart -> new Cart(cart.owner(), cart.items(), 1));
        cluster.heal();
        cluster.run(Duration.ofMinutes(1));

        assertThat(b.get("k")).contains(new Cart("alice", Set.of("book"), 1));
    }
}
