package io.dynamo.core.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.spi.StorageEngine;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class CloseTest {

    private static final DynamoConfig PATIENT = DynamoConfig.empty().with("request.timeout", "10s");
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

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

        assertThat(updates).allMatch(CloseTest::hasSucceeded);
    }

    @Test
    void close_duringABlockingUpdate_refusesNewCalls_butNotThoseOfItsFunction() {
        DynamoNode node = DynamoNode.open(PATIENT);
        Store<String> store = store(node);
        CompletableFuture<Void> running = new CompletableFuture<>();
        CompletableFuture<Void> refused = new CompletableFuture<>();
        var update = CompletableFuture.supplyAsync(
                () -> store.update("k", old -> {
                    running.complete(null);
                    refused.join();
                    return store.get("other").value().or(() -> Optional.of("v"));
                }),
                NEW_THREAD);
        running.join();

        var closed = CompletableFuture.runAsync(node::close, NEW_THREAD);
        awaitRefusal(store);
        refused.complete(null);

        assertThat(update.join()).contains("v");
        closed.join();
    }

    @Test
    void close_duringBulkCalls_writesAndReadsAllKeys() {
        DynamoNode node = DynamoNode.open(PATIENT);
        Store<String> store = store(node);
        CompletableFuture<Void> running = new CompletableFuture<>();
        var entries = Stream.iterate(0, i -> i + 1).limit(100).map(i -> {
            if (i == 20) {
                running.complete(null);
                awaitRefusal(store);
            }
            return Map.entry("k" + i, "v");
        });
        var written = store.async().putAll(entries).toCompletableFuture();
        running.join();
        var keys = IntStream.range(0, 500).mapToObj(i -> "r" + i).toList();
        var read = store.async().getAll(keys).toCompletableFuture();

        node.close();

        assertThat(read.join().reads()).hasSameSizeAs(keys);
        assertThat(written.join()).isEqualTo(100L);
    }

    @Test
    void close_duringAnEndlessPutAll_endsItAfterTheRequestTimeout() {
        DynamoNode node = DynamoNode.open(PATIENT.with("request.timeout", "100ms"));
        var endless = Stream.iterate(0, i -> i + 1).map(i -> Map.entry("k" + i, "v"));
        var written = store(node).async().putAll(endless).toCompletableFuture();

        node.close();

        assertThatThrownBy(() -> written.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(BulkWriteException.class);
    }

    @Test
    void close_inAFunctionOrACallback_doesNotWaitForItself() {
        DynamoConfig config = PATIENT.with("request.timeout", "1h").with("write-id.retention", "1h");
        DynamoNode first = DynamoNode.open(config);
        endInACallback(store(first), first::close);

        DynamoNode second = DynamoNode.open(config);
        CompletableFuture<Optional<String>> value = new CompletableFuture<>();
        var closed = store(second).async().update("k", old -> value.join()).thenRun(second::close);
        value.complete(Optional.of("v"));
        closed.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Test
    void close_withAFunctionThatHangs_returnsAfterTheRequestTimeout() {
        DynamoNode node = DynamoNode.open(PATIENT.with("request.timeout", "100ms"));
        CompletableFuture<Optional<String>> value = new CompletableFuture<>();
        var update = store(node).async().update("k", old -> value.join(), Option.timeout(Duration.ofSeconds(10)));

        node.close();

        value.complete(Optional.of("v"));
        assertThatThrownBy(update.toCompletableFuture()::join).hasCauseInstanceOf(UnavailableException.class);
    }

    @Test
    void clusterClose_finishesTheWritesOfItsLastNode() {
        List<CompletableFuture<?>> puts = new ArrayList<>();
        try (LocalCluster cluster = DynamoNode.local(3, PATIENT)) {
            for (int i = 0; i < 300; i++) {
                puts.add(
                        store(cluster.node("c")).async().put("k" + i % 100, "v").toCompletableFuture());
            }
        }

        assertThat(puts).allMatch(CloseTest::hasSucceeded);
    }

    private static boolean hasSucceeded(CompletableFuture<?> call) {
        return call.isDone() && !call.isCompletedExceptionally();
    }

    /** Asks on another thread, because the current one may be running an accepted call. */
    private static void awaitRefusal(Store<String> store) {
        Awaitility.await("new calls are refused")
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(() -> assertThatThrownBy(() -> store.get("new")).hasMessageContaining("is closed"));
    }

    @Test
    void errorWhileOpening_leavesNoThreadAndNoEngine() {
        NodeOpener opener = NodeOpener.prepareAlone(DynamoConfig.empty().with("node.id", "failing"));
        AtomicBoolean isClosed = new AtomicBoolean();
        opener.useEngine(() -> (StorageEngine) Proxy.newProxyInstance(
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
