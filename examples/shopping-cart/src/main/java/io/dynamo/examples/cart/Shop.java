package io.dynamo.examples.cart;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.examples.cart.controls.ClusterView;
import io.dynamo.examples.cart.controls.Controls;
import io.dynamo.examples.cart.service.CartRoutes;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs the nodes of this process, and a web server with the cart service, the page and the metrics. */
record Shop(Javalin server, Supplier<Dynamo> anyNode, Runnable closeNodes) implements AutoCloseable {

    /** Starts one member of a real cluster, as an application would. */
    static Shop member(DynamoConfig config, String host, int port, String... hostNames) {
        DynamoNode node = DynamoNode.open(config);
        Metrics metrics = new Metrics();
        metrics.register(node);
        Javalin server = Javalin.create(web -> {
            new CartRoutes(ctx -> node, hostNames).addTo(web);
            metrics.addTo(web);
            addPage(web, List.of(node.id()));
            web.routes.get("/nodes", ctx -> ctx.json(ClusterView.of(node)));
        });
        return new Shop(server.start(host, port), () -> node, node::close);
    }

    /** Starts a whole cluster, with controls that make it fail. A request selects its node with {@code ?node=}. */
    static Shop local(DynamoConfig config, String host, int port, String... hostNames) {
        LocalCluster cluster = DynamoNode.local(Controls.IDS.size(), config);
        Metrics metrics = new Metrics();
        cluster.nodes().forEach(metrics::register);
        Controls controls = new Controls(cluster, metrics::register);
        Javalin server = Javalin.create(web -> {
            new CartRoutes(ctx -> controls.node(selectedNode(ctx)), hostNames).addTo(web);
            metrics.addTo(web);
            addPage(web, Controls.IDS);
            controls.addTo(web);
        });
        return new Shop(server.start(host, port), () -> controls.node(Optional.empty()), cluster::close);
    }

    private static void addPage(JavalinConfig web, List<String> nodeIds) {
        web.startup.showOldJavalinVersionWarning = false;
        web.staticFiles.add("/page");
        web.routes.before(
                ctx -> selectedNode(ctx).filter(id -> !nodeIds.contains(id)).ifPresent(id -> {
                    throw new BadRequestResponse("node must be one of " + nodeIds + ", not " + id);
                }));
    }

    private static Optional<String> selectedNode(Context ctx) {
        return Optional.ofNullable(ctx.queryParam("node"));
    }

    int port() {
        return server.port();
    }

    /** Stops the server first, so that no request reaches a closed node. */
    @Override
    public void close() {
        try {
            server.stop();
        } finally {
            closeNodes.run();
        }
    }
}
