package io.dynamo.core.embedded;

import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.Health;
import io.dynamo.internal.operation.CallerTimeout;
import io.dynamo.internal.runtime.NodeRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a new node can reach a quorum, and is linked to a majority of the members, counting itself. A node that
 * lost its data must not serve reads before another member could report the loss, and a minority of wrong clocks must
 * not decide what has expired.
 *
 * <p>After the time limit the node serves anyway, as the first node of a stopped cluster finds no other. It fails only
 * if the cluster refused it, for example because another node with its id may still run.
 *
 * <p>The node may serve long before it is ready, which means that the next node may be stopped. That is logged when it
 * happens.
 */
public final class Readiness {

    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long CHECK_READY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private Readiness() {}

    /**
     * Waits until the node can serve, or the time limit has passed.
     *
     * @param others the number of other members
     * @throws UnavailableException if the cluster refused the node
     */
    public static void await(EmbeddedNode node, NodeRuntime runtime, Duration limit, int others) {
        await(
                node,
                runtime,
                limit,
                health -> health.serving() && 2 * health.missing().size() <= others);
    }

    /**
     * Waits until a joining node has a link to every member. Without a link to an owner, it would accept another node's
     * "not found" as the result.
     */
    static void awaitAllLinks(EmbeddedNode node, NodeRuntime runtime, Duration limit) {
        await(
                node,
                runtime,
                limit,
                health -> health.serving() && health.missing().isEmpty());
    }

    /** Waits in the same way until a condition holds. */
    static void await(EmbeddedNode node, NodeRuntime runtime, Duration limit, Predicate<Health> enough) {
        Health health;
        try {
            health = poll(node, runtime, limit, enough);
        } catch (InterruptedException e) {
            node.close();
            throw new IllegalStateException("interrupted while node " + node.id() + " was opening", e);
        }
        if (!health.live() || node.isTaken()) {
            node.close();
            throw new UnavailableException("node " + node.id() + " was refused: " + health.problem());
        }
        if (health.ready()) {
            LOG.info("node {}: open and {}", node.id(), ready(node));
            return;
        }
        if (enough.test(health)) {
            LOG.info(
                    "node {}: open{}, but not ready yet: {}",
                    node.id(),
                    health.serving() ? " and serving" : "",
                    health.problem());
        } else {
            LOG.warn("node {}: open, but not ready: {}", node.id(), health.problem());
        }
        logWhenReady(node, runtime);
    }

    /** Returns the node's health as soon as a condition holds, the node is not live, or the time limit has passed. */
    static Health poll(EmbeddedNode node, NodeRuntime runtime, Duration limit, Predicate<Health> enough)
            throws InterruptedException {
        CompletableFuture<Health> decided = new CompletableFuture<>();
        check(node, runtime, runtime.nanoTime() + limit.toNanos(), enough, decided);
        try {
            return runtime.await(decided, CallerTimeout.beyond(limit.toNanos()));
        } catch (TimeoutException e) {
            return node.health();
        }
    }

    private static void check(
            EmbeddedNode node,
            NodeRuntime runtime,
            long deadlineNanos,
            Predicate<Health> enough,
            CompletableFuture<Health> decided) {
        Health health = node.health();
        boolean isEnough = enough.test(health) && !node.core().stores().isDropPending();
        if (isEnough || !health.live() || runtime.nanoTime() >= deadlineNanos) {
            decided.complete(health);
        } else {
            runtime.schedule(CHECK_NANOS, () -> check(node, runtime, deadlineNanos, enough, decided));
        }
    }

    private static String ready(EmbeddedNode node) {
        return node.members().isEmpty() ? "ready" : "ready: the next node may be stopped";
    }

    /** Logs once that the node is ready. The runtime cancels this when the node is closed. */
    private static void logWhenReady(EmbeddedNode node, NodeRuntime runtime) {
        if (node.health().ready()) {
            LOG.info("node {}: {}", node.id(), ready(node));
        } else {
            runtime.schedule(CHECK_READY_NANOS, () -> logWhenReady(node, runtime));
        }
    }
}
