package io.dynamo.examples.dashboard;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.core.admin.StagingInspector;
import io.dynamo.examples.dashboard.control.DemoNode;
import io.dynamo.proto.NodeStatus;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Accesses a node of this process. */
record EmbeddedAccess(DynamoNode node) implements DemoNode {

    /** The store of the example: JSON texts, whose siblings the user merges. */
    static final String STORE = "data";

    Store<String> store() {
        return node.store(STORE, Codec.utf8(), Reconciler.siblings());
    }

    @Override
    public Found get(String key) {
        return found(store().get(key));
    }

    @Override
    public Found getFromAll(String key) {
        int n = NodeInspector.of(node).place(STORE, key).n();
        return found(store().get(key, Option.r(n), Option.pr(n)));
    }

    private Found found(ReadResult<String> read) {
        return new Found(read.siblings(), read.context());
    }

    @Override
    public WriteResult put(String key, String value, Context seen) {
        return store().put(key, value, seen);
    }

    @Override
    public WriteResult delete(String key, Context seen) {
        return store().delete(key, seen);
    }

    @Override
    public CompletionStage<Integer> fill(String key, int count) {
        return new Neighbours(node).write(key, count);
    }

    @Override
    public List<String> keys(int max) {
        try (Stream<String> keys = store().keys()) {
            return keys.limit(max).toList();
        }
    }

    @Override
    public List<PlacedKey> places(List<String> keys) {
        NodeInspector inspector = NodeInspector.of(node);
        return keys.stream().map(key -> inspector.place(STORE, key)).toList();
    }

    @Override
    public NodeStatus view() {
        return node.status();
    }

    @Override
    public StagingInspector inspect() {
        return StagingInspector.of(node);
    }

    @Override
    public ClusterAdmin admin() {
        return node.admin();
    }
}
