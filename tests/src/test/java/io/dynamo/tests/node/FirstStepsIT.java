package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts with only a path as configuration, and adds seeds later. */
class FirstStepsIT {

    private final int port = FreePorts.inARow(1);

    @TempDir
    private Path directory;

    @Test
    void singleNode_givenSeeds_keepsItsIdAndData_evenAfterAFailedStart() throws IOException {
        try (DynamoNode node = DynamoNode.open(alone())) {
            node.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "v");
        }
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThatThrownBy(() -> DynamoNode.open(withSeeds())).hasMessageContaining(":" + taken.getLocalPort());
        }

        try (DynamoNode node = DynamoNode.open(withSeeds())) {
            assertThat(node.id()).isEqualTo("a");
            assertThat(node.store("notes", Codec.utf8(), Reconciler.siblings())
                            .get("k")
                            .value())
                    .contains("v");
        }
    }

    @Test
    void directoryOfAnotherHost_isRefused() {
        DynamoNode.open(alone().with("node.id", "another-host")).close();

        assertThatThrownBy(() -> DynamoNode.open(withSeeds())).hasMessageContainingAll("node.id", "another-host");
    }

    @Test
    void localCluster_withOnlyAPath_hasADirectoryPerNode() {
        DynamoNode.local(1, alone()).close();

        assertThat(directory.resolve("a")).isNotEmptyDirectory();
    }

    private DynamoConfig alone() {
        return DynamoConfig.empty()
                .with("storage.rocksdb.path", directory)
                .with("request.timeout", Duration.ofSeconds(10));
    }

    private DynamoConfig withSeeds() {
        return alone().with("transport.grpc.port", port).with("cluster.seeds", "127.0.0.1:" + port);
    }
}
