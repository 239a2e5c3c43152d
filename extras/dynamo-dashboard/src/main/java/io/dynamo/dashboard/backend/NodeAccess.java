package io.dynamo.dashboard.backend;

import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.ClusterView;
import io.dynamo.api.Context;
import io.dynamo.api.NodeInspector;
import io.dynamo.api.NodeInspector.PlacedKey;
import io.dynamo.api.WriteResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What the dashboard asks of one node. Values are JSON texts.
 *
 * <p>Thread: any; requests block.
 */
public interface NodeAccess {

    /**
     * The answer to a read.
     *
     * @param siblings the concurrent values; empty if there is no such key
     * @param context what the read has seen
     */
    record Found(List<String> siblings, Context context) {}

    Found get(String key);

    /** Reads a key from all its N primaries; fails if one of them cannot answer. */
    Found getFromAll(String key);

    WriteResult put(String key, String value, Context seen);

    WriteResult delete(String key, Context seen);

    /** Writes other keys into the partition of a key, except those that are there; tells how many it wrote. */
    CompletionStage<Integer> fill(String key, int count);

    /** Returns keys of the whole cluster, in no order. */
    List<String> keys(int max);

    /** Returns where these keys lie on the ring, in the same order. */
    List<PlacedKey> places(List<String> keys);

    /** Returns what the node believes of the other members. */
    ClusterView view();

    /** Shows what the node knows and stores. */
    NodeInspector inspect();

    /** Changes the members. */
    ClusterAdmin admin();
}
