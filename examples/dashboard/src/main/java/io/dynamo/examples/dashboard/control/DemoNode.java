package io.dynamo.examples.dashboard.control;

import io.dynamo.api.Context;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import io.dynamo.core.admin.StagingInspector;
import io.dynamo.dashboard.backend.NodeAccess;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A node of the example, which also takes writes and changes. Thread-safe; requests block. */
public interface DemoNode extends NodeAccess {

    /** Reads a key from all its N primaries; fails if one of them cannot answer. */
    Found getFromAll(String key);

    WriteResult put(String key, String value, Context seen);

    WriteResult delete(String key, Context seen);

    /** Fills the partition of a key with other keys, skipping existing ones. Returns how many were written. */
    CompletionStage<Integer> fill(String key, int count);

    StagingInspector inspect();

    ClusterAdmin admin();

    @Override
    default ClusterAdmin.Membership members() {
        return admin().members();
    }

    @Override
    default Placement placement() {
        return inspect().placement();
    }

    @Override
    default CompletionStage<List<Root>> roots(String store) {
        return inspect().roots(store);
    }

    @Override
    default CompletionStage<List<TreeNode>> tree(String store, int partition, String path) {
        return inspect().tree(store, partition, path);
    }

    @Override
    default CompletionStage<List<Leaf>> leaves(String store, int partition, String path) {
        return inspect().leaves(store, partition, path);
    }
}
