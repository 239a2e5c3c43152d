package io.dynamo.examples.cart;

import io.dynamo.api.DynamoNode;
import io.dynamo.metrics.NodeMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;

/** Collects the metrics for Prometheus: JVM, HTTP requests by route and status, and each node. */
final class Metrics implements AutoCloseable {

    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final Counter siblings = Counter.builder("cart.reads.siblings")
            .description("responses with more than one version of a cart")
            .register(registry);

    Metrics(Nodes nodes) {
        List.of(
                        new JvmMemoryMetrics(),
                        new JvmThreadMetrics(),
                        new ClassLoaderMetrics(),
                        new ProcessorMetrics(),
                        new UptimeMetrics(),
                        collections)
                .forEach(meters -> meters.bindTo(registry));
        nodes.whenOpen(this::bind);
    }

    /** Registers the metrics of a node that was started, in place of those from before its restart. */
    private void bind(DynamoNode node) {
        registry.getMeters().stream()
                .filter(meter -> node.id().equals(meter.getId().getTag("node")))
                .forEach(registry::remove);
        new NodeMetrics(node).bindTo(registry);
    }

    /** Records a request. The route contains no ids, so the number of time series stays small. */
    void request(String method, String route, int status, Duration elapsed) {
        Timer.builder("http.server.requests")
                .description("requests answered")
                .tag("method", method)
                .tag("route", route)
                .tag("status", Integer.toString(status))
                .register(registry)
                .record(elapsed);
    }

    void answered(CartView cart) {
        if (cart.siblings().size() > 1) {
            siblings.increment();
        }
    }

    String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
