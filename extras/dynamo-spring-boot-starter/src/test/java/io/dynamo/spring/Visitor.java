package io.dynamo.spring;

import io.dynamo.testsupport.ChildProcess;
import java.net.CookieManager;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;

/** Sends requests as a browser does, with one set of cookies for all ports. Does not follow redirects. */
final class Visitor {
    private final CookieManager cookies = new CookieManager();

    static Visitor withSession(String value) {
        HttpCookie cookie = new HttpCookie("SESSION", value);
        cookie.setPath("/");
        cookie.setVersion(0);
        Visitor visitor = new Visitor();
        visitor.cookies.getCookieStore().add(URI.create("http://127.0.0.1"), cookie);
        return visitor;
    }

    /** Returns a visitor who has stolen the current cookies. */
    Visitor copy() {
        Visitor thief = new Visitor();
        cookies.getCookieStore()
                .getCookies()
                .forEach(cookie -> thief.cookies.getCookieStore().add(URI.create("http://127.0.0.1"), cookie));
        return thief;
    }

    HttpResponse<String> get(int port, String path) {
        return send(request(port, path)).join();
    }

    /** Posts a form. The further headers are pairs of a name and a value. */
    HttpResponse<String> post(int port, String path, String form, String... headers) {
        HttpRequest.Builder request = request(port, path);
        return send((headers.length == 0 ? request : request.headers(headers))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(form)))
                .join();
    }

    CompletableFuture<HttpResponse<String>> begin(int port, String path) {
        return send(request(port, path));
    }

    BrowserSocket openSocket(int port) {
        BrowserSocket socket = new BrowserSocket();
        socket.attach(HttpClient.newBuilder()
                .cookieHandler(cookies)
                .build()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + port + "/socket"), socket)
                .join());
        return socket;
    }

    /** Uses a new connection, because Tomcat closes one after an error, and the client would not repeat a post. */
    private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(cookies)
                .build();
        return http.sendAsync(request.build(), BodyHandlers.ofString()).whenComplete((_, _) -> http.shutdown());
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(ChildProcess.MAX_WAIT);
    }
}
