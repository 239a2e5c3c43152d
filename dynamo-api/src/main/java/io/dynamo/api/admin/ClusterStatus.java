package io.dynamo.api.admin;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import java.util.List;
import java.util.Optional;

/**
 * Reports the state of a whole cluster: what each member says about itself, and what follows from that.
 *
 * @param node the id of the node that has asked the members
 * @param membership the members as that node knows them, and the change that is in progress
 * @param nodes the reports of the members that have answered, sorted by id
 * @param shortfalls the partitions with fewer than N copies, sorted by N and then by the number of copies
 * @param restoreLimits the largest key that a restore can write
 */
public record ClusterStatus(
        String node,
        Membership membership,
        List<NodeStatus> nodes,
        List<Shortfall> shortfalls,
        RestoreLimits restoreLimits) {

    /** Copies the lists. */
    public ClusterStatus {
        nodes = List.copyOf(nodes);
        shortfalls = List.copyOf(shortfalls);
    }

    /** {@return the report of a member; empty if it has not answered} */
    public Optional<NodeStatus> of(String id) {
        return nodes.stream().filter(status -> status.id().equals(id)).findFirst();
    }

    /** {@return the ids of the members that have not answered} Nothing is known of the hints that they hold. */
    public List<String> silent() {
        return membership.members().stream()
                .map(Member::id)
                .filter(id -> of(id).isEmpty())
                .toList();
    }

    /** {@return what is wrong, causes before their effects; empty if the cluster needs no attention} */
    public List<Finding> problems() {
        return new Diagnosis(this).problems();
    }

    /** {@return what an operator should know although nothing is wrong with it, such as a join in progress} */
    public List<Finding> notes() {
        return new Diagnosis(this).notes();
    }

    /**
     * Partitions that have the same number of copies, and too few. A copy is an owner that has answered, works, and is
     * not recovering the partition. Hints are not copies.
     *
     * @param n the N of the stores concerned, or the number of members if that is smaller
     * @param copies the number of copies that these stores have of each of the partitions
     */
    public record Shortfall(int n, int copies, List<Integer> partitions) {

        /** Copies the list. */
        public Shortfall {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * A fact about the cluster, in sentences for an operator.
     *
     * @param what the fact
     * @param advice what to do about it
     */
    public record Finding(String what, String advice) {

        @Override
        public String toString() {
            return what + " " + advice;
        }
    }
}
