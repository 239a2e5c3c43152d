package io.dynamo.api.admin;

import java.util.List;
import java.util.Objects;

/**
 * A request to add, remove or replace members of the cluster, to be applied with {@link ClusterAdmin}.
 *
 * @param nodes the ids of the affected nodes: none for {@link Kind#ABORT}, one or more for {@link Kind#REMOVE}, and
 *     exactly one otherwise
 * @param successor the id of the node that replaces the member; empty except for {@link Kind#REPLACE}
 * @param weight {@code node.weight} of a node that joins (its relative share of the data), 1 to 1,000; otherwise 1
 * @param zone {@code node.zone} of a node that joins; otherwise empty
 * @param isForced whether the change is made even if {@link ClusterAdmin#plan} lists harmful consequences
 */
public record MembershipChange(
        Kind kind, List<String> nodes, String successor, int weight, String zone, boolean isForced)
        implements ClusterChange {

    private static final int WEIGHT_MAX = 1_000;
    private static final int NAME_CHARS_MAX = 64;

    /** Rejects null, a wrong number of nodes, and an invalid id, zone or weight for a new node. */
    public MembershipChange {
        Objects.requireNonNull(kind, "kind");
        nodes = List.copyOf(nodes);
        Objects.requireNonNull(successor, "successor");
        Objects.requireNonNull(zone, "zone");
        if (kind == Kind.REMOVE ? nodes.isEmpty() : nodes.size() != (kind == Kind.ABORT ? 0 : 1)) {
            throw new IllegalArgumentException("nodes = " + nodes + " for " + kind
                    + "; allowed: none for ABORT, one or more for REMOVE, else one");
        }
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("weight = " + weight + "; allowed: 1 to " + WEIGHT_MAX);
        }
        if (zone.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException("zone = '" + zone + "'; allowed: " + NAME_CHARS_MAX + " characters");
        }
        String newId = kind == Kind.JOIN ? nodes.get(0) : successor;
        if ((kind == Kind.JOIN || kind == Kind.REPLACE) && !newId.matches("[\\w.-]{1," + NAME_CHARS_MAX + "}")) {
            throw new IllegalArgumentException((kind == Kind.JOIN ? "node = '" : "successor = '") + newId
                    + "'; allowed: 1 to " + NAME_CHARS_MAX + " letters, digits, dots, dashes or underscores");
        }
    }

    private MembershipChange(Kind kind, String successor, String... nodes) {
        this(kind, List.of(nodes), successor, 1, "", false);
    }

    /** {@return the id of the first node; empty if there is none} */
    public String node() {
        return nodes.isEmpty() ? "" : nodes.get(0);
    }

    /** {@return the same change, to be made despite the consequences that its plan lists} */
    public MembershipChange forced() {
        return new MembershipChange(kind, nodes, successor, weight, zone, true);
    }

    /** The kinds of changes. */
    public enum Kind {
        /**
         * Adds a node, which takes over a share of the partitions. The change begins when that node starts with
         * {@code cluster.seeds}.
         */
        JOIN,
        /**
         * Decommissions a member, which hands its partitions over to the others. It may be stopped once the change is
         * complete.
         */
        LEAVE,
        /**
         * Removes a member that has failed permanently, and re-replicates its data from the other replicas. Stop its
         * process first.
         */
        REMOVE,
        /** A new node takes over all partitions of a member, which leaves. No other partition moves. */
        REPLACE,
        /** The current change is rolled back, unless reads already go to the new primary replicas. */
        ABORT
    }

    /** Creates a change that adds a node. */
    public static MembershipChange join(String node) {
        return new MembershipChange(Kind.JOIN, "", node);
    }

    /**
     * Creates a change that adds a node with the given weight and zone.
     *
     * @param weight its {@code node.weight}, 1 to 1,000
     * @param zone its {@code node.zone}; may be empty
     */
    public static MembershipChange join(String node, int weight, String zone) {
        return new MembershipChange(Kind.JOIN, List.of(node), "", weight, zone, false);
    }

    /** Creates a change that decommissions a member. */
    public static MembershipChange leave(String node) {
        return new MembershipChange(Kind.LEAVE, "", node);
    }

    /**
     * Creates a change that removes permanently failed members. If a majority of the members is lost, list all members
     * that are down and force the change. The remaining members then apply it without a majority vote.
     */
    public static MembershipChange remove(String... nodes) {
        return new MembershipChange(Kind.REMOVE, "", nodes);
    }

    /**
     * Creates a change that replaces a member with a new node. The change begins immediately and waits for the new
     * node, which you start with {@code cluster.seeds}. If the member has failed permanently, {@link #remove} it as
     * well. If there are fewer other members than some store's W, the change begins only when the new node has started,
     * so that writes keep succeeding.
     *
     * @param node the id of the member
     * @param successor the id of the new node
     */
    public static MembershipChange replace(String node, String successor) {
        return new MembershipChange(Kind.REPLACE, successor, node);
    }

    /** Creates a change that rolls back the change in progress. */
    public static MembershipChange abort() {
        return new MembershipChange(Kind.ABORT, "");
    }
}
