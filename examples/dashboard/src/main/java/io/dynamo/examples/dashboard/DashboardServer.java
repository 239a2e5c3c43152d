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

/** Serves a dashboard of its own on this machine. */
final class DashboardServer implements AutoCloseable {

    private static final int GRACE_MILLIS = 2_000;
    private static final long BODY_BYTES_MAX = 2L << 20;

    /** What Jetty counts for each part in which a body arrives. */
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

    /** Starts to serve; closing the server closes the cluster as well. */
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
            // Reads a whole body before a thread handles the request, so that half-sent ones cannot occupy all threads.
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

    /** HTTP first, so that no request meets a closed node. */
    @Override
    public void close() {
        dashboard.disconnect();
        http.stop();
        backend.close();
    }
}
