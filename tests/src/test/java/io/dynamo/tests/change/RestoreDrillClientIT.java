package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks over gRPC that the client of a restore drill never connects to the addresses of the real cluster. */
@Tag("nightly")
class RestoreDrillClientIT {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private final int realPort = FreePorts.inARow(3);
    private final int drillPort = FreePorts.inARow(3);
    private final List<DynamoNode> nodes = new ArrayList<>();
    private final List<ServerSocketChannel> originals = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        nodes.forEach(DynamoNode::close);
        for (ServerSocketChannel original : originals) {
            original.close();
        }
    }

    @Test
    void client_avoidsTheOriginalOfAMissingCopy_andFindsTheCopyOnceItStarts() throws IOException {
        start(realPort, 0, 1, 2);
        nodes.forEach(DynamoNode::close);
        nodes.clear();
        for (int i = 0; i < 3; i++) {
            ServerSocketChannel original = ServerSocketChannel.open();
            originals.add(original);
            original.bind(new InetSocketAddress("127.0.0.1", realPort + i)).configureBlocking(false);
        }
        // The same directories at other ports are indistinguishable from copies.
        start(drillPort, 0, 1);
        DynamoConfig config = DynamoConfig.empty()
                .with("client.seeds", "127.0.0.1:" + drillPort)
                .with("client.timeout", "20s")
                .with("client.refresh", "10m");

        try (DynamoClient client = DynamoClient.connect(config)) {
            Store<String> store = client.store("s", Codec.utf8(), Reconciler.siblings());
            for (int i = 0; i < 50; i++) {
                store.put("k" + i, "v", Context.none());
                assertNoOriginalWasCalled();
            }

            start(drillPort, 2);
            await().atMost(PATIENCE).until(() -> client.health().node().equals("n2"));
            await().atMost(PATIENCE).until(() -> distinctRingDigests() == 1);
        }
        assertNoOriginalWasCalled();
    }

    private long distinctRingDigests() {
        return nodes.stream()
                .map(node -> ((EmbeddedNode) node).core().membership().ringDigest())
                .distinct()
                .count();
    }

    private void assertNoOriginalWasCalled() throws IOException {
        for (ServerSocketChannel original : originals) {
            try (SocketChannel connection = original.accept()) {
                assertThat(connection).as("a connection to an original").isNull();
            }
        }
    }

    private void start(int firstPort, int... numbers) {
        List<String> seeds = IntStream.range(firstPort, firstPort + 3)
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
        List<CompletableFuture<DynamoNode>> opening = new ArrayList<>();
        for (int number : numbers) {
            DynamoConfig config = DynamoConfig.empty()
                    .with("node.id", "n" + number)
                    .with("transport.grpc.port", firstPort + number)
                    .with("cluster.seeds", seeds)
                    .with("cluster.partitions", 8)
                    .with("request.timeout", "10s")
                    .with("storage.rocksdb.path", directory.resolve("n" + number))
                    .with("storage.accept-snapshot", firstPort == drillPort);
            opening.add(CompletableFuture.supplyAsync(() -> DynamoNode.open(config), task -> new Thread(task).start()));
        }
        opening.forEach(node -> nodes.add(node.join()));
    }
}
