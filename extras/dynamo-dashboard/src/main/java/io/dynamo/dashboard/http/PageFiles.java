package io.dynamo.dashboard.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the static files of a page. The security headers forbid loading anything from other servers.
 *
 * @param owner the class whose loader finds the files
 * @param directory the resource directory, as {@link Class#getResource} names it
 */
public record PageFiles(Class<?> owner, String directory) {

    // The policy forbids inline styles. Scripts may still set element.style, which is how they position the drawing.
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final Pattern NAME = Pattern.compile("/([\\w-]+\\.(css|js|html))");

    /** The security headers that are sent with every file. */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy", POLICY, "Referrer-Policy", "no-referrer", "X-Content-Type-Options", "nosniff");

    /** Sends the file at a path, or {@code index} for {@code /}. Returns false if there is no such file. */
    public boolean send(HttpCall call, String path, String index) {
        Matcher name = NAME.matcher(path.equals("/") ? "/" + index : path);
        if (!call.method().equals("GET")
                || !name.matches()
                || owner.getResource(directory + "/" + name.group(1)) == null) {
            return false;
        }
        HEADERS.forEach(call::header);
        call.send(contentType(name.group(1)), read(name.group(1)));
        return true;
    }

    private static String contentType(String file) {
        return (file.endsWith(".js") ? "text/javascript" : file.endsWith(".css") ? "text/css" : "text/html")
                + "; charset=utf-8";
    }

    public byte[] read(String file) {
        try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(directory + "/" + file), file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
