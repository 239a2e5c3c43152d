package io.dynamo.dashboard.backend;

import io.dynamo.api.Context;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterView;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.internal.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Reads from a member of a real cluster by asking it questions. It changes nothing.
 *
 * @param view the view that the member has sent last
 */
record InspectedNode(InspectedCluster cluster, ClusterView view) implements NodeAccess {

    /** Each place names all members, so an answer about more keys could exceed a frame. */
    private static final int PLACES_MAX = 200;

    private <A> CompletableFuture<A> ask(Question<A> question) {
        return cluster.ask(view.node(), question);
    }

    <A> A answer(Question<A> question) {
        try {
            return ask(question).join();
        } catch (CompletionException e) {
            throw Problem.of(
                            e.getCause() instanceof SecurityException ? 403 : 503,
                            "No answer",
                            InspectedCluster.reason(e))
                    .exception();
        }
    }

    @Override
    public Found get(String key) {
        Question.Siblings read = answer(new Question.Get(cluster.store(), key, cluster.showsValues()));
        return new Found(read.values().stream().map(cluster::text).toList(), Context.fromToken(read.context()));
    }

    @Override
    public List<String> keys(int max) {
        List<String> keys = new ArrayList<>();
        byte[] next = {};
        do {
            Question.KeyPage page = answer(new Question.Keys(cluster.store(), next));
            keys.addAll(page.keys());
            next = page.next();
        } while (next.length > 0 && keys.size() < max);
        return keys.subList(0, Math.min(max, keys.size()));
    }

    @Override
    public List<PlacedKey> places(List<String> keys) {
        List<PlacedKey> places = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += PLACES_MAX) {
            places.addAll(answer(new Question.Places(
                    cluster.store(), keys.subList(from, Math.min(from + PLACES_MAX, keys.size())))));
        }
        return places;
    }

    @Override
    public Membership members() {
        return answer(new Question.Members());
    }

    @Override
    public Placement placement() {
        return answer(new Question.Owners());
    }

    @Override
    public CompletionStage<List<Root>> roots(String store) {
        return ask(new Question.Roots(store));
    }

    @Override
    public CompletionStage<List<TreeNode>> tree(String store, int partition, String path) {
        return ask(new Question.Tree(store, partition, path));
    }

    @Override
    public CompletionStage<List<Leaf>> leaves(String store, int partition, String path) {
        return ask(new Question.Leaves(store, partition, path, cluster.watched()));
    }
}
