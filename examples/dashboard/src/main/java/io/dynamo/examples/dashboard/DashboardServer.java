package io.dynamo.examples.dashboard;

import io.dynamo.api.Codec;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.WebServer;
import io.dynamo.dashboard.model.ClusterState.Can;
import io.dynamo.dashboard.page.StorePage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Serves the page of the example's store on loopback, with all its controls. */
final class DashboardServer implements AutoCloseable {

    private final ClusterBackend backend;
    private final StorePage page;
    private final WebServer http;

    private DashboardServer(ClusterBackend backend, int port) {
        this.backend = backend;
        this.page = new StorePage(backend, EmbeddedAccess.STORE, Codec.utf8()::decode, new Can(true, true, true, true));
        this.http = new WebServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), this::serve, NodeIds::shown);
    }

    /** Starts the server. Closing it also closes the cluster. */
    static DashboardServer start(ClusterBackend backend, int port) {
        return new DashboardServer(backend, port);
    }

    private void serve(HttpCall call) {
        OriginCheck.requireHost(call::header, List.of("localhost"));
        page.serve(call, call.path());
    }

    int port() {
        return http.port();
    }

    /** Stops the HTTP server first, so that no request reaches a closed node. */
    @Override
    public void close() {
        page.close();
        http.close();
        backend.close();
    }
}
