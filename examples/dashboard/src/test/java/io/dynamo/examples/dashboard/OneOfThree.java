package io.dynamo.examples.dashboard;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.dashboard.Dashboard;
import io.javalin.Javalin;
import java.util.List;

/** An application that shows the page for its own cluster, but runs only node A: B and C stand for nodes in other processes. */
final class OneOfThree implements AutoCloseable {

    private final LocalCluster cluster = DynamoNode.local(3);
    private final Dashboard dashboard = Dashboard.writable(() -> List.of(cluster.node("a")), "essays");
    private final Javalin http = Javalin.create(config -> {
        config.startup.showJavalinBanner = false;
        dashboard.addTo(config.routes, "");
    });

    OneOfThree() {
        http.start("127.0.0.1", 0);
    }

    int port() {
        return http.port();
    }

    void kill(String id) {
        cluster.kill(id);
    }

    void closeDashboard() {
        dashboard.close();
    }

    @Override
    public void close() {
        dashboard.close();
        http.stop();
        cluster.close();
    }
}
