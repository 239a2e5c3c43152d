package io.dynamo.examples.cart;

import io.dynamo.api.DynamoNode;
import io.dynamo.metrics.NodeMetrics;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.router.Endpoint;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;

/** Serves metrics of the nodes, the HTTP requests and the JVM to Prometheus. */
final class Metrics {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    void addTo(JavalinConfig config) {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        config.requestLogger.http(this::measure);
        config.routes.get(
                "/metrics", ctx -> ctx.contentType("text/plain; version=0.0.4").result(registry.scrape()));
    }

    /** Registers the meters of a node, in place of those from before its restart. */
    void register(DynamoNode node) {
        registry.getMeters().stream()
                .filter(meter -> node.id().equals(meter.getId().getTag("node")))
                .forEach(registry::remove);
        new NodeMetrics(node).bindTo(registry);
    }

    private void measure(Context ctx, Float millis) {
        Endpoint endpoint = ctx.endpoints().matchedHttpEndpoint();
        String route = endpoint == null ? "other" : endpoint.method.name() + " " + endpoint.path;
        registry.timer("http.server.requests", "route", route, "status", Integer.toString(ctx.statusCode()))
                .record(Duration.ofNanos((long) (millis * 1e6)));
    }
}
