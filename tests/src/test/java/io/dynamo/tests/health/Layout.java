package io.dynamo.tests.health;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The clusters of the fault matrix. The two with regions are those that regions.md recommends. */
enum Layout {
    FIVE_NODES(Map.of("", 5), 3),
    /** Node d has died and is being removed. The copying is so slow that it outlasts the run. */
    REMOVAL(Map.of("", 4), 3),
    TWELVE_NODES(Map.of("", 12), 3),
    TWO_REGIONS(Map.of("eu", 3, "us", 3), 6),
    THREE_REGIONS(Map.of("ap", 2, "eu", 2, "us", 2), 3);

    final int n;
    private final Map<String, Integer> nodesByZone;

    Layout(Map<String, Integer> nodesByZone, int n) {
        this.nodesByZone = nodesByZone;
        this.n = n;
    }

    VirtualCluster start(long seed, DynamoConfig base) {
        DynamoConfig config = base.with("storage.engine", "rocksdb")
                .with("cluster.partitions", 16)
                .with("quorum.n", n)
                .with("quorum.r", 2)
                .with("quorum.w", 2)
                .with("anti-entropy.rate", this == REMOVAL ? "1KiB" : "16MiB");
        VirtualCluster cluster = VirtualCluster.start(seed, nodesByZone, config);
        cluster.network().stopTracing();
        cluster.members().enableChanges();
        if (nodesByZone.size() > 1) {
            for (String zone : cluster.zones()) {
                cluster.zones().stream()
                        .filter(other -> !other.equals(zone))
                        .forEach(other -> cluster.distance(zone, other, Duration.ofMillis(80)));
            }
            // The nodes take the shortest of their last 16 heartbeats for the distance.
            cluster.run(Duration.ofSeconds(18));
        }
        return cluster;
    }

    /** Returns the primaries of a key of {@link SequentialCalls}. */
    List<String> primaries(VirtualCluster cluster, String key) {
        NodeCore node = cluster.core("a");
        int partition = node.services()
                .storedKeyOf(SequentialCalls.STORE, key.getBytes(StandardCharsets.UTF_8))
                .partition();
        return Stream.of(node.routing().preferenceList(partition))
                .limit(n)
                .map(Peer::id)
                .toList();
    }

    /** Returns whether a node stays a member after {@link #beginChange}. */
    boolean keeps(String node) {
        return this != REMOVAL || !node.equals("d");
    }

    /** Begins the membership change of this layout, if it has one. */
    void beginChange(VirtualCluster cluster) {
        if (this == REMOVAL) {
            cluster.crash("d");
            cluster.run(Duration.ofSeconds(5));
            var unused = cluster.open("a").admin().change(MembershipChange.remove("d"));
            cluster.run(Duration.ofSeconds(1));
        }
    }

    /** Returns the same text for nodes that must see each other's writes: all nodes, unless R + W is at most N. */
    String regionOf(VirtualCluster cluster, String node) {
        return this == TWO_REGIONS ? cluster.machine(node).member.zone() : "";
    }
}
