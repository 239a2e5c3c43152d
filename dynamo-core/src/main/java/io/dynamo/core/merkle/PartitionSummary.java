package io.dynamo.core.merkle;

import java.util.HexFormat;

/**
 * Summarizes a primary's records of a partition, in the stores that it shares with another primary. When a partition
 * moves, the primaries compare their summaries to confirm that the transfer is complete (Dynamo §4.9).
 *
 * @param records the number of records, tombstones included
 * @param root the digest of all of them
 */
public record PartitionSummary(long records, Digest root) {

    /** The summary of no records. */
    public static final PartitionSummary EMPTY = new PartitionSummary(0, Digest.NONE);

    /** Adds the records of one more store. */
    public PartitionSummary plus(MerkleTree tree) {
        return new PartitionSummary(records + tree.count(), root.xor(tree.root()));
    }

    @Override
    public String toString() {
        return records + " records with the root " + HexFormat.of().formatHex(root.bytes());
    }
}
