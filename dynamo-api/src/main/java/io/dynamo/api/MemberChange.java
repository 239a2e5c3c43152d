package io.dynamo.api;

import java.util.Objects;

/**
 * A change of the members of a cluster, for {@link ClusterAdmin}.
 *
 * @param kind what happens
 * @param node the id of the node; empty for {@link Kind#ABORT}
 * @param successor the id of the node that takes its place; empty except for {@link Kind#REPLACE}
 * @param weight {@code node.weight} of a node that joins, 1 to 1,000; else 1
 * @param zone {@code node.zone} of a node that joins; else empty
 */
public record MemberChange(Kind kind, String node, String successor, int weight, String zone) implements ClusterChange {

    private static final int WEIGHT_MAX = 1_000;

    /**
     * Refuses null, and a weight out of range.
     *
     * @param kind see the record
     * @param node see the record
     * @param successor see the record
     * @param weight see the record
     * @param zone see the record
     */
    public MemberChange {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(successor, "successor");
        Objects.requireNonNull(zone, "zone");
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("weight = " + weight + "; allowed: 1 to " + WEIGHT_MAX);
        }
    }

    private MemberChange(Kind kind, String node, String successor) {
        this(kind, node, successor, 1, "");
    }

    /** The kinds of changes. */
    public enum Kind {
        /** A new node gets its share. The change begins when that node opens with {@code cluster.seeds}. */
        JOIN,
        /** A member hands its partitions over. It may be stopped when the change has ended. */
        LEAVE,
        /** A member is dead for good: its copies are made again from the other owners. Stop its process first. */
        REMOVE,
        /** A new node takes over all partitions of a member, which leaves. No other partition moves. */
        REPLACE,
        /** The present change is taken back, if reads do not ask the new owners yet. */
        ABORT
    }

    /**
     * Creates the change in which a node joins.
     *
     * @param node the id of the new node
     * @return the change
     */
    public static MemberChange join(String node) {
        return new MemberChange(Kind.JOIN, node, "");
    }

    /**
     * Creates the change in which a node with a weight and a zone joins.
     *
     * @param node the id of the new node
     * @param weight its {@code node.weight}, 1 to 1,000
     * @param zone its {@code node.zone}; may be empty
     * @return the change
     */
    public static MemberChange join(String node, int weight, String zone) {
        return new MemberChange(Kind.JOIN, node, "", weight, zone);
    }

    /**
     * Creates the change in which a member leaves.
     *
     * @param node its id
     * @return the change
     */
    public static MemberChange leave(String node) {
        return new MemberChange(Kind.LEAVE, node, "");
    }

    /**
     * Creates the change in which a dead member is removed.
     *
     * @param node its id
     * @return the change
     */
    public static MemberChange remove(String node) {
        return new MemberChange(Kind.REMOVE, node, "");
    }

    /**
     * Creates the change in which a new node takes the place of a member. The change begins at once, and waits for the
     * new node: start it with {@code cluster.seeds}. If the member is dead, {@link #remove} it as well. If the other members
     * are fewer than the W of some store, the change begins only when the new node has started, so that writes go on.
     *
     * @param node the id of the member
     * @param successor the id of the new node
     * @return the change
     */
    public static MemberChange replace(String node, String successor) {
        return new MemberChange(Kind.REPLACE, node, successor);
    }

    /**
     * Creates the change that takes the present one back.
     *
     * @return the change
     */
    public static MemberChange abort() {
        return new MemberChange(Kind.ABORT, "", "");
    }
}
