package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.Routes;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.page.RingApi;
import io.dynamo.dashboard.page.StorePage;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Adds the routes that change the cluster to the page of a store. */
public final class Controls implements AutoCloseable {

    private final Routes routes;
    private final MembersApi members;
    private final WorkloadApi workload;

    public Controls(DemoCluster backend, String store, StorePage.Parts page) {
        ClusterWatch watch = page.watch();
        EventLog log = page.log();
        RingApi ring = page.ring();
        FaultInjector injector = new FaultInjector(backend, watch, log);
        Chaos chaos = new Chaos(backend, injector);
        Consumer<Workload.Touched> report = keys -> page.journal()
                .append("keys", Map.of("written", ring.placeKeys(keys.written()), "deleted", keys.deleted()));
        Workload writes = new Workload(backend, watch, page.journal(), chaos::isRunning, report);
        WritesApi data = new WritesApi(backend, page.histories(), page.data(), ring, writes);
        FaultsApi faults = new FaultsApi(backend, ring, injector);
        QuorumApi quorum = new QuorumApi(backend, watch, log, store);
        AntiEntropyApi merkle = new AntiEntropyApi(backend, ring, log);
        GossipApi gossip = new GossipApi(backend, watch, log, ring, store);
        this.routes = page.routes();
        this.members = new MembersApi(backend, watch, log, ring);
        this.workload = new WorkloadApi(writes, chaos);

        routes.add("GET", "/api/regions", call -> call.sendJson(backend.regions()));
        routes.add("GET", "/api/workload", call -> call.sendJson(workload.progress(call)));
        change("PUT", "/api/data/{key}", data::put);
        change("DELETE", "/api/data/{key}", data::delete);
        change("GET", "/api/unused/{key}", data::unused);
        change("POST", "/api/cluster/config", quorum::configure);
        change("POST", "/api/gossip", gossip::start);
        change("POST", "/api/merkle/compare", merkle::compareNow);
        change("POST", "/api/merkle/hold", merkle::hold);
        change("POST", "/api/merkle/fill", merkle::fill);
        change("GET", "/api/nodes/plan", members::plan);
        change("POST", "/api/nodes", members::add);
        change("DELETE", "/api/nodes/{id}", members::remove);
        change("POST", "/api/nodes/{id}/kill", faults::kill);
        change("POST", "/api/nodes/{id}/pause", faults::pause);
        change("POST", "/api/nodes/{id}/revive", faults::revive);
        change("POST", "/api/nodes/{id}/disk", faults::disk);
        change("POST", "/api/network", faults::network);
        change("POST", "/api/heal", call -> {
            workload.calm();
            merkle.release();
            return injector.heal();
        });
        change("POST", "/api/workload", workload::start);
        change("DELETE", "/api/workload", workload::stop);
    }

    private void change(String method, String path, Function<HttpCall, Object> answer) {
        routes.add(method, path, call -> {
            OriginCheck.requireSameOrigin(call::header);
            call.sendJson(answer.apply(call));
        });
    }

    /** Stops all background work, but leaves the cluster running. */
    @Override
    public void close() {
        members.close();
        workload.close();
    }
}
