package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the operations that read before they write, on the minority side of a network partition (ADR 0022). */
class UnreachablePrimariesTest {
    record User(@Sum long coins) {}

    private static final List<String> MINORITY = List.of("a", "b");
    private static final List<String> MAJORITY = List.of("c", "d", "e");
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final User STORED = new User(100);

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1, 5, DynamoConfig.empty().with("cluster.partitions", 16).with("stores.strict.pr", 2));
    private final DynamoNode node = cluster.open("a");
    private final Records<User> users = Records.open(node, "users", new User(0));

    @Test
    void deletePutAndUpdateIfPresent_withoutAPrimary_areNotApplied() {
        String key = key("users", 0);
        users.put(key, STORED, Option.w(3));
        partition();

        assertFails(Outcome.NOT_APPLIED, () -> users.delete(key));
        assertFails(Outcome.NOT_APPLIED, () -> users.delete(key, Option.r(1), Option.pr(0)));
        assertFails(Outcome.NOT_APPLIED, () -> users.put(key, STORED));
        assertFails(Outcome.NOT_APPLIED, () -> users.updateIfPresent(key, old -> new User(1)));

        heal();
        assertThat(users.get(key)).contains(STORED);
    }

    @Test
    void updates_withPrZero_succeedWithoutAPrimary_butDoNotShareTheirReadWithAPut() {
        String key = key("users", 0);
        users.put(key, STORED, Option.w(3));
        partition();

        for (Supplier<CompletionStage<?>> dependent : List.<Supplier<CompletionStage<?>>>of(
                () -> users.async().put(key, STORED),
                () -> users.async().updateIfPresent(key, old -> STORED),
                () -> users.async().delete(key))) {
            // The second update reads after the third operation has arrived.
            users.async().update(key, old -> new User(old.coins() + 1), Option.pr(0));
            users.async().update(key, old -> new User(old.coins() + 1), Option.pr(0));
            assertFails(Outcome.NOT_APPLIED, () -> cluster.await(dependent.get(), LIMIT));
        }

        heal();
        assertThat(users.get(key)).contains(new User(106));
    }

    @Test
    void retryOfAnUnknownDelete_withoutAPrimary_staysUnknown() {
        String key = key("users", 0);
        users.put(key, STORED, Option.w(3));
        cluster.isolate("c");
        DynamoException first = assertFails(Outcome.UNKNOWN, () -> users.delete(key, Option.pw(3)));
        partition();

        assertFails(
                Outcome.UNKNOWN,
                () -> users.delete(key, Option.retryOf(first.writeId().orElseThrow())));
    }

    @Test
    void delete_withOnePrimary_succeeds_unlessTheStoreRequiresMore() {
        Records<User> strict = Records.open(node, "strict", new User(0));
        String key = key("users", 1);
        users.put(key, STORED, Option.w(3));
        partition();

        users.delete(key);
        assertFails(Outcome.NOT_APPLIED, () -> strict.delete(key("strict", 1)));

        heal();
        assertThat(users.get(key)).isEmpty();
    }

    @Test
    void storePutAndLastWriteWinsDelete_withoutAPrimary_succeed() {
        Store<String> notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
        Store<String> logins = node.store("logins", Codec.utf8(), Reconciler.lastWriteWins());
        String note = key("notes", 0);
        String login = key("logins", 0);
        notes.put(note, "old", Option.w(3));
        logins.put(login, "old", Option.w(3));
        partition();

        notes.put(note, "new");
        logins.delete(login);

        heal();
        assertThat(notes.get(note).siblings()).containsExactlyInAnyOrder("old", "new");
        assertThat(logins.get(login).value()).isEmpty();
    }

    @Test
    void lastWriteWinsUpdate_withoutAPrimary_isNotApplied_butAPutIs() {
        Store<String> balances = node.store("balances", Codec.utf8(), Reconciler.lastWriteWins());
        String key = key("balances", 0);
        balances.put(key, "100", Option.w(3));
        partition();

        assertFails(Outcome.NOT_APPLIED, () -> balances.update(key, old -> Optional.of(old.orElse("0") + "+1")));
        heal();
        assertThat(balances.get(key).value()).contains("100");

        partition();
        balances.put(key, "7");
        balances.update(key("balances", 1), old -> Optional.of("one primary is enough"));
        heal();
        assertThat(balances.get(key).value()).contains("7");
    }

    private static DynamoException assertFails(Outcome outcome, ThrowingCallable operation) {
        DynamoException failure = catchThrowableOfType(DynamoException.class, operation);
        assertThat(failure).isInstanceOf(QuorumException.class);
        assertThat(failure.outcome()).isEqualTo(outcome);
        return failure;
    }

    private String key(String store, int primariesInMinority) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "k" + i)
                .filter(key -> primariesInMinority
                        == NodeInspector.of(node).place(store, key).preferenceList().stream()
                                .limit(3)
                                .filter(MINORITY::contains)
                                .count())
                .findFirst()
                .orElseThrow();
    }

    private void partition() {
        for (String one : MINORITY) {
            for (String other : MAJORITY) {
                cluster.disconnect(one, other);
                cluster.disconnect(other, one);
            }
        }
        cluster.run(LIMIT);
    }

    private void heal() {
        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(15));
    }
}
