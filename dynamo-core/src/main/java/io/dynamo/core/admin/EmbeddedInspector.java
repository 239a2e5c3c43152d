package io.dynamo.core.admin;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.antientropy.PartitionTrees;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.Ring;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MerkleProtocol.TreeNode;
import io.dynamo.internal.store.Stores;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Exposes the state and data of one node to tools. Thread-safe. */
public final class EmbeddedInspector implements StagingInspector {

    private static final int LEAVES_MAX = 100;

    /** The maximum number of digests that the lane reads at once to build a tree: about a millisecond. */
    private static final int BUILD_MAX = 2_048;

    private final NodeCore core;
    private final EmbeddedAdmin admin;

    EmbeddedInspector(NodeCore core, EmbeddedAdmin admin) {
        this.admin = admin;
        this.core = core;
    }

    @Override
    public Placement placement() {
        RoutingTable routing = core.routing();
        List<String> owners = IntStream.range(0, core.partitions())
                .mapToObj(partition -> routing.preferenceList(partition)[0].id())
                .toList();
        return new Placement(core.membership().state().currentIds(), owners);
    }

    @Override
    public CompletionStage<LocalRecord> record(String store, String key) {
        Stores.checkName(store);
        Objects.requireNonNull(key, "key");
        StoredKey placed = StoredKey.of(store, key.getBytes(StandardCharsets.UTF_8), core.partitions());
        return outside(core.read(placed.partition(), data -> data.replica().show(placed)));
    }

    @Override
    public CompletionStage<List<Root>> roots(String store) {
        Stores.checkName(store);
        RoutingTable routing = core.routing();
        CompletableFuture<List<Root>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (int partition = 0; partition < core.partitions(); partition++) {
            if (Arrays.stream(routing.preferenceList(partition))
                    .limit(routing.quorum(store).n())
                    .anyMatch(Peer::isSelf)) {
                all = all.thenCombine(root(store, partition), (roots, root) -> {
                    root.ifPresent(roots::add);
                    return roots;
                });
            }
        }
        return outside(all);
    }

    private CompletableFuture<Optional<Root>> root(String store, int partition) {
        return core.read(
                partition,
                data -> Optional.ofNullable(built(data.trees(), partition))
                        .map(trees -> Optional.ofNullable(trees.get(store))
                                .map(MerkleTree::root)
                                .orElse(Digest.NONE))
                        .map(hash -> new Root(partition, hex(hash))));
    }

    /** One pass counts the records, the next one adds them. A larger tree needs more calls, or a comparison. */
    private static @Nullable Map<String, MerkleTree> built(PartitionTrees trees, int partition) {
        for (int pass = 0; pass < 2 && trees.isToBeBuilt(partition); pass++) {
            trees.build(partition, BUILD_MAX);
        }
        return trees.ready(partition);
    }

    @Override
    public CompletionStage<List<TreeNode>> tree(String store, int partition, String path) {
        Stores.checkName(store);
        TreeNodeId node = treeNode(partition, path);
        return outside(core.read(partition, data -> {
            Map<String, MerkleTree> trees = built(data.trees(), partition);
            MerkleTree tree = trees == null ? null : trees.get(store);
            if (tree == null || node.depth() >= tree.level()) {
                return List.of();
            }
            Digest[] hashes = tree.children(node);
            return IntStream.range(0, hashes.length)
                    .mapToObj(number -> new TreeNode(node.child(number).toString(), hex(hashes[number])))
                    .toList();
        }));
    }

    @Override
    public CompletionStage<List<Leaf>> leaves(String store, int partition, String path) {
        Stores.checkName(store);
        TreeNodeId node = treeNode(partition, path);
        return outside(core.read(
                partition,
                data -> data.trees().page(store, partition, node, new byte[0], LEAVES_MAX).leaves().stream()
                        .map(leaf -> new Leaf(RecordEvents.text(leaf.key()), hex(leaf.digest())))
                        .toList()));
    }

    private static String hex(Digest digest) {
        return HexFormat.of().formatHex(digest.bytes());
    }

    private TreeNodeId treeNode(int partition, String path) {
        Objects.requireNonNull(path, "path");
        checkPartition(partition);
        if (path.isEmpty()) {
            return TreeNodeId.ROOT;
        }
        if (path.length() > TreeNodeId.DEPTH_MAX || !path.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("path = " + path + "; allowed: up to " + TreeNodeId.DEPTH_MAX
                    + " hexadecimal digits, one for each step down the tree");
        }
        return new TreeNodeId(path.length(), HexFormat.fromHexDigitsToLong(path));
    }

    void checkPartition(int partition) {
        if (partition < 0 || partition >= core.partitions()) {
            throw new IllegalArgumentException(
                    "partition = " + partition + "; allowed: 0 to " + (core.partitions() - 1));
        }
    }

    @Override
    public CompletionStage<Long> compareNow(int partition) {
        checkPartition(partition);
        CompletableFuture<Long> repaired = new CompletableFuture<>();
        Peer[] list = core.routing().preferenceList(partition);
        int owners = Math.min(list.length, core.routing().replicasMax());
        boolean isOwner = Arrays.stream(list, 0, owners).anyMatch(Peer::isSelf);
        if (isOwner && owners > 1) {
            new Comparison(partition, owners - 1, repaired).start();
        } else {
            repaired.complete(0L);
        }
        return outside(repaired);
    }

    @Override
    public CompletionStage<Long> changeByGossip(StoreQuorum quorum) {
        return admin.changeByGossip(Objects.requireNonNull(quorum, "quorum"))
                .thenApply(ClusterAdmin.Membership::number);
    }

    @Override
    public void postponeComparisons(int partition, Duration time) {
        checkPartition(partition);
        if (Objects.requireNonNull(time, "time").isNegative() || time.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("time = " + time + "; allowed: 0 to 1 day");
        }
        core.postponeComparisons(partition, time.toNanos());
    }

    /** Adds up the exchanges with all other owners. Confined to the partition's lane. */
    private final class Comparison {
        private static final long AGAIN_NANOS = 200_000_000;
        private static final int TRIES_MAX = 50;

        private final int partition;
        private final int others;
        private final CompletableFuture<Long> sum;
        private long repaired;
        private int ended;
        private boolean isBusy;
        private int tries;

        Comparison(int partition, int others, CompletableFuture<Long> sum) {
            this.partition = partition;
            this.others = others;
            this.sum = sum;
        }

        void start() {
            core.compareNow(partition, this::ended);
        }

        private void ended(ExchangeResult result) {
            repaired += result.repaired();
            isBusy |= result.state() == ExchangeResult.State.BUSY;
            if (++ended < others) {
                return;
            }
            if (isBusy && ++tries < TRIES_MAX) {
                // A tree has to be built first, which this call has started.
                isBusy = false;
                ended = 0;
                core.runtime().schedule(AGAIN_NANOS, this::start);
            } else {
                sum.complete(repaired);
            }
        }
    }

    /** The application continues on a callback thread, never on a lane. */
    private <T> CompletionStage<T> outside(CompletableFuture<T> answer) {
        return answer.thenApplyAsync(Function.identity(), core.runtime().callbacks());
    }

    @Override
    public PlacedKey place(String store, String key) {
        Stores.checkName(store);
        Objects.requireNonNull(key, "key");
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        StoredKey placed = StoredKey.of(store, bytes, core.partitions());
        Peer[] list = core.routing().preferenceList(placed.partition());
        return new PlacedKey(
                HexFormat.of().toHexDigits(Ring.position(bytes)),
                placed.partition(),
                Arrays.stream(list).map(Peer::id).toList(),
                Math.min(list.length, core.routing().quorum(store).n()));
    }
}
