package io.dynamo.dashboard.page;

import com.fasterxml.jackson.databind.JsonNode;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.ClusterFaults;
import io.dynamo.dashboard.backend.ClusterFaults.Fault;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.load.FaultInjector;
import io.dynamo.dashboard.model.ClusterState.Config;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventLog.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Serves the routes that inject faults, and that change N, R and W. */
final class FaultsApi {

    private static final int DELAY_MILLIS_MAX = 10_000;
    private static final int DISK_MILLIS_MAX = 1_000;
    private static final List<String> LINK_FIELDS =
            List.of("from", "to", "cut", "oneWay", "delayMillis", "lossPercent");

    private record Disk(String node, long delayMillis) {}

    private record Links(List<ClusterFaults.Link> links) {}

    private final ClusterBackend backend;
    private final ClusterWatch watch;
    private final EventLog log;
    private final RingApi ring;
    private final FaultInjector injector;

    FaultsApi(ClusterBackend backend, ClusterWatch watch, EventLog log, RingApi ring, FaultInjector injector) {
        this.backend = backend;
        this.watch = watch;
        this.log = log;
        this.ring = ring;
        this.injector = injector;
    }

    private String node(HttpCall call) {
        return ring.existing(call.pathParam());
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
        return new Disk(NodeIds.shown(id), millis);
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
        if (!watch.configure(next)) {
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
            throw Problem.badInput("to", NodeIds.shown(both), "nodes that are not in from");
        });
        injector.links(from, to, fault, oneWay);
        return new Links(backend.faults().links());
    }

    /** Parses one node id or a list of ids. */
    private List<String> nodes(JsonNode body, String field) {
        JsonNode value = body.path(field);
        List<String> asked = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(one -> asked.add(one.asText()));
        } else if (value.isTextual()) {
            asked.add(value.textValue());
        }
        if (asked.isEmpty()) {
            throw Problem.badInput(field, value.toString(), "a node or a list of nodes: " + ring.knownIds());
        }
        return asked.stream()
                .map(id -> ring.known(id).orElseThrow(() -> Problem.badInput(field, id, ring.knownIds())))
                .toList();
    }
}
