package io.dynamo.core.codec;

import static io.dynamo.core.codec.Fields.byNumber;
import static io.dynamo.core.codec.Fields.decodeContext;
import static io.dynamo.core.codec.Fields.decodeDigest;
import static io.dynamo.core.codec.Fields.decodeSet;
import static io.dynamo.core.codec.Fields.map;
import static io.dynamo.core.codec.Fields.wrap;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesRequest;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.MerkleProtocol.TreeNode;
import java.util.List;

/**
 * Converts the messages of anti-entropy (Dynamo §4.7) to and from protobuf. Each entry of {@code ROWS} has a message's
 * envelope field, its class, its encoder, the getter of that field, and its decoder.
 */
final class MerkleCodec {

    private static final List<CompareTreesResponse.State> STATES = List.of(CompareTreesResponse.State.values());

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.COMPARE_TREES,
                    CompareTreesRequest.class,
                    (out, compare) -> out.setCompareTrees(Wire.CompareTreesRequest.newBuilder()
                            .setPartition(compare.partition())
                            .setFormat(compare.format())
                            .addAllRoots(map(compare.roots(), MerkleCodec::encode))
                            .setRebuild(compare.rebuild())),
                    Wire.Envelope::getCompareTrees,
                    in -> new CompareTreesRequest(
                            in.getPartition(),
                            in.getFormat(),
                            map(in.getRootsList(), MerkleCodec::decode),
                            in.getRebuild())),
            Row.of(
                    MessageCase.COMPARE_TREES_RESPONSE,
                    CompareTreesResponse.class,
                    (out, compare) -> out.setCompareTreesResponse(Wire.CompareTreesResponse.newBuilder()
                            .setState(STATES.indexOf(compare.state()))
                            .addAllDiffering(map(compare.differing(), MerkleCodec::encode))
                            .setDataLost(compare.recovering())
                            .setRecords(compare.summary().records())
                            .setRoot(wrap(compare.summary().root()))),
                    Wire.Envelope::getCompareTreesResponse,
                    in -> new CompareTreesResponse(
                            byNumber(STATES, in.getState(), CompareTreesResponse.State.OTHER_FORMAT),
                            map(in.getDifferingList(), MerkleCodec::decode),
                            in.getDataLost(),
                            new PartitionSummary(in.getRecords(), decodeDigest(in.getRoot())))),
            Row.of(
                    MessageCase.SUBTREES,
                    SubtreesRequest.class,
                    (out, subtrees) -> out.setSubtrees(Wire.SubtreesRequest.newBuilder()
                            .setStore(subtrees.store())
                            .setPartition(subtrees.partition())
                            .addAllPrefixes(map(subtrees.treeNodeIds(), MerkleCodec::encode))),
                    Wire.Envelope::getSubtrees,
                    in -> new SubtreesRequest(
                            in.getStore(), in.getPartition(), map(in.getPrefixesList(), MerkleCodec::decode))),
            Row.of(
                    MessageCase.SUBTREES_RESPONSE,
                    SubtreesResponse.class,
                    (out, subtrees) -> out.setSubtreesResponse(
                            Wire.SubtreesResponse.newBuilder().addAllNodes(map(subtrees.nodes(), MerkleCodec::encode))),
                    Wire.Envelope::getSubtreesResponse,
                    in -> new SubtreesResponse(map(in.getNodesList(), MerkleCodec::decode))),
            Row.of(
                    MessageCase.LEAF,
                    LeafRequest.class,
                    (out, leaf) -> out.setLeaf(Wire.LeafRequest.newBuilder()
                            .setStore(leaf.store())
                            .setPartition(leaf.partition())
                            .setPrefix(encode(leaf.treeNodeId()))
                            .setAfter(wrap(leaf.after()))
                            .setLimit(leaf.limit())),
                    Wire.Envelope::getLeaf,
                    in -> new LeafRequest(
                            in.getStore(),
                            in.getPartition(),
                            decode(in.getPrefix()),
                            in.getAfter().toByteArray(),
                            in.getLimit())),
            Row.of(
                    MessageCase.LEAF_RESPONSE,
                    LeafResponse.class,
                    (out, leaf) -> out.setLeafResponse(Wire.LeafResponse.newBuilder()
                            .addAllEntries(map(leaf.entries(), MerkleCodec::encode))
                            .setMore(leaf.more())),
                    Wire.Envelope::getLeafResponse,
                    in -> new LeafResponse(map(in.getEntriesList(), MerkleCodec::decode), in.getMore())),
            Row.of(
                    MessageCase.COMPARE_RECORD,
                    CompareRecordRequest.class,
                    (out, compare) -> out.setCompareRecord(Wire.CompareRecordRequest.newBuilder()
                            .setStore(compare.store())
                            .setKey(wrap(compare.key()))
                            .setKnown(wrap(compare.known()))),
                    Wire.Envelope::getCompareRecord,
                    in -> new CompareRecordRequest(in.getStore(), in.getKey().toByteArray(), decodeSet(in.getKnown()))),
            Row.of(
                    MessageCase.COMPARE_RECORD_RESPONSE,
                    CompareRecordResponse.class,
                    (out, compare) -> out.setCompareRecordResponse(Wire.CompareRecordResponse.newBuilder()
                            .setSet(wrap(compare.set()))
                            .setWanted(compare.wanted())
                            .setPurged(compare.purged())
                            .setPruned(wrap(compare.pruned()))),
                    Wire.Envelope::getCompareRecordResponse,
                    in -> new CompareRecordResponse(
                            decodeSet(in.getSet()), in.getWanted(), in.getPurged(), decodeContext(in.getPruned()))),
            Row.of(
                    MessageCase.COMPARE_PRIMARIES,
                    ComparePrimariesRequest.class,
                    (out, compare) -> out.setComparePrimaries(
                            Wire.ComparePrimariesRequest.newBuilder().setPartition(compare.partition())),
                    Wire.Envelope::getComparePrimaries,
                    in -> new ComparePrimariesRequest(in.getPartition())),
            Row.of(
                    MessageCase.COMPARE_PRIMARIES_RESPONSE,
                    ComparePrimariesResponse.class,
                    (out, compare) -> out.setComparePrimariesResponse(
                            Wire.ComparePrimariesResponse.newBuilder().setComplete(compare.isComplete())),
                    Wire.Envelope::getComparePrimariesResponse,
                    in -> new ComparePrimariesResponse(in.getComplete())));

    private MerkleCodec() {}

    private static Wire.StoreRoot encode(CompareTreesRequest.Root root) {
        return Wire.StoreRoot.newBuilder()
                .setStore(root.store())
                .setDigest(wrap(root.digest()))
                .build();
    }

    private static CompareTreesRequest.Root decode(Wire.StoreRoot in) {
        return new CompareTreesRequest.Root(in.getStore(), decodeDigest(in.getDigest()));
    }

    private static Wire.LeafEntry encode(LeafResponse.Entry entry) {
        return Wire.LeafEntry.newBuilder()
                .setKey(wrap(entry.key()))
                .setDigest(wrap(entry.digest()))
                .build();
    }

    private static LeafResponse.Entry decode(Wire.LeafEntry in) {
        return new LeafResponse.Entry(in.getKey().toByteArray(), decodeDigest(in.getDigest()));
    }

    private static Wire.TreeNodeId encode(TreeNodeId id) {
        return Wire.TreeNodeId.newBuilder()
                .setDepth(id.depth())
                .setBits(id.bits())
                .build();
    }

    private static TreeNodeId decode(Wire.TreeNodeId in) {
        return new TreeNodeId(in.getDepth(), in.getBits());
    }

    private static Wire.TreeNode encode(TreeNode node) {
        return Wire.TreeNode.newBuilder()
                .setStore(node.store())
                .setId(encode(node.treeNodeId()))
                .addAllChildren(map(node.children(), Fields::wrap))
                .build();
    }

    private static TreeNode decode(Wire.TreeNode in) {
        return new TreeNode(in.getStore(), decode(in.getId()), map(in.getChildrenList(), Fields::decodeDigest));
    }
}
