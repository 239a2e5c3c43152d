package io.dynamo.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Health;
import io.dynamo.metrics.NodeMetrics;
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
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves the metrics and the health of a node over HTTP. It starts before the node, which is live while it opens. */
final class MonitoringServer implements AutoCloseable {

    private static final Health OPENING = new Health("", true, false, false, List.of(), "the node is opening");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    // A client that stalls keeps its thread, and must not hold up a probe.
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile Optional<DynamoNode> node = Optional.empty();

    MonitoringServer(String host, int port) {
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        try {
            server = HttpServer.create(new InetSocketAddress(host, port), 0);
        } catch (IOException e) {
            throw new UncheckedIOException("--http-port " + port + " on " + host + ": " + e.getMessage(), e);
        }
        List.of(new JvmMemoryMetrics(), collections, new UptimeMetrics()).forEach(meters -> meters.bindTo(registry));
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    /** Reports on a node from now on. */
    void watch(DynamoNode opened) {
        new NodeMetrics(opened).bindTo(registry);
        node = Optional.of(opened);
    }

    private void answer(HttpExchange exchange) throws IOException {
        Health health = node.map(DynamoNode::health).orElse(OPENING);
        switch (exchange.getRequestURI().getPath()) {
            case "/metrics" -> send(exchange, 200, registry.scrape());
            case "/health/live" -> send(exchange, health.live(), health);
            case "/health/serving" -> send(exchange, health.serving(), health);
            case "/health/recovered" -> send(exchange, health.serving() && !isRecovering(), health);
            case "/health/ready" -> send(exchange, health.ready(), health);
            default -> send(exchange, 404, "allowed: /metrics, /health/live, serving, recovered and ready\n");
        }
    }

    private boolean isRecovering() {
        return node.flatMap(opened -> opened.view().recovery()).isPresent();
    }

    private static void send(HttpExchange exchange, boolean isMet, Health health) throws IOException {
        send(exchange, isMet ? 200 : 503, isMet ? "yes\n" : "no: " + health.problem() + "\n");
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = exchange.getRequestMethod().equals("HEAD") ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            // The version is that of Prometheus' text format.
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
        collections.close();
        registry.close();
    }
}
