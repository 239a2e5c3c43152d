package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.client.DynamoClient;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On an interrupted thread, each public {@code close} completes all futures, releases everything, and keeps the interrupt. */
@Tag("deep")
class InterruptedCloseIT {
    private static final DynamoConfig IN_PROCESS =
            DynamoConfig.empty().with("cluster.partitions", 4).with("request.timeout", "10s");

    private final Set<Thread> before = Thread.getAllStackTraces().keySet();
    private final List<Map.Entry<String, CompletionStage<?>>> calls = new ArrayList<>();
    private final int port = FreePorts.inARow(3);
    private final DynamoConfig grpc = IN_PROCESS.with("transport.type", "grpc").with("transport.grpc.port", port);

    @AfterEach
    void callsAndThreadsEnd() {
        await().untilAsserted(() -> assertThat(calls.stream()
                        .filter(call -> !call.getValue().toCompletableFuture().isDone())
                        .map(Map.Entry::getKey)
                        .distinct())
                .as("open calls")
                .isEmpty());
        await().atMost(Duration.ofSeconds(15))
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet().stream()
                                .filter(thread -> !before.contains(thread))
                                .map(Thread::getName)
                                .filter(name -> name.startsWith("dynamo") || name.startsWith("HTTP")))
                        .as("threads")
                        .isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"1, true", "100, true", "100, false"})
    void nodeAndLocalCluster(int callers, boolean isIsolated) throws Exception {
        try (LocalCluster cluster = DynamoNode.local(3, IN_PROCESS)) {
            if (isIsolated) {
                cluster.isolate("a");
            }
            begin(cluster.node("a"), callers);
            closeInterrupted(cluster.node("a"));
            begin(cluster.node("b"), callers);
            closeInterrupted(cluster);
        }
    }

    @Test
    void node_onRocksDbAndGrpc_canBeReopenedAtOnce(@TempDir Path directory) throws Exception {
        for (int round = 0; round < 3; round++) {
            try (DynamoNode node =
                    DynamoNode.open(grpc.with("storage.engine", "rocksdb").with("storage.rocksdb.path", directory))) {
                store(node).put("{kept}" + round, "v");
                assertThat(store(node).scan("{kept}")).hasSize(round + 1);
                begin(node, 100);
                closeInterrupted(node);
                assertPortIsFree();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "100, false", "100, true"})
    void client(int callers, boolean isClusterDown) throws Exception {
        try (LocalCluster cluster = DynamoNode.local(3, grpc);
                DynamoClient client = DynamoClient.connect("127.0.0.1:" + port)) {
            store(client).put("k", "v");
            if (isClusterDown) {
                closeInterrupted(cluster);
            }
            begin(client, callers);
            closeInterrupted(client);
        }
    }

    @Test
    void dashboardAndSubscription() throws Exception {
        try (LocalCluster cluster = DynamoNode.local(1, IN_PROCESS)) {
            closeInterrupted(EventSubscription.open(cluster.node("a"), event -> {}));
            for (int round = 0; round < 20; round++) {
                closeInterrupted(Dashboard.start(cluster.node("a"), port));
                assertPortIsFree();
            }
        }
    }

    @Test
    void watchesAndNode_onGrpc() throws Exception {
        for (int round = 0; round < 10; round++) {
            try (DynamoNode node = DynamoNode.open(grpc.with("storage.engine", "memory"));
                    DynamoClient client = DynamoClient.connect("127.0.0.1:" + port)) {
                for (Dynamo dynamo : List.of(node, client)) {
                    closeInterrupted(store(dynamo).watch("k", read -> {}));
                    closeInterrupted(store(dynamo).watchGroup("{g}", (key, read) -> {}));
                }
                closeInterrupted(node);
                assertPortIsFree();
            }
        }
    }

    private void begin(Dynamo dynamo, int callers) {
        AsyncStore<String> store = store(dynamo).async();
        for (int i = 0; i < callers; i++) {
            String key = "k" + i % 20;
            calls.add(Map.entry("get", store.get(key)));
            calls.add(Map.entry("put", store.put(key, "v")));
            calls.add(Map.entry("update", store.update("u" + key, old -> Optional.of("v"))));
            calls.add(Map.entry("delete", store.delete(key)));
            calls.add(Map.entry("getAll", store.getAll(List.of(key))));
            calls.add(Map.entry("putAll", store.putAll(Stream.of(Map.entry(key, "v")))));
        }
        calls.add(Map.entry("scan", store.scan("k", 10)));
        calls.add(Map.entry("status", dynamo.admin().status()));
    }

    private static Store<String> store(Dynamo dynamo) {
        return dynamo.store("s", Codec.utf8(), Reconciler.siblings());
    }

    private void assertPortIsFree() throws IOException {
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }

    private static void closeInterrupted(AutoCloseable resource) throws Exception {
        boolean isStillInterrupted;
        Thread.currentThread().interrupt();
        try {
            resource.close();
        } finally {
            isStillInterrupted = Thread.interrupted();
        }
        assertThat(isStillInterrupted).as("the interrupt flag").isTrue();
    }
}
