package io.dynamo.dashboard.page;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.PageFiles;
import io.dynamo.dashboard.http.Routes;
import io.dynamo.dashboard.load.Chaos;
import io.dynamo.dashboard.load.FaultInjector;
import io.dynamo.dashboard.load.Workload;
import io.dynamo.dashboard.model.ClusterState.Can;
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
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves the page of one store and its API: ring, versions, hints, trees, gossip and traces. */
public final class StorePage implements AutoCloseable {

    public static final PageFiles FILES = new PageFiles(StorePage.class, "/io/dynamo/dashboard/page");

    private final Routes routes = new Routes();
    private final Journal journal = new Journal(Clock.systemUTC().millis() * 1_000);
    private final EventStreams streams = new EventStreams(journal);
    private final ClusterWatch watch;
    private final Can can;
    private final DataApi data;
    private final RingApi ring;
    private final FaultInjector injector;
    private final FaultsApi faults;
    private final MembersApi members;
    private final InsightApi insight;
    private final MerkleApi merkle;
    private final GossipApi gossip;
    private final WorkloadApi workload;

    /** Begins to follow a store; {@code text} converts its values. */
    public StorePage(ClusterBackend backend, String store, Function<byte[], String> text, Can can) {
        EventLog log = new EventLog(journal);
        KeyHistories histories = new KeyHistories(journal, text, backend.watchedMax());
        EventReceiver.Parts parts =
                new EventReceiver.Parts(new Traces(), new HintTable(), new Comparisons(), new GossipNews(journal));
        this.can = can;
        this.watch = new ClusterWatch(backend, journal, parts, store, can);
        this.ring = new RingApi(backend, watch, store);
        this.injector = new FaultInjector(backend, watch, log);
        this.faults = new FaultsApi(backend, watch, log, ring, injector);
        this.members = new MembersApi(backend, watch, log, ring);
        this.insight = new InsightApi(watch, log, histories, parts);
        this.merkle = new MerkleApi(backend, histories, parts.comparisons(), ring, log, store);
        this.gossip = new GossipApi(backend, watch, log, ring, store);
        watch.whenMoved(() -> histories.ownersChanged(keys -> backend.anyNode().places(keys)));
        Chaos chaos = new Chaos(backend, injector);
        Consumer<Workload.Touched> report = keys ->
                journal.append("keys", Map.of("written", ring.placed(keys.written()), "deleted", keys.deleted()));
        Workload writes = new Workload(backend, watch, journal, chaos::isRunning, report);
        this.workload = new WorkloadApi(writes, chaos);
        this.data = new DataApi(backend, histories, parts.traces(), ring, writes);
        backend.listen(new EventReceiver(store, journal, log, histories, parts, backend));
        addRoutes();
    }

    /** Serves a request; {@code path} is the part of its path from the page's directory on. */
    public void serve(HttpCall call, String path) {
        if (!FILES.send(call, path, "index.html")) {
            routes.serve(call, path);
        }
    }

    private void addRoutes() {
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
        read("/api/workload", workload::progress);
        routes.add("GET", "/api/openapi.json", call -> call.send("application/json", FILES.read("openapi.json")));
        routes.add("GET", "/api/stream", streams::serve);

        change("PUT", "/api/data/{key}", can.write(), data::put);
        change("DELETE", "/api/data/{key}", can.write(), data::delete);
        change("DELETE", "/api/versions/{key}", can.write(), insight::forget);
        change("POST", "/api/cluster/config", can.write(), faults::configure);
        change("POST", "/api/gossip", can.fail(), gossip::start);
        change("POST", "/api/merkle/compare", can.write(), merkle::compareNow);
        change("POST", "/api/merkle/hold", can.fail(), merkle::hold);
        change("POST", "/api/merkle/fill", can.fail(), merkle::fill);
        change("GET", "/api/nodes/plan", can.join(), members::plan);
        change("POST", "/api/nodes", can.join(), members::add);
        change("DELETE", "/api/nodes/{id}", can.join(), members::remove);
        change("POST", "/api/nodes/{id}/kill", can.fail(), faults::kill);
        change("POST", "/api/nodes/{id}/pause", can.fail(), faults::pause);
        change("POST", "/api/nodes/{id}/revive", can.fail(), faults::revive);
        change("POST", "/api/nodes/{id}/disk", can.fail(), faults::disk);
        change("POST", "/api/network", can.cut(), faults::network);
        change("POST", "/api/heal", can.fail(), call -> {
            workload.calm();
            merkle.release();
            return injector.heal();
        });
        change("POST", "/api/workload", can.fail(), workload::start);
        change("DELETE", "/api/workload", can.fail(), workload::stop);
    }

    private void read(String path, Function<HttpCall, Object> answer) {
        routes.add("GET", path, call -> call.sendJson(answer.apply(call)));
    }

    private void change(String method, String path, boolean isAllowed, Function<HttpCall, Object> answer) {
        routes.add(method, path, call -> {
            OriginCheck.requireSameOrigin(call::header);
            if (!isAllowed) {
                throw ClusterBackend.readOnly();
            }
            call.sendJson(answer.apply(call));
        });
    }

    /** Stops all background work, but leaves the backend open. */
    @Override
    public void close() {
        members.close();
        workload.close();
        watch.close();
    }
}
