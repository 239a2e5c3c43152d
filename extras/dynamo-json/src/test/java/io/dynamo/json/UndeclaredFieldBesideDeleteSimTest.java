package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a put which overrules a delete brings back no field that its class does not declare. */
class UndeclaredFieldBesideDeleteSimTest {
    record Home(@Id String city, @Nullable String doorCode) {}

    record User(
            String name,
            String phone,
            Set<String> roles,
            @Sum long coins,
            Map<String, Home> homes,
            List<Home> stays) {
        User with(String role, long added) {
            roles.add(role);
            return new User(name, phone, roles, coins + added, homes, stays);
        }
    }

    record OldHome(@Id String city) {}

    record OldUser(String name, Map<String, OldHome> homes, List<OldHome> stays) {}

    record NoHomes(String phone, Set<String> roles, @Sum long coins) {}

    private static final String KEY = "k";
    private static final User NEW = new User("", "", Set.of(), 0, Map.of(), List.of());
    private static final Home HOME = new Home("Paris", "1234");
    private static final User FULL = new User("ann", "555", Set.of("admin"), 7, Map.of("a/b", HOME), List.of(HOME));
    private static final OldUser PUT =
            new OldUser("ann", Map.of("a/b", new OldHome("Paris")), List.of(new OldHome("Paris")));

    private final SimulatedCluster cluster =
            SimulatedCluster.start(6, 5, DynamoConfig.empty().with("cluster.partitions", 8));
    private final List<String> nodes =
            NodeInspector.of(cluster.node("a")).place("users", KEY).preferenceList();
    private final Records<User> large = Records.open(cluster.node(nodes.get(0)), "users", NEW);
    private final Records<User> small = Records.open(cluster.node(nodes.get(2)), "users", NEW);
    private final Records<OldUser> old =
            Records.open(cluster.node(nodes.get(2)), "users", new OldUser("", Map.of(), List.of()));

    @BeforeEach
    void partition() {
        small.update(KEY, none -> FULL, Option.w(3));
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(10));
    }

    @Test
    void deletedFields_stayGone_atEveryDepth() {
        runAndHeal(() -> large.delete(KEY), () -> old.put(KEY, PUT), () -> old.put(KEY, PUT));

        assertThat(old.get(KEY)).contains(PUT);
        assertThat(large.get(KEY)).contains(onlyPut(Set.of(), 0));
        large.update(KEY, user -> user.with("guest", 2));
        assertThat(small.get(KEY)).contains(onlyPut(Set.of("guest"), 2));
    }

    @Test
    void updateAfterThePut_keepsOnlyWhatItHasAdded() {
        runAndHeal(
                () -> large.delete(KEY),
                () -> old.put(KEY, PUT),
                () -> small.update(KEY, user -> user.with("guest", 2)));

        assertThat(large.get(KEY)).contains(onlyPut(Set.of("guest"), 2));
        large.update(KEY, user -> user.with("guest", 1));
        assertThat(small.get(KEY)).contains(onlyPut(Set.of("guest"), 3));
    }

    @Test
    void fieldsThatAnotherPutHasWrittenAfterTheDelete_stay() {
        runAndHeal(
                () -> large.delete(KEY), () -> small.put(KEY, FULL), () -> old.put(KEY, PUT), () -> old.put(KEY, PUT));

        assertThat(large.get(KEY)).contains(FULL);
    }

    @Test
    void nestedFieldsThatAnotherPutHasWritten_stay_ifTheNextPutLacksTheirParent() {
        Records<NoHomes> other = Records.open(cluster.node(nodes.get(2)), "users", new NoHomes("", Set.of(), 0));
        runAndHeal(
                () -> large.delete(KEY),
                () -> small.put(KEY, FULL),
                () -> other.put(KEY, new NoHomes("555", Set.of("admin"), 7)),
                () -> old.put(KEY, PUT));

        assertThat(large.get(KEY)).contains(FULL);
    }

    @Test
    void fieldsThatAnotherPutHasWrittenBeforeTheDelete_stayGone() {
        runAndHeal(() -> small.put(KEY, FULL), () -> large.delete(KEY), () -> old.put(KEY, PUT));

        assertThat(large.get(KEY)).contains(onlyPut(Set.of(), 0));
    }

    private static User onlyPut(Set<String> roles, long coins) {
        Home home = new Home("Paris", null);
        return new User("ann", "", roles, coins, Map.of("a/b", home), List.of(home));
    }

    private void runAndHeal(Runnable... calls) {
        for (Runnable call : calls) {
            call.run();
            cluster.run(Duration.ofSeconds(1));
        }
        cluster.heal();
        assertThat(cluster.settle()).isTrue();
    }
}
