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

/** Serves the metrics and the health of a node over HTTP. It starts before the node, which is live while it opens. */
final class MonitoringServer implements AutoCloseable {

    private static final Health OPENING = new Health("", true, false, false, false, List.of(), "the node is opening");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final WebServer server;
    private volatile Optional<DynamoNode> node = Optional.empty();

    MonitoringServer(String host, int port) {
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        try {
            server = new WebServer(new InetSocketAddress(host, port), this::answer, id -> id);
        } catch (UncheckedIOException e) {
            IOException why = Objects.requireNonNull(e.getCause());
            throw new UncheckedIOException("--http-port " + port + " on " + host + ": " + why.getMessage(), why);
        }
        List.of(new JvmMemoryMetrics(), collections, new UptimeMetrics()).forEach(this::export);
    }

    /** Adds meters to {@code /metrics}. */
    void export(MeterBinder meters) {
        meters.bindTo(registry);
    }

    /** Reports on a node from now on. */
    void watch(DynamoNode opened) {
        export(new NodeMetrics(opened));
        node = Optional.of(opened);
    }

    private void answer(HttpCall call) {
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

    private static void send(HttpCall call, boolean isMet, Health health) {
        send(call, isMet ? 200 : 503, isMet ? "yes\n" : "no: " + health.problem() + "\n");
    }

    private static void send(HttpCall call, int status, String text) {
        call.status(status);
        // The version is that of Prometheus' text format.
        call.send("text/plain; version=0.0.4; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.close();
        collections.close();
        registry.close();
    }
}
