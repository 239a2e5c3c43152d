package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Records;
import io.dynamo.proto.MemberStatus;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that remote callers cannot delete or replace a record while only a fallback answers for it (ADR 0022). */
@Tag("deep")
@Timeout(120)
class UnreachablePrimariesIT {
    record User(String name) {}

    @Test
    void clientServiceAndCommandLine_withoutAPrimary_fail() {
        DynamoConfig oneCopy =
                DynamoConfig.empty().with("quorum.n", 1).with("quorum.r", 1).with("quorum.w", 1);
        try (CommandLineCluster cluster = CommandLineCluster.open(3, oneCopy);
                DynamoClient client = DynamoClient.connect(cluster.seed())) {
            NodeInspector inspector = NodeInspector.of(cluster.nodes().node("a"));
            String key = IntStream.range(0, 1_000)
                    .mapToObj(i -> "k" + i)
                    .filter(any -> inspector
                            .place("users", any)
                            .preferenceList()
                            .get(0)
                            .equals("c"))
                    .findFirst()
                    .orElseThrow();
            Records<User> users = Records.open(client, "users", new User(""));
            users.put(key, new User("alice"));
            cluster.nodes().kill("c");
            // Until then, a node may wait for the primary for longer than the client waits for the node.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Stream.of("a", "b")
                            .flatMap(id -> cluster.nodes().node(id).status().getMembersList().stream())
                            .filter(member -> member.getId().equals("c"))
                            .allMatch(member -> member.getState() == MemberStatus.State.UNREACHABLE));
            assertThat(users.get(key)).isEmpty();

            assertNotApplied(() -> users.delete(key));
            assertNotApplied(() -> users.put(key, new User("bob")));
            assertNotApplied(() -> users.updateIfPresent(key, old -> old));
            assertThat(cluster.run("delete users " + key).err()).contains("pr = 1");
        }
    }

    private static void assertNotApplied(Runnable operation) {
        assertThatThrownBy(operation::run)
                .isInstanceOfSatisfying(
                        QuorumException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }
}
