package io.dynamo.examples.dashboard.control;

import io.dynamo.api.Context;
import io.dynamo.api.WriteResult;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.dashboard.backend.NodeAccess;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Json;
import io.dynamo.dashboard.http.JsonText;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.KeyHistories;
import io.dynamo.dashboard.model.RequestTrace;
import io.dynamo.dashboard.model.Version;
import io.dynamo.dashboard.page.DataApi;
import io.dynamo.dashboard.page.RingApi;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Writes and deletes keys. Each response also reports what the replicas did. */
final class WritesApi {

    private static final int NAMES_AT_ONCE = 1_000;

    /** The page merges values recursively. */
    private static final int DEPTH_MAX = 1_000;

    private static final List<String> PUT_FIELDS = List.of("value", "context", "node");

    /**
     * The response to a write.
     *
     * @param success always true, because a failure is a {@link Problem}
     * @param preferenceList the key's primaries
     * @param version the name of the new version in the key's history
     * @param context the context for a write that replaces this one
     */
    record Written(
            String key,
            boolean success,
            String coordinator,
            List<String> preferenceList,
            List<RequestTrace.Replica> replicas,
            int acks,
            int w,
            List<Version.Entry> clock,
            @Nullable String version,
            String context,
            @Nullable Long traceId) {}

    private final DemoCluster backend;
    private final KeyHistories histories;
    private final DataApi data;
    private final RingApi ring;
    private final Workload workload;

    WritesApi(DemoCluster backend, KeyHistories histories, DataApi data, RingApi ring, Workload workload) {
        this.backend = backend;
        this.histories = histories;
        this.data = data;
        this.ring = ring;
        this.workload = workload;
    }

    /** {@code PUT /api/data/{key}}. The body is the value, or an object with the value and the writer's context. */
    Object put(HttpCall call) {
        String key = Input.key(call);
        if (call.bodyAsBytes().length == 0) {
            throw Problem.badInput("value", "(no body)", "a JSON value, or an object with the field value");
        }
        if (!Arrays.equals(call.body().getBytes(StandardCharsets.UTF_8), call.bodyAsBytes())) {
            throw Problem.badInput("value", call.body(), "text in UTF-8");
        }
        String body = JsonText.of(call.body());
        Map<String, String> members = JsonText.members(body);
        Map<String, String> fields = members.containsKey("value") ? members : Map.of("value", body);
        Input.onlyFields(fields.keySet(), PUT_FIELDS);
        String value = fields.getOrDefault("value", body);
        int depth = JsonText.depth(value);
        if (depth > DEPTH_MAX) {
            throw Problem.badInput("value", "(" + depth + " nested levels)", "at most " + DEPTH_MAX + " levels");
        }
        return write(key, value, Input.context(text(call, fields, "context")), text(call, fields, "node"));
    }

    /** Returns a string from the fields of the body, which are JSON texts, or else from the query. */
    private static Optional<String> text(HttpCall call, Map<String, String> fields, String name) {
        String json = fields.getOrDefault(name, "null");
        JsonNode value = Json.read(json.getBytes(StandardCharsets.UTF_8));
        if (value == null || !(value.isString() || value.isNull())) {
            throw Problem.badInput(name, json, "a string");
        }
        return Optional.ofNullable(value.isNull() ? call.queryParam(name) : value.stringValue());
    }

    /** {@code DELETE /api/data/{key}}. Without a context it deletes the current versions. */
    Object delete(HttpCall call) {
        String key = Input.key(call);
        Optional<String> context = Optional.ofNullable(call.queryParam("context"));
        Optional<String> node = Optional.ofNullable(call.queryParam("node"));
        return write(
                key,
                null,
                context.isPresent() ? Input.context(context) : currentContext(key, data.entryNode(key, node)),
                node);
    }

    private Context currentContext(String key, String entry) {
        data.watch(key);
        NodeAccess.Found found = node(entry).get(key);
        if (found.siblings().isEmpty()) {
            throw Problem.noKey(key, null, found.context().toToken());
        }
        histories.recordRead(key, found.siblings(), found.context());
        return found.context();
    }

    /** A null value deletes the key. */
    private Written write(String key, @Nullable String value, Context seen, Optional<String> asked) {
        if (workload.owns(key)) {
            throw Problem.of(
                            409,
                            "The key is taken",
                            "The background writes use " + key
                                    + " to check that none of them is lost. Choose another key.")
                    .exception();
        }
        String entry = data.entryNode(key, asked);
        data.watch(key);
        DataApi.Traced<WriteResult> done = value == null
                ? data.traced(Operation.DELETE, entry, key, () -> node(entry).delete(key, seen))
                : data.traced(Operation.PUT, entry, key, () -> node(entry).put(key, value, seen));
        WriteResult result = done.answer();
        Optional<Version> version =
                DataApi.awaitResult(histories.recordWrite(key, result.coordinator(), value, seen, result.context()));
        Optional<RequestTrace> trace = done.trace();
        List<RequestTrace.Replica> replicas = trace.map(RequestTrace::replicas).orElse(List.of());
        PlacedKey place = ring.place(key);
        return new Written(
                key,
                true,
                NodeIds.PAPER.format(result.coordinator()),
                NodeIds.PAPER.format(place.preferenceList().subList(0, place.n())),
                replicas,
                Math.max(result.acknowledged().size(), (int)
                        replicas.stream().filter(RequestTrace.Replica::ok).count()),
                ring.config().w(),
                version.map(Version::clock).orElse(List.of()),
                version.map(Version::name).orElse(null),
                result.context().toToken(),
                trace.map(RequestTrace::id).orElse(null));
    }

    /** {@code GET /api/unused/{key}}: the key, or if it has been written, another one in the same partition. */
    Object unused(HttpCall call) {
        String key = Input.key(call);
        int partition = ring.place(key).partition();
        Set<String> stored = Set.copyOf(backend.anyNode().keys(Integer.MAX_VALUE));
        String stem = key.replaceFirst("\\d+$", "");
        Stream<List<String>> numbered = IntStream.iterate(1, first -> first + NAMES_AT_ONCE)
                .mapToObj(first -> IntStream.range(first, first + NAMES_AT_ONCE)
                        .mapToObj(number -> stem + number)
                        .toList());
        return Stream.concat(Stream.of(List.of(key)), numbered)
                .map(names -> ring.placeKeys(names).stream()
                        .filter(name -> name.partition() == partition && !stored.contains(name.key()))
                        .filter(name -> histories.view(name.key()).isEmpty())
                        .findFirst())
                .flatMap(Optional::stream)
                .findFirst()
                .orElseThrow();
    }

    private DemoNode node(String id) {
        return backend.node(id).orElseThrow(() -> data.notRunning(id));
    }
}
