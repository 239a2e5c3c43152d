package io.dynamo.tests.sim;

import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes the messages of anti-entropy in a {@link Transcript}. */
final class RepairWords {

    private RepairWords() {}

    static @Nullable String describe(Message message) {
        if (message instanceof CompareTreesRequest) {
            return "compare the Merkle roots of this partition";
        }
        if (message instanceof CompareTreesResponse compared) {
            return compared.differing().isEmpty()
                    ? "equal"
                    : "different in "
                            + compared.differing().stream()
                                    .map(node -> node.store())
                                    .toList();
        }
        if (message instanceof SubtreesRequest subtrees) {
            return "send the digests below " + subtrees.treeNodeIds();
        }
        if (message instanceof SubtreesResponse subtrees) {
            return "digests of " + subtrees.nodes().size() + " tree nodes";
        }
        if (message instanceof LeafRequest leaf) {
            return "send the keys and digests below tree node " + leaf.treeNodeId();
        }
        if (message instanceof LeafResponse leaf) {
            List<String> keys = leaf.entries().stream()
                    .map(entry -> Transcript.utf8(entry.key()))
                    .sorted()
                    .toList();
            return keys.isEmpty() ? "no keys" : "digests of " + String.join(", ", keys);
        }
        if (message instanceof CompareRecordRequest compare) {
            int versions = compare.known().versions().size();
            return "compare " + Transcript.utf8(compare.key()) + ", of which I have " + versions
                    + (versions == 1 ? " version" : " versions");
        }
        if (message instanceof CompareRecordResponse compared) {
            return (compared.set().isEmpty() ? "you have all of it" : "it is " + Transcript.describe(compared.set()))
                    + (compared.wanted() ? "; send me yours" : "")
                    + (compared.purged() ? "; I have purged what you have" : "")
                    + (compared.pruned().isEmpty() ? "" : "; I have pruned entries of your version vector");
        }
        if (message instanceof RangeRequest range) {
            return "send the next range of " + range.store();
        }
        if (message instanceof RangeResponse range) {
            return "a range of " + range.entries().size() + " records";
        }
        if (message instanceof PurgeRequest purge) {
            return asked(purge);
        }
        if (message instanceof PurgeResponse response) {
            return response.agreed().isEmpty() ? "no" : "yes";
        }
        return null;
    }

    private static String asked(PurgeRequest purge) {
        String keys = String.join(
                ", ",
                purge.items().stream().map(item -> Transcript.utf8(item.key())).toList());
        boolean isPruning =
                purge.items().stream().noneMatch(item -> item.entries().isEmpty());
        return switch (purge.step()) {
            case PREPARE ->
                isPruning
                        ? "prepare to prune the version vector of " + keys
                        : "prepare to purge the tombstone of " + keys;
            case QUIESCE -> "is no request or hint with an older version of " + keys + " left?";
            case CONFIRM -> "have you stored no hint of " + keys + " since?";
            case COMMIT -> isPruning ? "prune the version vector of " + keys : "purge the tombstone of " + keys;
        };
    }
}
