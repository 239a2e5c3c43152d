package io.dynamo.core.node;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.NodeIdentity;
import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.WriteIdEntry;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the format of a data directory from an earlier release, once the node has joined its cluster or is its only
 * member. Until then the node stores no records, so that the earlier release can take the directory back. The upgrade is
 * one synced batch, so a kill leaves either format.
 */
final class DirectoryUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryUpgrade.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeServices services;
    private final Supplier<List<Peer>> members;
    private final BooleanSupplier isClosed;

    DirectoryUpgrade(NodeServices services, Supplier<List<Peer>> members, BooleanSupplier isClosed) {
        this.services = services;
        this.members = members;
        this.isClosed = isClosed;
    }

    /** Upgrades the directory of a cluster's only member, before it starts. */
    static CompletableFuture<Void> raiseIfAlone(StorageEngine engine, NodeSettings settings, byte[] directory) {
        return NodeIdentity.isOutdated(engine)
                        && StoredClusterState.read(new MetaStore(engine))
                                        .currentIds()
                                        .size()
                                == 1
                ? raise(engine, settings, directory)
                : CompletableFuture.completedFuture(null);
    }

    /** Waits for a link to a member, or for the removal of all others, if the directory needs an upgrade. */
    void raiseWhenJoined() {
        if (isClosed.getAsBoolean() || !services.storage().awaitsUpgrade()) {
            return;
        }
        List<Peer> others =
                members.get().stream().filter(peer -> !peer.isSelf()).toList();
        if (others.isEmpty() || others.stream().anyMatch(Peer::isLinked)) {
            services.runtime().executeBlocking(this::raiseNow);
        } else {
            services.runtime().schedule(POLL_NANOS, this::raiseWhenJoined);
        }
    }

    private void raiseNow() {
        var _ = Failures.attempt(() -> raise(
                        services.engine(),
                        services.settings(),
                        services.incarnations().directory()))
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        services.storage().markUpgraded();
                    } else {
                        LOG.warn(
                                "node {}: cannot upgrade its data directory: {}",
                                services.id(),
                                Failures.unwrap(failure).getMessage());
                        services.runtime().schedule(RETRY_NANOS, this::raiseWhenJoined);
                    }
                });
    }

    private static CompletableFuture<Void> raise(StorageEngine engine, NodeSettings settings, byte[] directory) {
        WriteBatch batch = MetaKey.CLOSED.delete(NodeIdentity.put(new WriteBatch(), settings, directory));
        if (!NodeIdentity.isOutdated(engine)) {
            return new MetaStore(engine).sync(batch); // An attempt that has failed may have been applied.
        }
        // Without these lists, a tombstone that comes back from another replica is merely purged once more.
        batch.deleteRange(KeySpace.META, MetaKey.PURGED_KEYS.bytes(), StoredKey.endOf(MetaKey.PURGED_KEYS.bytes()));
        try (StorageEngine.Scan ids = engine.scan(KeySpace.WRITE_IDS, new byte[0], /* to= */ null)) {
            ids.forEachRemaining(
                    id -> batch.put(KeySpace.WRITE_IDS, id.getKey(), WriteIdEntry.withHashedKey(id.getValue())));
        }
        return new MetaStore(engine).sync(batch);
    }
}
