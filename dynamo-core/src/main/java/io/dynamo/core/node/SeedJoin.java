package io.dynamo.core.node;

import io.dynamo.core.change.Joining;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.datadir.RolledBackStorage;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.link.KnownAddresses;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the {@link ClusterState} before a node starts (ADR 0043).
 *
 * <p>A node with a new data directory joins the cluster of its seeds, or bootstraps one. Otherwise it keeps its stored
 * state, but if that lists no other member, it first checks with its seeds. A node that has no seeds and a changed
 * address is cut off from all members, because it may be running on a copy of another node's directory.
 */
final class SeedJoin {

    private static final Logger LOG = LoggerFactory.getLogger(SeedJoin.class);

    private SeedJoin() {}

    /** Completes when the data directory, whose id is {@code directory}, belongs to a cluster that may be served. */
    static CompletableFuture<?> join(
            NodeSettings settings,
            NodeRuntime runtime,
            StorageEngine engine,
            BoundTransport endpoint,
            byte[] directory) {
        MetaStore meta = new MetaStore(engine);
        Joining joining = new Joining(runtime, settings, endpoint.transport(), directory);
        if (!meta.contains(MetaKey.CLUSTER_STATE) && !meta.contains(MetaKey.INCARNATION)) {
            if (engine.detectedRollback().isPresent()) {
                joining.forbidBootstrap();
            }
            endpoint.deliverTo(joining);
            return joining.start()
                    .thenCompose(state -> {
                        WriteBatch batch = admissionBatch(state, settings, directory);
                        return meta.sync(joining.hasMetMovedNode() ? KnownAddresses.markMoved(batch) : batch);
                    })
                    .thenCompose(stored -> RolledBackStorage.recordIfDetected(engine, settings, directory));
        }
        ClusterState state = StoredClusterState.read(meta);
        if (state.currentIds().size() == 1) {
            endpoint.deliverTo(joining);
            return joining.confirmOwnCluster(state);
        }
        Member self = state.member(settings.nodeId());
        if (settings.cluster().seeds().isEmpty()
                && self != null
                && !self.address().equals(settings.self().address())) {
            LOG.warn("node {}: {}", settings.nodeId(), BoundTransport.ISOLATED);
            endpoint.isolate();
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns the first batch of a node that was admitted to a cluster. It has both the cluster state and the
     * partitions to be copied, so that a crash cannot leave a directory that looks complete but lacks data.
     */
    static WriteBatch admissionBatch(ClusterState state, NodeSettings settings, byte[] directory) {
        WriteBatch batch = StoredClusterState.put(state);
        if (state.members().size() == 1) {
            return batch;
        }
        Member self = Objects.requireNonNull(state.member(settings.nodeId()));
        // An initial member is listed with this very directory in the cluster's first state, and has nothing to copy.
        boolean isInitialMember = state.number() == 0 && self.directory() == Incarnation.tagOf(directory);
        if (!isInitialMember) {
            MetaKey.NEW_DIRECTORY.put(batch, new byte[0]);
        }
        return RecoveryState.putUnknown(
                batch,
                isInitialMember ? new BitSet() : state.primaryPartitions(settings.nodeId(), settings::replicasMax));
    }
}
