package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The cluster state in a data directory. The first one follows from {@code cluster.members} and is not stored. Once
 * members have changed, the configured ones count no more.
 */
public final class StoredClusterState {

    private static final byte[] KEY = "cluster-state".getBytes(StandardCharsets.UTF_8);
    private static final byte[] CLEAN = "clean-since-state".getBytes(StandardCharsets.UTF_8);
    // Stands there instead of the number of a state.
    private static final long RETURNING = -1;
    private static final byte[] REMOVED = "removed".getBytes(StandardCharsets.UTF_8);

    private StoredClusterState() {}

    /**
     * Reads the state.
     *
     * @return the stored one, or the first one
     * @throws StorageException if it cannot be read
     */
    public static ClusterState read(StorageEngine engine, NodeSettings settings) {
        byte[] bytes = engine.get(KeySpace.META, KEY);
        try {
            return bytes == null ? first(settings) : ClusterStateCodec.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new StorageException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns whether members have changed since the first state. */
    public static boolean isThere(StorageEngine engine) {
        return engine.get(KeySpace.META, KEY) != null;
    }

    /** Returns whether this node has deleted what it stored of keys that it does not own in the state with this number. */
    public static boolean isClean(StorageEngine engine, long number) {
        byte[] since = engine.get(KeySpace.META, CLEAN);
        return since != null && ByteBuffer.wrap(since).getLong() == number;
    }

    /** Notes that it has. */
    public static WriteBatch clean(WriteBatch batch, long number) {
        return batch.put(
                KeySpace.META,
                CLEAN,
                ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    /** Returns whether this node has returned to its cluster, and may have records that nobody else has. */
    public static boolean isReturning(StorageEngine engine) {
        return isClean(engine, RETURNING);
    }

    /** Notes that it returns. It ends when it has deleted what it does not own. */
    public static WriteBatch returning(WriteBatch batch) {
        return clean(batch, RETURNING);
    }

    /** Returns whether this node was told that it is no member any more. */
    public static boolean isRemoved(StorageEngine engine) {
        return engine.get(KeySpace.META, REMOVED) != null;
    }

    /** Notes that it was. */
    public static WriteBatch removed(WriteBatch batch) {
        return batch.put(KeySpace.META, REMOVED, new byte[0]);
    }

    private static ClusterState first(NodeSettings settings) {
        List<Member> members = settings.cluster().members().stream()
                .map(one -> new Member(one.id(), one.address(), one.weight(), one.zone(), Standing.JOINED))
                .toList();
        return ClusterState.first(
                members, settings.cluster().partitions(), settings.store("").n());
    }

    /** Adds the state to a batch. */
    public static WriteBatch put(WriteBatch batch, ClusterState state) {
        return batch.put(KeySpace.META, KEY, ClusterStateCodec.encode(state));
    }
}
