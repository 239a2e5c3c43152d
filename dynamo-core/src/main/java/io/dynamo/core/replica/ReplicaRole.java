package io.dynamo.core.replica;

import java.util.List;

/**
 * The role in which a node stores a write: as a primary of the key, or as a fallback with a hint (Dynamo §4.6).
 *
 * @param targets the primaries that the hint is for; empty if the node is a primary itself
 */
public record ReplicaRole(List<String> targets) {

    /** The node is one of the key's primaries. */
    public static final ReplicaRole PRIMARY = new ReplicaRole(List.of());

    public ReplicaRole {
        targets = List.copyOf(targets);
    }

    /**
     * Returns the role of a fallback.
     *
     * @param targets the node ids of the primaries that the hint is for; at least one
     */
    public static ReplicaRole fallback(List<String> targets) {
        if (targets.isEmpty()) {
            throw new IllegalArgumentException("a hint needs at least one target to be delivered to");
        }
        return new ReplicaRole(targets);
    }

    /** Returns whether the write is stored as a hint. */
    public boolean isFallback() {
        return !targets.isEmpty();
    }
}
