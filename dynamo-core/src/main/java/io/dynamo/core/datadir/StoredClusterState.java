package io.dynamo.core.datadir;

import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;

/** Reads and writes the {@link ClusterState} in a data directory. */
public final class StoredClusterState {

    private StoredClusterState() {}

    /**
     * Reads the state.
     *
     * @throws StorageException if it is missing or cannot be read
     */
    public static ClusterState read(MetaStore meta) {
        byte[] bytes = meta.get(MetaKey.CLUSTER_STATE);
        if (bytes == null) {
            throw StorageException.damage("the data directory has no cluster state", null);
        }
        try {
            return ClusterStateCodec.decode(bytes);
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
    public static WriteBatch markClean(long number) {
        return MetaKey.CLEAN_SINCE.put(
                ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    /** Returns a batch that stores a state. */
    public static WriteBatch put(ClusterState state) {
        return MetaKey.CLUSTER_STATE.put(ClusterStateCodec.encode(state));
    }
}
