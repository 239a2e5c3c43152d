package io.dynamo.dashboard.page;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.PageFiles;
import io.dynamo.dashboard.http.Routes;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.Comparisons;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventReceiver;
import io.dynamo.dashboard.model.GossipNews;
import io.dynamo.dashboard.model.HintTable;
import io.dynamo.dashboard.model.Journal;
import io.dynamo.dashboard.model.KeyHistories;
import io.dynamo.dashboard.model.Traces;
import java.time.Clock;
import java.util.function.Function;

/** Serves the page of one store and its read-only API: ring, versions, hints, trees, gossip and traces. */
public final class StorePage implements AutoCloseable {

    public static final PageFiles FILES = new PageFiles(StorePage.class, "/io/dynamo/dashboard/page");

    /** What the example needs to add routes of its own. */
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

    /** Begins to follow a store; {@code text} converts its values. */
    public StorePage(ClusterBackend backend, String store, Function<byte[], String> text) {
        Journal journal = new Journal(Clock.systemUTC().millis() * 1_000);
        EventLog log = new EventLog(journal);
        KeyHistories histories = new KeyHistories(journal, text, backend.watchedMax());
        EventReceiver.Parts events =
                new EventReceiver.Parts(new Traces(), new HintTable(), new Comparisons(), new GossipNews(journal));
        ClusterWatch watch = new ClusterWatch(backend, journal, events, store);
        RingApi ring = new RingApi(backend, watch, store);
        InsightApi insight = new InsightApi(watch, log, histories, events);
        MerkleApi merkle = new MerkleApi(backend, histories, events.comparisons(), ring, store);
        DataApi data = new DataApi(backend, histories, events.traces(), ring);
        this.parts = new Parts(routes, journal, log, watch, histories, ring, data);
        watch.whenMoved(() -> histories.ownersChanged(keys -> backend.anyNode().places(keys)));
        backend.listen(new EventReceiver(store, journal, log, histories, events, backend));

        read("/api/cluster", insight::cluster);
        read("/api/ring", ring::ring);
        read("/api/ring/key/{key}", ring::key);
        read("/api/data", data::keys);
        read("/api/data/{key}", data::get);
        read("/api/versions/{key}", insight::versions);
        read("/api/merkle", merkle::compare);
        read("/api/gossip", insight::gossip);
        read("/api/events", insight::events);
        read("/api/traces/{id}", insight::trace);
        routes.add("GET", "/api/stream", new EventStreams(journal)::serve);
    }

    public Parts parts() {
        return parts;
    }

    /** Serves a request; {@code path} is the part of its path from the page's directory on. */
    public void serve(HttpCall call, String path) {
        if (!FILES.send(call, path, "index.html")) {
            routes.serve(call, path);
        }
    }

    private void read(String path, Function<HttpCall, Object> answer) {
        routes.add("GET", path, call -> call.sendJson(answer.apply(call)));
    }

    /** Stops all background work, but leaves the backend open. */
    @Override
    public void close() {
        parts.watch().close();
    }
}
