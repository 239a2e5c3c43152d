package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directory of a node that was refused is as good as an empty one. */
@Tag("deep")
class RefusedStartIT {

    private final int port = FreePorts.inARow(2);

    @TempDir
    private Path directory;

    private DynamoNode seed;
    private DynamoConfig joiner;

    private DynamoConfig in(String path) {
        return DynamoConfig.empty().with("cluster.partitions", 8).with("storage.rocksdb.path", directory.resolve(path));
    }

    @BeforeEach
    void startWithTheIdOfTheSeed() {
        seed = DynamoNode.open(in("seed").with("transport.grpc.port", port));
        joiner = in("data/a").with("transport.grpc.port", port + 1).with("cluster.seeds.0", "127.0.0.1:" + port);
        assertThatThrownBy(() -> DynamoNode.open(joiner.with("node.id", "a")))
                .hasMessageContaining("give each node its own node.id");
    }

    @AfterEach
    void closeSeed() {
        seed.close();
    }

    @Test
    void node_withTheDefaultId_joins() {
        try (DynamoNode node = DynamoNode.open(joiner)) {
            assertThat(node.id()).isNotEqualTo("a");
        }
    }

    @Test
    void localCluster_bootstrapsThere() {
        try (LocalCluster cluster = DynamoNode.local(2, in("data"))) {
            assertThat(cluster.node("a").health().serving()).isTrue();
        }
    }
}
