package io.dynamo.core.merkle;

/**
 * Merkle tree over the records of one store in one partition (Dynamo §4.7). Each node has 16 children, and the
 * <em>level</em> is the depth of the leaves. Only the digests of the 16^level leaves, the <em>buckets</em>, and of the
 * root are kept. A key's bucket is given by the upper 4 × level bits of its <em>tree position</em>, a 64-bit hash.
 *
 * <p>The digest of an inner node is the XOR of its buckets, and is computed on request. It does not depend on the
 * level, so trees of different levels can be compared down to the smaller one. Not thread-safe.
 */
public final class MerkleTree {

    /** The largest level: about a million buckets, 16 MB. */
    public static final int LEVEL_MAX = 5;

    /** With more records per bucket, the tree should be finer. */
    private static final int BUCKET_RECORDS_MAX = 64;

    /** With fewer records per bucket, the tree should be coarser. */
    private static final int BUCKET_RECORDS_MIN = 2;

    private final int level;
    // The high and low halves of each bucket's digest, side by side: access is random, so this saves a cache miss.
    private final long[] bucketDigests;
    private long rootHigh;
    private long rootLow;
    private long count;

    /** Creates an empty tree whose leaves are at the given depth, 0 to {@link #LEVEL_MAX}. */
    public MerkleTree(int level) {
        if (level < 0 || level > LEVEL_MAX) {
            throw new IllegalArgumentException("the level of a Merkle tree is 0 to " + LEVEL_MAX + ", not " + level);
        }
        this.level = level;
        this.bucketDigests = new long[2 << (TreeNodeId.BITS * level)];
    }

    /** Returns the level that suits a number of records, 0 to {@link #LEVEL_MAX}. */
    public static int levelFor(long records) {
        int level = 0;
        while (level < LEVEL_MAX && records > (long) BUCKET_RECORDS_MAX << (TreeNodeId.BITS * level)) {
            level++;
        }
        return level;
    }

    /**
     * Returns whether the tree should be rebuilt at another level. The bounds for growing and shrinking are far apart,
     * so that a tree does not alternate between two levels.
     */
    public boolean isOutgrown() {
        return (count > (long) BUCKET_RECORDS_MAX << (TreeNodeId.BITS * level) && level < LEVEL_MAX)
                || (count < (long) BUCKET_RECORDS_MIN << (TreeNodeId.BITS * level) && level > 0);
    }

    /**
     * Updates the tree after a record was added, changed or removed.
     *
     * @param treePosition the tree position of its key
     * @param before the digest before the change; {@link Digest#NONE} if the record is new
     * @param after the digest after the change; {@link Digest#NONE} if the record was removed
     */
    public void change(long treePosition, Digest before, Digest after) {
        long high = before.high() ^ after.high();
        long low = before.low() ^ after.low();
        int bucket = bucket(treePosition);
        bucketDigests[2 * bucket] ^= high;
        bucketDigests[2 * bucket + 1] ^= low;
        rootHigh ^= high;
        rootLow ^= low;
        count += (after.equals(Digest.NONE) ? 0 : 1) - (before.equals(Digest.NONE) ? 0 : 1);
    }

    private int bucket(long treePosition) {
        return level == 0 ? 0 : (int) (treePosition >>> (Long.SIZE - TreeNodeId.BITS * level));
    }

    public int level() {
        return level;
    }

    /** Returns the number of records. */
    public long count() {
        return count;
    }

    public Digest root() {
        return new Digest(rootHigh, rootLow);
    }

    /** Returns the digests of a node's 16 children. The node's depth must be less than {@link #level()}. */
    public Digest[] children(TreeNodeId treeNodeId) {
        if (treeNodeId.depth() >= level) {
            throw new IllegalArgumentException("node " + treeNodeId + " has no children in a tree of level " + level);
        }
        int bucketsPerChild = 1 << (TreeNodeId.BITS * (level - treeNodeId.depth() - 1));
        int bucket = (int) treeNodeId.bits() * bucketsPerChild * TreeNodeId.FAN_OUT;
        Digest[] children = new Digest[TreeNodeId.FAN_OUT];
        for (int child = 0; child < TreeNodeId.FAN_OUT; child++) {
            long foldedHigh = 0;
            long foldedLow = 0;
            for (int end = bucket + bucketsPerChild; bucket < end; bucket++) {
                foldedHigh ^= bucketDigests[2 * bucket];
                foldedLow ^= bucketDigests[2 * bucket + 1];
            }
            children[child] = new Digest(foldedHigh, foldedLow);
        }
        return children;
    }
}
