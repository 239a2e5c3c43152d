package io.dynamo.dashboard.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Serves requests with the JDK's HTTP server, on threads of its own. Turns exceptions into error responses. */
public final class WebServer implements AutoCloseable {

    private static final int THREADS_MAX = 64;
    private static final int WAITING_MAX = 1_000;
    private static final long IDLE_SECONDS = 10;
    private static final long GRACE_SECONDS = 2;

    private final HttpServer http;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            Daemons.named("dashboard-request"));

    /**
     * Starts the server.
     *
     * @param nodeName converts a node's id into its name in an error response
     * @throws UncheckedIOException if the address cannot be bound
     */
    public WebServer(InetSocketAddress address, Consumer<HttpCall> handler, UnaryOperator<String> nodeName) {
        // The JDK has no other switch for this. Without it, each response waits 40 ms for an acknowledgement.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        if (!address.getAddress().isLoopbackAddress()) {
            // Otherwise strangers could hold all threads with requests that they never finish.
            System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        }
        try {
            http = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the dashboard cannot listen on " + address.getHostString() + ":" + address.getPort() + ": "
                            + e.getMessage(),
                    e);
        }
        threads.allowCoreThreadTimeOut(true);
        http.setExecutor(threads);
        http.createContext("/", request -> serve(request, handler, nodeName));
        http.start();
    }

    private static void serve(HttpExchange request, Consumer<HttpCall> handler, UnaryOperator<String> nodeName) {
        HttpCall call = new HttpCall(request);
        try {
            handler.accept(call);
        } catch (RuntimeException e) {
            if (request.getResponseCode() != -1) {
                throw e; // The response has begun, so the server can only close the connection.
            }
            Problem problem = Failures.of(call.method() + " " + call.path(), e).withNodes(nodeName);
            if (problem.status() == 503) {
                call.header("Retry-After", Failures.retryAfter(e));
            }
            call.status(problem.status());
            call.send(Problem.CONTENT_TYPE, Json.write(problem).getBytes(StandardCharsets.UTF_8));
        }
    }

    public int port() {
        return http.getAddress().getPort();
    }

    /** Closes all connections, and waits a moment for the requests that still run. */
    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
        try {
            threads.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
