package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.grpc.Context;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application may call from its own gRPC handler, whose cancellation and deadline must not reach our calls. */
@Timeout(60)
class CallerContextIT {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyKindOfCall_inAnEndedContext_succeeds(boolean hasDeadline) throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Context.CancellableContext handler = hasDeadline
                ? Context.ROOT.withDeadlineAfter(-1, TimeUnit.SECONDS, timer)
                : Context.ROOT.withCancellation();
        handler.close();
        Context previous = handler.attach();
        try (Clusters nodes = Clusters.open(2, "cluster.partitions", "4");
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            for (int bytes : List.of(1, 300_000)) {
                callEverything(client, "client" + bytes, "x".repeat(bytes));
                callEverything(nodes.cluster().node("a"), "node" + bytes, "x".repeat(bytes));
            }
            assertThat(Context.current().isCancelled())
                    .as("the caller keeps its context")
                    .isTrue();
        } finally {
            handler.detach(previous);
            timer.shutdown();
        }
    }

    private static void callEverything(Dynamo dynamo, String name, String value) throws Exception {
        Store<String> store = dynamo.store(name, Codec.utf8(), Reconciler.siblings());
        CompletableFuture<String> ofKey = new CompletableFuture<>();
        CompletableFuture<String> ofGroup = new CompletableFuture<>();
        try (Watch unusedKey = store.watch("{g}a", read -> read.value().ifPresent(ofKey::complete));
                Watch unusedGroup =
                        store.watchGroup("{g}", (key, read) -> read.value().ifPresent(ofGroup::complete))) {
            store.put("{g}a", value, store.get("{g}a").context());
            assertThat(List.of(ofKey.get(), ofGroup.get())).containsOnly(value);
        }
        store.async()
                .update("{g}b", old -> Optional.of(value))
                .toCompletableFuture()
                .get();
        store.putAll(Stream.of(Map.entry("{g}c", value)));
        store.delete("{g}a");
        assertThat(store.getAll(List.of("{g}b", "{g}c")).failures()).isEmpty();
        assertThat(store.scan("{g}")).hasSize(2);
        assertThat(store.keys()).hasSize(2);
        assertThat(dynamo.health().serving()).isTrue();
        assertThat(dynamo.admin().members().members()).hasSize(2);
        assertThat(dynamo.admin().status().toCompletableFuture().get().getNodesList())
                .hasSize(2);
    }
}
