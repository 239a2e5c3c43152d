package io.dynamo.client;

import io.dynamo.spi.Address;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Detects a seed list that leads to more than one cluster, so that the client cannot know which is meant. Only a seed's
 * first answer counts, because its address may be reused later. Thread-safe.
 */
final class SeedClusters {

    private final String wanted;
    private final Map<Address, String> clustersBySeed = new LinkedHashMap<>();
    private volatile Optional<String> conflict = Optional.empty();

    /** {@code wanted} is {@code client.cluster}. Seeds of other clusters are never used, so they cause no conflict. */
    SeedClusters(String wanted) {
        this.wanted = wanted;
    }

    /** Records the {@code NAME/ID} with which a seed has answered. */
    synchronized void add(Address seed, String cluster) {
        if (RingCache.isCluster(cluster, wanted)
                && clustersBySeed.putIfAbsent(seed, cluster) == null
                && !clustersBySeed.values().stream().allMatch(cluster::equals)) {
            conflict = Optional.of("client.seeds leads to different clusters: " + clustersBySeed
                    + "; remove the wrong seeds, or set client.cluster to the intended NAME/ID, and connect again");
        }
    }

    /** Returns a message that names the clusters, if there are several. A conflict never ends. */
    Optional<String> conflict() {
        return conflict;
    }
}
