package io.dynamo.tests.tombstone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.WriteResult;
import io.dynamo.backup.Backup;
import io.dynamo.client.DynamoClient;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every operation works on a key whose context has not been pruned for many starts, embedded and through a client. */
class LongContextIT {

    private static final String KEY = "{app}release";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void contextOfAThousandStarts_isUsable() throws IOException {
        useAfter(1_000);
    }

    @Test
    @Tag("deep")
    void contextOfTwentyFiveThousandStarts_isUsable() throws IOException {
        useAfter(25_000);
    }

    private static void useAfter(int starts) throws IOException {
        int port = FreePorts.inARow(3);
        DynamoConfig config = DynamoConfig.empty()
                .with("transport.type", "grpc")
                .with("transport.grpc.port", port)
                .with("cluster.partitions", 8)
                .with("request.timeout", "10s")
                .with("advanced.version-vector.prune-threshold", "off");
        DynamoConfig clientConfig =
                DynamoConfig.empty().with("client.seeds", "127.0.0.1:" + port).with("client.timeout", "10s");
        try (LocalCluster cluster = DynamoNode.local(3, config);
                DynamoClient client = DynamoClient.connect(clientConfig)) {
            DynamoNode node = cluster.nodes().get(0);
            flags(node).put(KEY, "first", contextOf(((EmbeddedNode) node).core(), starts));

            use(client, starts);
            use(node, starts);
        }
    }

    /** Returns the context that so many starts would have left. */
    private static Context contextOf(NodeCore core, int starts) {
        List<Dot> entries = IntStream.rangeClosed(1, starts)
                .mapToObj(start -> new Dot(Incarnation.of(start, 1, start).newActor(), 1))
                .toList();
        return new ContextTokens(
                        core.cluster(),
                        core.membership().state().clusterIdentity().tokenKey())
                .context("flags", KEY.getBytes(UTF_8), CausalContext.of(entries, List.of()), 0);
    }

    private static void use(Dynamo dynamo, int starts) throws IOException {
        Store<String> flags = flags(dynamo);
        Context seen = Context.fromToken(flags.get(KEY).context().toToken());
        assertThat(seen.toBytes().length).isGreaterThan(starts * 16);
        List<String> ofKey = new CopyOnWriteArrayList<>();
        List<String> ofGroup = new CopyOnWriteArrayList<>();
        try (Watch key = flags.watch(KEY, read -> ofKey.addAll(read.siblings()));
                Watch group = flags.watchGroup("{app}", (name, read) -> ofGroup.addAll(read.siblings()))) {
            Context written = flags.put(KEY, "put", seen).context();
            assertThat(flags.get(KEY, Option.session(written)).siblings()).containsExactly("put");
            assertThat(flags.update(KEY, old -> Optional.of("updated"))).contains("updated");
            await().atMost(PATIENCE).until(() -> ofKey.contains("updated") && ofGroup.contains("updated"));
            assertThat(key.problem()).isEmpty();
            assertThat(group.problem()).isEmpty();
        }
        assertThat(flags.scan("").count()).isEqualTo(1);
        assertThat(Backup.of(dynamo)
                        .fullSpeed()
                        .writeTo(OutputStream.nullOutputStream())
                        .keys())
                .isEqualTo(1);
        flags.delete(KEY);
        assertThat(flags.get(KEY).siblings()).isEmpty();

        // Puts that are coalesced return two contexts in one.
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, 4)
                .mapToObj(i -> flags.async().put(KEY, "again").toCompletableFuture())
                .toList();
        for (CompletableFuture<WriteResult> put : puts) {
            Context session = Context.fromToken(put.join().context().toToken());
            assertThat(flags.get(KEY, Option.session(session)).siblings()).containsExactly("again");
        }
    }

    private static Store<String> flags(Dynamo dynamo) {
        return dynamo.store("flags", Codec.utf8(), Reconciler.siblings());
    }
}
