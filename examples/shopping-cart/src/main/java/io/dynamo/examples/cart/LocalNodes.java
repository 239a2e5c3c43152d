package io.dynamo.examples.cart;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Store;
import io.dynamo.api.admin.Health;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.proto.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs three nodes in this process. Each can be stopped and restarted with its data. */
final class LocalNodes implements Nodes {

    private static final String DATA = "data/local";

    private final LocalCluster cluster;
    private final List<String> ids;
    private final List<Consumer<DynamoNode>> consumers = new CopyOnWriteArrayList<>();
    private final Lock changes = new ReentrantLock();

    LocalNodes(LocalCluster cluster) {
        this.cluster = cluster;
        this.ids = cluster.nodes().stream().map(DynamoNode::id).toList();
    }

    static LocalNodes open(DynamoConfig config) {
        return new LocalNodes(DynamoNode.local(3, withDirectory(config)));
    }

    /**
     * Sets the data directory, unless it is configured. It differs from those in {@code conf/}, so that the two
     * clusters do not share data.
     */
    static DynamoConfig withDirectory(DynamoConfig config) {
        String engine = config.storageEngine();
        String path = "storage." + engine + ".path";
        return engine.equals("memory") || config.get(path).isPresent() ? config : config.with(path, DATA);
    }

    @Override
    public List<String> ids() {
        return ids;
    }

    @Override
    public Health health(String id) {
        return running(id)
                .map(DynamoNode::health)
                .orElseGet(() -> new Health(id, false, false, false, List.of(), stopped(id)));
    }

    @Override
    public Store<AddWinsCart> carts(String id) {
        return CartStore.of(running(id).orElseThrow(() -> new IllegalStateException(stopped(id))));
    }

    @Override
    public Optional<NodeStatus> view(String id) {
        return running(id).map(DynamoNode::status);
    }

    @Override
    public List<DynamoNode> running() {
        return cluster.nodes();
    }

    private Optional<DynamoNode> running(String id) {
        return cluster.nodes().stream().filter(node -> node.id().equals(id)).findFirst();
    }

    private static String stopped(String id) {
        return "node " + id + " is stopped; start it with POST /nodes/" + id + "/start";
    }

    @Override
    public void whenOpen(Consumer<DynamoNode> consumer) {
        consumers.add(consumer);
        cluster.nodes().forEach(consumer);
    }

    @Override
    public boolean canStop() {
        return true;
    }

    @Override
    public boolean stop(String id) {
        return changing(() -> {
            boolean isRunning = running(id).isPresent();
            cluster.kill(id);
            return isRunning;
        });
    }

    @Override
    public boolean start(String id) {
        return changing(() -> {
            if (running(id).isPresent()) {
                return false;
            }
            DynamoNode node = cluster.restart(id);
            consumers.forEach(consumer -> consumer.accept(node));
            return true;
        });
    }

    /** Runs one change at a time, so that the second of two concurrent requests sees the result of the first. */
    private boolean changing(BooleanSupplier change) {
        changes.lock();
        try {
            return change.getAsBoolean();
        } finally {
            changes.unlock();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
