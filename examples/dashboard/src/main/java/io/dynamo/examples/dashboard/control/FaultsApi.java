package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.page.RingApi;
import io.dynamo.examples.dashboard.control.ClusterFaults.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Serves the routes that inject faults. */
final class FaultsApi {

    private static final int DELAY_MILLIS_MAX = 10_000;
    private static final int DISK_MILLIS_MAX = 1_000;
    private static final List<String> LINK_FIELDS =
            List.of("from", "to", "cut", "oneWay", "delayMillis", "lossPercent");

    private record Disk(String node, long delayMillis) {}

    private record Links(List<ClusterBackend.Link> links) {}

    private final DemoCluster backend;
    private final RingApi ring;
    private final FaultInjector injector;

    FaultsApi(DemoCluster backend, RingApi ring, FaultInjector injector) {
        this.backend = backend;
        this.ring = ring;
        this.injector = injector;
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
        return new Disk(NodeIds.PAPER.format(id), millis);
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
            throw Problem.badInput("to", NodeIds.PAPER.format(both), "nodes that are not in from");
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
}
