package io.dynamo.dashboard.http;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One HTTP request and its response. Not thread-safe: only the thread that serves the request uses it. */
public final class HttpCall {

    private static final int BODY_BYTES_MAX = 2 << 20;

    private final HttpExchange http;
    private final RequestThreads threads;
    private String pathParameter = "";
    private byte @Nullable [] body;
    private int status = 200;

    HttpCall(HttpExchange http, RequestThreads threads) {
        this.http = http;
        this.threads = threads;
    }

    public String method() {
        return http.getRequestMethod();
    }

    /** Returns the path without decoding it. */
    public String path() {
        return http.getRequestURI().getRawPath();
    }

    public @Nullable String header(String name) {
        return http.getRequestHeaders().getFirst(name);
    }

    /** Returns the decoded path segment that matched the placeholder of the route, such as <code>{key}</code>. */
    public String pathParam() {
        return URLDecoder.decode(pathParameter.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    void setPathParam(String encoded) {
        pathParameter = encoded;
    }

    public @Nullable String queryParam(String name) {
        return Stream.of(Objects.requireNonNullElse(http.getRequestURI().getRawQuery(), "")
                        .split("&"))
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8))
                .findFirst()
                .orElse(null);
    }

    public byte[] bodyAsBytes() {
        try {
            body = body == null ? http.getRequestBody().readNBytes(BODY_BYTES_MAX + 1) : body;
        } catch (IOException e) {
            throw Problem.badInput("body", "(incomplete)", "as many bytes as the request announces");
        }
        if (body.length > BODY_BYTES_MAX) {
            throw Problem.of(413, "Refused", "the body has more than " + BODY_BYTES_MAX + " bytes")
                    .exception();
        }
        return body;
    }

    public String body() {
        return new String(bodyAsBytes(), StandardCharsets.UTF_8);
    }

    public void status(int code) {
        status = code;
    }

    public void header(String name, String value) {
        http.getResponseHeaders().set(name, value);
    }

    public void sendJson(Object value) {
        send("application/json", Json.write(value).getBytes(StandardCharsets.UTF_8));
    }

    public void send(String contentType, byte[] content) {
        byte[] bytes = method().equals("HEAD") ? new byte[0] : content;
        threads.beginTransfer();
        try (OutputStream out = begin(contentType, bytes.length == 0 ? -1 : bytes.length)) {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Begins a response of unknown length. */
    public Writer stream(String contentType) throws IOException {
        return new OutputStreamWriter(begin(contentType, 0), StandardCharsets.UTF_8);
    }

    /** Sends the headers. For the JDK's server, a length of 0 means unknown, and -1 means no body. */
    private OutputStream begin(String contentType, int length) throws IOException {
        header("Content-Type", contentType);
        header("Cache-Control", "no-store");
        http.sendResponseHeaders(status, length);
        return http.getResponseBody();
    }
}
