package io.dynamo.dashboard.backend;

import com.google.protobuf.ByteString;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Subtree;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Reads from a member of a real cluster through admin requests. {@code view} is its latest reported status. */
record InspectedNode(InspectedCluster cluster, NodeStatus view) implements NodeAccess {

    /** The keys per request. The preference list of each key names all members, and messages have a size limit. */
    private static final int PLACES_MAX = 200;

    private CompletableFuture<AdminResponse> ask(AdminRequest.Builder request) {
        return cluster.ask(view.getId(), request);
    }

    AdminResponse askAndWait(AdminRequest.Builder request) {
        try {
            return ask(request).join();
        } catch (CompletionException e) {
            throw InspectedCluster.problemOf(e).exception();
        }
    }

    @Override
    public Found get(String key) {
        ShownRead read = read(key);
        return new Found(read.texts(), read.context());
    }

    ShownRead read(String key) {
        return new ShownRead(askAndWait(cluster.request().setGet(key)).getGet(), cluster::text);
    }

    @Override
    public List<String> keys(int max) {
        List<String> keys = new ArrayList<>();
        ByteString next = ByteString.EMPTY;
        do {
            AdminResponse.KeyPage page =
                    askAndWait(cluster.request().setKeys(next)).getKeys();
            keys.addAll(page.getKeysList());
            next = page.getNext();
        } while (!next.isEmpty() && keys.size() < max);
        return keys.subList(0, Math.min(max, keys.size()));
    }

    @Override
    public List<PlacedKey> places(List<String> keys) {
        List<PlacedKey> places = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += PLACES_MAX) {
            AdminRequest.Builder request = cluster.request();
            request.getPlacesBuilder().addAllKeys(keys.subList(from, Math.min(from + PLACES_MAX, keys.size())));
            for (AdminResponse.Place at : askAndWait(request).getPlacesList()) {
                places.add(new PlacedKey(at.getPosition(), at.getPartition(), at.getPreferenceListList(), at.getN()));
            }
        }
        return places;
    }

    @Override
    public Membership members() {
        return MembershipMapper.toMembership(
                askAndWait(cluster.request().setMembers(true)).getMembers());
    }

    @Override
    public Placement placement() {
        AdminResponse.Owners all = askAndWait(cluster.request().setOwners(true)).getOwners();
        return new Placement(all.getMembersList(), all.getOwnersList());
    }

    @Override
    public CompletionStage<List<Root>> roots(String store) {
        return ask(cluster.request().setRoots(true))
                .thenApply(response -> response.getRootsMap().entrySet().stream()
                        .map(root -> new Root(root.getKey(), root.getValue()))
                        .toList());
    }

    @Override
    public CompletionStage<List<TreeNode>> tree(String store, int partition, String path) {
        Subtree.Builder at = Subtree.newBuilder().setPartition(partition).setPath(path);
        return ask(cluster.request().setTree(at))
                .thenApply(response -> response.getTreeList().stream()
                        .map(node -> new TreeNode(node.getName(), node.getHash()))
                        .toList());
    }

    @Override
    public CompletionStage<List<Leaf>> leaves(String store, int partition, String path) {
        Subtree.Builder at = Subtree.newBuilder().setPartition(partition).setPath(path);
        // The member reveals only the names of keys that the request lists as known, and sends a hash for the others.
        return ask(cluster.request().setLeaves(at.addAllKnown(cluster.watched())))
                .thenApply(response -> response.getLeavesList().stream()
                        .map(leaf -> new Leaf(leaf.getName(), leaf.getHash()))
                        .toList());
    }
}
