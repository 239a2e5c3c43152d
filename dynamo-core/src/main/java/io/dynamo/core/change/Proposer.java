package io.dynamo.core.change;

import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.NodeServices;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Computes the successor of the cluster state and proposes it, until it is chosen or the time is up. Choosing the next
 * owners of a large ring takes seconds, so it computes outside the lanes, one successor at a time.
 *
 * <p>Confined to the control lane, except the methods that start a change.
 */
public final class Proposer {

    private static final long CHANGE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeServices services;
    private final ClusterStates states;
    private final RandomGenerator random;
    private boolean isComputing;

    private record Change(
            UnaryOperator<ClusterState> how,
            long deadlineNanos,
            Consumer<@Nullable ClusterState> chosen,
            CompletableFuture<ClusterState> result) {}

    Proposer(NodeServices services, ClusterStates states) {
        this.services = services;
        this.states = states;
        this.random = services.runtime().random("members");
    }

    /**
     * Changes the cluster state.
     *
     * @param how computes the successor of a state, on any thread; throws an {@link IllegalArgumentException} to refuse, and an
     *     {@link IllegalStateException} to be asked again later
     * @return the successor, once a majority has chosen it; fails if there is none within 20 s
     */
    public CompletableFuture<ClusterState> change(UnaryOperator<ClusterState> how) {
        return change(how, CHANGE_LIMIT_NANOS, states::chosen);
    }

    /** Like {@link #change}, but sends the successor to no other member. */
    public CompletableFuture<ClusterState> changeByGossip(UnaryOperator<ClusterState> how) {
        return change(how, CHANGE_LIMIT_NANOS, states::adopt);
    }

    /**
     * Changes the state without a vote, because a majority is gone for good. All remaining members must know the current
     * state, so that none of them has acted on a later one.
     */
    public CompletableFuture<ClusterState> overrule(UnaryOperator<ClusterState> how) {
        ClusterState before = states.current();
        return CompletableFuture.supplyAsync(
                        () -> how.apply(before).overruling(), services.runtime().callbacks())
                .thenApplyAsync(
                        successor -> {
                            if (!states.isCommon(before, successor.currentIds())) {
                                throw new IllegalStateException("the remaining members " + successor.currentIds()
                                        + " do not all know " + before + " yet: try again in a few seconds");
                            }
                            states.chosen(successor);
                            return successor;
                        },
                        services.control()::execute);
    }

    /** Proposes once; the caller retries. A node that has died is therefore not proposed again. */
    CompletableFuture<ClusterState> changeAtOnce(UnaryOperator<ClusterState> how) {
        return change(how, 0, states::chosen);
    }

    private CompletableFuture<ClusterState> change(
            UnaryOperator<ClusterState> how, long limitNanos, Consumer<@Nullable ClusterState> chosen) {
        Change change = new Change(how, services.runtime().nanoTime() + limitNanos, chosen, new CompletableFuture<>());
        services.control().execute(() -> attempt(change));
        return change.result();
    }

    private void attempt(Change change) {
        ClusterState before = states.current();
        String id = services.id();
        if (!before.voters().contains(id)) {
            change.result()
                    .completeExceptionally(new IllegalStateException(
                            "node " + id + " owns no partitions yet: ask one of " + before.voters()
                                    + ". If all of them are gone permanently, start an empty node with one of their ids,"
                                    + " and ask it to remove the others with one forced command"));
        } else if (isComputing || !states.mayPropose(before)) {
            again(change);
        } else {
            isComputing = true;
            var unused = CompletableFuture.supplyAsync(
                            () -> change.how().apply(before), services.runtime().callbacks())
                    .whenComplete((successor, failure) -> services.control().execute(() -> {
                        isComputing = false;
                        if (failure == null) {
                            propose(change, before, successor);
                        } else if (failure.getCause() instanceof IllegalStateException) {
                            again(change);
                        } else {
                            change.result().completeExceptionally(failure.getCause());
                        }
                    }));
        }
    }

    private void propose(Change change, ClusterState before, ClusterState successor) {
        if (!states.mayPropose(before)) {
            again(change);
        } else if (successor == before) {
            change.result().complete(before);
        } else {
            byte[] wanted = ClusterStateCodec.encode(successor);
            states.paxos().propose(before, successor, chosen -> {
                change.chosen().accept(chosen);
                if (chosen != null && Arrays.equals(ClusterStateCodec.encode(chosen), wanted)) {
                    change.result().complete(chosen);
                } else {
                    again(change);
                }
            });
        }
    }

    private void again(Change change) {
        if (services.runtime().nanoTime() >= change.deadlineNanos()) {
            change.result()
                    .completeExceptionally(new IllegalStateException(
                            "no majority of " + states.current().voters() + " has agreed within "
                                    + TimeUnit.NANOSECONDS.toSeconds(CHANGE_LIMIT_NANOS)
                                    + " s, or another change is running; if the vote had begun, the change"
                                    + " may still take effect when a majority is back: see members(). If"
                                    + " the majority is gone permanently, remove all members that are down"
                                    + " with one forced command"));
            return;
        }
        // Two nodes that propose at the same time must not keep colliding.
        services.control().schedule(AGAIN_NANOS + random.nextLong(AGAIN_NANOS), () -> attempt(change));
    }
}
