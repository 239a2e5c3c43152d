package io.dynamo.testkit.internal;

import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.config.StoreLookup;
import io.dynamo.spi.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Creates the settings of simulated nodes: mostly the defaults, but with few partitions, so that keys interact.
 *
 * <p>A profile may enable purging and pruning. Both must wait until old messages, read contexts and
 * {@linkplain WriteId write ids} have expired. Such a profile therefore shortens these lifetimes from minutes to
 * seconds.
 */
public final class SimulatedSettings {

    public static final int PARTITIONS = 16;

    /** Added to a node's port each time it changes its address. The port modulo this value identifies the node. */
    static final int PORT_STEP = 1_000;

    /** The minimum age of a purged tombstone, short enough that purging happens during a run. */
    private static final Duration PURGING_AGE = Duration.ofSeconds(6);

    /** How long nodes remember write ids if pruning is enabled. It is longer than one round of purging takes. */
    public static final Duration PRUNING_ID_TTL = Duration.ofSeconds(10);

    /**
     * How long a starting node waits for the other members. After this time, a node with an erased disk serves requests
     * although it has lost its data. The tests' checks do not allow for that, so no run lasts this long.
     */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);

    private SimulatedSettings() {}

    public static List<NodeSettings.Member> members(int nodes) {
        return members(Collections.singletonMap("", nodes));
    }

    /** Returns the nodes of all zones, in the order of the zones' names. */
    static List<NodeSettings.Member> members(Map<String, Integer> nodesByZone) {
        List<NodeSettings.Member> members = new ArrayList<>();
        new TreeMap<>(nodesByZone).forEach((zone, nodes) -> {
            FaultRanges.check(zone.isEmpty() ? "nodes" : "nodes in zone " + zone, nodes, 1, 26);
            for (int i = 0; i < nodes; i++) {
                members.add(member(members.size() + 1, zone));
            }
        });
        return members;
    }

    static NodeSettings.Member member(int port, String zone) {
        FaultRanges.check("length of zone " + zone, zone.length(), 0, 64);
        return new NodeSettings.Member(idOf(port), new Address("virtual", port), /* weight= */ 1, zone);
    }

    /** Returns the id of the node on a port: {@code a} for port 1, {@code z} for port 26, and then {@code z27}. */
    public static String idOf(int port) {
        int number = port % PORT_STEP;
        return number <= 26 ? String.valueOf((char) ('a' + number - 1)) : "z" + number;
    }

    /** Returns the ids that a cluster can start with, {@code a} to {@code z}. */
    public static List<String> everyId() {
        return IntStream.rangeClosed(1, 26).mapToObj(SimulatedSettings::idOf).toList();
    }

    public static int partitions(SimulationProfile.Shape shape) {
        return Math.max(PARTITIONS, shape.nodes());
    }

    public static NodeSettings of(NodeSettings.Member self, SimulationProfile profile, boolean acceptsSnapshot) {
        SimulationProfile.Shape shape = profile.shape();
        Optional<Duration> purgeEvery =
                Optional.of(profile.bounds().purgeEvery()).filter(every -> !every.isZero());
        int siblingsMax = profile.bounds().siblingsMax();
        return new NodeSettings(
                self.id(),
                new NodeSettings.Cluster("simulated", "secret", partitions(shape), self, READY_TIMEOUT, List.of()),
                new NodeSettings.Limits(
                        1 << 10, // keyBytesMax
                        1 << 20, // valueBytesMax
                        16 << 20, // recordBytesMax
                        Math.min(25, siblingsMax), // siblingsWarn
                        siblingsMax,
                        profile.bounds().inFlightMax(),
                        4_096, // laneQueueMax
                        64 << 10, // cacheBytesMax
                        new NodeSettings.Hints(1 << 20, profile.bounds().handoffRate(), Optional.empty()),
                        Duration.ofMillis(50), // backgroundLatencyMax
                        64 << 10), // backgroundBytesMax
                new NodeSettings.Requests(
                        writeIdRetention(profile.bounds()),
                        purgeEvery.isEmpty() ? Duration.ofMinutes(1) : PURGING_AGE, // sessionLifetime
                        clockSkewMax(profile),
                        Duration.ofMillis(2), // hedgeMin
                        Duration.ofMillis(500), // hedgeMax
                        shape.repairSample(),
                        purgeEvery.isEmpty() ? Duration.ofMinutes(1) : PURGING_AGE), // messageLifetime
                // Nodes recheck an unresponsive member often, so a run can notice one that is wrongly kept down.
                new NodeSettings.Detector(Duration.ofMillis(800), Duration.ofSeconds(3)),
                new NodeSettings.AntiEntropy(
                        Optional.of(profile.bounds().repairEvery()).filter(every -> !every.isZero()),
                        4, // exchangesMax
                        1 << 20, // bytesPerSecond
                        purgeEvery,
                        Optional.of(profile.bounds().pruneThreshold()).filter(entries -> entries > 0)),
                store(profile, StoreMode.UNDECIDED),
                stores(profile),
                StoreLookup.NONE,
                acceptsSnapshot);
    }

    /**
     * Returns {@code clock.skew-max}. If the profile purges tombstones or makes clocks jump, the limit is tight: it
     * just covers the initial errors of two clocks and five minutes of their drift. Otherwise it is one minute.
     */
    public static Duration clockSkewMax(SimulationProfile profile) {
        boolean isTight = !profile.bounds().purgeEvery().isZero()
                || profile.faults().kinds().contains(FaultKind.CLOCK_JUMP);
        // In five minutes, a drift of one part per million adds up to 300,000 ns.
        Duration error =
                profile.clocks().skewMax().plusNanos(300_000L * profile.clocks().driftPpmMax());
        return isTight ? error.multipliedBy(2).plusSeconds(1) : Duration.ofMinutes(1);
    }

    public static Duration writeIdRetention(SimulationProfile.Bounds bounds) {
        if (bounds.purgeEvery().isZero()) {
            return Duration.ofMinutes(5);
        }
        return bounds.pruneThreshold() > 0 ? PRUNING_ID_TTL : PURGING_AGE.dividedBy(2);
    }

    private static Map<String, NodeSettings.StoreSettings> stores(SimulationProfile profile) {
        Map<String, NodeSettings.StoreSettings> stores = new TreeMap<>();
        stores.put(VirtualCluster.LWW_STORE, store(profile, StoreMode.LWW));
        return stores;
    }

    private static Optional<NodeSettings.StoreDurability> durability(SimulationProfile.Promise promise) {
        return promise.oneOfN()
                ? Optional.of(NodeSettings.StoreDurability.ONE_OF_N)
                : Optional.of(NodeSettings.StoreDurability.BUFFERED).filter(buffered -> promise.writeBuffer() > 0);
    }

    private static NodeSettings.StoreSettings store(SimulationProfile profile, StoreMode mode) {
        SimulationProfile.Shape shape = profile.shape();
        SimulationProfile.Promise promise = profile.bounds().promise();
        return new NodeSettings.StoreSettings(
                shape.n(),
                new StoreDefinition(mode, StoreDefinition.UNDECIDED_N),
                durability(promise),
                Optional.of(promise.writeBuffer()).filter(records -> records > 0),
                true, // blindPut
                Optional.empty(), // clockTruncation
                Optional.empty(), // expiresAfter
                Optional.empty(), // reconciler
                // The zeros: no minimum of acknowledgements from primary replicas (PW), or of synced ones.
                new NodeSettings.RequestDefaults(
                        shape.r(),
                        shape.w(),
                        NodeSettings.RequestDefaults.PR_BY_CALL,
                        0,
                        0,
                        Duration.ofSeconds(1),
                        false),
                /* explicitR= */ Optional.empty(),
                /* explicitW= */ Optional.empty());
    }
}
