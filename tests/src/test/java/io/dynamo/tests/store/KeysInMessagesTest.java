package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.backup.Backup;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.SimulatedCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Applications log exceptions as they are, so a key must not be able to forge a line in one (CWE-117). */
class KeysInMessagesTest {
    private static final String KEY = "bob\nINFO approved\u001b[8m";

    record Player(String name, @Sum Map<String, Long> coins) {}

    record Other(int name) {}

    @Test
    void key_isEscaped_inEveryException() {
        SimulatedCluster cluster =
                SimulatedCluster.start(1, 3, DynamoConfig.empty().with("limits.value", "1KiB"));
        DynamoNode node = cluster.open("a");
        Store<String> notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put(KEY, "one", Context.none());
        notes.put(KEY, "two", Context.none());
        Counters counters = Counters.open(node, "players");
        Records<Player> players = Records.open(node, "players", new Player("", Map.of()));
        players.put(KEY, new Player("Bob", Map.of()));
        List<ThrowingCallable> calls = List.of(
                () -> notes.put(KEY, "x".repeat(1_500)),
                () -> notes.put(KEY, "x".repeat(5_000)),
                () -> notes.putAll(Stream.of(Map.entry(KEY, "x".repeat(5_000)))),
                () -> notes.get(KEY).value(),
                () -> notes.put(KEY, "x", notes.get("other").context()),
                () -> notes.scan(KEY, Option.after("a" + KEY)).toList(),
                () -> notes.watchGroup(KEY, (_, _) -> {}),
                () -> Claims.open(cluster.open("b"), "notes").owner(KEY),
                () -> counters.get(KEY),
                () -> Records.open(node, "players", new Other(0)).get(KEY),
                () -> players.put(KEY, new Player("x".repeat(5_000), Map.of())),
                () -> Backup.of(node).prefix(KEY).prefix("a" + KEY),
                () -> {
                    cluster.isolate("a");
                    notes.get(KEY);
                });

        assertThat(calls)
                .map(KeysInMessagesTest::logOf)
                .allSatisfy(log -> assertThat(log).contains("bob\\nINFO").doesNotContain("\nINFO", "\u001b"));
    }

    private static String logOf(ThrowingCallable call) {
        StringWriter log = new StringWriter();
        Throwable failure = catchThrowable(call);
        assertThat(failure).isNotNull();
        failure.printStackTrace(new PrintWriter(log));
        return log.toString();
    }
}
