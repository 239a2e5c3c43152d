package io.dynamo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Three nodes on RocksDB with one store, and the value that each key must have. */
final class NotesCluster implements AutoCloseable {

    final LocalCluster nodes;
    private final Map<String, byte[]> expected = new TreeMap<>();
    private final Random random = new Random(1);

    NotesCluster(Path directory, int size) {
        nodes = DynamoNode.local(
                size,
                DynamoConfig.empty()
                        .with("cluster.partitions", 16)
                        .with("request.timeout", "10s")
                        .with("storage.engine", "rocksdb")
                        .with("storage.rocksdb.write-buffer", "1MiB")
                        .with("storage.rocksdb.path", directory));
    }

    Store<byte[]> through(String node) {
        return nodes.node(node).store("notes", Codec.bytes(), Reconciler.siblings());
    }

    /** Replaces the value of a key. If that fails, the key is no longer checked. */
    void write(String node, String key, int bytes, int w) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        Context context = expected.remove(key) == null
                ? Context.none()
                : through(node).get(key).context();
        through(node).put(key, value, context, Option.w(w));
        expected.put(key, value);
    }

    /** Writes the keys k0, k1 and so on to all running nodes. */
    void writeEverywhere(int keys) {
        for (int i = 0; i < keys; i++) {
            write("a", "k" + i, 400, nodes.nodes().size());
        }
    }

    /** Checks a read of every key, and returns how many reads that was. */
    int assertReads(String node, int r) {
        expected.forEach(
                (key, value) -> assertThat(through(node).get(key, Option.r(r)).siblings())
                        .as("%s through %s", key, node)
                        .containsExactly(value));
        return expected.size();
    }

    /** Counts the keys whose record on a node is unreadable, missing or old. Repairs nothing. */
    long lacking(String node) {
        return expected.keySet().stream().filter(key -> !holds(node, key)).count();
    }

    private boolean holds(String node, String key) {
        return NodeInspector.of(nodes.node(node))
                .record("notes", key)
                .handle((record, failure) -> failure == null
                        && record.versions().size() == 1
                        && Arrays.equals(record.versions().get(0).value().orElseThrow(), expected.get(key)))
                .toCompletableFuture()
                .join();
    }

    /** Waits until every node is ready and holds every value. */
    void awaitWhole() {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> nodes.nodes().forEach(node -> {
                    assertThat(node.health().problem())
                            .as("the problem of %s", node.id())
                            .isEmpty();
                    assertThat(lacking(node.id()))
                            .as("records that %s lacks", node.id())
                            .isZero();
                }));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
