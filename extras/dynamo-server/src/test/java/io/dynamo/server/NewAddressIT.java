package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes restart on their disks at other ports, and the others find them: on RocksDB and gRPC. */
@Tag("nightly")
class NewAddressIT {

    private static final int KEYS = 50;

    @TempDir
    private Path directory;

    private DynamoConfig config(String id, int port) {
        return DynamoConfig.of(Map.of(
                "node.id",
                id,
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + port,
                "storage.engine",
                "rocksdb",
                "storage.rocksdb.path",
                directory.resolve(id).toString()));
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void everyNode_mayGetAnotherPort() {
        int port = FreePorts.inARow(4);
        DynamoNode a = DynamoNode.open(config("a", port));
        DynamoConfig joining = config("b", port + 1).with("cluster.seeds.0", "127.0.0.1:" + port);
        DynamoNode b = DynamoNode.open(joining);
        try {
            for (int key = 0; key < KEYS; key++) {
                notes(a).put("key" + key, "value", Context.none());
            }
            b.close();
            b = DynamoNode.open(joining.with("transport.grpc.port", port + 2));
            awaitAddress(a, "b", port + 2);
            a.close();
            a = DynamoNode.open(config("a", port + 3).with("cluster.seeds.0", "127.0.0.1:" + (port + 2)));
            awaitAddress(b, "a", port + 3);
            for (int key = 0; key < KEYS; key++) {
                assertThat(notes(b).get("key" + key).siblings()).containsExactly("value");
            }
        } finally {
            a.close();
            b.close();
        }
    }

    private static void awaitAddress(DynamoNode node, String id, int port) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> node.health().ready()
                        && node.admin().members().members().stream()
                                .anyMatch(member -> member.id().equals(id)
                                        && member.address().equals("127.0.0.1:" + port)));
    }
}
