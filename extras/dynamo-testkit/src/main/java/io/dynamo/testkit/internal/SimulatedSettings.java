package io.dynamo.testkit.internal;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.spi.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Creates the settings of simulated nodes: mostly the defaults, with few partitions, so that keys share lanes. */
public final class SimulatedSettings {

    public static final int PARTITIONS = 16;

    /** The distance between the ports of a node that changes its address. */
    static final int PORTS = 1_000;

    /** The minimum age of a purged tombstone, short enough that purging happens during a run. */
    private static final Duration PURGING_AGE = Duration.ofSeconds(6);

    /** The retention of write ids in runs that prune version vectors. It is longer than one purge round takes. */
    public static final Duration PRUNING_ID_TTL = Duration.ofSeconds(10);

    /**
     * The ready timeout, so long that no run reaches it. After it, a wiped node without links serves although it has
     * lost its data. That case is documented and not checked.
     */
    private static final Duration JUDGED_WITHIN = Duration.ofMinutes(10);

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
        return new NodeSettings.Member(idOf(port), new Address("virtual", port), 1, zone);
    }

    /** Returns the id of the node with a port. */
    public static String idOf(int port) {
        return String.valueOf((char) ('a' + port % PORTS - 1));
    }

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
                new NodeSettings.Cluster("simulated", "secret", partitions(shape), self, JUDGED_WITHIN, List.of()),
                new NodeSettings.Limits(
                        1 << 10,
                        1 << 20,
                        16 << 20,
                        Math.min(25, siblingsMax),
                        siblingsMax,
                        profile.bounds().inFlightMax(),
                        4_096,
                        64 << 10,
                        new NodeSettings.Hints(1 << 20, 1 << 20, Optional.empty()),
                        Duration.ofMillis(50),
                        64 << 10),
                new NodeSettings.Requests(
                        idTtl(profile.bounds()),
                        purgeEvery.isEmpty() ? Duration.ofMinutes(1) : PURGING_AGE,
                        clockSkewMax(profile),
                        Duration.ofMillis(2),
                        Duration.ofMillis(500),
                        shape.repairSample(),
                        purgeEvery.isEmpty() ? Duration.ofMinutes(1) : PURGING_AGE),
                // A short back-off, so that a node that is suspected forever differs from one with a long back-off.
                new NodeSettings.Detector(Duration.ofMillis(800), Duration.ofSeconds(3)),
                new NodeSettings.AntiEntropy(
                        Optional.of(profile.bounds().repairEvery()).filter(every -> !every.isZero()),
                        16,
                        4,
                        1 << 20,
                        purgeEvery,
                        Optional.of(profile.bounds().pruneThreshold()).filter(entries -> entries > 0)),
                store(profile, StoreMode.UNDECIDED),
                stores(profile),
                acceptsSnapshot);
    }

    /** Returns {@code clock.skew-max}. Where it matters, it just covers the clocks' errors and five minutes of their drift. */
    public static Duration clockSkewMax(SimulationProfile profile) {
        boolean matters = !profile.bounds().purgeEvery().isZero()
                || profile.faults().kinds().contains(FaultKind.CLOCK_JUMP);
        Duration error =
                profile.clocks().skewMax().plusNanos(300_000L * profile.clocks().driftPpmMax());
        return matters ? error.multipliedBy(2).plusSeconds(1) : Duration.ofMinutes(1);
    }

    public static Duration idTtl(SimulationProfile.Bounds bounds) {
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
                Optional.of(promise.writeBuffer()).filter(most -> most > 0),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new NodeSettings.RequestDefaults(shape.r(), shape.w(), 0, 0, 0, Duration.ofSeconds(1), false));
    }
}
