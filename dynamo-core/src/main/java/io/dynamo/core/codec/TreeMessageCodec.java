package io.dynamo.core.codec;

import com.google.protobuf.ByteString;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.MerkleProtocol.TreeNode;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import io.dynamo.core.wire.TransferProtocol.SizeResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes the messages of anti-entropy. */
final class TreeMessageCodec {

    private static final List<CompareTreesResponse.State> STATES = List.of(CompareTreesResponse.State.values());

    private TreeMessageCodec() {}

    static void encodeRequest(Wire.Envelope.Builder out, Message.Request request) {
        if (request instanceof CompareTreesRequest compare) {
            Wire.CompareTreesRequest.Builder body = Wire.CompareTreesRequest.newBuilder()
                    .setRequest(compare.request())
                    .setPartition(compare.partition())
                    .setFormat(compare.format())
                    .setRebuild(compare.rebuild())
                    .setTimeoutMicros(compare.timeoutMicros());
            compare.roots()
                    .forEach(root -> body.addRoots(Wire.StoreRoot.newBuilder()
                            .setStore(root.store())
                            .setDigest(bytes(List.of(root.digest())))));
            out.setCompareTrees(body);
        } else if (request instanceof SubtreesRequest subtrees) {
            Wire.SubtreesRequest.Builder body = Wire.SubtreesRequest.newBuilder()
                    .setRequest(subtrees.request())
                    .setStore(subtrees.store())
                    .setPartition(subtrees.partition())
                    .setTimeoutMicros(subtrees.timeoutMicros());
            subtrees.treeNodeIds().forEach(treeNodeId -> body.addPrefixes(treeNodeId(treeNodeId)));
            out.setSubtrees(body);
        } else if (request instanceof LeafRequest leaf) {
            out.setLeaf(Wire.LeafRequest.newBuilder()
                    .setRequest(leaf.request())
                    .setStore(leaf.store())
                    .setPartition(leaf.partition())
                    .setPrefix(treeNodeId(leaf.treeNodeId()))
                    .setAfter(MessageCodec.wrap(leaf.after()))
                    .setLimit(leaf.limit())
                    .setTimeoutMicros(leaf.timeoutMicros()));
        } else if (request instanceof CompareRecordRequest compare) {
            out.setCompareRecord(Wire.CompareRecordRequest.newBuilder()
                    .setRequest(compare.request())
                    .setStore(compare.store())
                    .setKey(MessageCodec.wrap(compare.key()))
                    .setKnown(set(compare.known()))
                    .setTimeoutMicros(compare.timeoutMicros()));
        } else if (request instanceof RangeRequest range) {
            out.setRange(TransferCodec.encode(range));
        } else if (request instanceof SizeRequest size) {
            out.setSize(TransferCodec.encode(size));
        } else if (request instanceof PurgeRequest purge) {
            out.setPurge(PurgeMessageCodec.encode(purge));
        }
    }

    static void encodeResponse(Wire.Envelope.Builder out, Message.Response response) {
        if (response instanceof CompareTreesResponse compare) {
            Wire.CompareTreesResponse.Builder body = Wire.CompareTreesResponse.newBuilder()
                    .setRequest(compare.request())
                    .setState(compare.state().number())
                    .setDataLost(compare.recovering());
            if (!compare.summary().equals(PartitionSummary.EMPTY)) {
                body.setRecords(compare.summary().records())
                        .setRoot(bytes(List.of(compare.summary().root())));
            }
            compare.differing().forEach(node -> body.addDiffering(node(node)));
            out.setCompareTreesResponse(body);
        } else if (response instanceof SubtreesResponse subtrees) {
            Wire.SubtreesResponse.Builder body =
                    Wire.SubtreesResponse.newBuilder().setRequest(subtrees.request());
            subtrees.nodes().forEach(node -> body.addNodes(node(node)));
            out.setSubtreesResponse(body);
        } else if (response instanceof LeafResponse leaf) {
            Wire.LeafResponse.Builder body =
                    Wire.LeafResponse.newBuilder().setRequest(leaf.request()).setMore(leaf.more());
            leaf.entries()
                    .forEach(entry -> body.addEntries(Wire.LeafEntry.newBuilder()
                            .setKey(MessageCodec.wrap(entry.key()))
                            .setDigest(bytes(List.of(entry.digest())))));
            out.setLeafResponse(body);
        } else if (response instanceof CompareRecordResponse compare) {
            out.setCompareRecordResponse(Wire.CompareRecordResponse.newBuilder()
                    .setRequest(compare.request())
                    .setSet(set(compare.set()))
                    .setWanted(compare.wanted())
                    .setPurged(compare.purged())
                    .setForgotten(MessageCodec.entries(compare.forgotten())));
        } else if (response instanceof RangeResponse range) {
            out.setRangeResponse(TransferCodec.encode(range));
        } else if (response instanceof SizeResponse size) {
            out.setSizeResponse(TransferCodec.encode(size));
        } else if (response instanceof PurgeResponse purge) {
            out.setPurgeResponse(PurgeMessageCodec.encode(purge));
        }
    }

    static Message message(Wire.Envelope in) {
        return switch (in.getMessageCase()) {
            case COMPARE_TREES -> compareTrees(in.getCompareTrees());
            case COMPARE_TREES_RESPONSE -> comparedTrees(in.getCompareTreesResponse());
            case SUBTREES ->
                new SubtreesRequest(
                        in.getSubtrees().getRequest(),
                        in.getSubtrees().getStore(),
                        in.getSubtrees().getPartition(),
                        in.getSubtrees().getPrefixesList().stream()
                                .map(TreeMessageCodec::treeNodeId)
                                .toList(),
                        in.getSubtrees().getTimeoutMicros());
            case SUBTREES_RESPONSE ->
                new SubtreesResponse(
                        in.getSubtreesResponse().getRequest(),
                        nodes(in.getSubtreesResponse().getNodesList()));
            case LEAF ->
                new LeafRequest(
                        in.getLeaf().getRequest(),
                        in.getLeaf().getStore(),
                        in.getLeaf().getPartition(),
                        treeNodeId(in.getLeaf().getPrefix()),
                        in.getLeaf().getAfter().toByteArray(),
                        in.getLeaf().getLimit(),
                        in.getLeaf().getTimeoutMicros());
            case LEAF_RESPONSE -> leafResponse(in.getLeafResponse());
            case COMPARE_RECORD ->
                new CompareRecordRequest(
                        in.getCompareRecord().getRequest(),
                        in.getCompareRecord().getStore(),
                        in.getCompareRecord().getKey().toByteArray(),
                        MessageCodec.set(in.getCompareRecord().getKnown()),
                        in.getCompareRecord().getTimeoutMicros());
            case COMPARE_RECORD_RESPONSE ->
                new CompareRecordResponse(
                        in.getCompareRecordResponse().getRequest(),
                        MessageCodec.set(in.getCompareRecordResponse().getSet()),
                        in.getCompareRecordResponse().getWanted(),
                        in.getCompareRecordResponse().getPurged(),
                        MessageCodec.entries(in.getCompareRecordResponse().getForgotten()));
            case RANGE -> TransferCodec.decode(in.getRange());
            case RANGE_RESPONSE -> TransferCodec.decode(in.getRangeResponse());
            case SIZE -> TransferCodec.decode(in.getSize());
            case SIZE_RESPONSE -> TransferCodec.decode(in.getSizeResponse());
            case PURGE -> PurgeMessageCodec.decode(in.getPurge());
            case PURGE_RESPONSE -> PurgeMessageCodec.decode(in.getPurgeResponse());
            default -> throw new IllegalArgumentException("unknown kind of message; the sender runs a newer version");
        };
    }

    private static CompareTreesRequest compareTrees(Wire.CompareTreesRequest in) {
        List<CompareTreesRequest.Root> roots = new ArrayList<>(in.getRootsCount());
        for (Wire.StoreRoot root : in.getRootsList()) {
            roots.add(new CompareTreesRequest.Root(root.getStore(), digest(root.getDigest())));
        }
        return new CompareTreesRequest(
                in.getRequest(), in.getPartition(), in.getFormat(), roots, in.getRebuild(), in.getTimeoutMicros());
    }

    private static LeafResponse leafResponse(Wire.LeafResponse in) {
        List<LeafResponse.Entry> entries = new ArrayList<>(in.getEntriesCount());
        for (Wire.LeafEntry entry : in.getEntriesList()) {
            entries.add(new LeafResponse.Entry(entry.getKey().toByteArray(), digest(entry.getDigest())));
        }
        return new LeafResponse(in.getRequest(), entries, in.getMore());
    }

    private static Wire.TreeNode.Builder node(TreeNode node) {
        return Wire.TreeNode.newBuilder()
                .setStore(node.store())
                .setDepth(node.treeNodeId().depth())
                .setBits(node.treeNodeId().bits())
                .setChildren(bytes(node.children()));
    }

    private static List<TreeNode> nodes(List<Wire.TreeNode> in) {
        List<TreeNode> nodes = new ArrayList<>(in.size());
        for (Wire.TreeNode node : in) {
            ByteBuffer bytes = node.getChildren().asReadOnlyByteBuffer();
            if (bytes.remaining() % Digest.BYTES != 0) {
                throw new IllegalArgumentException(
                        "children have " + bytes.remaining() + " bytes; must be a multiple of " + Digest.BYTES);
            }
            List<Digest> children = new ArrayList<>(TreeNodeId.FAN_OUT);
            while (bytes.hasRemaining()) {
                children.add(new Digest(bytes.getLong(), bytes.getLong()));
            }
            nodes.add(new TreeNode(node.getStore(), new TreeNodeId(node.getDepth(), node.getBits()), children));
        }
        return nodes;
    }

    private static Wire.TreeNodeId.Builder treeNodeId(TreeNodeId treeNodeId) {
        return Wire.TreeNodeId.newBuilder().setDepth(treeNodeId.depth()).setBits(treeNodeId.bits());
    }

    private static TreeNodeId treeNodeId(Wire.TreeNodeId in) {
        return new TreeNodeId(in.getDepth(), in.getBits());
    }

    private static CompareTreesResponse comparedTrees(Wire.CompareTreesResponse in) {
        return new CompareTreesResponse(
                in.getRequest(),
                MessageCodec.byNumber(STATES, in.getState(), CompareTreesResponse.State.OTHER_FORMAT),
                nodes(in.getDifferingList()),
                in.getDataLost(),
                new PartitionSummary(in.getRecords(), in.getRoot().isEmpty() ? Digest.NONE : digest(in.getRoot())));
    }

    private static ByteString bytes(List<Digest> digests) {
        ByteBuffer bytes = ByteBuffer.allocate(digests.size() * Digest.BYTES);
        digests.forEach(digest -> bytes.put(digest.bytes()));
        return MessageCodec.wrap(bytes.array());
    }

    private static Digest digest(ByteString bytes) {
        return Digest.parse(bytes.toByteArray());
    }

    private static ByteString set(VersionSet set) {
        return set.isEmpty() ? ByteString.EMPTY : MessageCodec.wrap(set.encoding());
    }
}
