package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.ring.Origin;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** The cluster state in a data directory. State 0 of a preset cluster follows from its origin and the settings, and is not stored. */
public final class StoredClusterState {

    private StoredClusterState() {}

    /**
     * Reads the state.
     *
     * @return the stored one, or the first one
     * @throws StorageException if it cannot be read
     */
    public static ClusterState read(MetaStore meta, NodeSettings settings) {
        byte[] bytes = meta.get(MetaKey.CLUSTER_STATE);
        try {
            return bytes == null ? first(meta, settings) : ClusterStateCodec.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new StorageException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns whether this node has deleted its unowned data in the state with this number. */
    public static boolean isClean(MetaStore meta, long number) {
        byte[] since = meta.get(MetaKey.CLEAN_SINCE);
        return since != null && ByteBuffer.wrap(since).getLong() == number;
    }

    /** Returns a batch that records that unowned data was deleted in the state with this number. */
    public static WriteBatch clean(long number) {
        return MetaKey.CLEAN_SINCE.put(
                ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static ClusterState first(MetaStore meta, NodeSettings settings) {
        Origin origin = Origin.NONE.equals(settings.cluster().preset()) ? Origin.NONE : NodeIdentity.origin(meta);
        List<Member> members = settings.cluster().members().stream()
                .map(one -> new Member(one.id(), one.address(), one.weight(), one.zone(), Standing.JOINED))
                .toList();
        byte[] identity = Objects.requireNonNullElse(meta.get(MetaKey.IDENTITY), new byte[0]);
        return ClusterState.founded(
                        origin,
                        members,
                        settings.cluster().partitions(),
                        settings.store("").n())
                .withStores(StoredPlacement.firstStores(NodeIdentity.parse(identity)));
    }

    /** Returns a batch that stores a state. */
    public static WriteBatch put(ClusterState state) {
        return MetaKey.CLUSTER_STATE.put(ClusterStateCodec.encode(state));
    }
}
