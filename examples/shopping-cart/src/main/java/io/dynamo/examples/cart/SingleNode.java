package io.dynamo.examples.cart;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Store;
import io.dynamo.api.admin.Health;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.proto.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs one node of a real cluster. The HTTP server starts first, so that {@code /health} can report a node that is
 * still opening.
 */
final class SingleNode implements Nodes {

    private record Running(DynamoNode node, Store<AddWinsCart> carts) {}

    private static final String FIRST_ID = "a";

    private final DynamoConfig config;
    private final String id;

    private volatile Optional<Running> running = Optional.empty();
    private final CompletableFuture<DynamoNode> opened = new CompletableFuture<>();
    private volatile boolean closed;

    SingleNode(DynamoConfig config) {
        this.config = config;

        this.id = config.get("node.id").orElse(FIRST_ID);
    }

    /** Opens the node and waits for other members. */
    void open() {
        DynamoNode node = DynamoNode.open(config);
        running = Optional.of(new Running(node, CartStore.of(node)));
        opened.complete(node);
        if (closed) {
            close();
        }
    }

    @Override
    public List<String> ids() {
        return List.of(id);
    }

    @Override
    public Health health(String ignored) {
        return running.map(up -> up.node().health())
                .orElseGet(() -> new Health(id, !closed, false, false, List.of(), ""));
    }

    @Override
    public Store<AddWinsCart> carts(String ignored) {
        return running.orElseThrow(
                        () -> new IllegalStateException("node " + id + (closed ? " is closed" : " is still opening")))
                .carts();
    }

    @Override
    public List<DynamoNode> running() {
        return running.map(Running::node).stream().toList();
    }

    @Override
    public Optional<NodeStatus> view(String ignored) {
        return running.map(up -> up.node().status());
    }

    @Override
    public void whenOpen(Consumer<DynamoNode> consumer) {
        var unused = opened.thenAccept(consumer);
    }

    @Override
    public void close() {
        closed = true;
        running.ifPresent(up -> up.node().close());
    }
}
