package io.dynamo.dashboard.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/**
 * Serves the static files of a page. The security headers forbid loading anything from other servers.
 *
 * @param owner the class whose loader finds the files
 * @param directory the resource directory, as {@link Class#getResource} names it
 */
public record PageFiles(Class<?> owner, String directory) {

    // Scripts position the drawing through the CSSOM, which the policy does not count as inline style.
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** Serves {@code index.html} and its scripts and style sheets below a path, which is empty or begins with a slash. */
    public void addTo(RoutesConfig routes, String path, List<String> files) {
        byte[] index = read("index.html");
        routes.get(path + "/", ctx -> {
            if (ctx.path().endsWith("/")) {
                send(ctx, "text/html; charset=utf-8", index);
            } else {
                // The page's links are relative, so its address must end in a slash.
                ctx.redirect(ctx.path() + "/");
            }
        });
        for (String file : files) {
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

    public byte[] read(String file) {
        try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(directory + "/" + file), file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
