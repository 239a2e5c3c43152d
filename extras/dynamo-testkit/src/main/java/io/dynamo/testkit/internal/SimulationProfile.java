package io.dynamo.testkit.internal;

import io.dynamo.core.runtime.Lane;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Describes a simulated cluster, its faults and its clients. A <em>share</em> is a probability from 0 to 1. A
 * <em>batch</em> is one atomic write to a disk.
 *
 * @param bounds the limits of the nodes, and their background work
 */
public record SimulationProfile(
        Shape shape, Network network, Disk disk, Clocks clocks, Faults faults, Workload workload, Bounds bounds) {

    public SimulationProfile {
        network.check();
    }

    /**
     * The nodes, replicas and quorums.
     *
     * @param nodes the number of nodes, 1 to 26
     * @param n N, the replicas of each key
     * @param r R, the answers that a read needs
     * @param w W, the acknowledgements that a write needs
     * @param lanes the number of {@linkplain Lane lanes} of each node
     * @param synced whether writes are synced before they are acknowledged
     * @param repairSample the share of reads that contact all N replicas, so that read repair covers them all
     */
    public record Shape(int nodes, int n, int r, int w, int lanes, boolean synced, double repairSample) {

        public Shape {
            FaultRanges.check("shape.nodes", nodes, 1, 26);
            FaultRanges.check("shape.n", n, 1, nodes);
            FaultRanges.check("shape.r", r, 1, n);
            FaultRanges.check("shape.w", w, 1, n);
            FaultRanges.check("shape.lanes", lanes, 1, 64);
            FaultRanges.checkShare("shape.repairSample", repairSample);
        }
    }

    /**
     * The delays and losses of frames.
     *
     * @param loss the share of lost frames
     * @param duplicates the share of frames that arrive twice
     * @param delayMin the shortest delay of a frame
     * @param delayMax the longest delay of a frame, except for the slow ones
     * @param slow the share of frames that take up to fifty times longer
     * @param inOrder whether the frames between two nodes stay in order
     * @param encoded the share of frames that are delivered as encoded bytes, which exercises the codec
     * @param reportedFailed the share of frames that are reported as not sent, although they may arrive
     */
    public record Network(
            double loss,
            double duplicates,
            Duration delayMin,
            Duration delayMax,
            double slow,
            boolean inOrder,
            double encoded,
            double reportedFailed) {

        private void check() {
            FaultRanges.checkShare("network.loss", loss);
            FaultRanges.checkShare("network.duplicates", duplicates);
            FaultRanges.checkOrder("network.delayMin", delayMin, "network.delayMax", delayMax);
            FaultRanges.checkShare("network.slow", slow);
            FaultRanges.checkShare("network.encoded", encoded);
            FaultRanges.checkShare("network.reportedFailed", reportedFailed);
        }
    }

    /**
     * The delays and errors of disks.
     *
     * @param delayMin the shortest time for writing a batch
     * @param delayMax the longest time for writing a batch, except for the slow ones
     * @param slow the share of batches that take up to a hundred times longer
     * @param failedWrites the share of batches that fail
     * @param failedReads the share of reads that fail
     * @param corruptReads the share of record reads with one wrong bit
     */
    public record Disk(
            Duration delayMin,
            Duration delayMax,
            double slow,
            double failedWrites,
            double failedReads,
            double corruptReads) {

        public Disk {
            FaultRanges.checkOrder("disk.delayMin", delayMin, "disk.delayMax", delayMax);
            FaultRanges.checkShare("disk.slow", slow);
            FaultRanges.checkShare("disk.failedWrites", failedWrites);
            FaultRanges.checkShare("disk.failedReads", failedReads);
            FaultRanges.checkShare("disk.corruptReads", corruptReads);
        }
    }

    /**
     * The errors of clocks.
     *
     * @param skewMax the largest initial error of a wall clock, in either direction
     * @param driftPpmMax the largest error in the speed of a machine's clocks, in parts per million
     */
    public record Clocks(Duration skewMax, int driftPpmMax) {

        public Clocks {
            FaultRanges.checkOrder("zero", Duration.ZERO, "clocks.skewMax", skewMax);
            FaultRanges.check("clocks.driftPpmMax", driftPpmMax, 0, 100_000);
        }
    }

    /**
     * The faults of nodes and links.
     *
     * @param gapMin the shortest time between the starts of two faults
     * @param gapMax the longest time between the starts of two faults
     */
    public record Faults(Set<FaultKind> kinds, Duration gapMin, Duration gapMax) {

        public Faults {
            // A fixed order, so that a seed selects the same faults in every JVM.
            EnumSet<FaultKind> ordered = EnumSet.noneOf(FaultKind.class);
            ordered.addAll(kinds);
            kinds = Collections.unmodifiableSet(ordered);
            FaultRanges.checkOrder("faults.gapMin", gapMin, "faults.gapMax", gapMax);
            FaultRanges.checkOrder("1 ms", Duration.ofMillis(1), "faults.gapMax", gapMax);
        }
    }

    /**
     * The operations of clients.
     *
     * @param clients the number of concurrent clients
     * @param operations the number of operations of all clients
     * @param lastWriteWins the share of keys in the last-write-wins store
     * @param expiring the share of puts with a time to live, of 20 ms to 20 s
     * @param deletes the share of writes that are turned into deletes
     */
    public record Workload(
            int clients, int operations, int keys, double lastWriteWins, double expiring, double deletes) {

        /** Creates a workload with no expiry and only the default deletes, which are about one write in seven. */
        public Workload(int clients, int operations, int keys, double lastWriteWins) {
            this(clients, operations, keys, lastWriteWins, 0, 0);
        }

        public Workload {
            FaultRanges.check("workload.clients", clients, 1, 1_000);
            FaultRanges.check("workload.operations", operations, 0, 1_000_000);
            FaultRanges.check("workload.keys", keys, 1, 1_000_000);
            FaultRanges.checkShare("workload.lastWriteWins", lastWriteWins);
            FaultRanges.checkShare("workload.deletes", deletes);
            FaultRanges.checkShare("workload.expiring", expiring);
        }
    }

    /**
     * The limits of each node, and its background work.
     *
     * @param siblingsMax the maximum number of siblings of a key
     * @param inFlightMax the maximum number of concurrent operations of a node
     * @param repairEvery the pause between two anti-entropy comparisons of the same replicas; zero disables them
     * @param promise when a write is acknowledged, if writes are not synced
     * @param purgeEvery the interval between searches for tombstones that are old enough to purge; zero disables
     *     purging
     * @param pruneThreshold the number of entries from ended node processes at which a version vector is pruned; 0
     *     disables pruning
     * @param handoffRate the bytes per second that a node hands off
     */
    public record Bounds(
            int siblingsMax,
            int inFlightMax,
            Duration repairEvery,
            Promise promise,
            Duration purgeEvery,
            int pruneThreshold,
            int handoffRate) {

        public Bounds {
            FaultRanges.check("bounds.pruneThreshold", pruneThreshold, 0, 1_000);
            FaultRanges.check("bounds.handoffRate", handoffRate, 1 << 10, 1 << 30);
            FaultRanges.check("bounds.siblingsMax", siblingsMax, 1, 10_000);
            FaultRanges.check("bounds.inFlightMax", inFlightMax, 1, 1_000_000);
            if (repairEvery.isNegative()) {
                throw new IllegalArgumentException("bounds.repairEvery = " + repairEvery + "; allowed: zero or more");
            }
            if (purgeEvery.isNegative() || (repairEvery.isZero() && !purgeEvery.isZero())) {
                throw new IllegalArgumentException(
                        "bounds.purgeEvery = " + purgeEvery + "; allowed: zero, or more if bounds.repairEvery is set");
            }
        }

        /** Creates limits without anti-entropy. */
        public Bounds(int siblingsMax, int inFlightMax) {
            this(siblingsMax, inFlightMax, Duration.ZERO, Promise.PLAIN, Duration.ZERO, 0, 1 << 20);
        }

        /** Returns a copy with anti-entropy, which compares the same replicas at the given interval. */
        public Bounds repairing(Duration every) {
            return new Bounds(siblingsMax, inFlightMax, every, promise, purgeEvery, pruneThreshold, handoffRate);
        }

        /** Returns a copy that searches for tombstones to purge at the given interval. */
        public Bounds purging(Duration every) {
            return new Bounds(siblingsMax, inFlightMax, repairEvery, promise, every, pruneThreshold, handoffRate);
        }

        /** Returns a copy with another durability. */
        public Bounds withDurability(Promise other) {
            return new Bounds(siblingsMax, inFlightMax, repairEvery, other, purgeEvery, pruneThreshold, handoffRate);
        }

        /** Returns a copy with the given {@code pruneThreshold}. Pruning works only if purging is enabled too. */
        public Bounds pruning(int entries) {
            return new Bounds(siblingsMax, inFlightMax, repairEvery, promise, purgeEvery, entries, handoffRate);
        }

        /** Returns a copy with the given {@code handoffRate}. */
        public Bounds handingOff(int bytesPerSecond) {
            return new Bounds(
                    siblingsMax, inFlightMax, repairEvery, promise, purgeEvery, pruneThreshold, bytesPerSecond);
        }
    }

    /**
     * The durability of a store that does not sync; used only if {@link Shape#synced} is false.
     *
     * @param oneOfN whether one of the N replicas syncs each write in the background
     * @param writeBuffer the maximum number of records that a node may acknowledge before writing them
     */
    public record Promise(boolean oneOfN, int writeBuffer) {

        /** A write is acknowledged once it has been passed to the operating system. */
        public static final Promise PLAIN = new Promise(false, 0);

        public Promise {
            FaultRanges.check("bounds.promise.writeBuffer", writeBuffer, 0, 100_000);
        }
    }

    /** Returns a profile without faults: three nodes, N = 3, R = W = 2, and delays of at most 2 ms. */
    public static SimulationProfile calm() {
        return new SimulationProfile(
                new Shape(3, 3, 2, 2, /* lanes= */ 4, /* synced= */ true, /* repairSample= */ 0.1),
                new Network(0, 0, Duration.ofNanos(200_000), Duration.ofMillis(2), 0, false, 0.1, 0),
                new Disk(Duration.ofNanos(50_000), Duration.ofMillis(2), 0, 0, 0, 0),
                new Clocks(Duration.ZERO, 0),
                new Faults(EnumSet.noneOf(FaultKind.class), Duration.ofSeconds(1), Duration.ofSeconds(3)),
                new Workload(/* clients= */ 4, /* operations= */ 200, /* keys= */ 4, /* lastWriteWins= */ 0.25),
                new Bounds(/* siblingsMax= */ 100, /* inFlightMax= */ 10_000));
    }

    public SimulationProfile with(Shape other) {
        return new SimulationProfile(other, network, disk, clocks, faults, workload, bounds);
    }

    public SimulationProfile with(Network other) {
        return new SimulationProfile(shape, other, disk, clocks, faults, workload, bounds);
    }

    public SimulationProfile with(Disk other) {
        return new SimulationProfile(shape, network, other, clocks, faults, workload, bounds);
    }

    public SimulationProfile with(Faults other) {
        return new SimulationProfile(shape, network, disk, clocks, other, workload, bounds);
    }

    public SimulationProfile with(Workload other) {
        return new SimulationProfile(shape, network, disk, clocks, faults, other, bounds);
    }

    public SimulationProfile with(Bounds other) {
        return new SimulationProfile(shape, network, disk, clocks, faults, workload, other);
    }
}
