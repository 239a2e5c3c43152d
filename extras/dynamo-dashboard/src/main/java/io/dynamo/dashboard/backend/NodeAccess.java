package io.dynamo.dashboard.backend;

import io.dynamo.api.Context;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterView;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The requests of the dashboard to one node. Values are JSON texts.
 *
 * <p>Thread: any; requests block.
 */
public interface NodeAccess {

    /**
     * The result of a read.
     *
     * @param siblings the concurrent values; empty if there is no such key
     */
    record Found(List<String> siblings, Context context) {}

    Found get(String key);

    /** Reads a key from all its N primaries; fails if one of them cannot answer. */
    Found getFromAll(String key);

    WriteResult put(String key, String value, Context seen);

    WriteResult delete(String key, Context seen);

    /** Fills the partition of a key with other keys, skipping existing ones. Returns how many were written. */
    CompletionStage<Integer> fill(String key, int count);

    /** Returns keys of the whole cluster, in no order. */
    List<String> keys(int max);

    /** Returns the places of keys on the ring, in the same order. */
    List<PlacedKey> places(List<String> keys);

    /** Returns the node's view of the other members. */
    ClusterView view();

    NodeInspector inspect();

    ClusterAdmin admin();

    /** Returns the members as this node knows them. */
    default ClusterAdmin.Membership members() {
        return admin().members();
    }
}
