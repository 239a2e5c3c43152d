package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests core and both plug-ins together: three nodes on gRPC and RocksDB, in this JVM. */
class ThreeNodesIT {

    @Test
    void writes_surviveTheDeathOfOneNode_andARestartOfAll(@TempDir Path directory) {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory)
                .with("transport.type", "grpc")
                .with("transport.grpc.port", FreePorts.inARow(3))
                .with("request.timeout", "10s");
        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            notes(cluster.node("a")).put("before", "three", Context.none(), Option.w(3));
            cluster.kill("b");
            patiently("b is missed")
                    .until(() -> cluster.node("c").health().missing().contains("b"));
            notes(cluster.node("c")).put("during", "two", Context.none());
        }
        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            for (DynamoNode node : cluster.nodes()) {
                assertThat(notes(node).get("before").siblings()).containsExactly("three");
                assertThat(notes(node).get("during").siblings()).containsExactly("two");
            }
        }
    }

    @Test
    @Tag("deep")
    void clusterOnOtherPorts_findsItsMembers_andAdmitsOneWithoutData(@TempDir Path directory) throws IOException {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory)
                .with("transport.type", "grpc")
                .with("cluster.partitions", 16)
                .with("request.timeout", "10s");
        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            notes(cluster.node("a")).put("k", "one", Context.none(), Option.w(3));
        }
        Files.move(directory.resolve("a"), directory.resolve("lost"));

        try (LocalCluster cluster = DynamoNode.local(3, config)) {
            patiently("a has recovered").until(() -> cluster.node("a").health().ready());
            assertThat(notes(cluster.node("a")).get("k", Option.r(1)).siblings())
                    .containsExactly("one");
        }
    }

    @Test
    @Tag("deep")
    void cluster_reopenedWithFewerNodes_isRefused(@TempDir Path directory) {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory)
                .with("cluster.ready-timeout", "1s");
        DynamoNode.local(2, config).close();

        assertThatThrownBy(() -> DynamoNode.local(1, config).close()).hasMessageContainingAll("nodes = 1", "[a, b]");
        DynamoNode.local(2, config).close();
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }
}
