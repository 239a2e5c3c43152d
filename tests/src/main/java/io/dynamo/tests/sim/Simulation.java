package io.dynamo.tests.sim;

import io.dynamo.api.DynamoException;
import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.Exemption;
import io.dynamo.tests.check.History;
import io.dynamo.tests.check.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates a cluster with clients and faults drawn from one seed. Then it ends the faults and checks the history of
 * the clients and the final state of the replicas.
 *
 * <p>Thread: one for each simulation; several may run in parallel.
 */
public final class Simulation {

    private static final Logger LOG = LoggerFactory.getLogger(Simulation.class);
    private static final Duration RUN_LIMIT = Duration.ofMinutes(5);
    private static final long CLOCK_ROUNDING_NANOS = 2_000;

    private final Plan plan;
    private final VirtualCluster cluster;
    private final InvariantChecker checker;

    Simulation(Plan plan, VirtualCluster cluster) {
        this.plan = plan;
        this.cluster = cluster;
        this.checker = new InvariantChecker(cluster, plan.profile());
    }

    /**
     * The result of one seed.
     *
     * @param violations the violated invariants, each text beginning with the name of the invariant; empty if the seed
     *     passed
     * @param hash the digest of all delivered frames and all results of clients
     * @param healedNanos the virtual time at which the faults ended
     * @param timelines the history of the keys with violations
     * @param features the features that took effect, which may be fewer than were drawn
     * @param exemptions how often each exemption applied
     */
    public record Report(
            long seed,
            List<String> violations,
            String hash,
            long events,
            long healedNanos,
            String timelines,
            Set<Feature> features,
            Map<Exemption, Integer> exemptions) {

        /** Creates the report of a run that has recorded neither features nor exemptions. */
        public Report(
                long seed, List<String> violations, String hash, long events, long healedNanos, String timelines) {
            this(
                    seed,
                    violations,
                    hash,
                    events,
                    healedNanos,
                    timelines,
                    Collections.emptySet(),
                    Collections.emptyMap());
        }
    }

    /**
     * Returns the names of the predefined profiles.
     *
     * @return the names, with the default first
     */
    public static List<String> profiles() {
        return Profiles.NAMES;
    }

    /**
     * Simulates one seed with a predefined profile.
     *
     * @param seed the seed of all random decisions
     */
    public static Report run(long seed, String profile) {
        return run(Plan.named(seed, profile));
    }

    /**
     * Simulates one seed with a custom profile, and without the application.
     *
     * @param seed the seed of all random decisions
     */
    public static Report run(long seed, SimulationProfile profile) {
        return run(Plan.draw(seed, profile));
    }

    static Report run(Plan plan) {
        try {
            VirtualCluster cluster = cluster(plan);
            SlowReads.start(cluster, plan);
            Simulation simulation = new Simulation(plan, cluster);
            simulation.checker.outages.expectAllFaults();
            return simulation.run(plan.features().contains(Feature.WATCHES), clients -> {});
        } catch (RuntimeException | AssertionError e) {
            LOG.error(
                    "seed {}: the simulation failed with an exception; report it as a bug of the simulator",
                    plan.seed(),
                    e);
            return new Report(plan.seed(), List.of("THREW " + e), "", 0, plan.endNanos(), "");
        }
    }

    private static VirtualCluster cluster(Plan plan) {
        SeededRandom random = new SeededRandom(plan.seed(), "zones");
        int zones = plan.features().contains(Feature.ZONES) ? 2 + random.below(2) : 1;
        Map<String, Integer> nodesByZone = new TreeMap<>();
        for (int i = 0; i < plan.profile().shape().nodes(); i++) {
            nodesByZone.merge(zones == 1 ? "" : "zone-" + i % zones, 1, Integer::sum);
        }
        VirtualCluster cluster =
                new VirtualCluster(plan.timingSeed(), plan.profile(), nodesByZone, null, plan.isBootstrappedBySeeds());
        List<String> names = cluster.zones();
        for (int i = 0; i < names.size(); i++) {
            for (String other : names.subList(0, i)) {
                cluster.distance(other, names.get(i), Duration.ofMillis(random.between(1, 80)));
            }
        }
        return cluster;
    }

    /** Runs the plan. Once the clients have started, {@code ownSteps} may let time pass and add faults. */
    Report run(boolean hasWatchers, Consumer<List<SimulatedClient>> ownSteps) {
        promise();
        if (!cluster.settle() && isNetworkCalm()) {
            checker.violated("START the cluster did not become ready");
        }
        Application application = new Application(cluster, checker, plan);
        List<WatchChecker> watchers = hasWatchers ? startWatches(application) : List.of();
        Nemesis nemesis = new Nemesis(cluster, checker, plan);
        List<SimulatedClient> clients = new ArrayList<>();
        for (int i = 0; i < plan.profile().workload().clients(); i++) {
            clients.add(new SimulatedClient(cluster, checker, "client-" + i, plan.operationsOf(i)));
        }
        clients.forEach(SimulatedClient::start);
        application.start();
        nemesis.start();
        ownSteps.accept(clients);
        GroupWatches groups = new GroupWatches(cluster, checker, plan, application);
        groups.openUnderFaults();
        if (!cluster.runUntil(
                () -> application.hasBegunAllCalls() && clients.stream().allMatch(SimulatedClient::isDone),
                RUN_LIMIT)) {
            checker.violated("SLOW the clients were not done after " + RUN_LIMIT);
        }
        cluster.run(Duration.ofNanos(
                Math.max(0, plan.endNanos() - cluster.scheduler().nowNanos())));
        long healedNanos = cluster.scheduler().nowNanos();
        nemesis.stop();
        promiseClocks(healedNanos);
        if (plan.profile().equals(SimulationProfile.calm()) && checker.failures > 0) {
            checker.violated("CALM " + checker.failures + " operations failed without any fault");
        }
        new ConvergencePhase(cluster, checker, plan).run(watchers, () -> {
            application.readAll();
            groups.awaitLastStates();
        });
        groups.finish();
        List<String> violations = checker.judge();
        violations.addAll(application.judgeCalls());
        if (violations.isEmpty()) {
            violations.addAll(new ContentionPhase(cluster, plan.seed()).run());
        }
        if (plan.features().containsAll(List.of(Feature.LISTS, Feature.COMPACTION)) && violations.isEmpty()) {
            watchers.forEach(WatchChecker::close);
            application.compactLists();
        }
        violations.addAll(application.judgeRecords());
        return new Report(
                plan.seed(),
                violations,
                cluster.traceHash(),
                cluster.events(),
                healedNanos,
                timelines(violations, application),
                checker.features(),
                checker.history.exemptions.counts());
    }

    /** A watch begins with a read. On a network that delays every read beyond its timeout, the run has fewer watches. */
    private List<WatchChecker> startWatches(Application application) {
        List<WatchChecker> watchers = new ArrayList<>();
        try {
            watchers.addAll(WatchChecker.start(cluster, checker, plan));
            application.startWatches();
        } catch (DynamoException e) {
            if (plan.profile().network().slow() == 0) {
                throw e;
            }
        }
        return watchers;
    }

    /**
     * Returns whether the cluster must become ready. With a very bad network, all links may never be up at the same
     * time.
     */
    private boolean isNetworkCalm() {
        return plan.profile().network().equals(SimulationProfile.calm().network());
    }

    /** Without jumps, the wall clocks of two machines differ by their first errors and by their drift until now. */
    private void promiseClocks(long nowNanos) {
        SimulationProfile.Clocks clocks = plan.profile().clocks();
        Set<FaultKind> kinds = plan.profile().faults().kinds();
        if (!kinds.contains(FaultKind.CLOCK_JUMP) && !kinds.contains(FaultKind.CLOCK_STROBE)) {
            long driftNanos = nowNanos / 1_000_000 * clocks.driftPpmMax();
            checker.history.clocksDifferBy(2 * (clocks.skewMax().toNanos() + driftNanos) + CLOCK_ROUNDING_NANOS);
        }
    }

    private void promise() {
        SimulationProfile.Shape shape = plan.profile().shape();
        // Where members change, each event names only those nodes that were primaries then.
        boolean isGrowing = !Collections.disjoint(plan.profile().faults().kinds(), FaultKind.OF_MEMBERS);
        if (isGrowing) {
            cluster.members().enableChanges();
        }
        for (String name : plan.clientKeys()) {
            String store = name.substring(0, name.indexOf('/'));
            checker.history.promise(
                    name,
                    new History.Rules(
                            shape.n(),
                            shape.r(),
                            shape.w(),
                            store.equals(VirtualCluster.LWW_STORE),
                            isGrowing
                                    ? SimulatedSettings.everyId()
                                    : cluster.members()
                                            .primaries(store, name.substring(store.length() + 1), shape.n())));
        }
    }

    private String timelines(List<String> violations, Application application) {
        StringBuilder text = new StringBuilder();
        for (String key : plan.allKeys()) {
            if (violations.stream().anyMatch(violation -> violation.contains(key + ":"))) {
                text.append(Timeline.of(checker.history, key)).append(application.timeline(key));
            }
        }
        return text.isEmpty() && !violations.isEmpty() ? Timeline.of(checker.history, "the cluster") : text.toString();
    }
}
