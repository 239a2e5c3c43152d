package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.Health;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.HealthRequest;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FakeDns;
import io.dynamo.testsupport.FreePorts;
import io.grpc.ConnectivityState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two members restart with each other's IP addresses, and DNS follows only after everybody has reconnected. */
@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class SwappedAddressesIT {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    @Test
    void nodesAndClients_findTheIntendedMembers(@TempDir Path directory) {
        FakeDns.run(directory, SwappedAddressesIT.class, "" + FreePorts.inARow(1));
    }

    public static void main(String[] args) throws IOException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        int port = Integer.parseInt(args[0]);
        FakeDns.answer("127.0.0.2 a", "127.0.0.3 b", "127.0.0.4 c");
        var opening = List.of(open("a", 2, port), open("b", 3, port), open("c", 4, port));
        List<DynamoNode> nodes = opening.stream().map(CompletableFuture::join).toList();
        awaitReady(nodes);
        DynamoClient client =
                DynamoClient.connect(Clusters.clientConfig("a:" + port).with("client.refresh", "1h"));
        awaitNames(client, port, "b", "c");

        nodes.subList(1, 3).forEach(DynamoNode::close);
        CompletableFuture<DynamoNode> b = open("b", 4, port);
        CompletableFuture<DynamoNode> c = open("c", 3, port);
        await().pollDelay(Duration.ofSeconds(5))
                .atMost(LIMIT)
                .until(() -> Stream.of("b", "c")
                        .allMatch(host -> client.connection
                                        .ring
                                        .channels
                                        .channelTo(new Address(host, port))
                                        .getState(true)
                                == ConnectivityState.READY));
        FakeDns.answer("127.0.0.2 a", "127.0.0.4 b", "127.0.0.3 c");

        assertThat(CompletableFuture.allOf(b, c)).succeedsWithin(LIMIT);
        awaitReady(List.of(nodes.get(0), b.join(), c.join()));
        client.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "v");
        awaitNames(client, port, "b", "c");
        System.exit(0);
    }

    /** Waits until the client's channel to each name leads to the node with that id. */
    private static void awaitNames(DynamoClient client, int port, String... names) {
        for (String name : names) {
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(AdminGrpc.newBlockingStub(
                                            client.connection.ring.channels.channelTo(new Address(name, port)))
                                    .health(HealthRequest.getDefaultInstance())
                                    .getNode())
                            .isEqualTo(name));
        }
    }

    private static void awaitReady(List<DynamoNode> nodes) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(nodes).map(DynamoNode::health).allMatch(Health::ready));
    }

    private static CompletableFuture<DynamoNode> open(String id, int ip, int port) {
        DynamoConfig config = DynamoConfig.empty()
                .with("node.id", id)
                .with("storage.engine", "memory")
                .with("cluster.partitions", 8)
                .with("cluster.seeds", "a:%d,b:%d,c:%d".formatted(port, port, port))
                .with("cluster.ready-timeout", "1m")
                .with("transport.grpc.host", id)
                .with("transport.grpc.bind", "127.0.0." + ip)
                .with("transport.grpc.port", port);
        return CompletableFuture.supplyAsync(() -> DynamoNode.open(config), task -> new Thread(task).start());
    }
}
