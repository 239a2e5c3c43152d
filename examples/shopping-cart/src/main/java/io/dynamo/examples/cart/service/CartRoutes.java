package io.dynamo.examples.cart.service;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dynamo.api.Dynamo;
import io.dynamo.api.admin.Health;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.javalin.http.HandlerType;
import io.javalin.http.UnsupportedMediaTypeResponse;
import io.javalin.json.JavalinJackson;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the carts over HTTP.
 *
 * <pre>{@code
 * Javalin.create(new CartRoutes(request -> node)::addTo).start("127.0.0.1", 8080);
 * }</pre>
 */
public final class CartRoutes {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N} ._-]{0,63}");
    private static final String NAME_RULE =
            "must be a letter or digit, followed by at most 63 letters, digits, spaces, dots, hyphens or underscores";
    private static final String QUANTITY_RULE = "must be from 1 to 1000000";
    private static final Pattern LOCALHOST_OR_ADDRESS = Pattern.compile("(?i)localhost|[0-9.]+|\\[[0-9a-f:.]+]");

    private record NewItem(String sku, int quantity) {}

    private record NewQuantity(int quantity) {}

    private record Move(String from) {}

    private final Function<Context, Dynamo> dynamo;
    private final List<String> hostNames;

    /**
     * Creates the routes.
     *
     * @param dynamo returns the node or client for a request; most applications have only one
     * @param hostNames the names that the {@code Host} header may contain, besides localhost and IP addresses
     */
    public CartRoutes(Function<Context, Dynamo> dynamo, String... hostNames) {
        this.dynamo = dynamo;
        this.hostNames = List.of(hostNames);
    }

    /** Adds the routes. The size limit, JSON mapper, header checks and error responses apply to the whole server. */
    public void addTo(JavalinConfig config) {
        config.http.maxRequestSize = 4_096;
        config.jsonMapper(new JavalinJackson().updateMapper(CartRoutes::parseStrictly));
        CartEvents events = new CartEvents(config);
        config.routes.before(this::refuseUnknownHost);
        config.routes.before(CartRoutes::refuseCrossSiteWrite);
        config.routes.before(CartRoutes::refuseUnknownCharset);
        config.routes.get("/carts/{id}", ctx -> ctx.json(carts(ctx).get(name(ctx, "id"))));
        config.routes.delete("/carts/{id}", ctx -> ctx.json(carts(ctx).delete(name(ctx, "id"))));
        config.routes.post("/carts/{id}/items", this::addItem);
        config.routes.put("/carts/{id}/items/{sku}", this::setQuantity);
        config.routes.delete("/carts/{id}/items/{sku}", this::removeItem);
        config.routes.post("/carts/{id}/move", this::move);
        config.routes.post("/carts/{id}/checkout", ctx -> ctx.json(carts(ctx).checkOut(name(ctx, "id"))));
        config.routes.get("/events/carts/{id}", ctx -> events.send(ctx, dynamo.apply(ctx), name(ctx, "id")));
        for (HandlerType method : List.of(HandlerType.GET, HandlerType.HEAD)) {
            config.routes.addHttpHandler(method, "/health", ctx -> health(ctx, Health::ready));
            config.routes.addHttpHandler(method, "/health/recovered", ctx -> health(ctx, Health::recovered));
        }
        ErrorResponses.addTo(config);
    }

    private void addItem(Context ctx) {
        NewItem item = ctx.bodyValidator(NewItem.class)
                .check("sku", it -> isName(it.sku()), NAME_RULE)
                .check("quantity", it -> isQuantity(it.quantity()), QUANTITY_RULE)
                .get();
        ctx.json(carts(ctx).add(name(ctx, "id"), item.sku(), item.quantity()));
    }

    private void setQuantity(Context ctx) {
        NewQuantity line = ctx.bodyValidator(NewQuantity.class)
                .check("quantity", it -> isQuantity(it.quantity()), QUANTITY_RULE)
                .get();
        ctx.json(carts(ctx).set(name(ctx, "id"), name(ctx, "sku"), line.quantity()));
    }

    private void move(Context ctx) {
        Move move = ctx.bodyValidator(Move.class)
                .check("from", it -> isName(it.from()), NAME_RULE)
                .get();
        ctx.json(carts(ctx).move(move.from(), name(ctx, "id")));
    }

    private void removeItem(Context ctx) {
        ctx.json(carts(ctx).remove(name(ctx, "id"), name(ctx, "sku")));
    }

    private void health(Context ctx, Predicate<Health> check) {
        Health health = dynamo.apply(ctx).health();
        ctx.status(check.test(health) ? 200 : 503).json(health);
    }

    private Carts carts(Context ctx) {
        return new Carts(dynamo.apply(ctx));
    }

    private static String name(Context ctx, String parameter) {
        return ctx.pathParamAsClass(parameter, String.class)
                .check(CartRoutes::isName, NAME_RULE)
                .get();
    }

    private static boolean isName(@Nullable String text) {
        return text != null && NAME.matcher(text).matches();
    }

    private static boolean isQuantity(int quantity) {
        return quantity >= 1 && quantity <= 1_000_000;
    }

    private static void parseStrictly(ObjectMapper json) {
        json.disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT).enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    private static void refuseUnknownCharset(Context ctx) {
        String charset = Objects.requireNonNullElse(ctx.characterEncoding(), "UTF-8");
        try {
            var unused = Charset.forName(charset);
        } catch (IllegalArgumentException e) {
            throw new UnsupportedMediaTypeResponse("charset must be a known one such as UTF-8, not " + charset);
        }
    }

    /** Prevents DNS rebinding. Such a page could set {@code X-Forwarded-Host}, so that header is not trusted. */
    private void refuseUnknownHost(Context ctx) {
        // Browsers always send the header, but the health checks of some proxies do not.
        String name =
                Objects.requireNonNullElse(ctx.header("Host"), "localhost").replaceFirst(":[0-9]*$", "");
        if (!LOCALHOST_OR_ADDRESS.matcher(name).matches() && hostNames.stream().noneMatch(name::equalsIgnoreCase)) {
            throw new ForbiddenResponse("Host must be localhost, an IP address or an allowed host name, not " + name);
        }
    }

    /**
     * Prevents cross-site request forgery. A browser names the page's origin, and other clients do not. A reverse proxy
     * may replace the {@code Host} header, so a browser has two other ways to show that the page is ours. Over HTTPS it
     * sends {@code Sec-Fetch-Site}. Over plain HTTP, only our own pages can make it send a custom header, because this
     * server grants no CORS requests.
     */
    private static void refuseCrossSiteWrite(Context ctx) {
        String site = ctx.header("Sec-Fetch-Site");
        String origin = ctx.header("Origin");
        boolean isOurs = site != null
                ? site.equals("same-origin")
                : origin == null || origin.endsWith("://" + ctx.host()) || ctx.header("X-Requested-With") != null;
        if (!isOurs && !ctx.method().equals(HandlerType.GET)) {
            throw new ForbiddenResponse("pages of other sites may not write");
        }
    }
}
