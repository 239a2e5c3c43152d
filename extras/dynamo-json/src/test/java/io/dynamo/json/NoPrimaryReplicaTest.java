package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the manual's examples of writes that reach only fallback nodes. */
class NoPrimaryReplicaTest {
    record Account(long plain, @Sum long sum) {
        Account plus(long amount) {
            return new Account(plain + amount, sum + amount);
        }
    }

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 5, DynamoConfig.empty().with("storage.engine", "memory"));

    @Test
    void update_withPrZero_overwritesAPlainField_butAddsToASum() {
        List<String> nodes = preferenceList("accounts");
        Records<Account> accounts = Records.open(cluster.open(nodes.get(4)), "accounts", new Account(0, 0));
        accounts.update("k", account -> account.plus(100));

        isolateFallbacks(nodes);
        assertThatThrownBy(() -> accounts.update("k", account -> account.plus(1)))
                .isInstanceOf(QuorumException.class);
        accounts.update("k", account -> account.plus(1), Option.pr(0));
        heal();

        assertThat(accounts.get("k")).contains(new Account(1, 101));
    }

    @Test
    void lastWriteWinsUpdate_replacesAWriteThatFallbackNodesHold() {
        List<String> nodes = preferenceList("notes");
        Store<String> onPrimary = cluster.open(nodes.get(0)).store("notes", Codec.utf8(), Reconciler.lastWriteWins());
        Store<String> onFallback = cluster.open(nodes.get(4)).store("notes", Codec.utf8(), Reconciler.lastWriteWins());
        onPrimary.put("k", "old");

        isolateFallbacks(nodes);
        onFallback.put("k", "new");
        cluster.run(Duration.ofSeconds(1));
        onPrimary.update("k", note -> Optional.of(note.orElseThrow() + ", edited"));
        heal();

        assertThat(onFallback.get("k").value()).contains("old, edited");
    }

    private List<String> preferenceList(String store) {
        return NodeInspector.of(cluster.open("a")).place(store, "k").preferenceList();
    }

    private void isolateFallbacks(List<String> preferenceList) {
        cluster.isolate(preferenceList.get(3), preferenceList.get(4));
        cluster.run(Duration.ofSeconds(10));
    }

    private void heal() {
        cluster.heal();
        cluster.run(Duration.ofMinutes(1));
    }
}
