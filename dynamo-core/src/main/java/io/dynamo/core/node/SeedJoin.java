package io.dynamo.core.node;

import io.dynamo.core.change.Joining;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.WriteBatch;
import java.util.concurrent.CompletableFuture;

/** Lets a new node join the cluster of its seeds, before it starts. */
final class SeedJoin {

    private SeedJoin() {}

    /** Lets the node join the cluster of its seeds, unless it has done so before. */
    static CompletableFuture<Void> join(
            NodeSettings settings, NodeRuntime runtime, MetaStore meta, BoundTransport endpoint, byte[] directory) {
        if (settings.cluster().seeds().isEmpty() || meta.contains(MetaKey.CLUSTER_STATE)) {
            return CompletableFuture.completedFuture(null);
        }
        Joining joining = new Joining(runtime, settings, endpoint.transport(), endpoint.address(), directory);
        endpoint.deliverTo(joining);
        return joining.start().thenCompose(state -> {

            // Both in one batch: the node must never pass for an owner that has its data.
            WriteBatch batch = RecoveryState.putUnknown(
                    StoredClusterState.put(state), state.ownedBy(settings.nodeId(), settings::replicasMax));
            return meta.sync(batch);
        });
    }
}
