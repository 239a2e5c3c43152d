package io.dynamo.dashboard.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Serves requests with the JDK's HTTP server, on threads of its own. Turns exceptions into error responses. */
public final class WebServer implements AutoCloseable {

    private static final int BACKLOG = 1_000;
    private static final long GRACE_SECONDS = 2;

    private final HttpServer http;
    private final RequestThreads threads = new RequestThreads();

    /**
     * Starts the server.
     *
     * @param nodeName converts a node's id into its name in an error response
     * @throws UncheckedIOException if the address cannot be bound
     */
    public WebServer(InetSocketAddress address, Consumer<HttpCall> handler, UnaryOperator<String> nodeName) {
        // Only this property sets TCP_NODELAY. Without it, each response waits 40 ms for a delayed TCP ACK.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        if (!address.isUnresolved() && !address.getAddress().isLoopbackAddress()) {
            // Without a time limit, remote clients could keep connections open forever.
            System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        }
        try {
            http = HttpServer.create(address, BACKLOG);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the dashboard cannot listen on " + address.getHostString() + ":" + address.getPort() + ": "
                            + e.getMessage(),
                    e);
        }
        http.setExecutor(threads);
        http.createContext("/", request -> serve(request, handler, nodeName));
        http.start();
    }

    private void serve(HttpExchange request, Consumer<HttpCall> handler, UnaryOperator<String> nodeName) {
        threads.endTransfer(); // The headers have arrived, so this thread no longer counts as waiting for its client.
        HttpCall call = new HttpCall(request, threads);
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
        // Shut down the pool first: the server cannot stop while it is waiting for a free thread.
        threads.shutdown();
        // On an interrupted thread, the server would not wait until its port is free.
        boolean wasInterrupted = Thread.interrupted();
        http.stop(0);
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
        try {
            threads.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
