package io.dynamo.core.merkle;

/**
 * Merkle tree over the records of one store in one partition (Dynamo §4.7). It keeps one digest for each of 16^level
 * buckets of keys; the upper 4 × level bits of a key's tree position pick its bucket. Digests of inner nodes are
 * computed on request, so two replicas with trees of different levels can be compared down to the smaller level.
 *
 * <p>Thread: confined to a lane.
 */
public final class MerkleTree {

    /** The largest level: about a million buckets, 16 MB. */
    public static final int LEVEL_MAX = 5;

    /** With more records per bucket, the tree should be finer. */
    private static final int FULL = 64;

    /** With fewer records per bucket, the tree should be coarser. */
    private static final int SPARSE = 2;

    private final int level;
    // The high and low halves of each bucket's digest, side by side: access is random, so this saves a cache miss.
    private final long[] sums;
    private long rootHigh;
    private long rootLow;
    private long count;

    /**
     * Creates an empty tree.
     *
     * @param level the depth of its leaves, 0 to {@link #LEVEL_MAX}
     */
    public MerkleTree(int level) {
        if (level < 0 || level > LEVEL_MAX) {
            throw new IllegalArgumentException("the level of a Merkle tree is 0 to " + LEVEL_MAX + ", not " + level);
        }
        this.level = level;
        this.sums = new long[2 << (TreeNodeId.BITS * level)];
    }

    /** Returns the level that suits a number of records, 0 to {@link #LEVEL_MAX}. */
    public static int levelFor(long records) {
        int level = 0;
        while (level < LEVEL_MAX && records > (long) FULL << (TreeNodeId.BITS * level)) {
            level++;
        }
        return level;
    }

    /**
     * Returns whether the tree should be rebuilt at another level. The bounds for growing and shrinking are far apart,
     * so that a tree does not alternate between two levels.
     */
    public boolean isOutgrown() {
        return (count > (long) FULL << (TreeNodeId.BITS * level) && level < LEVEL_MAX)
                || (count < (long) SPARSE << (TreeNodeId.BITS * level) && level > 0);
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
        sums[2 * bucket] ^= high;
        sums[2 * bucket + 1] ^= low;
        rootHigh ^= high;
        rootLow ^= low;
        count += (after.equals(Digest.NONE) ? 0 : 1) - (before.equals(Digest.NONE) ? 0 : 1);
    }

    private int bucket(long treePosition) {
        return level == 0 ? 0 : (int) (treePosition >>> (Long.SIZE - TreeNodeId.BITS * level));
    }

    /** Returns the depth of the leaves. */
    public int level() {
        return level;
    }

    /** Returns the number of records. */
    public long count() {
        return count;
    }

    /** Returns the digest of all records. */
    public Digest root() {
        return new Digest(rootHigh, rootLow);
    }

    /**
     * Returns the digests of a node's 16 children.
     *
     * @param treeNodeId the node, at a depth less than {@link #level()}
     */
    public Digest[] children(TreeNodeId treeNodeId) {
        if (treeNodeId.depth() >= level) {
            throw new IllegalArgumentException("node " + treeNodeId + " has no children in a tree of level " + level);
        }
        int width = 1 << (TreeNodeId.BITS * (level - treeNodeId.depth() - 1));
        int next = (int) treeNodeId.bits() * width * TreeNodeId.FAN_OUT;
        Digest[] children = new Digest[TreeNodeId.FAN_OUT];
        for (int child = 0; child < TreeNodeId.FAN_OUT; child++) {
            long foldedHigh = 0;
            long foldedLow = 0;
            for (int end = next + width; next < end; next++) {
                foldedHigh ^= sums[2 * next];
                foldedLow ^= sums[2 * next + 1];
            }
            children[child] = new Digest(foldedHigh, foldedLow);
        }
        return children;
    }
}
