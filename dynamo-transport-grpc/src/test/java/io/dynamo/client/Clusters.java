package io.dynamo.client;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FreePorts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.Map;

/** Starts clusters of real nodes with gRPC on free ports, and clients. Their timeouts suit a cold JVM on a busy machine. */
record Clusters(LocalCluster cluster, int firstPort) implements AutoCloseable {

    static Clusters open(int nodes, String... keysAndValues) {
        int port = FreePorts.inARow(nodes);
        DynamoConfig config = DynamoConfig.of(Map.of("transport.type", "grpc", "transport.grpc.port", "" + port))
                .with("request.timeout", "10s");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            config = config.with(keysAndValues[i], keysAndValues[i + 1]);
        }
        return new Clusters(DynamoNode.local(nodes, config), port);
    }

    static DynamoConfig clientConfig(String... seeds) {
        return DynamoConfig.of(Map.of(
                "client.seeds", String.join(",", seeds), "client.timeout", "30s", "client.connect-timeout", "60s"));
    }

    static DynamoClient connect(String... seeds) {
        DynamoClient client = DynamoClient.connect(clientConfig(seeds));
        delayFailover(client);
        return client;
    }

    /** Makes a client fail over only after a quarter of its timeout, so that a busy machine causes no extra requests. */
    static void delayFailover(DynamoClient client) {
        client.connection.ring.channels.failoverNanos = Long.MAX_VALUE;
    }

    int port(String node) {
        return firstPort + node.charAt(0) - 'a';
    }

    String seed(String node) {
        return "127.0.0.1:" + port(node);
    }

    Address address(String node) {
        return new Address("127.0.0.1", port(node));
    }

    /** Returns the number of waits that all nodes hold. */
    int waits() {
        return cluster.nodes().stream()
                .mapToInt(node -> ((EmbeddedNode) node).core().longPollCount())
                .sum();
    }

    /** Opens a plain gRPC channel, as a client in another language would. */
    ManagedChannel channel(String node) {
        return Grpc.newChannelBuilder(seed(node), InsecureChannelCredentials.create())
                .build();
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** Closes a client whose calls may never be answered. An interrupt ends the wait for them, as the timeout would. */
    static void closeWithoutWaiting(DynamoClient client) {
        Thread.currentThread().interrupt();
        client.close();
        var unused = Thread.interrupted();
    }
}
