package io.dynamo.dashboard.backend;

import io.dynamo.api.Context;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import io.dynamo.proto.NodeStatus;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reads from one node. Values are JSON texts. Thread-safe; requests block. */
public interface NodeAccess {

    /** The result of a read. {@code siblings} has the concurrent values, and is empty if there is no such key. */
    record Found(List<String> siblings, Context context) {}

    Found get(String key);

    /** Returns up to {@code max} keys of the whole cluster, in no particular order. */
    List<String> keys(int max);

    /** Returns the places of keys on the ring, in the same order. */
    List<PlacedKey> places(List<String> keys);

    /** Returns the node's view of the other members. */
    NodeStatus view();

    /** Returns the members as this node knows them. */
    ClusterAdmin.Membership members();

    Placement placement();

    CompletionStage<List<Root>> roots(String store);

    CompletionStage<List<TreeNode>> tree(String store, int partition, String path);

    CompletionStage<List<Leaf>> leaves(String store, int partition, String path);
}
