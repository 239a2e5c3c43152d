package io.dynamo.examples.dashboard;

import io.dynamo.api.Codec;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.PageFiles;
import io.dynamo.dashboard.http.WebServer;
import io.dynamo.dashboard.page.StorePage;
import io.dynamo.examples.dashboard.control.Controls;
import io.dynamo.examples.dashboard.control.DemoCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Serves the page of the example's store on loopback, with all its controls. */
final class DashboardServer implements AutoCloseable {

    /** The stories, and the description of the API. */
    private static final PageFiles FILES = new PageFiles(DashboardServer.class, "page");

    private final DemoCluster backend;
    private final StorePage page;
    private final Controls controls;
    private final WebServer http;

    private DashboardServer(DemoCluster backend, int port) {
        this.backend = backend;
        this.page = new StorePage(backend, EmbeddedAccess.STORE, Codec.utf8()::decode);
        this.controls = new Controls(backend, EmbeddedAccess.STORE, page.parts());
        page.parts()
                .routes()
                .add("GET", "/api/openapi.json", call -> call.send("application/json", FILES.read("openapi.json")));
        // The tour ends with links to these.
        for (String document : List.of("docs/guide.md", "examples/shopping-cart/README.md")) {
            page.parts()
                    .routes()
                    .add("GET", "/" + document, call -> call.send("text/plain; charset=utf-8", FILES.read(document)));
        }
        this.http = new WebServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), this::serve, NodeIds.PAPER::format);
    }

    /** Starts the server. Closing it also closes the cluster. */
    static DashboardServer start(DemoCluster backend, int port) {
        return new DashboardServer(backend, port);
    }

    private void serve(HttpCall call) {
        OriginCheck.requireHost(call::header, List.of("localhost"));
        if (!FILES.send(call, call.path(), "index.html")) {
            page.serve(call, call.path());
        }
    }

    int port() {
        return http.port();
    }

    /** Stops the HTTP server first, so that no request reaches a closed node. */
    @Override
    public void close() {
        controls.close();
        page.close();
        http.close();
        backend.close();
    }
}
