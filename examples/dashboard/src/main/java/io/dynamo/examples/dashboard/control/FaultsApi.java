package io.dynamo.examples.dashboard.control;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.ClusterOverview.Config;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventLog.Kind;
import io.dynamo.dashboard.page.RingApi;
import io.dynamo.examples.dashboard.control.ClusterFaults.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;

/** Serves the routes that inject faults, and that change N, R and W. */
final class FaultsApi {

    private static final int DELAY_MILLIS_MAX = 10_000;
    private static final int DISK_MILLIS_MAX = 1_000;
    private static final List<String> LINK_FIELDS =
            List.of("from", "to", "cut", "oneWay", "delayMillis", "lossPercent");

    /** Slightly longer than the nodes try to agree. */
    private static final Duration CONFIGURED_LIMIT = Duration.ofSeconds(25);

    private record Disk(String node, long delayMillis) {}

    private record Links(List<ClusterBackend.Link> links) {}

    private final DemoCluster backend;
    private final ClusterWatch watch;
    private final EventLog log;
    private final RingApi ring;
    private final FaultInjector injector;
    private final String store;

    FaultsApi(
            DemoCluster backend, ClusterWatch watch, EventLog log, RingApi ring, FaultInjector injector, String store) {
        this.backend = backend;
        this.watch = watch;
        this.log = log;
        this.ring = ring;
        this.injector = injector;
        this.store = store;
    }

    private String node(HttpCall call) {
        return ring.requireNodeId(call.pathParam());
    }

    /** {@code POST /api/nodes/{id}/kill}. */
    Object kill(HttpCall call) {
        return injector.kill(node(call));
    }

    /** {@code POST /api/nodes/{id}/pause}. */
    Object pause(HttpCall call) {
        return injector.pause(node(call));
    }

    /** {@code POST /api/nodes/{id}/revive}. */
    Object revive(HttpCall call) {
        return injector.revive(node(call));
    }

    /** {@code POST /api/nodes/{id}/disk}. */
    Object disk(HttpCall call) {
        String id = node(call);
        JsonNode body = Input.object(call);
        Input.onlyFields(body, List.of("delayMillis"));
        int millis = Input.number(body, "delayMillis", 0, DISK_MILLIS_MAX).orElse(0);
        injector.slowDisk(id, Duration.ofMillis(millis));
        return new Disk(NodeIds.format(id), millis);
    }

    /** {@code POST /api/cluster/config}. */
    Object configure(HttpCall call) {
        JsonNode body = Input.object(call);
        Input.onlyFields(body, List.of("n", "r", "w"));
        Config now = watch.config();
        int n = Input.number(body, "n", 1, backend.ids().size()).orElse(now.n());
        Config next = new Config(
                n,
                Input.number(body, "r", 1, n).orElse(Math.min(now.r(), n)),
                Input.number(body, "w", 1, n).orElse(Math.min(now.w(), n)));
        if (next.equals(now)) {
            return now;
        }
        log.add(Kind.NODE, "N becomes " + n + ", R " + next.r() + " and W " + next.w(), List.of());
        if (!apply(next)) {
            call.status(202);
        }
        return watch.config();
    }

    /** {@code POST /api/network}. */
    Object network(HttpCall call) {
        JsonNode body = Input.object(call);
        Input.onlyFields(body, LINK_FIELDS);
        List<String> from = nodes(body, "from");
        List<String> to = nodes(body, "to");
        boolean oneWay = Input.flag(body, "oneWay", false);
        Fault fault = new Fault(
                Input.flag(body, "cut", false),
                Duration.ofMillis(
                        Input.number(body, "delayMillis", 0, DELAY_MILLIS_MAX).orElse(0)),
                Input.number(body, "lossPercent", 0, 100).orElse(0) / 100.0);
        from.stream().filter(to::contains).findFirst().ifPresent(both -> {
            throw Problem.badInput("to", NodeIds.format(both), "nodes that are not in from");
        });
        injector.links(from, to, fault, oneWay);
        return new Links(backend.faults().links());
    }

    /** Parses one node id or a list of ids. */
    private List<String> nodes(JsonNode body, String field) {
        JsonNode value = body.path(field);
        List<String> asked = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(one -> asked.add(one.isString() ? one.stringValue() : one.toString()));
        } else if (value.isString()) {
            asked.add(value.stringValue());
        }
        if (asked.isEmpty()) {
            throw Problem.badInput(field, value.toString(), "a node or a list of nodes: " + ring.knownIds());
        }
        return asked.stream()
                .map(id -> ring.findNodeId(id).orElseThrow(() -> Problem.badInput(field, id, ring.knownIds())))
                .toList();
    }

    /**
     * Changes N, R and W of the shown store.
     *
     * @return whether all running nodes use them now; if not, the change waits for nodes that are down
     */
    private boolean apply(Config next) {
        StoreQuorum wanted = new StoreQuorum(store, next.n(), next.r(), next.w());
        ClusterAdmin admin = backend.anyNode().admin();
        CompletableFuture<Membership> change = admin.change(wanted).toCompletableFuture();
        BooleanSupplier isUsed = () -> backend.serving().stream()
                .allMatch(node -> node.members().quorum(store).equals(wanted));
        watch.await(() -> change.isDone() || isUsed.getAsBoolean() || isWaiting(admin), CONFIGURED_LIMIT);
        change.handle((done, why) -> Optional.ofNullable(why))
                .getNow(Optional.empty())
                .ifPresent(why -> {
                    Throwable cause = why.getCause() == null ? why : why.getCause();
                    throw Problem.of(503, "Not confirmed", String.valueOf(cause.getMessage()))
                            .exception();
                });
        boolean isDone =
                change.isDone() || ClusterWatch.tryQuery(isUsed::getAsBoolean).orElse(false);
        if (isDone) {
            watch.reportOutcome("N = " + next.n() + ", R = " + next.r() + ", W = " + next.w());
        }
        return isDone;
    }

    /** Returns whether moving partitions wait for a node that is down. */
    private boolean isWaiting(ClusterAdmin admin) {
        return admin.members().phase() != Phase.STABLE
                && backend.ids().stream().anyMatch(id -> backend.node(id).isEmpty());
    }
}
