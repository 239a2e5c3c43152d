package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.Step.Fault;
import io.dynamo.tests.sim.Step.Operation;
import io.dynamo.tests.sim.Step.Verb;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The seed, the profile and all steps of clients and faults of one simulation. Steps can be removed without changing
 * the others. {@code timingSeed} decides everything else, such as the delay of each frame; it equals the seed until the
 * {@link Shrinker} varies it. Faults last until {@code endNanos}, even if all clients are done before, so that a plan
 * with fewer operations does not have fewer faults.
 */
record Plan(long seed, SimulationProfile profile, List<Step> steps, long timingSeed, long endNanos) {

    /** A store that keeps siblings, which is the default. */
    static final String SIBLINGS = VirtualCluster.SIBLINGS_STORE;

    /** The virtual time at which clients stop starting operations. */
    static final long LIMIT_NANOS = 120_000_000_000L;

    /** The typical duration of an operation without faults. */
    private static final long PACE_NANOS = 60_000_000L;

    private static final long PAUSE_MAX_NANOS = 60_000_000_000L;
    private static final long CLOG_MAX_NANOS = 25_000_000_000L;
    private static final long FAULT_MAX_NANOS = 5_000_000_000L;
    private static final long COPY_GAP_NANOS = 6_000_000_000L;
    private static final long FAULT_MIN_NANOS = 20_000_000L;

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
        if (profile.faults().kinds().contains(FaultKind.OLD_COPY)) {
            addOldCopies(new SeededRandom(seed, "old copies"), steps);
        }
        return new Plan(seed, profile, steps, seed, 0);
    }

    /** Returns whether the nodes start on empty disks and found their cluster, as they do in one run of four. */
    boolean isFoundedBySeeds() {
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
        kinds.remove(FaultKind.OLD_COPY);
        Map<FaultKind, Long> longest = longest(kinds, random);
        if (profile.workload().deletes() > 0) {
            // Longer than the maximum age of a message.
            longest.replace(FaultKind.CLOG, CLOG_MAX_NANOS);
        }
        long gapMin = faults.gapMin().toNanos();
        long gapMax = faults.gapMax().toNanos();
        for (long at = random.between(50_000_000, gapMax); at < LIMIT_NANOS; at += random.between(gapMin, gapMax)) {
            FaultKind kind = kinds.get(random.below(kinds.size()));
            double most = Objects.requireNonNull(longest.get(kind));
            // Logarithmic, because short faults are as interesting as long ones.
            double length = FAULT_MIN_NANOS * StrictMath.pow(most / FAULT_MIN_NANOS, random.nextDouble());
            steps.add(new Fault(steps.size(), kind, at, (long) length));
        }
    }

    /** Adds the faults with old copies, from a random stream of their own that does not change the other steps. */
    private static void addOldCopies(SeededRandom random, List<Step> steps) {
        for (long at = random.between(0, COPY_GAP_NANOS); at < LIMIT_NANOS; at += random.between(0, COPY_GAP_NANOS)) {
            steps.add(
                    new Fault(steps.size(), FaultKind.OLD_COPY, at, random.between(FAULT_MIN_NANOS, FAULT_MAX_NANOS)));
        }
    }

    /** Draws the longest duration of each kind of fault. */
    private static Map<FaultKind, Long> longest(List<FaultKind> kinds, SeededRandom random) {
        Map<FaultKind, Long> longest = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : kinds) {
            long limit = kind == FaultKind.PAUSE ? PAUSE_MAX_NANOS : FAULT_MAX_NANOS;
            longest.put(kind, random.happens(0.5) ? limit : random.between(limit / 20, limit));
        }
        return longest;
    }

    Plan with(List<Step> fewer, long otherTimingSeed) {
        return new Plan(seed, profile, fewer, otherTimingSeed, endNanos);
    }

    Plan until(long otherEndNanos) {
        return new Plan(seed, profile, steps, timingSeed, otherEndNanos);
    }

    List<Operation> operationsOf(int client) {
        List<Operation> operations = new ArrayList<>();
        for (Step step : steps) {
            if (step instanceof Operation operation && operation.client() == client) {
                operations.add(operation);
            }
        }
        return operations;
    }

    List<Fault> faults() {
        List<Fault> faults = new ArrayList<>();
        for (Step step : steps) {
            if (step instanceof Fault fault) {
                faults.add(fault);
            }
        }
        return faults;
    }
}
