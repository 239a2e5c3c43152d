package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Moves three nodes from memory to RocksDB in turn, while another node serves requests. Public for compiled snippets. */
public final class RollingChange {

    /** Replaces a running node with one that keeps its data in a directory named after its id. */
    public interface Step {
        DynamoNode apply(DynamoNode node, DynamoConfig config) throws Exception;
    }

    private static final int NODES = 3;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final int firstPort = FreePorts.inARow(NODES);
    private final List<DynamoNode> nodes = new ArrayList<>();
    private final List<String> keys = new ArrayList<>();

    private RollingChange() {}

    /** Checks that no request fails, and that all writes survive a restart of the whole cluster afterwards. */
    public static void check(Path data, Step step) throws Exception {
        RollingChange change = new RollingChange();
        try {
            change.run(data, step);
        } finally {
            change.nodes.forEach(DynamoNode::close);
        }
    }

    private void run(Path data, Step step) throws Exception {
        openAll(i -> config(i).with("storage.engine", "memory"));
        IntStream.range(0, 100).forEach(i -> writeAndRead(nodes.get(0)));
        for (int i = 0; i < NODES; i++) {
            change(i, step);
        }
        nodes.forEach(DynamoNode::close);
        nodes.clear();

        openAll(i -> config(i).with("storage.rocksdb.path", data.resolve("n" + i)));
        keys.forEach(key -> assertThat(notes(nodes.get(0)).get(key).siblings()).containsOnly(key));
    }

    private void change(int number, Step step) throws Exception {
        awaitReady();
        Future<DynamoNode> changed = start(() -> step.apply(nodes.get(number), config(number)));
        await().atMost(LIMIT).until(() -> {
            writeAndRead(nodes.get((number + 1) % NODES));
            return changed.isDone();
        });
        nodes.set(number, changed.get());
    }

    private void writeAndRead(DynamoNode node) {
        String key = "k" + keys.size();
        notes(node).put(key, key, Context.none());
        keys.add(key);
        String older = keys.get(keys.size() / 2);
        assertThat(notes(node).get(older).siblings()).containsOnly(older);
    }

    private void openAll(IntFunction<DynamoConfig> configs) throws Exception {
        List<Future<DynamoNode>> opening = IntStream.range(0, NODES)
                .mapToObj(i -> start(() -> DynamoNode.open(configs.apply(i))))
                .toList();
        for (Future<DynamoNode> node : opening) {
            nodes.add(node.get());
        }
        awaitReady();
    }

    private void awaitReady() {
        await().atMost(LIMIT)
                .until(() -> nodes.stream().allMatch(node -> node.health().ready()));
    }

    private DynamoConfig config(int number) {
        List<String> seeds = IntStream.range(0, NODES)
                .mapToObj(i -> "127.0.0.1:" + (firstPort + i))
                .toList();
        return DynamoConfig.empty()
                .with("node.id", "n" + number)
                .with("transport.grpc.port", firstPort + number)
                .with("cluster.seeds", seeds)
                .with("cluster.partitions", 16)
                .with("request.timeout", Duration.ofSeconds(10));
    }

    private static Future<DynamoNode> start(Callable<DynamoNode> opening) {
        FutureTask<DynamoNode> task = new FutureTask<>(opening);
        new Thread(task, "opening").start();
        return task;
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }
}
