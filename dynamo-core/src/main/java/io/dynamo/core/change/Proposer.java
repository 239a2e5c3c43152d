package io.dynamo.core.change;

import io.dynamo.api.Outcome;
import io.dynamo.api.UnavailableException;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Computes the successor of the cluster state and proposes it to {@link Paxos}, until it is chosen or the time is up.
 * Assigning the partitions of a large ring takes seconds, so successors are computed one at a time on a callback
 * thread.
 *
 * <p>Confined to the control {@link Lane}, except the methods that start a change.
 */
public final class Proposer {

    private static final long CHANGE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeServices services;
    private final ClusterStateService states;
    private final RandomGenerator random;
    private boolean isComputing;

    /** A requested change. {@code onChosen} receives the outcome of each vote: the chosen state, or null if none. */
    private record Change(
            UnaryOperator<ClusterState> computeSuccessor,
            long deadlineNanos,
            Consumer<@Nullable ClusterState> onChosen,
            CompletableFuture<ClusterState> result) {}

    Proposer(NodeServices services, ClusterStateService states) {
        this.services = services;
        this.states = states;
        this.random = services.runtime().random("members");
    }

    /**
     * Changes the cluster state.
     *
     * @param how computes the successor of a state, on any thread; throws an {@link IllegalArgumentException} to
     *     refuse, and an {@link IllegalStateException} to be called again later
     * @return the successor, once a majority has chosen it; fails with {@link UnavailableException} after 20 s
     */
    public CompletableFuture<ClusterState> change(UnaryOperator<ClusterState> how) {
        return change(how, CHANGE_LIMIT_NANOS, states::adoptAndBroadcast);
    }

    /** Like {@link #change}, but does not broadcast the successor: the other members learn it by gossip. */
    public CompletableFuture<ClusterState> changeByGossip(UnaryOperator<ClusterState> how) {
        return change(how, CHANGE_LIMIT_NANOS, states::adopt);
    }

    /**
     * Changes the state without a vote, because a majority is permanently lost. All remaining members must use the
     * current state, so that none of them has acted on a later one.
     */
    public CompletableFuture<ClusterState> overrule(UnaryOperator<ClusterState> how) {
        ClusterState before = states.current();
        return CompletableFuture.supplyAsync(
                        () -> how.apply(before).withForcedNumber(),
                        services.runtime().callbacks())
                .thenApplyAsync(
                        successor -> {
                            if (!states.isUsedByAll(before, successor.currentIds())) {
                                throw new UnavailableException("the remaining members " + successor.currentIds()
                                        + " do not all know " + before + " yet: try again in a few seconds");
                            }
                            states.adoptAndBroadcast(successor);
                            return successor;
                        },
                        services.control()::execute);
    }

    /** Makes a single attempt. A joining node retries by asking again, so one that has died is not proposed again. */
    CompletableFuture<ClusterState> tryChangeOnce(UnaryOperator<ClusterState> how) {
        return change(how, /* limitNanos= */ 0, states::adoptAndBroadcast);
    }

    private CompletableFuture<ClusterState> change(
            UnaryOperator<ClusterState> how, long limitNanos, Consumer<@Nullable ClusterState> chosen) {
        Change change = new Change(how, services.runtime().nanoTime() + limitNanos, chosen, new CompletableFuture<>());
        services.control().execute(() -> attempt(change, Outcome.NOT_APPLIED));
        return change.result();
    }

    /** Makes one attempt; {@code outcome} says whether earlier ones may have had an effect. */
    private void attempt(Change change, Outcome outcome) {
        ClusterState before = states.current();
        String id = services.id();
        if (!before.voters().contains(id)) {
            change.result()
                    .completeExceptionally(new UnavailableException(
                            "node " + id + " owns no partitions yet: ask one of " + before.voters()
                                    + ". If all of them are gone permanently, start an empty node with one of their ids"
                                    + " and this node in cluster.seeds, and ask it to remove the others with one forced command",
                            outcome,
                            null,
                            null));
        } else if (isComputing || !states.mayPropose(before)) {
            retryOrFail(change);
        } else {
            isComputing = true;
            var unused = CompletableFuture.supplyAsync(
                            () -> change.computeSuccessor().apply(before),
                            services.runtime().callbacks())
                    .whenComplete((successor, failure) -> services.control().execute(() -> {
                        isComputing = false;
                        if (failure == null) {
                            propose(change, before, successor);
                        } else if (failure.getCause() instanceof IllegalStateException) {
                            retryOrFail(change);
                        } else {
                            change.result().completeExceptionally(failure.getCause());
                        }
                    }));
        }
    }

    private void propose(Change change, ClusterState before, ClusterState successor) {
        if (!states.mayPropose(before)) {
            retryOrFail(change);
        } else if (successor == before) {
            change.result().complete(before);
        } else {
            byte[] wanted = ClusterStateCodec.encode(successor);
            states.paxos().propose(before, successor, chosen -> {
                change.onChosen().accept(chosen);
                if (chosen != null && Arrays.equals(ClusterStateCodec.encode(chosen), wanted)) {
                    change.result().complete(chosen);
                } else {
                    retryOrFail(change);
                }
            });
        }
    }

    private void retryOrFail(Change change) {
        if (services.runtime().nanoTime() >= change.deadlineNanos()) {
            change.result()
                    .completeExceptionally(new UnavailableException(
                            "no majority of " + states.current().voters() + " has agreed within "
                                    + TimeUnit.NANOSECONDS.toSeconds(CHANGE_LIMIT_NANOS)
                                    + " s, or another change is running; if the vote had begun, the change"
                                    + " may still take effect when a majority is back: see members(). If"
                                    + " the majority is gone permanently, remove all members that are down"
                                    + " with one forced command",
                            Outcome.UNKNOWN,
                            null,
                            null));
            return;
        }
        // The delay is random, so that two nodes that propose at the same time do not keep colliding.
        services.control().schedule(RETRY_NANOS + random.nextLong(RETRY_NANOS), () -> attempt(change, Outcome.UNKNOWN));
    }
}
