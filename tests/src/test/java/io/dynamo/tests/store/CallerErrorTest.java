package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error on a caller's thread harms only that caller; a node whose state may be broken reports it. */
class CallerErrorTest {

    private static final int STACK_BYTES = 512 << 10;
    private static final int KEYS = 50;

    /** The objects that an application calls. */
    private record Target(DynamoNode node, Store<String> store, EventSubscription events) {}

    private static final Map<String, BiConsumer<Target, String>> OPERATIONS = Map.of(
            "get", (on, key) -> on.store.get(key),
            "put", (on, key) -> on.store.put(key, "x", Context.none()),
            "update", (on, key) -> on.store.update(key, old -> Optional.of("x")),
            "async get", (on, key) -> on.store.async().get(key),
            "async put", (on, key) -> on.store.async().put(key, "x", Context.none()),
            "show record", (on, key) -> NodeInspector.of(on.node).record("notes", key),
            "show tree", (on, key) -> NodeInspector.of(on.node).tree("notes", key.hashCode() & 0xff, ""),
            "watch", (on, key) -> on.events.watch("notes", key),
            "change members", (on, key) -> on.node.admin().change(MembershipChange.remove("nobody")));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get",
                "put",
                "update",
                "async get",
                "async put",
                "show record",
                "show tree",
                "watch",
                "change members"
            })
    @Tag("nightly")
    void callerOutOfStack_harmsNoOtherCaller(String operation) throws InterruptedException {
        try (LocalCluster cluster = DynamoNode.local(1)) {
            Store<String> store = cluster.node("a").store("notes", TestCluster.TEXT, (one, other) -> one);
            for (int i = 0; i < KEYS; i++) {
                store.put("k" + i, "v", Context.none());
            }

            Target target =
                    new Target(cluster.node("a"), store, EventSubscription.open(cluster.node("a"), event -> {}));
            run(() -> onTheWay(target, OPERATIONS.get(operation), 0));
            AtomicInteger atTheEnd = new AtomicInteger();
            run(() -> atTheEnd(target, OPERATIONS.get(operation), atTheEnd));

            for (int i = 0; i < KEYS; i++) {
                assertThat(store.get("k" + i).value()).isPresent();
                assertThat(store.update("k" + i, old -> Optional.of("y"))).contains("y");
            }
            assertThat(cluster.node("a").health().ready()).isTrue();
        }
    }

    private static void run(Runnable recursion) throws InterruptedException {
        Runnable caught = () -> assertThatThrownBy(recursion::run).isInstanceOf(StackOverflowError.class);
        Thread handler = new Thread(null, caught, "handler", STACK_BYTES);
        handler.start();
        handler.join();
    }

    private static void onTheWay(Target target, BiConsumer<Target, String> operation, int depth) {
        operation.accept(target, "k" + depth % KEYS);
        onTheWay(target, operation, depth + 1);
    }

    /** Tries the operation at each level on the way back from the end of the stack. */
    private static void atTheEnd(Target target, BiConsumer<Target, String> operation, AtomicInteger tries) {
        try {
            atTheEnd(target, operation, tries);
        } catch (StackOverflowError e) {
            if (tries.incrementAndGet() < 500) {
                operation.accept(target, "k" + tries.get() % KEYS);
            }
            throw e;
        }
    }

    @Test
    void fullHeap_stopsTheNodeWithAReason_andNoCallerHangs() {
        try (TestCluster cluster = TestCluster.of(1)) {
            Store<String> store = cluster.text("a");
            store.put("k", "one", Context.none());
            cluster.engine("a").duringNextRead(() -> {
                throw new OutOfMemoryError("a full heap");
            });

            CompletableFuture<ReadResult<String>> read =
                    store.async().get("other").toCompletableFuture();
            cluster.time.run(TestCluster.SECOND);
            assertThat(read)
                    .failsWithin(Duration.ZERO)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(UnavailableException.class)
                    .withMessageContaining("a full heap");

            assertThat(cluster.node("a").health().live()).isFalse();
            assertThat(cluster.node("a").health().problem()).contains("OutOfMemoryError: a full heap");
            assertThatThrownBy(() -> store.get("other", Option.timeout(Duration.ofMillis(10))))
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        }
    }
}
