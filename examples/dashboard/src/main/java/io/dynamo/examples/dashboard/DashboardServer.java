package io.dynamo.examples.dashboard;

import io.dynamo.dashboard.Dashboard;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.ShownStore;
import io.dynamo.dashboard.http.Failures;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.model.ClusterState.Can;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import java.util.List;
import org.eclipse.jetty.server.handler.EagerContentHandler;

/** Serves the dashboard of a cluster on loopback. */
final class DashboardServer implements AutoCloseable {

    private static final int GRACE_MILLIS = 2_000;
    private static final long BODY_BYTES_MAX = 2L << 20;

    /** The overhead that Jetty counts for each chunk of a body. */
    private static final int BODY_FRAMING_BYTES = 16;

    private final ClusterBackend backend;
    private final Dashboard dashboard;
    private final Javalin http;

    private DashboardServer(ClusterBackend backend, int port) {
        this.backend = backend;
        this.dashboard = new Dashboard(backend, ShownStore.DATA, new Can(true, true, true, true));
        this.http = Javalin.create(this::configure);
        http.start("127.0.0.1", port);
    }

    /** Starts the server. Closing it also closes the cluster. */
    static DashboardServer start(ClusterBackend backend, int port) {
        return new DashboardServer(backend, port);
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
            // Reads the whole body before a thread handles the request, so that stalled uploads cannot occupy all
            // threads.
            server.setHandler(new EagerContentHandler(
                    new EagerContentHandler.RetainedContentLoaderFactory(BODY_BYTES_MAX, BODY_FRAMING_BYTES, true)));
        });
        config.jetty.modifyHttpConfiguration(settings -> settings.setSendServerVersion(false));
        config.routes.before(ctx -> OriginCheck.requireHost(ctx, List.of("localhost")));
        dashboard.addTo(config.routes, "");
        Failures.addTo(config.routes);
    }

    int port() {
        return http.port();
    }

    /** Stops the HTTP server first, so that no request reaches a closed node. */
    @Override
    public void close() {
        dashboard.disconnect();
        http.stop();
        backend.close();
    }
}
