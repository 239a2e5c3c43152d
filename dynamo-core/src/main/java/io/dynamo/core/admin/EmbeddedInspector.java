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
import io.dynamo.core.runtime.Lane;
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

/**
 * Exposes the ring, records and Merkle trees of one node to tools. Thread-safe: the data of a partition is read on its
 * {@link Lane}.
 */
public final class EmbeddedInspector implements StagingInspector {

    private static final int LEAVES_MAX = 100;

    /** The maximum number of key hashes read in one step of building a tree. A step takes about a millisecond. */
    private static final int BUILD_DIGESTS_MAX = 2_048;

    private final NodeCore core;
    private final EmbeddedAdmin admin;

    EmbeddedInspector(NodeCore core, EmbeddedAdmin admin) {
        this.admin = admin;
        this.core = core;
    }

    @Override
    public Placement placement() {
        RoutingTable routing = core.routing();
        List<String> assigned = IntStream.range(0, core.services().partitions())
                .mapToObj(partition -> routing.preferenceList(partition)[0].id())
                .toList();
        return new Placement(core.membership().state().currentIds(), assigned);
    }

    @Override
    public CompletionStage<LocalRecord> record(String store, String key) {
        Stores.checkName(store);
        Objects.requireNonNull(key, "key");
        StoredKey placed = StoredKey.of(
                store, key.getBytes(StandardCharsets.UTF_8), core.services().partitions());
        return onCallbackThread(
                core.read(placed.partition(), data -> data.replica().localRecord(placed)));
    }

    @Override
    public CompletionStage<List<Root>> roots(String store) {
        Stores.checkName(store);
        RoutingTable routing = core.routing();
        CompletableFuture<List<Root>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (int partition = 0; partition < core.services().partitions(); partition++) {
            if (Arrays.stream(routing.preferenceList(partition))
                    .limit(routing.quorum(store).n())
                    .anyMatch(Peer::isSelf)) {
                all = all.thenCombine(root(store, partition), (roots, root) -> {
                    root.ifPresent(roots::add);
                    return roots;
                });
            }
        }
        return onCallbackThread(all);
    }

    private CompletableFuture<Optional<Root>> root(String store, int partition) {
        return core.read(
                partition,
                data -> Optional.ofNullable(treesIfReady(data.trees(), partition))
                        .map(trees -> Optional.ofNullable(trees.get(store))
                                .map(MerkleTree::root)
                                .orElse(Digest.NONE))
                        .map(hash -> new Root(partition, hex(hash))));
    }

    /**
     * Returns a partition's Merkle trees by store, or null if they are not ready. Runs up to two build steps first: one
     * counts the records, the next adds them. Larger trees are finished by further calls, or by anti-entropy.
     */
    private static @Nullable Map<String, MerkleTree> treesIfReady(PartitionTrees trees, int partition) {
        for (int pass = 0; pass < 2 && trees.needsBuild(partition); pass++) {
            trees.buildSlice(partition, BUILD_DIGESTS_MAX);
        }
        return trees.treesIfBuilt(partition);
    }

    @Override
    public CompletionStage<List<TreeNode>> tree(String store, int partition, String path) {
        Stores.checkName(store);
        TreeNodeId node = treeNode(partition, path);
        return onCallbackThread(core.read(partition, data -> {
            Map<String, MerkleTree> trees = treesIfReady(data.trees(), partition);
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
        return onCallbackThread(core.read(
                partition,
                data -> data.trees().page(store, partition, node, new byte[0], LEAVES_MAX).leaves().stream()
                        .map(leaf -> new Leaf(RecordEvents.keyText(leaf.key()), hex(leaf.digest())))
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
        if (partition < 0 || partition >= core.services().partitions()) {
            throw new IllegalArgumentException("partition = " + partition + "; allowed: 0 to "
                    + (core.services().partitions() - 1));
        }
    }

    @Override
    public CompletionStage<Long> compareNow(int partition) {
        checkPartition(partition);
        CompletableFuture<Long> repaired = new CompletableFuture<>();
        Peer[] peers = core.routing().preferenceList(partition);
        int primaries = Math.min(peers.length, core.routing().replicasMax());
        boolean isPrimary = Arrays.stream(peers, 0, primaries).anyMatch(Peer::isSelf);
        if (isPrimary && primaries > 1) {
            new Comparison(partition, primaries - 1, repaired).start();
        } else {
            repaired.complete(0L);
        }
        return onCallbackThread(repaired);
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

    /** Runs anti-entropy with each other primary, and sums the repaired records. Runs on the partition's lane. */
    private final class Comparison {
        private static final long RETRY_DELAY_NANOS = 200_000_000;
        private static final int TRIES_MAX = 50;

        private final int partition;
        private final int otherPrimaries;
        private final CompletableFuture<Long> totalRepaired;
        private long repaired;
        private int ended; // the exchanges of the current attempt that have ended
        private boolean isBusy; // whether one of them could not run
        private int tries;

        Comparison(int partition, int otherCount, CompletableFuture<Long> sum) {
            this.partition = partition;
            this.otherPrimaries = otherCount;
            this.totalRepaired = sum;
        }

        void start() {
            core.compareNow(partition, this::ended);
        }

        private void ended(ExchangeResult result) {
            repaired += result.repaired();
            isBusy |= result.state() == ExchangeResult.State.BUSY;
            if (++ended < otherPrimaries) {
                return;
            }
            if (isBusy && ++tries < TRIES_MAX) {
                // A Merkle tree was not ready. This attempt has started building it, so try again later.
                isBusy = false;
                ended = 0;
                core.runtime().schedule(RETRY_DELAY_NANOS, this::start);
            } else {
                totalRepaired.complete(repaired);
            }
        }
    }

    /** Moves the completion to a callback thread, so that application code never runs on a lane. */
    private <T> CompletionStage<T> onCallbackThread(CompletableFuture<T> answer) {
        return answer.thenApplyAsync(Function.identity(), core.runtime().callbacks());
    }

    @Override
    public PlacedKey place(String store, String key) {
        Stores.checkName(store);
        Objects.requireNonNull(key, "key");
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        StoredKey placed = StoredKey.of(store, bytes, core.services().partitions());
        Peer[] peers = core.routing().preferenceList(placed.partition());
        return new PlacedKey(
                HexFormat.of().toHexDigits(Ring.position(bytes)),
                placed.partition(),
                Arrays.stream(peers).map(Peer::id).toList(),
                Math.min(peers.length, core.routing().quorum(store).n()));
    }
}
