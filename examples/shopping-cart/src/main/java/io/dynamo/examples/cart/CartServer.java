package io.dynamo.examples.cart;

import io.dynamo.api.Outcome;
import io.dynamo.api.ValueException;
import io.dynamo.api.admin.Health;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.Problem;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.router.Endpoint;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.handler.EagerContentHandler;
import org.eclipse.jetty.server.handler.QoSHandler;

/** Serves the REST interface and the web page over HTTP. */
final class CartServer implements AutoCloseable {

    private static final int HEADER_BYTES_MAX = 256 << 10;
    private static final int GRACE_MILLIS = 2_000;
    private static final long BODY_BYTES_MAX = CartContext.TEXT_MAX + 4096L;

    /** The overhead that Jetty counts for each chunk of a body. */
    private static final int BODY_FRAMING_BYTES = 16;

    /** Any number of bodies up to this size may be read at once. */
    private static final int SMALL_BODY_BYTES_MAX = 64 << 10;

    /** The heap reserved for each cart request; the largest carts need several megabytes. */
    private static final int HEAP_BYTES_PER_CART = 8 << 20;

    /** The limit of cart requests at once. Streams have the same limit, and are counted separately. */
    static final int CARTS_MAX = (int) Math.max(1, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CART);

    private static final Duration WAIT_MAX = Duration.ofSeconds(5);
    private static final int IDLE_MILLIS_MAX = 10_000;
    private static final List<String> PAGE_FILES = List.of("cart.css", "cart.js", "members.js", "story.js");
    private static final List<String> SAFE_METHODS = List.of("GET", "HEAD", "OPTIONS");

    /** Probes may use any host name. */
    private static final List<String> PROBES = List.of("/health", "/health/serving", "/metrics");

    /**
     * The response of {@code /health} and {@code /health/serving}. It has only these four fields, because load
     * balancers and scripts read it too.
     *
     * @param live whether it works; restart a node that is not live
     * @param ready whether the next node may be stopped
     * @param missing the ids of the members without a working connection
     */
    record HealthView(String node, boolean live, boolean ready, List<String> missing) {
        static HealthView of(Health health) {
            return new HealthView(health.node(), health.live(), health.ready(), health.missing());
        }
    }

    private final Nodes nodes;
    private final Duration timeout;
    private final Metrics metrics;
    private final Javalin http;
    private final Semaphore streams = new Semaphore(CARTS_MAX);
    private volatile boolean isClosed;

    private CartServer(Nodes nodes, Duration timeout, String host, int port) {
        this.nodes = nodes;
        this.timeout = timeout;
        this.metrics = new Metrics(nodes);
        List<String> names = List.of("localhost", host, machineName());
        this.http = Javalin.create(config -> {
            config.routes.before(ctx -> refuseOtherSites(ctx, names));
            configure(config);
        });
        http.start(host, port);
    }

    /** Starts the server; {@link #port()} returns its port. */
    static CartServer start(Nodes nodes, Duration timeout, String host, int port) {
        return new CartServer(nodes, timeout, host, port);
    }

    private void configure(JavalinConfig config) {
        config.startup.showJavalinBanner = false;
        config.startup.showOldJavalinVersionWarning = false;
        config.startup.startupWatcherEnabled = false;
        config.http.maxRequestSize = BODY_BYTES_MAX;
        config.http.prefer405over404 = true;
        config.http.generateEtags = false;
        config.jetty.modifyServer(server -> {
            server.setStopTimeout(GRACE_MILLIS);
            server.setErrorHandler(new BadRequestHandler());
            // Reads the whole body before a thread handles the request, so that stalled uploads cannot occupy all
            // threads.
            Handler eager = new EagerContentHandler(
                    limited(request -> request.getHttpURI().getPath().startsWith("/carts/")),
                    new EagerContentHandler.RetainedContentLoaderFactory(BODY_BYTES_MAX, BODY_FRAMING_BYTES, true));
            QoSHandler bodies = limited(CartServer::hasLargeBody);
            bodies.setHandler(eager);
            server.setHandler(bodies);
            for (Connector connector : server.getConnectors()) {
                if (connector instanceof AbstractConnector own) {
                    own.setIdleTimeout(IDLE_MILLIS_MAX);
                }
            }
        });
        // The URL of a DELETE contains the context, and with it the cart that the client has seen.
        config.jetty.modifyHttpConfiguration(settings -> {
            settings.setRequestHeaderSize(HEADER_BYTES_MAX);
            settings.setSendServerVersion(false);
        });
        config.requestLogger.http(this::measure);
        config.routes.before(ctx -> ctx.header("X-Content-Type-Options", "nosniff"));
        config.routes.get("/", Responses.file("index.html"));
        PAGE_FILES.forEach(file -> config.routes.get("/" + file, Responses.file(file)));
        config.routes.get("/carts/{id}", ctx -> answer(ctx, ask(ctx, carts -> carts.read(cartId(ctx)))));
        config.routes.delete("/carts/{id}", ctx -> answer(ctx, ask(ctx, carts -> carts.delete(cartId(ctx)))));
        config.routes.post("/carts/{id}/items", this::add);
        config.routes.delete("/carts/{id}/items/{sku}", this::remove);
        config.routes.get("/events/carts/{id}", ctx -> ctx.future(() -> stream(ctx)));
        config.routes.get("/health", ctx -> health(ctx, Health::ready));
        config.routes.get("/health/serving", ctx -> health(ctx, Health::serving));
        config.routes.get("/nodes", ctx -> Responses.json(ctx, NodesView.of(nodes)));
        if (nodes.canStop()) {
            config.routes.post("/nodes/{id}/stop", ctx -> change(ctx, "stopped already", nodes::stop));
            config.routes.post("/nodes/{id}/start", ctx -> change(ctx, "running already", nodes::start));
        }
        config.routes.get(
                "/metrics", ctx -> ctx.contentType(Metrics.CONTENT_TYPE).result(metrics.scrape()));
        config.routes.exception(HttpResponseException.class, Responses::failure);
        config.routes.exception(Exception.class, Responses::failure);
    }

    /** Admits as many requests as the heap has room for. The others wait without a thread, or are refused. */
    private static QoSHandler limited(Predicate<Request> which) {
        QoSHandler limited = new QoSHandler();
        limited.setMaxRequestCount(CARTS_MAX);
        limited.setMaxSuspend(WAIT_MAX);
        limited.include(which);
        return limited;
    }

    private static void refuseOtherSites(Context ctx, List<String> hostNames) {
        if (!PROBES.contains(ctx.path())) {
            OriginCheck.requireHost(ctx::header, hostNames);
        }
        if (!SAFE_METHODS.contains(ctx.method().name())) {
            OriginCheck.requireSameOrigin(ctx::header);
        }
    }

    private static String machineName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private static boolean hasLargeBody(Request request) {
        HttpFields headers = request.getHeaders();
        return headers.contains(HttpHeader.TRANSFER_ENCODING)
                || headers.getLongField(HttpHeader.CONTENT_LENGTH) > SMALL_BODY_BYTES_MAX;
    }

    private void add(Context ctx) {
        String id = cartId(ctx);
        CartInput.Add add = CartInput.add(id, ctx.bodyAsBytes());
        answer(ctx, ask(ctx, carts -> carts.add(id, add.sku(), add.quantity(), add.context())));
    }

    private void remove(Context ctx) {
        String id = cartId(ctx);
        String sku = CartInput.sku(ctx.pathParam("sku"));
        Optional<CartContext> context = CartInput.context(id, ctx.queryParam("context"));
        answer(ctx, ask(ctx, carts -> carts.remove(id, sku, context)));
    }

    private CompletableFuture<Void> stream(Context ctx) {
        if (!streams.tryAcquire()) {
            throw Problem.of(503, "Too many streams", "the heap has room for " + CARTS_MAX)
                    .exception();
        }
        try {
            String id = nodeId(ctx);
            var node =
                    nodes.running().stream().filter(one -> one.id().equals(id)).findAny();
            BooleanSupplier isOpen =
                    () -> !isClosed && node.filter(nodes.running()::contains).isPresent();
            return ask(ctx, carts -> new CartStream().start(ctx, carts, cartId(ctx), isOpen))
                    .whenComplete((none, failure) -> streams.release());
        } catch (RuntimeException e) {
            streams.release();
            throw e;
        }
    }

    /** Responds with 200 if the node passes the check: ready for rolling restarts, serving for load balancers. */
    private void health(Context ctx, Predicate<Health> asked) {
        Health health = nodes.health(nodeId(ctx));
        ctx.status(asked.test(health) ? 200 : 503);
        Responses.json(ctx, HealthView.of(health));
    }

    /** Stops or starts a node. Responds with 409 if it is stopped or running already. */
    private void change(Context ctx, String already, Predicate<String> change) {
        String asked = ctx.pathParam("id");
        String id = known(asked)
                .orElseThrow(() ->
                        Problem.notFound("no node " + asked + "; known nodes: " + String.join(", ", nodes.ids())));
        if (!change.test(id)) {
            throw Problem.of(409, "Nothing to do", "node " + id + " is " + already)
                    .exception();
        }
        Responses.json(ctx, NodesView.NodeView.of(nodes, id));
    }

    private void answer(Context ctx, CartView cart) {
        metrics.answered(cart);
        Responses.json(ctx, cart);
    }

    private static String cartId(Context ctx) {
        return CartInput.cartId(ctx.pathParam("id"));
    }

    /** Runs a request through the chosen node, which may be stopped at any moment. */
    private <T> T ask(Context ctx, Function<Carts, T> request) {
        String id = nodeId(ctx);
        try {
            return request.apply(new Carts(nodes.carts(id), timeout));
        } catch (ValueException e) {
            throw Problem.failed(
                            500,
                            "A stored cart cannot be read",
                            "DELETE /carts/{id} removes it: " + e.getMessage(),
                            e.outcome())
                    .exception();
        } catch (IllegalStateException e) {
            if (nodes.view(id).isPresent() && nodes.health(id).live()) {
                throw e;
            }
            throw Problem.failed(503, "Node not running", String.valueOf(e.getMessage()), Outcome.NOT_APPLIED)
                    .exception();
        }
    }

    private String nodeId(Context ctx) {
        String asked = ctx.queryParam("node");
        if (asked == null) {
            return nodes.ids().get(0);
        }
        return known(asked).orElseThrow(() -> Problem.badInput("node", asked, String.join(", ", nodes.ids())));
    }

    private Optional<String> known(String asked) {
        String id = asked.toLowerCase(Locale.ROOT);
        return nodes.ids().stream()
                .filter(known -> known.toLowerCase(Locale.ROOT).equals(id))
                .findFirst();
    }

    private void measure(Context ctx, Float millis) {
        Endpoint matched = ctx.endpoints().matchedHttpEndpoint();
        String route = matched == null ? "(none)" : matched.path;
        metrics.request(ctx.method().name(), route, ctx.statusCode(), Duration.ofNanos((long) (millis * 1_000_000)));
    }

    int port() {
        return http.port();
    }

    /** Stops the server. Running requests may finish within two seconds. */
    @Override
    public void close() {
        isClosed = true;
        http.stop();
        metrics.close();
    }
}
