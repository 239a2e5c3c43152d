package io.dynamo.json;

import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;

/** Inspects the replicas of a key without a read, which would erase the values that have lost to a delete. */
final class StoredValues {
    private StoredValues() {}

    static long count(SimulatedCluster cluster, String store, String key) {
        return cluster.ids().stream()
                .map(id -> NodeInspector.of(cluster.open(id)).record(store, key))
                .flatMap(record -> cluster.await(record, Duration.ofSeconds(1)).versions().stream())
                .filter(version -> version.value().isPresent())
                .count();
    }
}
