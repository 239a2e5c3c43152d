package io.dynamo.tests.sim;

import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The simulation profile {@code regions}: draws a layout of docs/regions.md, and then cuts, restarts, joins and leaves. It has
 * the clients and checkers of {@link Simulation}. In addition, all nodes must become ready after each step while the clients write.
 */
final class Regions {
    static final String PROFILE = "regions";

    private static final int STEPS = 2;
    private static final int CLIENTS = 4;
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private record Layout(int regions, int nodesMin, int n, int quorum) {}

    private final SeededRandom random;
    private final Layout layout;
    private final Plan plan;
    private final VirtualCluster cluster;
    private final StringBuilder story = new StringBuilder();
    private List<SimulatedClient> clients = List.of();

    private Regions(long seed) {
        random = new SeededRandom(seed, PROFILE);
        int sites = 2 + random.below(3);
        layout = List.of(new Layout(sites, 1, sites, 1), new Layout(2, 3, 6, 2), new Layout(3, 2, 3, 2))
                .get(Math.floorMod(seed, 3));
        Map<String, Integer> zones = new TreeMap<>();
        for (int region = 0; region < layout.regions(); region++) {
            zones.put("region-" + region, layout.nodesMin() + (random.happens(0.25) ? 1 : 0));
        }
        Plan drawn = Plan.draw(
                seed, profile(zones.values().stream().mapToInt(nodes -> nodes).sum()));
        plan = drawn.with(
                drawn.steps().stream().filter(Step.Operation.class::isInstance).toList(), seed);
        cluster = new VirtualCluster(seed, plan.profile(), zones, null, plan.isBootstrappedBySeeds());
        note(zones + " " + plan.profile());
        List<String> names = cluster.zones();
        for (int i = 0; i < names.size(); i++) {
            for (String other : names.subList(0, i)) {
                long millis = random.between(20, 200);
                note(millis + " ms between " + other + " and " + names.get(i));
                cluster.distance(other, names.get(i), Duration.ofMillis(millis));
            }
        }
    }

    static Simulation.Report run(long seed) {
        Regions run = new Regions(seed);
        List<String> violations;
        try {
            Simulation.Report report = new Simulation(run.plan, run.cluster).run(seed % 4 != 3, run::steps);
            violations = report.violations();
            run.story.append(report.timelines());
        } catch (AssertionError | RuntimeException e) {
            violations = List.of(e.toString());
        }
        return new Simulation.Report(
                seed, violations, run.cluster.traceHash(), run.cluster.events(), 0, run.story.toString());
    }

    private SimulationProfile profile(int nodes) {
        SimulationProfile calm = SimulationProfile.calm();
        SimulationProfile.Bounds bounds = calm.bounds().repairing(Duration.ofSeconds(random.between(10, 60)));
        // The checkers need to know the kinds of faults. Their times are not drawn ahead.
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.HALVES, FaultKind.CRASH, FaultKind.JOIN, FaultKind.LEAVE);
        return calm.with(new SimulationProfile.Shape(
                        nodes, layout.n(), layout.quorum(), layout.quorum(), 1 + random.below(2), true, 0.1))
                .with(new SimulationProfile.Faults(kinds, LIMIT, LIMIT))
                // More operations than fit into a run.
                .with(new SimulationProfile.Workload(CLIENTS, 1_500 * CLIENTS, 4 + random.below(12), 0.25))
                .with(random.happens(0.2) ? bounds.purging(Duration.ofSeconds(3)) : bounds);
    }

    private void steps(List<SimulatedClient> running) {
        clients = running;
        List<Runnable> steps = List.of(this::cut, this::restart, this::join, this::leave);
        for (int i = 0; i < STEPS; i++) {
            pause(1_500);
            any(steps).run();
            awaitReady();
        }
        clients.forEach(SimulatedClient::stop);
    }

    private void cut() {
        String zone = any(cluster.zones());
        note(zone + " is cut off");
        cluster.isolateZone(zone);
        pause(6_000);
        if (random.happens(0.3)) {
            restart(any(cluster.ids()));
            pause(2_000);
        }
        note("the cut ends");
        cluster.reconnectAll();
    }

    /** Restarts the nodes of a region, each when all are ready. */
    private void restart() {
        for (String id : cluster.ids(any(cluster.zones()))) {
            restart(id);
            awaitReady();
        }
    }

    private void restart(String id) {
        if (cluster.node(id) == null || random.happens(0.5)) {
            note(id + " crashes");
            cluster.crash(id);
        } else {
            note(id + " stops");
            cluster.stop(id);
            await(id + " has stopped", () -> cluster.machine(id).run == null);
        }
        pause(1_000);
        cluster.restart(id);
    }

    private void join() {
        String zone = any(cluster.zones());
        String id = cluster.join(zone);
        note(id + " joins " + zone);
        sometimesCut();
        await(id + " has joined", () -> cluster.members().latest().voters().contains(id));
    }

    private void leave() {
        if (spareNodes().isEmpty()) {
            join();
            awaitReady();
        }
        String id = any(spareNodes());
        List<String> others = new ArrayList<>(cluster.ids());
        others.remove(id);
        note(id + " leaves");
        long before = cluster.members().latest().number();
        var unused = cluster.open(any(others)).admin().change(MembershipChange.leave(id));
        await("the leave has begun", () -> cluster.members().latest().number() > before);
        sometimesCut();
        await(id + " has left", () -> !cluster.ids().contains(id));
    }

    private List<String> spareNodes() {
        return cluster.zones().stream()
                .map(cluster::ids)
                .filter(ids -> ids.size() > layout.nodesMin())
                .flatMap(List::stream)
                .toList();
    }

    private void sometimesCut() {
        if (random.happens(0.3)) {
            pause(3_000);
            cut();
        }
    }

    private void awaitReady() {
        await(
                "all are ready",
                () -> cluster.members().areSettled()
                        && cluster.ids().stream()
                                .allMatch(id -> cluster.machine(id).isReady()));
    }

    private void await(String what, BooleanSupplier condition) {
        Duration end = cluster.now().plus(LIMIT);
        while (!condition.getAsBoolean()) {
            cluster.run(Duration.ofMillis(100));
            if (cluster.now().compareTo(end) > 0 || clients.stream().anyMatch(SimulatedClient::isDone)) {
                List<String> problems = cluster.ids().stream()
                        .map(id -> id + ": "
                                + (cluster.core(id) == null
                                        ? "down"
                                        : cluster.core(id).health().problem()))
                        .toList();
                throw new AssertionError("READY timed out under writes, waiting until " + what + ": " + problems);
            }
        }
        note(what);
    }

    private <T> T any(List<T> list) {
        return list.get(random.below(list.size()));
    }

    private void pause(int millisMax) {
        cluster.run(Duration.ofMillis(random.below(millisMax)));
    }

    private void note(String what) {
        story.append(cluster.now().toMillis()).append(" ms: ").append(what).append('\n');
    }
}
