package io.dynamo.api.admin;

import io.dynamo.proto.ClusterStatus;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Changes the membership of a running cluster, and the N, R and W of its stores, without downtime (Dynamo §4.5, §4.8,
 * §6.2). A new node joins automatically when it is started with {@code cluster.seeds}. Closing a node does not remove
 * it from the cluster, and moves no data.
 *
 * <pre>{@code
 * node.admin().plan(MembershipChange.leave("d")).toCompletableFuture().join();     // what would move
 * node.admin().change(MembershipChange.leave("d")).toCompletableFuture().join();   // returns when d may be stopped
 * node.admin().change(new StoreQuorum("cart", 3, 2, 2));                       // N = 3, R = 2, W = 2 on all nodes
 * node.admin().change(StoreDrop.of("cart-copy").forced());                     // deletes a store
 * }</pre>
 *
 * <p>Thread-safe.
 */
public interface ClusterAdmin {

    /**
     * Returns the members, and the change that is in progress.
     *
     * @return this node's current view
     */
    Membership members();

    /**
     * Returns the stores that were opened, written or configured.
     *
     * @return this node's current view, sorted by name
     */
    List<StoreView> stores();

    /**
     * Collects the status of every member. The wait for slow members is bounded, and disconnected members are skipped.
     *
     * @return the reports, all of which were produced after this call began. A member that is down does not cause a
     *     failure. The stage fails with {@link io.dynamo.api.UnavailableException} if the node is closed or a remote
     *     client reaches no node, and with {@link io.dynamo.api.OverloadedException} if too many status requests are in
     *     progress
     */
    CompletionStage<ClusterStatus> status();

    /**
     * Performs a dry run of a change, and returns the data that would move and the consequences. The size of each
     * moving partition is requested from one of its primary replicas, with a bounded wait.
     *
     * @return the members and moves at the start of the change. Completed exceptionally with an
     *     {@link IllegalArgumentException} if the change is not possible, such as the departure of the last member;
     *     with an {@link IllegalStateException} if another change is about to end; with an
     *     {@link io.dynamo.api.UnavailableException} if no node can answer; or with an
     *     {@link io.dynamo.api.OverloadedException} if too many plans are being computed
     */
    CompletionStage<Membership> plan(ClusterChange change);

    /**
     * Applies a change to the cluster while clients continue to read and write. Submitting the same change again waits
     * for the one in progress. A join begins when the new node starts, and uses that node's configured weight and zone.
     * This method waits up to ten minutes for the node to start.
     *
     * <p>A change is rejected if its {@linkplain #plan plan} lists harmful consequences. The departure of a member can
     * be {@linkplain MembershipChange#forced forced} regardless, and a {@link StoreDrop} must always be forced.
     *
     * @return completes when all data has moved and all members that are up know the result. Completed exceptionally
     *     with an {@link IllegalArgumentException} if the change is not possible, or rejected; with a
     *     {@link java.util.concurrent.CancellationException} if it was aborted, or the new node did not start; with a
     *     {@link SecurityException} if the certificate of a remote client does not allow changes; or with an
     *     {@link io.dynamo.api.UnavailableException}, whose outcome says whether the change may still take effect, if
     *     the node stops or no majority agrees within 20 seconds. A remote client tries each member for that long
     */
    CompletionStage<Membership> change(ClusterChange change);

    /**
     * The members of the cluster.
     *
     * @param number a sequence number that increases with each step of a change
     * @param phase the phase of the change in progress; {@link Phase#STABLE} if no partition is moving
     * @param members the members that were not removed, sorted by id
     * @param moves the partitions that move to other primary replicas; empty if none does
     * @param quorums the N, R and W in effect: first the defaults, then those of each store that overrides them
     * @param waitsFor the ids of the members that the change is waiting for: those that are down or, if none is, those
     *     that are still transferring data
     * @param consequences the harmful effects of removing a member, raising N or dropping a store, one sentence each;
     *     empty except in a plan
     */
    record Membership(
            long number,
            Phase phase,
            List<Member> members,
            List<Move> moves,
            List<StoreQuorum> quorums,
            List<String> waitsFor,
            List<String> consequences) {

        /**
         * Returns N, R and W of a store.
         *
         * @return the values that are currently in effect
         */
        public StoreQuorum quorum(String store) {
            StoreQuorum defaults = quorums.get(0);
            return quorums.stream()
                    .filter(quorum -> quorum.store().equals(store))
                    .findFirst()
                    .orElseGet(() -> new StoreQuorum(store, defaults.n(), defaults.r(), defaults.w()));
        }

        /**
         * Warns of each zone that is much smaller than the largest: it has at most half as many members, or too few for
         * its share of the N replicas. Leaving members do not count. A warning does not prevent a change.
         *
         * @return one sentence per zone
         */
        public List<String> zoneWarnings() {
            return SmallZones.warnings(this);
        }
    }

    /** The phases of a change. One that moves partitions goes from COPYING to SWITCHING, and then back to STABLE. */
    enum Phase {
        /** No partition is being moved. */
        STABLE,
        /** The new primary replicas are copying their partitions. Reads are still served by the old ones. */
        COPYING,
        /** Reads go to the new primary replicas. */
        SWITCHING
    }

    /**
     * A member.
     *
     * @param address host and port at which other nodes reach the member; empty if it has never started
     * @param zone its zone; empty if zones are not used
     * @param isUp whether the node that reports this membership has a connection to the member
     * @param isLeaving whether it is handing its partitions over
     * @param copying how many partitions it has yet to copy, as it last reported
     */
    record Member(String id, String address, String zone, boolean isUp, boolean isLeaving, int copying) {}

    /**
     * A partition that moves to other nodes. If stores have different values of N, there is one move for each N whose
     * primary replicas change.
     *
     * <p>{@code keys} and {@code bytes} are set only in a plan, and are 0 otherwise. One primary replica measures them.
     * For a large partition they are estimated from a sample, which may miss rare large values. If no primary replica
     * responds, the averages of the other partitions are used.
     *
     * @param stores the stores that this move applies to, which all have the same N; the empty name stands for all
     *     stores that have no N of their own
     * @param from its current {@linkplain io.dynamo.api primary replicas}
     * @param to its next primary replicas
     * @param keys the number of keys that each new replica copies, including tombstones that are not purged yet
     * @param bytes the uncompressed size of that data
     */
    record Move(int partition, List<String> stores, List<String> from, List<String> to, long keys, long bytes) {}
}
