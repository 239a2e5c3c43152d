package io.dynamo.tests.sim;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.ClaimHistory.Call;
import io.dynamo.tests.sim.ClaimHistory.Method;
import io.dynamo.tests.sim.ClaimHistory.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The simulation profile {@code claims}: runs a {@link ClaimWorkload} under faults, membership changes and changes of
 * N, with weak quorum settings. It keeps the two conditions of the guarantee: at most one node of at least three is
 * without its data, and clocks stay within {@code clock.skew-max}.
 */
final class ClaimRuns {
    static final String PROFILE = "claims";

    private static final int STEPS = 12;
    private static final int NODES_MAX = 7;
    private static final int CLAIMANTS = 32;
    private static final int SKEW_MILLIS = 400;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Long enough for the records of expired claims to expire. */
    private static final Duration LULL = Duration.ofSeconds(70);

    private final SeededRandom random;
    private final boolean losesData;
    private final boolean isInMemory;
    private final VirtualCluster cluster;
    // A claim outlives its lifetime by at most four times the skew. Clocks are read in whole milliseconds.
    private final ClaimHistory history = new ClaimHistory((4L * SKEW_MILLIS + 2) * 1_000_000);
    private final ClaimWorkload workload;
    private final Map<String, Long> clockErrors = new TreeMap<>();
    private final StringBuilder story = new StringBuilder();
    // The node that has lost its data and has neither recovered nor been replaced; empty if there is none.
    private String lost = "";
    private boolean isRemoving;
    private int step;

    private ClaimRuns(long seed) {
        random = new SeededRandom(seed, PROFILE);
        losesData = random.happens(0.6);
        isInMemory = losesData && random.happens(0.25);
        Map<String, Integer> zones = new TreeMap<>();
        int regions = random.happens(0.25) ? 2 + random.below(2) : 1;
        for (int region = 0; region < regions; region++) {
            zones.put("region-" + region, regions == 1 ? 3 + random.below(3) : 2);
        }
        DynamoConfig config = config();
        note(zones + " " + config);
        int nodes = zones.values().stream().mapToInt(count -> count).sum();
        SimulationProfile shape =
                SimulationProfile.calm().with(new SimulationProfile.Shape(nodes, 1, 1, 1, 1, true, 0));
        cluster = new VirtualCluster(seed, shape, zones, config, false);
        cluster.members().enableChanges();
        List<String> names = cluster.zones();
        for (int i = 1; i < names.size(); i++) {
            cluster.distance(names.get(i - 1), names.get(i), Duration.ofMillis(random.between(10, 80)));
        }
        workload = new ClaimWorkload(cluster, history);
    }

    private DynamoConfig config() {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", isInMemory ? "memory" : "rocksdb")
                .with("cluster.partitions", 8)
                .with("clock.skew-max", SKEW_MILLIS + "ms")
                .with("limits.siblings-max", random.happens(0.2) ? 8 : 100);
        if (!isInMemory && random.happens(0.3)) {
            config = config.with("stores.names.durability", "buffered")
                    .with("stores.names.unsynced-writes-max", random.happens(0.5) ? "off" : "100");
        }
        return random.happens(0.5)
                ? config
                : config.with("quorum.r", 1).with("quorum.w", 1).with("quorum.pr", 0);
    }

    static Simulation.Report run(long seed) {
        ClaimRuns run = new ClaimRuns(seed);
        List<String> violations = new ArrayList<>();
        try {
            run.steps();
            run.finish();
        } catch (AssertionError e) {
            violations.add(String.valueOf(e.getMessage()));
        }
        violations.addAll(0, run.history.violations());
        violations.addAll(run.workload.violations);
        violations.addAll(run.cluster.brokenInvariants());
        String timelines = String.join("\n", violations) + "\n" + run.story + run.history.timelines();
        return new Simulation.Report(seed, violations, run.cluster.traceHash(), run.cluster.events(), 0, timelines);
    }

    private void steps() {
        cluster.settle();
        if (random.happens(0.5)) {
            cluster.network()
                    .setProfile(new SimulationProfile.Network(
                            0.02, 0.02, Duration.ofNanos(200_000), Duration.ofMillis(5), 0.01, false, 0.1, 0.01));
        }
        List<Runnable> faults = List.of(
                this::partition,
                this::partition,
                this::heal,
                this::heal,
                this::heal,
                this::crash,
                this::stall,
                this::setClock,
                this::join,
                this::leave,
                this::changeN,
                this::changeN,
                this::loseDisk,
                this::restoreSnapshot,
                this::remove);
        int lullStep = random.happens(0.1) ? STEPS / 2 : -1;
        for (step = 0; step < STEPS; step++) {
            for (int call = 0; call < 12; call++) {
                // Most calls race for the newest keys, and the others revisit older ones.
                workload.start(random.happens(0.6) ? step + random.below(2) : random.below(step + 1));
                cluster.run(Duration.ofMillis(random.below(random.happens(0.6) ? 4 : 300)));
                if (call == 5) {
                    any(faults).run();
                }
            }
            if (step == lullStep) {
                cluster.run(LULL);
            }
        }
    }

    private void partition() {
        if (cluster.zones().size() > 1 && random.happens(0.5)) {
            String zone = any(cluster.zones());
            note(zone + " is isolated");
            cluster.isolateZone(zone);
        } else {
            String[] ids = {any(cluster.ids()), any(cluster.ids())};
            note(List.of(ids) + " are isolated");
            cluster.reconnectAll();
            cluster.isolate(ids);
        }
    }

    private void heal() {
        note("links and nodes return");
        cluster.reconnectAll();
        cluster.ids().stream().filter(id -> !(isRemoving && id.equals(lost))).forEach(cluster::restart);
    }

    private void crash() {
        if (isInMemory) {
            loseDisk();
        } else {
            String id = any(cluster.ids());
            note(id + " crashes");
            cluster.crash(id);
        }
    }

    private void stall() {
        String id = any(cluster.ids());
        Duration time = Duration.ofMillis(random.below(3_000));
        note(id + " or its links stall for " + time);
        if (random.happens(0.5)) {
            cluster.pause(id, time);
        } else {
            cluster.ids().forEach(other -> cluster.clog(id, other, time));
        }
    }

    /** Sets one clock ahead and another back, by almost as much as is allowed. */
    private void setClock() {
        correctClocks();
        clockErrors.put(any(cluster.ids()), SKEW_MILLIS - 20L);
        clockErrors.put(any(cluster.ids()), 20L - SKEW_MILLIS);
        clockErrors.forEach((id, error) -> cluster.jumpClock(id, Duration.ofMillis(error)));
        note("clocks are off by " + clockErrors);
    }

    private void correctClocks() {
        clockErrors.forEach((id, error) -> cluster.jumpClock(id, Duration.ofMillis(-error)));
        clockErrors.clear();
    }

    private void join() {
        if (cluster.ids().size() < NODES_MAX) {
            note(cluster.join(any(cluster.zones())) + " joins");
        }
    }

    private void leave() {
        if (cluster.members().areSettled() && cluster.ids().size() > 3 && !isRemoving) {
            change(MembershipChange.leave(any(cluster.ids())));
        }
    }

    private void changeN() {
        int n = (int) random.between(losesData ? 3 : 1, 5);
        change(new StoreQuorum(ClaimWorkload.STORE, n, 1 + random.below(n), 1 + random.below(n)));
    }

    private void loseDisk() {
        if (mayLoseData()) {
            lost = any(cluster.members().latest().voters());
            note(lost + " loses its data");
            cluster.wipe(lost);
            cluster.restart(lost);
        }
    }

    /** Puts a node on a snapshot that lacks only its last few writes, as recovering.md says. The members may not recognize it. */
    private void restoreSnapshot() {
        if (isInMemory || !mayLoseData() || !cluster.members().areSettled()) {
            return;
        }
        ClusterState before = cluster.members().latest();
        String id = any(before.voters());
        cluster.snapshotDisk(id);
        for (int call = 0; call < 8; call++) {
            workload.start(step + random.below(2));
            cluster.run(Duration.ofMillis(random.below(40)));
        }
        // A snapshot must not predate a membership change.
        if (cluster.members().latest().number() == before.number()) {
            lost = id;
            note(id + " restarts on a snapshot");
            cluster.restoreDisk(id);
            cluster.acceptSnapshot(id, true);
            cluster.restart(id);
        }
    }

    private void remove() {
        if (mayLoseData()
                && cluster.members().areSettled()
                && cluster.members().latest().voters().size() > 3) {
            lost = any(cluster.members().latest().voters());
            isRemoving = true;
            cluster.wipe(lost);
            change(MembershipChange.remove(lost));
        }
    }

    private boolean mayLoseData() {
        if (!lost.isEmpty() && (!cluster.ids().contains(lost) || (!isRemoving && hasRecovered(lost)))) {
            cluster.ids().forEach(id -> cluster.acceptSnapshot(id, false));
            lost = "";
            isRemoving = false;
        }
        return losesData && lost.isEmpty();
    }

    private boolean hasRecovered(String id) {
        return cluster.machine(id).isReady() && !cluster.isRecoveringFromDiskLoss(id);
    }

    private void change(ClusterChange change) {
        DynamoNode node = cluster.node(any(cluster.ids()));
        if (node != null) {
            var _ = node.admin()
                    .change(change)
                    .whenComplete((_, failure) -> note(change + (failure == null ? "" : " fails: " + failure)));
        }
    }

    /** Ends the faults. Every key must then be usable, and one of many simultaneous claimants must win. */
    private void finish() {
        note("the faults end");
        cluster.heal();
        correctClocks();
        cluster.runUntil(workload::isIdle, LIMIT);
        for (Duration end = cluster.now().plus(LIMIT); !isHealthy(); cluster.run(Duration.ofMillis(200))) {
            if (cluster.now().compareTo(end) > 0) {
                throw new AssertionError(
                        "READY timed out after the faults: " + cluster.members().latest());
            }
        }
        List<CompletableFuture<Call>> calls = new ArrayList<>();
        history.keys().forEach(key -> calls.add(claim(key, "last")));
        List<CompletableFuture<Call>> race = IntStream.range(0, CLAIMANTS)
                .mapToObj(i -> claim("race", "racer-" + i))
                .toList();
        calls.addAll(race);
        cluster.runUntil(workload::isIdle, LIMIT);
        if (!calls.stream().allMatch(call -> call.join().isAnswered())
                || race.stream()
                                .filter(call -> call.join().result() == Result.DONE)
                                .count()
                        != 1) {
            throw new AssertionError("WINNER is missing, or a claim has failed, in a healthy cluster");
        }
    }

    private boolean isHealthy() {
        return cluster.members().areSettled() && cluster.ids().stream().allMatch(this::hasRecovered);
    }

    private CompletableFuture<Call> claim(String key, String owner) {
        return workload.call(workload.anyNode(), Method.CLAIM, key, owner, ClaimHistory.NEVER, List.of());
    }

    private <T> T any(List<T> list) {
        return list.get(random.below(list.size()));
    }

    private void note(String what) {
        story.append(cluster == null ? 0 : cluster.now().toMillis())
                .append(" ms: ")
                .append(what)
                .append('\n');
    }
}
