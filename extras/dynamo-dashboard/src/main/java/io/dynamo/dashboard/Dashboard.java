package io.dynamo.dashboard;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.RunningNodes;
import io.dynamo.dashboard.backend.ShownStore;
import io.dynamo.dashboard.http.Failures;
import io.dynamo.dashboard.http.Json;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.PageFiles;
import io.dynamo.dashboard.http.Problem;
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
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves page and API for one cluster, below a path of an application's own server. It shows the nodes that the application
 * runs, and changes nothing unless it was made with {@link #writable}.
 *
 * <pre>{@code
 * Dashboard dashboard = Dashboard.of(cluster::nodes, "carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER, AddWinsCart::items);
 * dashboard.addTo(config.routes, "/dashboard");
 * }</pre>
 */
public final class Dashboard implements AutoCloseable {

    private static final PageFiles PAGE = new PageFiles(Dashboard.class, "page");
    private static final List<String> FILES = List.of(
            "dashboard.css",
            "address.js",
            "cluster.js",
            "code.js",
            "draw.js",
            "earlier.js",
            "gossip.js",
            "guide.js",
            "hints.js",
            "log.js",
            "main.js",
            "members.js",
            "merge.js",
            "outlook.js",
            "menu.js",
            "message.js",
            "player.js",
            "quorum.js",
            "requests.js",
            "ring.js",
            "rumour.js",
            "stale.js",
            "steps.js",
            "tours.js",
            "trace.js",
            "trees.js",
            "versions.js",
            "whole-ring.js",
            "why-ring.js");

    private final ClusterBackend backend;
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

    public Dashboard(ClusterBackend backend, ShownStore<?> store, Can can) {
        EventLog log = new EventLog(journal);
        KeyHistories histories = new KeyHistories(journal, store::text);
        EventReceiver.Parts parts =
                new EventReceiver.Parts(new Traces(), new HintTable(), new Comparisons(), new GossipNews(journal));
        this.backend = backend;
        this.can = can;
        this.watch = new ClusterWatch(backend, journal, parts, store.name(), can);
        this.ring = new RingApi(backend, watch, store.name());
        this.injector = new FaultInjector(backend, watch, log);
        this.faults = new FaultsApi(backend, watch, log, ring, injector);
        this.members = new MembersApi(backend, watch, log, ring);
        this.insight = new InsightApi(watch, log, histories, parts);
        this.merkle = new MerkleApi(backend, histories, parts.comparisons(), ring, log, store.name());
        this.gossip = new GossipApi(backend, watch, log, ring, store.name());
        watch.whenMoved(() -> histories.ownersChanged(keys -> backend.anyNode().places(keys)));
        Chaos chaos = new Chaos(backend, injector);
        Consumer<Workload.Touched> report = keys ->
                journal.append("keys", Map.of("written", ring.placed(keys.written()), "deleted", keys.deleted()));
        Workload writes = new Workload(backend, watch, journal, chaos::isRunning, report);
        this.workload = new WorkloadApi(writes, chaos);
        this.data = new DataApi(backend, histories, parts.traces(), ring, writes);
        backend.listen(new EventReceiver(store.name(), journal, log, histories, parts, backend));
    }

    /**
     * Creates a read-only dashboard.
     *
     * @param nodes returns the nodes that currently run; called repeatedly, because nodes may come and go
     * @param codec the codec that the application opens the store with
     * @param reconciler the reconciler that the application opens the store with
     * @param shown converts a value into an object that Jackson can write
     */
    public static <V> Dashboard of(
            Supplier<List<DynamoNode>> nodes,
            String store,
            Codec<V> codec,
            Reconciler<V> reconciler,
            Function<V, Object> shown) {
        Function<String, V> refuse = text -> {
            throw new IllegalStateException("this dashboard is read-only");
        };
        return of(
                nodes,
                new ShownStore<>(store, codec, reconciler, value -> Json.write(shown.apply(value)), refuse),
                false);
    }

    /**
     * Creates a dashboard that also writes values and changes N, R and W. Protect its path: every visitor can do so.
     *
     * @param nodes see {@link #of}
     * @param store a store of JSON texts with {@link Reconciler#siblings()}
     */
    public static Dashboard writable(Supplier<List<DynamoNode>> nodes, String store) {
        ShownStore<String> data = ShownStore.DATA;
        return of(
                nodes, new ShownStore<>(store, data.codec(), data.reconciler(), data.toJson(), data.fromJson()), true);
    }

    private static <V> Dashboard of(Supplier<List<DynamoNode>> nodes, ShownStore<V> store, boolean mayWrite) {
        return new Dashboard(new RunningNodes<>(nodes, store), store, new Can(mayWrite, false, false, false));
    }

    /**
     * Adds the page and the API to a server.
     *
     * @param path the path of the page, for example {@code /dashboard}; empty for the root
     */
    public void addTo(RoutesConfig routes, String path) {
        PAGE.addTo(routes, path, FILES);
        String api = path + "/api";
        read(routes, api + "/cluster", insight::cluster);
        read(routes, api + "/ring", ring::ring);
        read(routes, api + "/ring/key/{key}", ring::key);
        read(routes, api + "/data", data::keys);
        read(routes, api + "/data/{key}", data::get);
        read(routes, api + "/versions/{key}", insight::versions);
        read(routes, api + "/merkle", merkle::compare);
        read(routes, api + "/gossip", insight::gossip);
        read(routes, api + "/events", insight::events);
        read(routes, api + "/traces/{id}", insight::trace);
        read(routes, api + "/workload", workload::progress);
        byte[] description = PAGE.read("openapi.json");
        routes.get(
                api + "/openapi.json",
                ctx -> ctx.contentType("application/json").result(description));
        routes.sse(api + "/stream", streams::accept);

        routes.put(api + "/data/{key}", change(can.write(), data::put));
        routes.delete(api + "/data/{key}", change(can.write(), data::delete));
        routes.delete(api + "/versions/{key}", change(can.write(), insight::forget));
        routes.post(api + "/cluster/config", change(can.write(), faults::configure));
        routes.post(api + "/gossip", change(can.fail(), gossip::start));
        routes.post(api + "/merkle/compare", change(can.write(), merkle::exchange));
        routes.post(api + "/merkle/hold", change(can.fail(), merkle::hold));
        routes.post(api + "/merkle/fill", change(can.fail(), merkle::fill));
        routes.get(api + "/nodes/plan", change(can.join(), members::plan));
        routes.post(api + "/nodes", change(can.join(), members::add));
        routes.delete(api + "/nodes/{id}", change(can.join(), members::remove));
        routes.post(api + "/nodes/{id}/kill", change(can.fail(), faults::kill));
        routes.post(api + "/nodes/{id}/pause", change(can.fail(), faults::pause));
        routes.post(api + "/nodes/{id}/revive", change(can.fail(), faults::revive));
        routes.post(api + "/nodes/{id}/disk", change(can.fail(), faults::disk));
        routes.post(api + "/network", change(can.cut(), faults::network));
        routes.post(api + "/heal", change(can.fail(), ctx -> {
            workload.calm();
            merkle.release();
            return injector.heal();
        }));
        routes.post(api + "/workload", change(can.fail(), workload::start));
        routes.delete(api + "/workload", change(can.fail(), workload::stop));
    }

    private static void read(RoutesConfig routes, String path, Function<Context, Object> answer) {
        routes.get(path, answered(ctx -> Json.send(ctx, answer.apply(ctx))));
    }

    private static Handler change(boolean isAllowed, Function<Context, Object> answer) {
        return answered(ctx -> {
            OriginCheck.requireSameOrigin(ctx);
            if (!isAllowed) {
                throw Problem.of(403, "Read-only", "this dashboard is read-only")
                        .exception();
            }
            Json.send(ctx, answer.apply(ctx));
        });
    }

    /** Catches a route's exceptions, so that the application that mounts the dashboard keeps its own exception handlers. */
    private static Handler answered(Handler route) {
        return ctx -> {
            try {
                route.handle(ctx);
            } catch (Exception e) {
                Failures.send(ctx, e, NodeIds::shown);
            }
        };
    }

    /** Disconnects the pages and unsubscribes from the nodes, which keep running. */
    @Override
    public void close() {
        disconnect();
        backend.close();
    }

    /** Disconnects the pages and stops all background work, but leaves the backend open. */
    public void disconnect() {
        members.close();
        workload.close();
        streams.close();
        watch.close();
    }
}
