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
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the later whole call decides across a network partition, for every reader and after the next write. */
class LaterCallSimTest {
    record Address(String street, Set<String> keys) {}

    record Account(
            String owner,
            boolean admin,
            Map<String, Address> homes,
            List<String> log,
            @Sum long coins) {
        Account withOwner(String other) {
            return new Account(other, admin, homes, log, coins);
        }

        Account promoted() {
            return new Account(owner, true, homes, log, coins + 50);
        }
    }

    private static final String KEY = "{g}k";
    private static final Account NEW = new Account("", false, Map.of(), List.of(), 0);
    private static final Account BOB =
            new Account("Bob", false, Map.of("home", new Address("Rue Haute", Set.of("door"))), List.of("a", "b"), 7);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(6, 5, DynamoConfig.empty().with("cluster.partitions", 8));
    private final List<String> nodes =
            NodeInspector.of(cluster.node("a")).place("accounts", KEY).preferenceList();
    private final Records<Account> large = Records.open(cluster.node(nodes.get(0)), "accounts", NEW);
    private final Records<Account> small = Records.open(cluster.node(nodes.get(2)), "accounts", NEW);

    @BeforeEach
    void partition() {
        large.update(KEY, _ -> BOB, Option.w(3));
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(10));
    }

    @Test
    void recordThatIsPutAfterADelete_inheritsNoEdit() {
        Account stranger = NEW.withOwner("Eve");

        assertResult(
                stranger,
                () -> small.update(KEY, Account::promoted),
                () -> large.delete(KEY),
                () -> large.put(KEY, stranger),
                () -> small.update(KEY, old -> old.withOwner("Bobby")));
    }

    @Test
    void recordThatAnUpdateCreatesAfterADelete_inheritsNoEarlierPut() {
        assertResult(
                NEW.withOwner("Eve"),
                () -> small.put(KEY, BOB.promoted()),
                () -> large.delete(KEY),
                () -> large.update(KEY, none -> none.withOwner("Eve")));
    }

    @Test
    void laterPut_winsOverAnEditAndANestedRemoval_evenIfTheOtherSideWritesAgain() {
        assertResult(
                new Account("Rob", false, BOB.homes, List.of("b"), 57),
                () -> large.update(KEY, old -> new Account("Bob", true, Map.of(), old.log, old.coins + 50)),
                () -> small.put(KEY, BOB),
                () -> large.update(KEY, old -> new Account("Rob", true, Map.of(), List.of("b"), old.coins)));
    }

    @Test
    void laterPut_winsOverAnEarlierOne() {
        assertResult(
                BOB.withOwner("Eve"), () -> large.put(KEY, BOB.promoted()), () -> small.put(KEY, BOB.withOwner("Eve")));
    }

    @Test
    void insertsInTheMiddle_leaveAConcurrentInsertBetweenItsNeighbours() {
        IntStream.range(0, 100).forEach(i -> large.update(KEY, log(log -> log.add(log.size() / 2, "s" + i))));
        cluster.heal();
        assertThat(cluster.settle()).isTrue();
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(10));
        List<String> before = small.update(KEY, log(log -> log.add(50, "note"))).log;
        IntStream.range(0, 100).forEach(i -> large.update(KEY, log(log -> log.add(log.size() / 2, "t" + i))));
        cluster.heal();
        assertThat(cluster.settle()).isTrue();

        assertThat(large.get(KEY).orElseThrow().log).containsSequence(before.subList(49, 52));
    }

    private static UnaryOperator<Account> log(Consumer<List<String>> change) {
        return Player.inPlace(account -> change.accept(account.log));
    }

    private void assertResult(Account expected, Runnable... calls) {
        for (Runnable call : calls) {
            call.run();
            cluster.run(Duration.ofSeconds(1));
        }
        cluster.heal();
        assertThat(cluster.settle()).isTrue();

        assertThat(large.get(KEY)).contains(expected);
        assertThat(small.scan("{g}")).containsExactly(Map.entry(KEY, expected));
        assertThat(small.update(KEY, Account::promoted)).isEqualTo(expected.promoted());
        assertThat(large.get(KEY)).contains(expected.promoted());
    }
}
