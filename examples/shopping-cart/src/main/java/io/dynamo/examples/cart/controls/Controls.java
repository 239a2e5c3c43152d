package io.dynamo.examples.cart.controls;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.UnavailableException;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Stops and starts the nodes of a local cluster, and splits and heals its network. Thread-safe. */
public final class Controls {
    /** Four nodes, so that each half has a quorum of two. */
    public static final List<String> IDS = List.of("a", "b", "c", "d");

    private final LocalCluster cluster;
    private final Consumer<DynamoNode> onRestart;
    private volatile List<String> isolated = List.of();

    public Controls(LocalCluster cluster, Consumer<DynamoNode> onRestart) {
        this.cluster = cluster;
        this.onRestart = onRestart;
    }

    public void addTo(JavalinConfig config) {
        config.routes.get("/nodes", ctx -> ctx.json(view()));
        config.routes.post("/nodes/{id}/stop", ctx -> change(ctx, () -> cluster.kill(id(ctx))));
        config.routes.post("/nodes/{id}/start", ctx -> change(ctx, () -> start(id(ctx))));
        config.routes.post("/network/split", ctx -> change(ctx, this::split));
        config.routes.post("/network/heal", ctx -> change(ctx, this::heal));
    }

    /** Returns a running node: the given one, or else any, if possible one with a quorum. */
    public DynamoNode node(Optional<String> id) {
        return cluster.nodes().stream()
                .filter(node -> id.isEmpty() || id.get().equals(node.id()))
                .max(Comparator.comparing(node -> node.health().serving()))
                .orElseThrow(
                        () -> new UnavailableException(id.map("node "::concat).orElse("every node") + " is stopped"));
    }

    private synchronized void change(Context ctx, Runnable change) {
        change.run();
        ctx.status(204);
    }

    private void start(String id) {
        if (running(id).isEmpty()) {
            onRestart.accept(cluster.restart(id));
        }
    }

    private void split() {
        if (isolated.isEmpty()) {
            cluster.isolate("c", "d");
            isolated = List.of("c", "d");
        }
    }

    private void heal() {
        cluster.heal();
        isolated = List.of();
    }

    private ClusterView view() {
        List<ClusterView.Node> nodes = IDS.stream()
                .map(id -> running(id).map(ClusterView.Node::of).orElse(ClusterView.Node.stopped(id)))
                .toList();
        return new ClusterView(true, isolated, nodes);
    }

    private Optional<DynamoNode> running(String id) {
        return cluster.nodes().stream().filter(node -> node.id().equals(id)).findFirst();
    }

    private static String id(Context ctx) {
        String id = ctx.pathParam("id");
        if (!IDS.contains(id)) {
            throw new NotFoundResponse("there is no node " + id + "; the nodes are " + IDS);
        }
        return id;
    }
}
