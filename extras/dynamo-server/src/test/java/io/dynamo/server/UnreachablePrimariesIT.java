package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.proto.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which calls of a client, the command line and plain gRPC succeed while only a fallback answers (ADR 0022). */
@Tag("deep")
@Timeout(120)
class UnreachablePrimariesIT {
    record User(String name) {}

    @Test
    void clientServiceAndCommandLine_withoutAPrimary_writeButDoNotRead() {
        DynamoConfig oneCopy =
                DynamoConfig.empty().with("quorum.n", 1).with("quorum.r", 1).with("quorum.w", 1);
        try (CommandLineCluster cluster = CommandLineCluster.open(3, oneCopy);
                DynamoClient client = DynamoClient.connect(cluster.seed())) {
            String key = keyOnC(cluster, "users");
            String count = keyOnC(cluster, "counts");
            String note = keyOnC(cluster, "notes");
            String login = keyOnC(cluster, "logins");
            Counters counts = Counters.open(client, "counts");
            Store<String> notes = client.store("notes", Codec.utf8(), Reconciler.siblings());
            Store<String> logins = client.store("logins", Codec.utf8(), Reconciler.lastWriteWins());
            Context noted = notes.put(note, "old").context();
            Context loggedIn = logins.put(login, "old").context();
            Records<User> users = Records.open(client, "users", new User(""));
            users.put(key, new User("alice"));
            cluster.nodes().kill("c");
            // Until then, a node may wait for the primary for longer than the client waits for the node.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Stream.of("a", "b")
                            .flatMap(id -> cluster.nodes().node(id).status().getMembersList().stream())
                            .filter(member -> member.getId().equals("c"))
                            .allMatch(member -> member.getState() == MemberStatus.State.UNREACHABLE));
            assertThat(users.get(key, Option.pr(0))).isEmpty();
            assertNotApplied(() -> users.get(key));
            assertNotApplied(() -> users.update(key, old -> old));
            assertNotApplied(() -> users.watch(key, user -> {}).close());
            assertNotApplied(() -> counts.get(count));
            assertNotApplied(() -> counts.add(count, 1));
            assertThat(notes.getAll(List.of(note)).failures()).containsOnlyKeys(note);

            assertNotApplied(() -> users.delete(key));
            assertNotApplied(() -> users.put(key, new User("bob")));
            assertNotApplied(() -> users.updateIfPresent(key, old -> old));
            assertThat(cluster.run("delete users " + key).err()).contains("pr = 1");
            assertThat(cluster.run("get users " + key).err()).contains("pr = 1");
            try (NodeClient plain = new NodeClient(cluster.seed())) {
                client.store("carts", Codec.utf8(), Reconciler.siblings());
                assertThatThrownBy(() -> plain.get(keyOnC(cluster, "carts"))).hasMessageContaining("pr = 1");
            }

            counts.increment(count, 2);
            counts.async().increment(count, 3).toCompletableFuture().join();
            notes.delete(note, noted);
            notes.put(note, "put");
            notes.putAll(Stream.of(Map.entry(note, "putAll")));
            assertThat(cluster.run("put --raw notes " + note + " command").exitCode())
                    .as("the expiry to keep is unknown")
                    .isEqualTo(4);
            assertThat(cluster.run("put --raw --expires-after off notes " + note + " command")
                            .exitCode())
                    .isZero();
            logins.delete(login, loggedIn);
            logins.delete(login);

            assertThat(counts.get(count, Option.pr(0))).isEqualTo(5);
            assertThat(notes.get(note, Option.pr(0)).siblings()).containsExactly("command");
        }
    }

    private static String keyOnC(CommandLineCluster cluster, String store) {
        NodeInspector inspector = NodeInspector.of(cluster.nodes().node("a"));
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "k" + i)
                .filter(key ->
                        inspector.place(store, key).preferenceList().get(0).equals("c"))
                .findFirst()
                .orElseThrow();
    }

    private static void assertNotApplied(Runnable operation) {
        assertThatThrownBy(operation::run)
                .isInstanceOfSatisfying(
                        QuorumException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }
}
