package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.client.DynamoClient;
import io.dynamo.server.FaultyMachine.Fault;
import io.dynamo.testsupport.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client starts calls at a steady rate, without waiting for earlier ones. Those that have a quorum succeed. */
@Tag("nightly")
class BusyClientIT {
    private static final String NAME = "busy";
    // With an explicit timeout, a node may use all the time of the call.
    private static final Option TIMEOUT = Option.timeout(Duration.ofSeconds(3));

    private LocalCluster cluster;
    private String seed;
    private DynamoClient client;
    private AsyncStore<String> store;

    private void open(int nodes) {
        int port = FreePorts.inARow(nodes);
        cluster = DynamoNode.local(
                nodes,
                DynamoConfig.empty()
                        .with("cluster.name", NAME)
                        .with("cluster.partitions", 32)
                        .with("transport.type", "faulty")
                        .with("transport.faulty.port", port)
                        .with("storage.engine", "faulty")
                        .with("storage.faulty.path", NAME));
        seed = "127.0.0.1:" + port;
        client = DynamoClient.connect(seed);
        Store<String> blocking = client.store("sessions", Codec.utf8(), Reconciler.siblings());
        for (int i = 0; i < 100; i++) {
            blocking.put("old" + i, "value", Option.timeout(Duration.ofSeconds(9)));
        }
        store = blocking.async();
    }

    @AfterEach
    void close() {
        cluster.nodes().forEach(node -> FaultyMachine.of(NAME, node.id()).heal());
        client.close();
        cluster.close();
        FaultyMachine.discardAll();
    }

    private static List<Throwable> failuresOf(int seconds, int callsPerSecond, IntFunction<CompletionStage<?>> call) {
        List<CompletableFuture<Throwable>> calls = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (int i = 0; i < seconds * callsPerSecond; i++) {
            LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(i) / callsPerSecond - System.nanoTime());
            calls.add(call.apply(i).toCompletableFuture().handle((result, failure) -> failure));
        }
        return calls.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
    }

    /** On a fast disk, the read hangs on a thread that serves connections; on a slow one, on a disk thread. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void oneReadHangs_theClientFailsOver(int readMillis) {
        open(3);
        // Other calls avoid a node that seems to pause, but these puts always go to the first primary replica.
        AsyncStore<String> latest =
                client.store("latest", Codec.utf8(), Reconciler.lastWriteWins()).async();
        WriteResult first = latest.put("{group}", "value").toCompletableFuture().join();
        FaultyMachine machine = FaultyMachine.of(NAME, first.coordinator());
        machine.setReadTime(Duration.ofMillis(readMillis));

        // The keys of the group share one lane. The others keep the node answering.
        assertThat(failuresOf(5, 100, i -> {
                    if (i == 100) {
                        machine.hangNextRead("{group}");
                    }
                    String key = (i % 5 == 0 ? "{group}" : "other") + i;
                    return i % 2 == 0 ? latest.get(key, TIMEOUT) : latest.put(key, "value", TIMEOUT);
                }))
                .isEmpty();
    }

    @Test
    void oneNodeIsDown_andAnotherSyncsSlowly_noUpdateIsRefused() {
        open(5);
        cluster.kill("e");
        FaultyMachine.of(NAME, "d").inject(Fault.SLOW_DISK);

        assertThat(failuresOf(10, 150, i -> store.update("old" + i % 100, old -> Optional.of("value" + i))))
                .isEmpty();
    }

    @Test
    void writesLackAQuorum_noGetIsRefused() {
        open(3);
        try (DynamoClient other = DynamoClient.connect(seed)) {
            AsyncStore<String> writer =
                    other.store("sessions", Codec.utf8(), Reconciler.siblings()).async();
            List.of("b", "c").forEach(id -> FaultyMachine.of(NAME, id).inject(Fault.HUNG_DISK));

            assertThat(failuresOf(7, 200, i -> {
                        var unused = List.of(
                                store.put("new" + i, "value", Context.none()),
                                writer.put("other" + i, "value", Context.none()));
                        return store.get("old" + i % 100, TIMEOUT);
                    }))
                    .isEmpty();
        }
    }
}
