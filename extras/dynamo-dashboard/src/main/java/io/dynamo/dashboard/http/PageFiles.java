package io.dynamo.dashboard.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/** Serves the page: a few files, read once. Nothing is loaded from elsewhere, and the headers see to that. */
public final class PageFiles {

    private static final List<String> FILES = List.of(
            "dashboard.css",
            "cluster.js",
            "draw.js",
            "gossip.js",
            "hints.js",
            "log.js",
            "main.js",
            "members.js",
            "menu.js",
            "quorum.js",
            "requests.js",
            "ring.js",
            "tours.js",
            "trace.js",
            "trees.js",
            "versions.js");
    // The page positions what it draws by style attributes that scripts set; those are no inline styles.
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private PageFiles() {}

    /** Serves the page below a path, which is empty or begins with a slash. */
    public static void addTo(RoutesConfig routes, String path) {
        byte[] index = read("index.html");
        routes.get(path + "/", ctx -> {
            if (ctx.path().endsWith("/")) {
                send(ctx, "text/html; charset=utf-8", index);
            } else {
                // The page names its files relative to its own address.
                ctx.redirect(ctx.path() + "/");
            }
        });
        for (String file : FILES) {
            byte[] bytes = read(file);
            String type = file.endsWith(".css") ? "text/css; charset=utf-8" : "text/javascript; charset=utf-8";
            routes.get(path + "/" + file, ctx -> send(ctx, type, bytes));
        }
    }

    private static void send(Context ctx, String contentType, byte[] bytes) {
        ctx.header("Content-Security-Policy", POLICY)
                .header("Cache-Control", "no-cache")
                .header("Referrer-Policy", "no-referrer")
                .header("X-Content-Type-Options", "nosniff")
                .contentType(contentType)
                .result(bytes);
    }

    public static byte[] read(String file) {
        try (InputStream in = Objects.requireNonNull(
                PageFiles.class.getResourceAsStream("/io/dynamo/dashboard/page/" + file), file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
