package io.dynamo.core.merkle;

/**
 * Identifies a node of a Merkle tree by its path from the root. Each key has a {@linkplain MerkleTree tree position},
 * of which every 4 bits select one child. A node contains the keys whose positions begin with its path.
 *
 * @param depth the number of 4-bit steps from the root, 0 to {@value #DEPTH_MAX}
 * @param bits the path, right-aligned
 */
public record TreeNodeId(int depth, long bits) {

    public static final int DEPTH_MAX = 15;

    /** Number of children of a node. */
    public static final int FAN_OUT = 16;

    /** Bits per level. */
    public static final int BITS = 4;

    /** The root, which covers all keys. */
    public static final TreeNodeId ROOT = new TreeNodeId(0, 0);

    public TreeNodeId {
        if (depth < 0 || depth > DEPTH_MAX || bits >>> (BITS * depth) != 0) {
            throw new IllegalArgumentException(
                    "no such tree node: depth " + depth + ", bits " + Long.toHexString(bits));
        }
    }

    public TreeNodeId child(int number) {
        return new TreeNodeId(depth + 1, bits << BITS | number);
    }

    /** Returns the lowest tree position in this node, as an unsigned number. */
    public long first() {
        return depth == 0 ? 0 : bits << (Long.SIZE - BITS * depth);
    }

    /** Returns the highest tree position in this node, as an unsigned number. */
    public long last() {
        return depth == 0 ? -1 : first() | -1L >>> (BITS * depth);
    }

    @Override
    public String toString() {
        return depth == 0
                ? "root"
                : Long.toHexString(bits | 1L << (BITS * depth)).substring(1);
    }
}
