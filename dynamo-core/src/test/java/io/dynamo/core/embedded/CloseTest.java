package io.dynamo.core.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.spi.StorageEngine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class CloseTest {

    private static final DynamoConfig PATIENT = DynamoConfig.empty().with("request.timeout", "10s");

    private static Store<String> store(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void close_inACallback_closesTheNode() {
        DynamoNode node = DynamoNode.open(PATIENT.with("node.id", "closing"));
        Store<String> store = store(node);

        endInACallback(store, node::close);

        assertThat(node.health().live()).isFalse();
        assertThatThrownBy(() -> store.get("k"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("closed");
        Awaitility.await("its threads have ended")
                .until(() -> threads("dynamo-closing-").isEmpty());
    }

    @Test
    void kill_inACallback_freesAddressAndStorage() {
        try (LocalCluster cluster = DynamoNode.local(3, PATIENT)) {
            Store<String> store = store(cluster.node("a"));
            store.put("k", "one", Context.none());

            endInACallback(store, () -> cluster.kill("a"));

            assertThatThrownBy(() -> cluster.node("a")).hasMessageContaining("killed");
            assertThat(store(cluster.restart("a")).get("k").value()).contains("one");
        }
    }

    @Test
    void clusterClose_inACallback_closesAllNodes() {
        LocalCluster cluster = DynamoNode.local(2, PATIENT);
        DynamoNode b = cluster.node("b");

        endInACallback(store(b), cluster::close);

        assertThat(b.health().live()).isFalse();
        assertThat(cluster.nodes()).isEmpty();
    }

    @Test
    void close_byAnInterruptedThread_releasesTheNodeAndKeepsTheFlag() {
        DynamoNode node = DynamoNode.open(PATIENT.with("node.id", "interrupted"));
        store(node).put("k", "one", Context.none());
        Thread.currentThread().interrupt();

        node.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(node.health().live()).isFalse();
        Awaitility.await("its threads have ended")
                .until(() -> threads("dynamo-interrupted-").isEmpty());
    }

    @Test
    void close_withOperationsInFlight_completesThemAll() {
        DynamoNode node = DynamoNode.open(PATIENT);
        Store<String> store = store(node);
        List<CompletableFuture<Optional<String>>> updates = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            String key = "k" + i % 3;
            updates.add(store.async()
                    .update(key, old -> Optional.of(old.orElse("") + "x"))
                    .toCompletableFuture());
        }

        node.close();

        CompletableFuture<Void> all = CompletableFuture.allOf(updates.toArray(CompletableFuture[]::new));
        assertThat(all.handle((done, failure) -> "answered")
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join())
                .isEqualTo("answered");
    }

    @Test
    void errorWhileOpening_leavesNoThreadAndNoEngine() {
        NodeOpener opener = NodeOpener.prepareAlone(DynamoConfig.empty().with("node.id", "failing"));
        AtomicBoolean isClosed = new AtomicBoolean();
        opener.use(() -> (StorageEngine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StorageEngine.class}, (engine, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        isClosed.set(true);
                        return null;
                    }
                    if (method.getReturnType() == boolean.class) {
                        return false;
                    }
                    throw new NoClassDefFoundError("a missing class");
                }));

        assertThatThrownBy(() -> CoreNodeProvider.open(opener)).hasStackTraceContaining("a missing class");

        assertThat(isClosed).isTrue();
        Awaitility.await("its threads have ended")
                .until(() -> threads("dynamo-failing-").isEmpty());
    }

    private static void endInACallback(Store<String> store, Runnable ending) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var unused = store.async().update("other", old -> {
            ending.run();
            ended.complete(null);
            return old;
        });
        ended.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private static List<String> threads(String prefix) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith(prefix))
                .toList();
    }
}
