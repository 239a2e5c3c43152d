package io.dynamo.examples.dashboard.control;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.page.RingApi;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import tools.jackson.databind.JsonNode;

/** Starts news that travels by gossip alone (Dynamo §4.8.1). */
final class GossipApi {

    /**
     * A change that only one node knows so far.
     *
     * @param number the number of the change, as in the cluster's state
     */
    private record Rumour(String node, String news, long number) {}

    private final DemoCluster backend;
    private final ClusterWatch watch;
    private final EventLog log;
    private final RingApi ring;
    private final String store;

    GossipApi(DemoCluster backend, ClusterWatch watch, EventLog log, RingApi ring, String store) {
        this.backend = backend;
        this.watch = watch;
        this.log = log;
        this.ring = ring;
        this.store = store;
    }

    /** {@code POST /api/gossip}: one node changes R, and tells no other. */
    Object start(HttpCall call) {
        JsonNode body = Input.object(call);
        Input.onlyFields(body, List.of("node", "r"));
        String asked = Input.text(body, "node").orElse("");
        DemoNode node = ring.findNodeId(asked)
                .flatMap(backend::node)
                .orElseThrow(() -> Problem.badInput("node", asked, "a node that is up"));
        ClusterAdmin.Membership members = node.admin().members();
        if (members.phase() != ClusterAdmin.Phase.STABLE) {
            throw Problem.of(409, "Not now", "one change at a time: partitions are still moving")
                    .exception();
        }
        StoreQuorum now = members.quorum(store);
        int r = Input.number(body, "r", 1, now.n()).orElse(now.r());
        if (r == now.r()) {
            throw Problem.badInput("r", body.path("r").asString(""), "1 to " + now.n() + ", except the present " + r);
        }
        long number = change(node, new StoreQuorum(store, now.n(), r, now.w()));
        Rumour rumour = new Rumour(NodeIds.PAPER.format(ring.requireNodeId(asked)), "R = " + r, number);
        log.add(
                EventLog.Kind.NODE,
                rumour.node() + " changes R to " + r + ", and lets gossip spread the change",
                List.of(rumour.node()));
        watch.announce(rumour.news(), number);
        return rumour;
    }

    private static long change(DemoNode node, StoreQuorum wanted) {
        try {
            return node.inspect().changeByGossip(wanted).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw Problem.of(
                            503,
                            "Not confirmed",
                            String.valueOf(
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage()))
                    .exception();
        }
    }
}
