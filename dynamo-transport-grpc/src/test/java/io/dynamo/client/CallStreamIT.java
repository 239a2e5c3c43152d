package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that calls which share a stream do not share their fate. {@link FailoverCallIT} tests streams that fail. */
class CallStreamIT {

    private static DynamoClient connect(String seed, String... setting) {
        DynamoConfig config = DynamoConfig.of(Map.of("client.seeds", seed, "client.timeout", "10s"));
        DynamoClient client = DynamoClient.connect(setting.length == 0 ? config : config.with(setting[0], setting[1]));
        Clusters.delayFailover(client);
        return client;
    }

    private static Store<byte[]> store(DynamoClient client) {
        return client.store("s", Codec.bytes(), Reconciler.siblings());
    }

    @Test
    @Tag("deep")
    void callThatIsTooLarge_inEitherDirection_failsAlone() {
        try (Clusters cluster = Clusters.open(1, "request.timeout", "10s");
                DynamoClient client = connect(cluster.seed("a"), "client.max-response", "1MiB")) {
            Store<byte[]> store = store(client);
            store.put("large", new byte[600_000], Context.none());
            store.put("large", new byte[600_001], Context.none());

            CompletableFuture<?> read = store.async().get("large").toCompletableFuture();
            CompletableFuture<?> written = store.async()
                    .put("huge", new byte[20 << 20], Context.none())
                    .toCompletableFuture();
            while (!read.isDone() || !written.isDone()) {
                assertThat(store.get("small").siblings()).isEmpty();
            }

            assertThatThrownBy(read::join).hasMessageContaining("exceeds client.max-response");
            assertThat(written).isCompletedExceptionally();
        }
    }

    @Test
    @Tag("deep")
    void node_thatReadsNothing_getsAboutOneWindow_andTheOtherWritesAreNotApplied() throws IOException {
        ScriptedNode node = ScriptedNode.deaf();
        node.ring(List.of(node));
        try (DynamoClient client = connect("127.0.0.1:" + node.port())) {
            Store<byte[]> store = store(client);
            List<CompletableFuture<Outcome>> outcomes = IntStream.range(0, 16)
                    .mapToObj(i -> store.async()
                            .put("k" + i, new byte[200_000], Context.none(), Option.timeout(Duration.ofSeconds(2)))
                            .handle((done, failure) -> ((DynamoException) failure).outcome())
                            .toCompletableFuture())
                    .toList();

            assertThat(outcomes.get(0).join()).isEqualTo(Outcome.UNKNOWN);
            assertThat(outcomes.get(15).join()).isEqualTo(Outcome.NOT_APPLIED);
        } finally {
            node.close();
        }
    }

    @Test
    @Tag("deep")
    void routing_decidesWhichNodesAreAsked() throws IOException {
        List<ScriptedNode> nodes = List.of(new ScriptedNode(), new ScriptedNode());
        nodes.forEach(node -> node.ring(nodes));
        String seed = "127.0.0.1:" + nodes.get(0).port();
        try (DynamoClient ring = connect(seed);
                DynamoClient any = connect(seed, "client.routing", "any")) {
            IntStream.range(0, 40).forEach(i -> store(ring).get("k"));
            assertThat(nodes.get(1).asked()).isZero();

            IntStream.range(0, 40).forEach(i -> store(any).get("k"));
            assertThat(nodes.get(1).asked()).isBetween(1, 39);
        } finally {
            nodes.forEach(ScriptedNode::close);
        }
    }

    /** The only node leaves no room for a failover that would hide a lost call. */
    @Test
    @Tag("nightly")
    void stream_thatIsReplacedForItsAge_losesNoCall() {
        try (Clusters cluster = Clusters.open(1, "request.timeout", "10s");
                DynamoClient client = connect(cluster.seed("a"))) {
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(25);
            while (System.nanoTime() - endNanos < 0) {
                CompletableFuture.allOf(IntStream.range(0, 50)
                                .mapToObj(
                                        i -> store(client).async().get("k" + i).toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
        }
    }
}
