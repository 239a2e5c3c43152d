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

/** Gives a node its cluster before it starts: the stored one, that of its seeds, or a new one (ADR 0043). */
final class SeedJoin {

    private static final Logger LOG = LoggerFactory.getLogger(SeedJoin.class);

    private SeedJoin() {}

    /** Completes when the data directory has a cluster that the node may serve. */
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
                joining.neverFound();
            }
            endpoint.deliverTo(joining);
            return joining.start()
                    .thenCompose(state -> {
                        WriteBatch batch = admitted(state, settings, directory);
                        return meta.sync(joining.hasMetMovedNode() ? KnownAddresses.markMoved(batch) : batch);
                    })
                    .thenCompose(stored -> RolledBackStorage.note(engine, settings, directory));
        }
        ClusterState state = StoredClusterState.read(meta);
        if (state.currentIds().size() == 1) {
            endpoint.deliverTo(joining);
            return joining.confirm(state);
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
     * Stores the state and the missing partitions in one batch, so that the node never appears to have data that it
     * lacks.
     */
    static WriteBatch admitted(ClusterState state, NodeSettings settings, byte[] directory) {
        WriteBatch batch = StoredClusterState.put(state);
        if (state.members().size() == 1) {
            return batch;
        }
        Member self = Objects.requireNonNull(state.member(settings.nodeId()));
        boolean isFounder = state.number() == 0 && self.directory() == Incarnation.tagOf(directory);
        if (!isFounder) {
            MetaKey.NEW_DIRECTORY.put(batch, new byte[0]);
        }
        return RecoveryState.putUnknown(
                batch, isFounder ? new BitSet() : state.ownedBy(settings.nodeId(), settings::replicasMax));
    }
}
