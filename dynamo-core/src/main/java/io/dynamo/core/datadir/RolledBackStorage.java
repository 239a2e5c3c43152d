package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a storage engine that has lost synced writes, for example the end of its log after a power failure. */
public final class RolledBackStorage {

    private static final Logger LOG = LoggerFactory.getLogger(RolledBackStorage.class);

    private RolledBackStorage() {}

    /**
     * Stores that recovery is needed, and only then lets the engine clear its rollback report. Fails if there is no
     * other member to copy the lost data from. If the cluster state is lost too, call this again once a seed has sent
     * it. The result is always {@code directory}, the directory id, for the next step of the startup.
     */
    public static CompletableFuture<byte[]> recordIfDetected(
            StorageEngine engine, NodeSettings settings, byte[] directory) {
        String rollback = engine.detectedRollback().orElse("");
        if (rollback.isEmpty()) {
            return CompletableFuture.completedFuture(directory);
        }
        MetaStore meta = new MetaStore(engine);
        boolean hasCluster = meta.contains(MetaKey.CLUSTER_STATE);
        boolean isAlone = hasCluster
                ? StoredClusterState.read(meta).currentIds().size() == 1
                : settings.cluster().seeds().stream().allMatch(settings.self().address()::equals);
        if (isAlone) {
            return CompletableFuture.failedFuture(new StorageException(
                    rollback + "; there is no other member to copy it from: restore the missing files or a backup",
                    null));
        }
        LOG.warn(
                "node {}: {}; the lost data is copied from the other replicas; until then, reads of the affected"
                        + " partitions are rejected",
                settings.nodeId(),
                rollback);
        if (!hasCluster) {
            return CompletableFuture.completedFuture(directory);
        }
        BitSet owned = StoredClusterState.read(meta).primaryPartitions(settings.nodeId(), settings::replicasMax);
        return meta.sync(RecoveryState.putRolledBack(owned)).thenApply(stored -> {
            engine.acknowledgeRollback();
            return directory;
        });
    }
}
