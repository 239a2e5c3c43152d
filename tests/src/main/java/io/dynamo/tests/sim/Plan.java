package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.Step.Fault;
import io.dynamo.tests.sim.Step.Operation;
import io.dynamo.tests.sim.Step.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The seed, the profile and all steps of clients and faults of one simulation. Steps can be removed without changing
 * the others. {@code timingSeed} decides everything else, such as the delay of each frame; it equals the seed until the
 * {@link Shrinker} varies it. Faults last until {@code endNanos}, even if all clients are done before, so that a plan
 * with fewer operations does not have fewer faults.
 */
record Plan(
        long seed, SimulationProfile profile, Set<Feature> features, List<Step> steps, long timingSeed, long endNanos) {

    /** A store that keeps siblings, which is the default. */
    static final String SIBLINGS = VirtualCluster.SIBLINGS_STORE;

    /** The virtual time at which clients stop starting operations. */
    static final long LIMIT_NANOS = 120_000_000_000L;

    /** The typical duration of an operation without faults. */
    private static final long PACE_NANOS = 60_000_000L;

    private static final long PAUSE_MAX_NANOS = 60_000_000_000L;
    private static final long CLOG_MAX_NANOS = 25_000_000_000L;
    private static final long FAULT_MAX_NANOS = 5_000_000_000L;
    private static final long BURST_NANOS = 2_000_000_000L;
    private static final long SHORT_RUN_NANOS = 12_000_000_000L;
    // Long enough for tombstones to be purged, and for a snapshot to be restored after that.
    private static final long LONG_RUN_NANOS = 40_000_000_000L;
    // Long enough for several restarts, and for writes after their entries were pruned.
    private static final long MEMORY_RUN_NANOS = 100_000_000_000L;
    private static final long FAULT_MIN_NANOS = 20_000_000L;

    /** Draws the plan of a predefined profile. */
    static Plan named(long seed, String name) {
        if (name.equals(Profiles.SWARM)) {
            return swarm(seed, Feature.draw(seed));
        }
        Plan base = draw(seed, Profiles.named(name, seed));
        return switch (name) {
            case Profiles.MEMORY ->
                base.with(base.spreadUntil(MEMORY_RUN_NANOS), seed).until(MEMORY_RUN_NANOS);
            case Profiles.HEALING -> DirectedPlans.healing(base);
            case Profiles.REMOTE_DELETES -> DirectedPlans.remoteDeletes(base);
            default -> base;
        };
    }

    /** Draws the plan of the default profile with the given features. */
    static Plan swarm(long seed, Set<Feature> features) {
        Plan base = draw(seed, Profiles.combining(features, seed));
        long endNanos = features.contains(Feature.PURGING) ? LONG_RUN_NANOS : SHORT_RUN_NANOS;
        List<Step> steps = base.spreadUntil(endNanos);
        ApplicationPlan.addCalls(seed, features, endNanos, steps);
        addFeatureFaults(new SeededRandom(seed, "features"), features, endNanos, steps);
        if (features.contains(Feature.GROUP_WATCHES)) {
            steps.replaceAll(step -> step.withKeys(GroupWatches::rename));
        }
        return new Plan(seed, base.profile, features, steps, seed, endNanos);
    }

    /** Returns the steps with pauses between bursts of operations, so that they fill the run and still overlap. */
    private List<Step> spreadUntil(long nanos) {
        long lastNanos = steps(Operation.class).stream()
                .mapToLong(Operation::atNanos)
                .max()
                .orElse(0);
        long pauseNanos = Math.max(0, nanos - lastNanos) / Math.max(1, lastNanos / BURST_NANOS);
        List<Step> spread = new ArrayList<>(steps);
        spread.replaceAll(step -> step instanceof Operation operation
                ? operation.at(operation.atNanos() + operation.atNanos() / BURST_NANOS * pauseNanos)
                : step);
        return spread;
    }

    /** Adds one fault for each feature that is one, since a short run does not draw every kind. */
    private static void addFeatureFaults(SeededRandom random, Set<Feature> features, long endNanos, List<Step> steps) {
        for (Feature feature : features) {
            FaultKind kind = switch (feature) {
                case MEMBERSHIP_CHANGES -> random.happens(0.5) ? FaultKind.JOIN : FaultKind.LEAVE;
                case CLOCK_JUMPS -> FaultKind.CLOCK_JUMP;
                case PARTITIONS -> FaultKind.HALVES;
                case SNAPSHOTS -> FaultKind.OLD_COPY;
                default -> null;
            };
            if (kind != null) {
                long atNanos = random.between(endNanos / 20, endNanos / 2);
                long longestNanos = kind == FaultKind.OLD_COPY ? endNanos * 9 / 10 - atNanos : 2 * FAULT_MAX_NANOS;
                steps.add(new Fault(steps.size(), kind, atNanos, random.between(longestNanos / 2, longestNanos)));
            }
        }
    }

    /** Draws a plan with clients and faults, but without the application. */
    static Plan draw(long seed, SimulationProfile profile) {
        SeededRandom random = new SeededRandom(seed, "plan");
        // A stream of its own, so that it does not change the other draws.
        SeededRandom deleting = new SeededRandom(seed, "deletes");
        List<Step> steps = new ArrayList<>();
        long[] clocks = new long[profile.workload().clients()];
        for (int i = 0; i < profile.workload().operations(); i++) {
            int client = random.below(clocks.length);
            clocks[client] +=
                    random.happens(0.1) ? random.between(0, 1_000_000_000) : random.between(0, 2L * PACE_NANOS);
            Operation drawn = operation(steps.size(), client, clocks[client], profile.workload(), random);
            boolean isDelete = drawn.verb() != Verb.GET
                    && deleting.happens(profile.workload().deletes());
            steps.add(isDelete ? drawn.with(Verb.DELETE) : drawn);
        }
        if (!profile.faults().kinds().isEmpty()) {
            addFaults(profile, random, steps);
        }
        return new Plan(seed, profile, Collections.emptySet(), steps, seed, 0);
    }

    /** Returns whether the nodes start on empty disks and found their cluster, as they do in one run of four. */
    boolean isBootstrappedBySeeds() {
        return new SeededRandom(seed, "founding").happens(0.25);
    }

    private static Operation operation(
            int number, int client, long atNanos, SimulationProfile.Workload workload, SeededRandom random) {
        int key = random.below(workload.keys());
        boolean wins = key < Math.round(workload.lastWriteWins() * workload.keys());
        int dice = random.below(100);
        Verb verb = dice < 25
                ? Verb.GET
                : dice < 40 ? Verb.BLIND_PUT : dice < 70 ? Verb.PUT : dice < 80 ? Verb.DELETE : Verb.UPDATE;
        return new Operation(number, client, verb, wins ? VirtualCluster.LWW_STORE : SIBLINGS, "key-" + key, atNanos);
    }

    private static void addFaults(SimulationProfile profile, SeededRandom random, List<Step> steps) {
        SimulationProfile.Faults faults = profile.faults();
        List<FaultKind> kinds = new ArrayList<>(faults.kinds());

        Map<FaultKind, Long> longest = longest(kinds, random);
        if (profile.workload().deletes() > 0) {
            // Longer than the maximum age of a message.
            longest.replace(FaultKind.CLOG, CLOG_MAX_NANOS);
        }
        long gapMin = faults.gapMin().toNanos();
        long gapMax = faults.gapMax().toNanos();
        for (long at = random.between(50_000_000, gapMax); at < LIMIT_NANOS; at += random.between(gapMin, gapMax)) {
            FaultKind kind = kinds.get(random.below(kinds.size()));
            steps.add(new Fault(
                    steps.size(),
                    kind,
                    at,
                    logarithmic(random, FAULT_MIN_NANOS, Objects.requireNonNull(longest.get(kind)))));
        }
    }

    /** Draws a duration on a logarithmic scale, because short ones are as interesting as long ones. */
    static long logarithmic(SeededRandom random, long min, long max) {
        return (long) (min * StrictMath.pow((double) max / min, random.nextDouble()));
    }

    /** Draws the longest duration of each kind of fault. */
    private static Map<FaultKind, Long> longest(List<FaultKind> kinds, SeededRandom random) {
        Map<FaultKind, Long> longest = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : kinds) {
            long limit = kind == FaultKind.PAUSE || kind == FaultKind.HUNG_DISK ? PAUSE_MAX_NANOS : FAULT_MAX_NANOS;
            longest.put(kind, random.happens(0.5) ? limit : random.between(limit / 20, limit));
        }
        return longest;
    }

    Plan with(List<Step> fewer, long otherTimingSeed) {
        return new Plan(seed, profile, features, fewer, otherTimingSeed, endNanos);
    }

    Plan until(long otherEndNanos) {
        return new Plan(seed, profile, features, steps, timingSeed, otherEndNanos);
    }

    List<Operation> operationsOf(int client) {
        return steps(Operation.class).stream()
                .filter(operation -> operation.client() == client)
                .toList();
    }

    <S extends Step> List<S> steps(Class<S> kind) {
        return steps.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns the keys of the clients, as {@code store/key}. */
    List<String> clientKeys() {
        return steps(Operation.class).stream()
                .map(operation -> operation.store() + "/" + operation.key())
                .sorted()
                .distinct()
                .toList();
    }

    List<String> applicationKeys() {
        return steps(Step.Call.class).stream()
                .flatMap(call -> call.keys().stream().map(key -> call.store() + "/" + key))
                .sorted()
                .distinct()
                .toList();
    }

    List<String> allKeys() {
        return Stream.concat(clientKeys().stream(), applicationKeys().stream()).toList();
    }
}
