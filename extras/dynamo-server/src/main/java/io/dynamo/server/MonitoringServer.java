package io.dynamo.server;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.Health;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.WebServer;
import io.dynamo.metrics.NodeMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Serves the metrics and health of a node over HTTP. It starts first, so that liveness probes pass during startup. */
final class MonitoringServer implements AutoCloseable {

    // The health until the node has opened: live, but not serving, recovered or ready.
    private static final Health OPENING = new Health("", true, false, false, false, List.of(), "the node is opening");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final WebServer server;
    private volatile Optional<DynamoNode> node = Optional.empty();

    MonitoringServer(String host, int port) {
        System.setProperty("sun.net.httpserver.maxReqTime", "10"); // seconds; disconnects stalled clients
        try {
            server = new WebServer(new InetSocketAddress(host, port), this::handleRequest, nodeId -> nodeId);
        } catch (UncheckedIOException e) {
            IOException cause = Objects.requireNonNull(e.getCause());
            throw new UncheckedIOException("--http-port " + port + " on " + host + ": " + cause.getMessage(), cause);
        }
        List.of(new JvmMemoryMetrics(), gcMetrics, new UptimeMetrics()).forEach(this::export);
    }

    /** Adds meters to {@code /metrics}. */
    void export(MeterBinder meters) {
        meters.bindTo(registry);
    }

    /** Starts to serve the metrics and health of a node that has finished opening. */
    void monitor(DynamoNode opened) {
        export(new NodeMetrics(opened));
        node = Optional.of(opened);
    }

    private void handleRequest(HttpCall call) {
        Health health = node.map(DynamoNode::health).orElse(OPENING);
        switch (call.path()) {
            case "/metrics" -> send(call, 200, registry.scrape());
            case "/health/live" -> send(call, health.live(), health);
            case "/health/serving" -> send(call, health.serving(), health);
            case "/health/recovered" -> send(call, health.recovered(), health);
            case "/health/ready" -> send(call, health.ready(), health);
            default -> send(call, 404, "allowed: /metrics, /health/live, serving, recovered and ready\n");
        }
    }

    private static void send(HttpCall call, boolean isHealthy, Health health) {
        send(call, isHealthy ? 200 : 503, isHealthy ? "yes\n" : "no: " + health.problem() + "\n");
    }

    private static void send(HttpCall call, int status, String text) {
        call.status(status);
        // The version is that of Prometheus' text format.
        call.send("text/plain; version=0.0.4; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.close();
        gcMetrics.close();
        registry.close();
    }
}
