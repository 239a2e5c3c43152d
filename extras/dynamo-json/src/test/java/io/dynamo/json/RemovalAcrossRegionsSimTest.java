package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a write which follows a removal in another region is kept, although all quorums are local. */
class RemovalAcrossRegionsSimTest {
    record Home(@Id String city, String street) {}

    record User(String name, @Nullable Home main, Map<String, Home> byName, List<Home> all, Set<String> tags) {}

    private static final User NEW = new User("", null, Map.of(), List.of(), Set.of());
    private static final User OLD = living(new Home("Paris", "old"));
    private static final User MOVED = living(new Home("Paris", "new"));
    private static final Duration DISTANCE = Duration.ofMillis(200);
    /** Enough that some keys are forwarded, because the node that is called is not one of their primaries. */
    private static final int KEYS = 8;

    private final SimulatedCluster cluster = SimulatedCluster.start(
            5,
            Map.of("eu", 4, "us", 4),
            DynamoConfig.empty()
                    .with("cluster.partitions", 16)
                    .with("quorum.n", 6)
                    .with("quorum.r", 2)
                    .with("quorum.w", 2));
    private final Records<User> eu = Records.open(cluster.node("a"), "users", NEW);
    private final Records<User> us = Records.open(cluster.node("e"), "users", NEW);

    @SuppressWarnings("ImmutableEnumChecker") // the actions have no state
    enum Removal {
        DELETE(Records::delete),
        FIELD((users, key) -> users.update(key, u -> new User(u.name, null, u.byName, u.all, u.tags))),
        MAP_ENTRY((users, key) -> users.update(key, u -> new User(u.name, u.main, Map.of(), u.all, u.tags))),
        LIST_ELEMENT((users, key) -> users.update(key, u -> new User(u.name, u.main, u.byName, List.of(), u.tags))),
        PUT((users, key) -> users.put(key, NEW));

        final BiConsumer<Records<User>, String> action;

        Removal(BiConsumer<Records<User>, String> action) {
            this.action = action;
        }
    }

    private static User living(Home home) {
        return new User("ann", home, Map.of("main", home), List.of(home), Set.of("x"));
    }

    @BeforeEach
    void fill() {
        cluster.distance("eu", "us", DISTANCE);
        // A distance is the shortest of the last 16 heartbeats, and the first ones were sent before it was set.
        cluster.run(Duration.ofSeconds(20));
        for (int i = 0; i < KEYS; i++) {
            eu.put("k" + i, OLD);
        }
        cluster.run(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @EnumSource
    void update_afterARemoval_isKept(Removal removal) {
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            assertThat(timeOf(() -> removal.action.accept(eu, key))).isLessThan(DISTANCE.multipliedBy(2));
            us.update(key, old -> MOVED);
        }
        cluster.run(Duration.ofSeconds(1));

        for (int i = 0; i < KEYS; i++) {
            assertThat(eu.get("k" + i)).contains(MOVED);
        }
    }

    @Test
    void otherWrites_stayLocal() {
        assertThat(timeOf(() -> {
                    eu.put("k0", MOVED);
                    eu.update("k1", u -> new User("bob", u.main, u.byName, u.all, Set.of()));
                }))
                .isLessThan(DISTANCE.dividedBy(2));
    }

    @Test
    void delete_whileTheOtherRegionIsUnreachable_succeeds_andWaitsOnlyUntilThatIsKnown() {
        cluster.isolate("e", "f", "g", "h");
        for (int i = 1; i < KEYS; i++) {
            String key = "k" + i;
            assertThat(timeOf(() -> eu.delete(key))).isLessThan(Duration.ofSeconds(1));
            assertThat(eu.get(key)).isEmpty();
        }
        cluster.run(Duration.ofSeconds(10));

        assertThat(timeOf(() -> eu.delete("k0"))).isLessThan(DISTANCE.dividedBy(2));
    }

    private Duration timeOf(Runnable call) {
        Instant start = cluster.clock().instant();
        call.run();
        return Duration.between(start, cluster.clock().instant());
    }
}
