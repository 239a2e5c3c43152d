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

    /** The names, with the default first. */
    static final List<String> NAMES = List.of(
            "swarm",
            "calm",
            "crashes",
            "owners-cut",
            "swizzle-clog",
            "rolling-restarts",
            "disks",
            "clocks",
            "buffered",
            "fallbacks",
            "repair",
            "missed-writes",
            "returns",
            "expiry",
            "deletes",
            "forwarded",
            "growing");

    private static final Set<FaultKind> NOT_IN_SWARM = EnumSet.of(FaultKind.WIPE, FaultKind.OLD_COPY, FaultKind.STALL);
    private static final Set<FaultKind> LINKS = EnumSet.range(FaultKind.ISOLATE, FaultKind.SLOW_PEER);

    private static final int N_MAX = 5;

    /** The default setting of users. */
    private static final Duration REPAIR_USUAL = Duration.ofSeconds(60);

    private final SeededRandom random;
    // Streams of their own, so that their draws do not change the others.
    private final SeededRandom healing;
    private final SeededRandom returning;
    private final SeededRandom expiring;
    private final SeededRandom purging;
    private final SeededRandom pruning;

    private final long seed;

    private Profiles(long seed) {
        this.seed = seed;
        this.random = new SeededRandom(seed, "profile");
        this.healing = new SeededRandom(seed, "healing");
        this.returning = new SeededRandom(seed, "returning");
        this.expiring = new SeededRandom(seed, "expiring");
        this.purging = new SeededRandom(seed, "purging");
        this.pruning = new SeededRandom(seed, "forgetting");
    }

    static boolean hasWatchers(String name) {
        return name.equals("deletes") || name.equals("growing");
    }

    static SimulationProfile named(String name, long seed) {
        Profiles drawn = new Profiles(seed);
        return switch (name) {
            case "swarm" -> drawn.swarm();
            case "calm" -> SimulationProfile.calm();
            case "crashes" -> drawn.directed(EnumSet.of(FaultKind.CRASH, FaultKind.POWER_CUT));
            case "owners-cut" -> drawn.directed(EnumSet.of(FaultKind.OWNERS_CUT, FaultKind.CRASH));
            case "swizzle-clog" -> drawn.directed(EnumSet.of(FaultKind.SWIZZLE_CLOG, FaultKind.CLOG));
            case "rolling-restarts" -> drawn.directed(EnumSet.of(FaultKind.ROLLING_RESTART));
            case "disks" -> drawn.disks();
            case "clocks" -> drawn.clocks();
            case "buffered" -> drawn.buffered();
            case "fallbacks" -> drawn.fallbacks();
            case "repair" -> drawn.repair();
            case "missed-writes" -> drawn.missedWrites();
            case "returns" -> drawn.returns();
            case "expiry" -> drawn.expiry();
            case "deletes" -> drawn.deletes();
            case "forwarded" -> drawn.forwarded();
            case "growing" -> drawn.growing();
            default -> throw new IllegalArgumentException("profile '" + name + "'; allowed: " + NAMES);
        };
    }

    /** Enables a random set of fault kinds. */
    private SimulationProfile swarm() {
        EnumSet<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            if (!NOT_IN_SWARM.contains(kind)
                    && !FaultKind.OF_MEMBERS.contains(kind)
                    && random.happens(LINKS.contains(kind) ? 0.3 : 0.5)) {
                kinds.add(kind);
            }
        }
        if (returning.happens(0.1)) {
            kinds.add(FaultKind.WIPE);
        }
        SimulationProfile drawn = directed(kinds);
        return purging(drawn.with(drawn.workload().expiring(expiring.happens(0.3) ? 0.05 : 0))
                .with(shape(!random.happens(0.1)))
                .with(disk(share(0.25, 0.06), share(0.15, 0.01), share(0.15, 0.05)))
                .with(new SimulationProfile.Clocks(
                        Duration.ofMillis(random.happens(0.5) ? random.between(1, 6_000) : 0),
                        random.happens(0.5) ? 1 + random.below(10_000) : 0))
                .with(bounds().repairing(healing.happens(0.25) ? REPAIR_USUAL : repairEvery())));
    }

    /**
     * Enables purging in half of the runs with anti-entropy. Clock jumps are removed then: they exceed the allowed
     * skew, and change the apparent age of a repeated write. No guarantee covers that.
     */
    private SimulationProfile purging(SimulationProfile base) {
        if (!purging.happens(0.5) || base.bounds().repairEvery().isZero()) {
            return base;
        }
        EnumSet<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        kinds.addAll(base.faults().kinds());
        kinds.remove(FaultKind.CLOCK_JUMP);
        kinds.remove(FaultKind.CLOCK_STROBE);
        return base.with(new SimulationProfile.Faults(
                        kinds, base.faults().gapMin(), base.faults().gapMax()))
                .with(base.bounds().purging(purgeEvery()));
    }

    private Duration purgeEvery() {
        return Duration.ofMillis(purging.between(500, 4_000));
    }

    /**
     * Deletes in half of all writes and purges the tombstones soon, while nodes and links fail. Half of the runs also
     * prune version vectors.
     */
    private SimulationProfile deletes() {
        SimulationProfile base = directed(EnumSet.of(
                FaultKind.CRASH,
                FaultKind.POWER_CUT,
                FaultKind.PAUSE,
                FaultKind.ISOLATE,
                FaultKind.ONE_WAY,
                FaultKind.CLOG,
                FaultKind.OWNERS_CUT,
                FaultKind.SLOW_DISK));
        SimulationProfile.Shape drawn = base.shape();
        int nodes = 3 + purging.below(4);
        int n = purging.happens(0.7) ? 3 : 1 + purging.below(3);
        int clients = 1 + purging.below(3);
        int entries = pruning.happens(0.5) ? 1 + pruning.below(3) : 0;
        SimulationProfile drawnAll = base.with(new SimulationProfile.Shape(
                        nodes,
                        n,
                        1 + purging.below(n),
                        1 + purging.below(n),
                        drawn.lanes(),
                        !purging.happens(0.3),
                        0.1))
                .with(new SimulationProfile.Faults(
                        base.faults().kinds(),
                        Duration.ofMillis(500),
                        Duration.ofMillis(purging.between(2_000, 20_000))))
                .with(new SimulationProfile.Workload(
                        clients,
                        // Enough operations that incarnations end early enough to be pruned while clients still write.
                        (entries > 0 ? 600 : 300) * clients,
                        1 + purging.below(12),
                        base.workload().lastWriteWins(),
                        0,
                        0.5))
                .with(base.bounds()
                        .repairing(Duration.ofMillis(purging.between(2_000, 20_000)))
                        .purging(purgeEvery())
                        .pruning(entries));
        return oldCopies(0.19, drawnAll);
    }

    /**
     * Coordinators freeze, or lose their links, while other nodes forward writes to them. A few values are replaced or
     * deleted again and again, so that a late copy of a write shows.
     */
    private SimulationProfile forwarded() {
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.STALL);
        if (random.happens(0.5)) {
            kinds.addAll(EnumSet.of(FaultKind.ISOLATE, FaultKind.ONE_WAY, FaultKind.OWNERS_CUT, FaultKind.CLOG));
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

    /** Adds the fault {@link FaultKind#OLD_COPY} to a share of the runs, and makes them long enough for it. */
    private SimulationProfile oldCopies(double share, SimulationProfile base) {
        if (base.faults().kinds().isEmpty() || !new SeededRandom(seed, "copies").happens(share)) {
            return base;
        }
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.OLD_COPY);
        kinds.addAll(base.faults().kinds());
        SimulationProfile.Workload work = base.workload();
        return base.with(new SimulationProfile.Faults(
                        kinds, base.faults().gapMin(), base.faults().gapMax()))
                .with(new SimulationProfile.Workload(
                        work.clients(),
                        Math.max(work.operations(), 400 * work.clients()),
                        // A key that is written all the time is never old enough to be purged.
                        work.deletes() > 0 ? Math.max(work.keys(), 40) : work.keys(),
                        work.lastWriteWins(),
                        work.expiring(),
                        work.deletes()));
    }

    /** Draws 0, or a share up to a limit. */
    private double share(double probability, double max) {
        return random.happens(probability) ? max * random.nextDouble() : 0;
    }

    /** Draws limits that are sometimes low enough for clients to reach them. */
    private SimulationProfile.Bounds bounds() {
        return new SimulationProfile.Bounds(
                random.happens(0.15) ? 1 + random.below(6) : 100, random.happens(0.1) ? 1 + random.below(4) : 10_000);
    }

    /** Changes the members all the time. In half of the runs nodes and links fail as well. */
    private SimulationProfile growing() {
        SeededRandom growing = new SeededRandom(seed, "growing");
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.JOIN, FaultKind.LEAVE);
        if (growing.happens(0.6)) {
            kinds.add(FaultKind.REMOVE);
        }
        if (growing.happens(0.5)) {
            add(
                    kinds,
                    growing,
                    FaultKind.CRASH,
                    FaultKind.PAUSE,
                    FaultKind.ISOLATE,
                    FaultKind.CLOG,
                    FaultKind.ROLLING_RESTART);
        }
        int r = growing.happens(0.8) ? 2 : 1;
        SimulationProfile.Shape shape = new SimulationProfile.Shape(
                3 + growing.below(4), 3, r, r == 2 ? 2 : 3, 1 + growing.below(4), true, 0.1);
        int keys = 1 + growing.below(40);
        add(kinds, growing, FaultKind.REPLACE, FaultKind.MOVE, FaultKind.ABORT, FaultKind.SPLIT);
        if (r == 2) {
            add(kinds, growing, FaultKind.QUORUM);
        }
        boolean isPurging = growing.happens(0.3);
        SimulationProfile base = directed(kinds);
        int clients = isPurging ? 1 + growing.below(3) : base.workload().clients();
        return base.with(shape)
                .with(new SimulationProfile.Faults(
                        kinds, Duration.ofSeconds(1), Duration.ofSeconds(isPurging ? 30 : 3 + growing.below(12))))
                .with(new SimulationProfile.Workload(
                        clients,
                        (isPurging ? 500 : 250) * clients,
                        // Enough keys that tombstones grow old between the changes.
                        isPurging ? 40 + 2 * keys : keys,
                        base.workload().lastWriteWins(),
                        0,
                        isPurging ? 0.5 : 0))
                .with(isPurging ? base.bounds().repairing(repairEvery()).purging(purgeEvery()) : base.bounds());
    }

    /** Adds about half of some kinds. */
    private static void add(Set<FaultKind> kinds, SeededRandom random, FaultKind... some) {
        for (FaultKind kind : some) {
            if (random.happens(0.5)) {
                kinds.add(kind);
            }
        }
    }

    private SimulationProfile directed(EnumSet<FaultKind> kinds) {
        return SimulationProfile.calm()
                .with(shape(true))
                .with(network())
                .with(faults(kinds))
                .with(workload());
    }

    private SimulationProfile disks() {
        return directed(EnumSet.of(
                        FaultKind.CRASH,
                        FaultKind.POWER_CUT,
                        FaultKind.SLOW_DISK,
                        FaultKind.FULL_DISK,
                        FaultKind.LOST_SUFFIX))
                .with(disk(0.03, 0.003, 0.02));
    }

    private SimulationProfile clocks() {
        return directed(EnumSet.of(
                        FaultKind.CLOCK_JUMP,
                        FaultKind.CLOCK_STROBE,
                        FaultKind.PAUSE,
                        FaultKind.CRASH,
                        FaultKind.ISOLATE,
                        FaultKind.HALVES,
                        FaultKind.ONE_WAY))
                .with(new SimulationProfile.Clocks(Duration.ofHours(1), 10_000));
    }

    private SimulationProfile buffered() {
        SeededRandom promise = new SeededRandom(seed, "durability");
        boolean oneOfN = promise.happens(0.5);
        int writeBuffer = promise.happens(0.5) ? 1 + promise.below(20) : 0;
        SimulationProfile base =
                directed(EnumSet.of(FaultKind.CRASH, FaultKind.POWER_CUT)).with(shape(false));
        return base.with(base.bounds().promising(new SimulationProfile.Promise(oneOfN, writeBuffer)));
    }

    /** Has more nodes than replicas, and owners that fail often, so that fallbacks take their writes (Dynamo §4.6). */
    private SimulationProfile fallbacks() {
        int nodes = 5 + random.below(3);
        int n = 2 + random.below(2);
        int w = 1 + random.below(n);
        return directed(EnumSet.of(
                        FaultKind.OWNERS_CUT,
                        FaultKind.CRASH,
                        FaultKind.ISOLATE,
                        FaultKind.ONE_WAY,
                        FaultKind.SLOW_DISK,
                        FaultKind.ROLLING_RESTART,
                        FaultKind.CLOG,
                        FaultKind.PAUSE))
                .with(new SimulationProfile.Shape(
                        nodes, n, 1 + random.below(n), w, 1 + random.below(4), !random.happens(0.1), 0.1));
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
                FaultKind.OWNERS_CUT,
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
        return oldCopies(
                0.4,
                base.with(new SimulationProfile.Shape(3 + returning.below(4), 3, r, w, 1 + returning.below(4), true, 0))
                        .with(new SimulationProfile.Workload(
                                work.clients(), work.operations(), 1 + returning.below(40), work.lastWriteWins()))
                        .with(bounds().repairing(healing.happens(0.3) ? repairEvery() : Duration.ZERO)));
    }

    /** Uses values with a time to live, clocks that differ by less than that, and replicas that miss writes. */
    private SimulationProfile expiry() {
        SimulationProfile base = directed(
                EnumSet.of(FaultKind.ISOLATE, FaultKind.HALVES, FaultKind.ONE_WAY, FaultKind.CRASH, FaultKind.CLOG));
        SimulationProfile.Workload work = base.workload();
        return purging(base.with(new SimulationProfile.Workload(
                        work.clients(), work.operations(), work.keys(), expiring.happens(0.5) ? 0.5 : 0, 0.3, 0))
                .with(new SimulationProfile.Clocks(Duration.ofMillis(expiring.between(0, 500)), 1_000))
                .with(base.bounds().repairing(expiring.happens(0.5) ? repairEvery() : Duration.ZERO)));
    }

    private Duration repairEvery() {
        return Duration.ofMillis(healing.between(1_000, 10_000));
    }

    private SimulationProfile.Shape shape(boolean synced) {
        // Small clusters with few keys cause conflicts; some runs are larger, like real ones.
        int nodes = random.happens(0.8) ? 3 + random.below(3) : 6 + random.below(4);
        int n = random.happens(0.7) ? 3 : 1 + random.below(Math.min(nodes, N_MAX));
        boolean isUsual = n == 3 && random.happens(0.7);
        int r = isUsual ? 2 : 1 + random.below(n);
        int w = isUsual ? 2 : 1 + random.below(n);
        return new SimulationProfile.Shape(nodes, n, r, w, 1 + random.below(4), synced, 0.1);
    }

    private SimulationProfile.Network network() {
        SimulationProfile.Network network = new SimulationProfile.Network(
                random.happens(0.5) ? 0.3 * random.nextDouble() * random.nextDouble() : 0,
                random.happens(0.5) ? 0.5 * random.nextDouble() : 0,
                Duration.ofNanos(100_000),
                Duration.ofMillis(1 + random.below(random.happens(0.8) ? 60 : 200)),
                random.happens(0.5) ? 0.05 * random.nextDouble() : 0,
                random.happens(0.3),
                0.1,
                random.happens(0.3) ? 0.1 * random.nextDouble() : 0);
        // Unused draws: without them, every seed in found-seeds.txt would describe another run.
        if (random.happens(0.2)) {
            random.between(300, 2_048);
        }
        return network;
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
