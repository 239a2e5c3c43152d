package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Defines the named profiles. All except {@code calm} draw their numbers from the seed. */
final class Profiles {

    /** The default profile, which combines all features. */
    static final String SWARM = "swarm";

    /** The profile whose nodes lose their data at every restart. */
    static final String MEMORY = "memory";

    /** The profile whose calls surround the end of a network partition. */
    static final String HEALING = "healing";

    /** The profile whose writes closely follow deletes in other regions. */
    static final String REMOTE_DELETES = "remote-deletes";

    /** The names, with the default first. Each of the others isolates a mechanism whose faults the rest would hide. */
    static final List<String> NAMES =
            List.of(SWARM, "calm", "repair", "missed-writes", "returns", "forwarded", MEMORY, HEALING, REMOTE_DELETES);

    private static final int N_MAX = 5;
    // Watches keep reading after the faults, when no operation may be refused.
    private static final int WATCHES_MAX = 17;
    private static final int GROUP_READS_MAX = 32;

    /** The default setting of users. */
    private static final Duration REPAIR_USUAL = Duration.ofSeconds(60);

    private final SeededRandom random;
    // Streams of their own, so that their draws do not change the others.
    private final SeededRandom healing;
    private final SeededRandom returning;

    private Profiles(long seed) {

        this.random = new SeededRandom(seed, "profile");
        this.healing = new SeededRandom(seed, "healing");
        this.returning = new SeededRandom(seed, "returning");
    }

    static SimulationProfile named(String name, long seed) {
        Profiles drawn = new Profiles(seed);
        return switch (name) {
            case SWARM -> drawn.swarm(Feature.draw(seed));
            case "calm" -> SimulationProfile.calm();
            case "repair" -> drawn.repair();
            case "missed-writes" -> drawn.missedWrites();
            case "returns" -> drawn.returns();

            case "forwarded" -> drawn.forwarded();
            case MEMORY -> drawn.memory();
            case HEALING -> drawn.healing();
            case REMOTE_DELETES -> SimulationProfile.calm().with(new SimulationProfile.Shape(6, 6, 2, 2, 1, true, 0.1));

            default -> throw new IllegalArgumentException("profile '" + name + "'; allowed: " + NAMES);
        };
    }

    static SimulationProfile combining(Set<Feature> features, long seed) {
        return new Profiles(seed).swarm(features);
    }

    /** Adds a random cluster, network and set of fault kinds to the features. */
    private SimulationProfile swarm(Set<Feature> features) {
        boolean isPurging = features.contains(Feature.PURGING);
        SimulationProfile.Shape shape = shape(features.contains(Feature.SPARE_NODES), !random.happens(0.15));
        int watchReads = (features.contains(Feature.WATCHES) ? WATCHES_MAX : 0)
                + (features.contains(Feature.GROUP_WATCHES) ? GROUP_READS_MAX : 0);
        SimulationProfile.Bounds bounds = bounds(watchReads)
                .repairing(healing.happens(0.25) ? REPAIR_USUAL : Duration.ofMillis(healing.between(3_000, 20_000)));
        if (isPurging) {
            bounds = bounds.purging(Duration.ofMillis(random.between(500, 4_000)))
                    .pruning(random.happens(0.3) ? 1 + random.below(3) : 0);
        }
        if (!shape.synced()) {
            bounds = bounds.withDurability(
                    new SimulationProfile.Promise(random.happens(0.5), random.happens(0.5) ? 1 + random.below(20) : 0));
        }
        SimulationProfile.Workload work = workload();
        // A purge needs some seconds without a fault.
        long gapMillis = random.between(500, isPurging ? 20_000 : 4_000);
        return new SimulationProfile(
                shape,
                network(),
                disk(share(0.25, 0.06), share(0.15, 0.01), share(0.15, 0.05)),
                new SimulationProfile.Clocks(
                        Duration.ofMillis(random.happens(0.5) ? Plan.logarithmic(random, 10, 6_000) : 0),
                        random.happens(0.5) ? 1 + random.below(10_000) : 0),
                new SimulationProfile.Faults(
                        faultKinds(features, shape), Duration.ofMillis(100), Duration.ofMillis(gapMillis)),
                new SimulationProfile.Workload(
                        work.clients(),
                        200,
                        Math.min(work.keys(), 24),
                        work.lastWriteWins(),
                        features.contains(Feature.EXPIRY) ? 0.1 + share(0.7, 0.7) : 0,
                        features.contains(Feature.DELETES) ? share(0.7, 0.6) : 0),
                bounds);
    }

    private Set<FaultKind> faultKinds(Set<Feature> features, SimulationProfile.Shape shape) {
        boolean changesMembers = features.contains(Feature.MEMBERSHIP_CHANGES);
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            double probability = switch (kind) {
                case ISOLATE, HALVES, BRIDGE, MAJORITY_RING, ONE_WAY, PRIMARIES_CUT ->
                    features.contains(Feature.PARTITIONS) ? 0.4 : 0;
                case CLOG, SWIZZLE_CLOG, SLOW_PEER, STALL, WIPE -> 0.3;
                case CLOCK_JUMP -> features.contains(Feature.CLOCK_JUMPS) ? 1 : 0;
                case CLOCK_STROBE -> features.contains(Feature.CLOCK_JUMPS) ? 0.5 : 0;
                case JOIN, LEAVE -> changesMembers ? 1 : 0;
                case REMOVE, REPLACE, MOVE, ABORT, SPLIT -> changesMembers ? 0.5 : 0;
                case QUORUM -> changesMembers && shape.n() == 3 && shape.r() == 2 && shape.w() == 2 ? 0.5 : 0;
                // The plan adds it, once.
                case OLD_COPY -> 0;
                default -> 0.5;
            };
            if (random.happens(probability)) {
                kinds.add(kind);
            }
        }
        return kinds;
    }

    /**
     * Coordinators freeze, or lose their links, while other nodes forward writes to them. A few values are replaced or
     * deleted again and again, so that a late copy of a write shows.
     */
    private SimulationProfile forwarded() {
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.STALL);
        if (random.happens(0.5)) {
            kinds.addAll(EnumSet.of(FaultKind.ISOLATE, FaultKind.ONE_WAY, FaultKind.PRIMARIES_CUT, FaultKind.CLOG));
        }
        int n = random.happens(0.7) ? 3 : 2;
        int clients = 1 + random.below(3);
        return SimulationProfile.calm()
                .with(new SimulationProfile.Shape(
                        n + 1 + random.below(2), n, 1 + random.below(n), 1 + random.below(n), 1, true, 0.1))
                .with(new SimulationProfile.Faults(
                        kinds, Duration.ofMillis(100), Duration.ofMillis(random.between(500, 4_000))))
                .with(new SimulationProfile.Workload(clients, 40 * clients, 2, random.happens(0.5) ? 0.5 : 0));
    }

    /** The default quorums with enough fallbacks for both sides of a network partition, and a slow handoff. */
    private SimulationProfile healing() {
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.HALVES);
        if (random.happens(0.3)) {
            kinds.addAll(EnumSet.of(FaultKind.BRIDGE, FaultKind.MAJORITY_RING, FaultKind.PRIMARIES_CUT));
        }
        return SimulationProfile.calm()
                .with(new SimulationProfile.Shape(4 + random.below(4), 3, 2, 2, 1 + random.below(2), true, 0.1))
                .with(new SimulationProfile.Faults(kinds, Duration.ofSeconds(1), Duration.ofSeconds(3)))
                .with(new SimulationProfile.Workload(4, 300, 16, 0.25))
                .with(SimulationProfile.calm().bounds().handingOff((int) random.between(1 << 10, 4 << 10)));
    }

    /** Draws 0, or a share up to a limit. */
    private double share(double probability, double max) {
        return random.happens(probability) ? max * random.nextDouble() : 0;
    }

    /** Draws limits that are sometimes low enough for clients to reach them. */
    private SimulationProfile.Bounds bounds(int watchReads) {
        return new SimulationProfile.Bounds(
                random.happens(0.15) ? 1 + random.below(6) : 100,
                random.happens(0.1) ? 1 + random.below(4) + watchReads : 10_000);
    }

    private SimulationProfile directed(EnumSet<FaultKind> kinds) {
        return SimulationProfile.calm()
                .with(shape(random.happens(0.7), true))
                .with(network())
                .with(faults(kinds))
                .with(workload());
    }

    /** Lets replicas miss many writes that no read repairs, so that only anti-entropy restores them. */
    private SimulationProfile repair() {
        SimulationProfile base = directed(EnumSet.of(
                FaultKind.CLOG, FaultKind.ISOLATE, FaultKind.CRASH, FaultKind.POWER_CUT, FaultKind.FULL_DISK));
        SimulationProfile.Shape drawn = base.shape();
        SimulationProfile.Workload work = base.workload();
        return base.with(new SimulationProfile.Shape(drawn.nodes(), drawn.n(), 1, 1, drawn.lanes(), true, 0))
                .with(new SimulationProfile.Workload(
                        work.clients(), work.operations(), 1 + healing.below(30), work.lastWriteWins()))
                .with(base.bounds().repairing(repairEvery()));
    }

    /**
     * Lets replicas miss many writes without read repair and anti-entropy, so that only the coordinators can deliver
     * them.
     */
    private SimulationProfile missedWrites() {
        SimulationProfile base = directed(EnumSet.of(
                FaultKind.ISOLATE,
                FaultKind.HALVES,
                FaultKind.ONE_WAY,
                FaultKind.PRIMARIES_CUT,
                FaultKind.CLOG,
                FaultKind.PAUSE,
                FaultKind.SLOW_DISK));
        SimulationProfile.Shape drawn = base.shape();
        return base.with(new SimulationProfile.Shape(drawn.nodes(), drawn.n(), 1, 1, drawn.lanes(), true, 0));
    }

    /**
     * Restarts nodes without their data, which must not answer reads before they have recovered. With W = N and R = 1,
     * a single premature answer is a violation. Many keys are written rarely, so recovery must copy old records, too.
     */
    private SimulationProfile returns() {
        int w = returning.happens(0.4) ? 2 : 3;
        int r = returning.happens(0.9) ? 4 - w : 1 + returning.below(3);
        SimulationProfile base = directed(EnumSet.of(FaultKind.WIPE, FaultKind.CRASH, FaultKind.ISOLATE));
        SimulationProfile.Workload work = base.workload();
        return base.with(new SimulationProfile.Shape(3 + returning.below(4), 3, r, w, 1 + returning.below(4), true, 0))
                .with(new SimulationProfile.Workload(
                        work.clients(), work.operations(), 1 + returning.below(40), work.lastWriteWins()))
                .with(bounds(0).repairing(healing.happens(0.3) ? repairEvery() : Duration.ZERO));
    }

    /**
     * Runs nodes as the memory engine does: each start is on a new directory. Every node writes the same few keys, and
     * the faults leave enough time to prune their entries. Clocks jump, so a start may seem earlier than the previous one.
     */
    private SimulationProfile memory() {
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.WIPE);
        for (FaultKind kind : List.of(FaultKind.CLOCK_JUMP, FaultKind.ISOLATE, FaultKind.CLOG)) {
            if (random.happens(0.4)) {
                kinds.add(kind);
            }
        }
        return SimulationProfile.calm()
                .with(new SimulationProfile.Shape(3 + random.below(2), 3, 2, 2, 1 + random.below(2), true, 0.1))
                .with(network())
                .with(new SimulationProfile.Faults(kinds, Duration.ofMillis(500), Duration.ofSeconds(20)))
                .with(new SimulationProfile.Workload(2, 300, 1 + random.below(4), random.happens(0.5) ? 0.3 : 0))
                .with(bounds(0)
                        .repairing(repairEvery())
                        .purging(Duration.ofMillis(random.between(500, 2_000)))
                        .pruning(1 + random.below(2)));
    }

    private Duration repairEvery() {
        return Duration.ofMillis(healing.between(1_000, 10_000));
    }

    private SimulationProfile.Shape shape(boolean hasSpareNodes, boolean synced) {
        int n = random.happens(0.7) ? 3 : (int) random.between(hasSpareNodes ? 1 : 2, N_MAX);
        // Small clusters with few keys cause conflicts; some runs are larger, like real ones.
        int nodes = hasSpareNodes ? Math.max(3, n + 1 + random.below(random.happens(0.85) ? 2 : 4)) : n;
        boolean isUsual = n == 3 && random.happens(0.7);
        int r = isUsual ? 2 : 1 + random.below(n);
        int w = isUsual ? 2 : 1 + random.below(n);
        return new SimulationProfile.Shape(nodes, n, r, w, 1 + random.below(4), synced, 0.1);
    }

    private SimulationProfile.Network network() {
        return new SimulationProfile.Network(
                random.happens(0.5) ? 0.3 * random.nextDouble() * random.nextDouble() : 0,
                random.happens(0.5) ? 0.5 * random.nextDouble() : 0,
                Duration.ofNanos(100_000),
                Duration.ofMillis(1 + random.below(random.happens(0.8) ? 60 : 200)),
                random.happens(0.5) ? 0.05 * random.nextDouble() : 0,
                random.happens(0.3),
                0.1,
                random.happens(0.3) ? 0.1 * random.nextDouble() : 0);
    }

    private SimulationProfile.Disk disk(double failedWrites, double failedReads, double corruptReads) {
        boolean isSlow = random.happens(0.25);
        return new SimulationProfile.Disk(
                Duration.ofNanos(20_000),
                Duration.ofMillis(1 + random.below(isSlow ? 30 : 5)),
                isSlow ? 0.04 * random.nextDouble() : 0,
                failedWrites,
                failedReads,
                // Most reads are served from the cache, so few reach the disk.
                corruptReads);
    }

    private SimulationProfile.Faults faults(Set<FaultKind> kinds) {
        long gapMillis = random.between(100, 1_500);
        return new SimulationProfile.Faults(
                random.happens(0.9) ? kinds : EnumSet.noneOf(FaultKind.class),
                Duration.ofMillis(gapMillis),
                Duration.ofMillis(gapMillis + random.between(100, 3_000)));
    }

    private SimulationProfile.Workload workload() {
        int keys = random.happens(0.8) ? 1 + random.below(8) : 9 + random.below(56);
        return new SimulationProfile.Workload(
                1 + random.below(8), keys > 8 ? 500 : 200, keys, random.happens(0.5) ? 0.3 : 0);
    }
}
