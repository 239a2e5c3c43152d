package io.dynamo.dashboard.page;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.InspectedCluster;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.PageFiles;
import io.dynamo.dashboard.http.Routes;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventReceiver;
import io.dynamo.dashboard.model.Journal;
import io.dynamo.dashboard.model.KeyHistories;
import java.time.Clock;
import java.util.function.Function;

/** Serves the page of one store and its read-only API: ring, versions, hints, trees, gossip and traces. */
public final class StorePage implements AutoCloseable {

    public static final PageFiles FILES = new PageFiles(StorePage.class, "/io/dynamo/dashboard/page");

    /** The components of the page, with which the example application adds routes of its own. */
    public record Parts(
            Routes routes,
            Journal journal,
            EventLog log,
            ClusterWatch watch,
            KeyHistories histories,
            RingApi ring,
            DataApi data) {}

    private final Routes routes = new Routes();
    private final Parts parts;

    /** Subscribes to the events of a store; {@code text} converts its values for display. */
    public StorePage(ClusterBackend backend, String store, Function<byte[], String> text) {
        // Event numbers start at the time in microseconds, so that they exceed those of the server's earlier runs.
        Journal journal = new Journal(Clock.systemUTC().millis() * 1_000);
        EventLog log = new EventLog(journal);
        KeyHistories histories = new KeyHistories(
                journal,
                backend.nodeIds(),
                text,
                backend.watchedMax(),
                /* keepsOldValues= */ backend.description().isDemo(),
                Clock.systemUTC());
        EventReceiver.Parts events = EventReceiver.Parts.create(journal, backend.nodeIds());
        ClusterWatch watch = new ClusterWatch(backend, journal, events, store);
        RingApi ring = new RingApi(backend, watch, store);
        InsightApi insight = new InsightApi(watch, log, histories, events);
        MerkleApi merkle = new MerkleApi(backend, histories, events.comparisons(), ring, store);
        DataApi data = new DataApi(backend, histories, events.traces(), ring);
        this.parts = new Parts(routes, journal, log, watch, histories, ring, data);
        watch.whenMoved(
                () -> histories.forgetFormerPrimaries(keys -> backend.anyNode().places(keys)));
        watch.repeat(histories::discardExpiredValues);
        backend.listen(new EventReceiver(store, journal, log, histories, events, backend));

        addJsonRoute("/api/cluster", insight::cluster);
        addJsonRoute("/api/ring", ring::ring);
        addJsonRoute("/api/ring/key/{key}", ring::key);
        addJsonRoute("/api/data", data::keys);
        addJsonRoute("/api/data/{key}", data::get);
        addJsonRoute(
                "/api/versions/{key}",
                backend instanceof InspectedCluster real
                        ? new ResultApi(real, histories, events.traces(), data)::versions
                        : insight::versions);
        addJsonRoute("/api/merkle", merkle::compare);
        addJsonRoute("/api/gossip", insight::gossip);
        addJsonRoute("/api/events", insight::events);
        addJsonRoute("/api/traces/{id}", insight::trace);
        routes.add("GET", "/api/stream", new EventStreams(journal)::serve);
    }

    public Parts parts() {
        return parts;
    }

    /** Serves a request; {@code path} is relative to the page's directory, and starts with a slash. */
    public void serve(HttpCall call, String path) {
        if (!FILES.send(call, path, "index.html")) {
            routes.serve(call, path);
        }
    }

    private void addJsonRoute(String path, Function<HttpCall, Object> answer) {
        routes.add("GET", path, call -> call.sendJson(answer.apply(call)));
    }

    /** Stops all background work, but leaves the backend open. */
    @Override
    public void close() {
        parts.watch().close();
    }
}
