package io.dynamo.tests.contract;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.FreePorts;
import java.util.Map;

/** Runs real nodes with gRPC on consecutive free ports. */
record GrpcCluster(LocalCluster cluster, int firstPort) implements AutoCloseable {
    static GrpcCluster open(int nodes, String... keysAndValues) {
        int port = FreePorts.inARow(nodes);
        DynamoConfig config = DynamoConfig.of(Map.of("transport.type", "grpc", "request.timeout", "10s"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            config = config.with(keysAndValues[i], keysAndValues[i + 1]);
        }
        config = config.with("transport." + config.get("transport.type").orElseThrow() + ".port", port);
        return new GrpcCluster(DynamoNode.local(nodes, config), port);
    }

    /** Connects a client whose seed is node a. */
    DynamoClient connect(String timeout) {
        return DynamoClient.connect(DynamoConfig.of(Map.of(
                "client.seeds", "127.0.0.1:" + firstPort, "client.timeout", timeout, "client.connect-timeout", "60s")));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
