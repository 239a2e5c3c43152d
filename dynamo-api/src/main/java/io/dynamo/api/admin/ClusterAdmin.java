package io.dynamo.api.admin;

import io.dynamo.proto.ClusterStatus;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Changes the members of the cluster, and N, R and W of its stores, while it serves (Dynamo §4.5, §4.8, §6.2). A node
 * joins by itself: open it with {@code cluster.seeds}. Closing a node is a pause, and moves no data.
 *
 * <pre>{@code
 * node.admin().plan(MemberChange.leave("d")).toCompletableFuture().join();     // what would move
 * node.admin().change(MemberChange.leave("d")).toCompletableFuture().join();   // returns when d may be stopped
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
     * Asks every member for its state. Waits 3 s at most, and does not wait for members without a link.
     *
     * @return the answers, each made after this call began. A member that is down does not make it fail. Completed
     *     exceptionally with an {@link io.dynamo.api.UnavailableException} if the node is closed, or a remote client reaches no node;
     *     or with an {@link io.dynamo.api.OverloadedException} if the node is collecting 64 reports already
     */
    CompletionStage<ClusterStatus> status();

    /**
     * Returns the data that a change would move, and its consequences, without making the change. Asks an owner of each
     * moving partition for its size, for about 10 s at most.
     *
     * @return the members and moves at the start of the change. Completed exceptionally with an
     *     {@link IllegalArgumentException} if the change is not possible, such as the departure of the last member;
     *     with an {@link IllegalStateException} if another change is about to end, or no node answers; or with an
     *     {@link io.dynamo.api.OverloadedException} if the node is computing eight plans already
     */
    CompletionStage<Membership> plan(ClusterChange change);

    /**
     * Changes the cluster. Clients can read and write throughout. Repeating a command waits for the same change to
     * finish. A join begins when the new node is opened, with its own weight and zone; this method waits up to ten
     * minutes for it. A change whose plan lists consequences is refused. A departure can be
     * {@linkplain MemberChange#forced forced}, and a {@link StoreDrop} must be.
     *
     * @return completes when all data has moved and all members that are up know the result. Completed exceptionally
     *     with an {@link IllegalArgumentException} if the change is not possible, or refused; with a
     *     {@link java.util.concurrent.CancellationException} if it was aborted, or the new node did not start; with a
     *     {@link SecurityException} if the certificate of a remote client does not allow changes; or with an
     *     {@link IllegalStateException} if its outcome is unknown, as when no majority of the members agrees within 20
     *     s. A remote client tries each member for that long
     */
    CompletionStage<Membership> change(ClusterChange change);

    /**
     * The members of the cluster.
     *
     * @param number grows with each step of a change
     * @param phase the step that is in progress
     * @param members the members that were not removed, sorted by id
     * @param moves the partitions that move to other owners; empty if none does
     * @param quorums N, R and W that requests use now: first the defaults, then those of
     *     each other store
     * @param waitsFor the ids of the members that hold up the change: those that are down, or else those that still
     *     copy data or hand it off
     * @param consequences the harm that a departure, a larger N or a drop would do, one sentence each;
     *     only a plan has any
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
         * @return the values that requests use now
         */
        public StoreQuorum quorum(String store) {
            StoreQuorum others = quorums.get(0);
            return quorums.stream()
                    .filter(quorum -> quorum.store().equals(store))
                    .findFirst()
                    .orElseGet(() -> new StoreQuorum(store, others.n(), others.r(), others.w()));
        }
    }

    /** The steps of a change. */
    enum Phase {
        /** No partition moves. */
        STABLE,
        /** New owners copy their partitions. Reads go to the old ones. */
        COPYING,
        /** Reads go to the new owners. */
        SWITCHING
    }

    /**
     * A member.
     *
     * @param address host and port at which others reach it; empty if the cluster waits for its first start
     * @param zone its zone; empty if zones are not used
     * @param isUp whether the node that answers has a link to it
     * @param isLeaving whether it is handing its partitions over
     * @param copying how many partitions it has yet to copy, as it last reported
     */
    record Member(String id, String address, String zone, boolean isUp, boolean isLeaving, int copying) {}

    /**
     * A partition that moves. If stores differ in N, it has a move for each N whose owners change.
     *
     * <p>{@code keys} and {@code bytes} are 0 except in a plan, for which one owner counts them. Above 4,096 keys in
     * the partition it estimates their number; above 256 keys or 4 MiB it estimates the bytes from a sample, which may
     * miss rare large values. Several stores share these limits. If no owner answers, both are the mean of the other
     * partitions.
     *
     * @param stores the stores with this N; the empty name stands for all stores that have no N of their own
     * @param from its current owners: the first N nodes of the preference list
     * @param to its next owners
     * @param keys how many keys of these stores each new owner copies, with deleted ones that are not purged yet
     * @param bytes how many bytes that is, without compression
     */
    record Move(int partition, List<String> stores, List<String> from, List<String> to, long keys, long bytes) {}
}
