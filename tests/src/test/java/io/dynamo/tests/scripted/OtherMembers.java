package io.dynamo.tests.scripted;

import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.spi.WriteBatch;
import java.util.List;

/** Gives a data directory other members without moving any data, which no membership change would do. */
public final class OtherMembers {

    private OtherMembers() {}

    /** Returns a batch that stores a first state with only some of its members. */
    public static WriteBatch of(ClusterState first, List<String> ids) {
        return StoredClusterState.put(ClusterState.bootstrapped(
                first.clusterIdentity(),
                ids.stream().sorted().map(first::member).toList(),
                first.placement().partitions(),
                first.firstN()));
    }
}
