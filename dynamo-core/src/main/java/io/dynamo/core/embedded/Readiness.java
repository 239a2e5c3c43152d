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
 * Delays the end of opening a node until it can reach a quorum, and is connected to a majority of the members, counting
 * itself. The majority matters for two reasons. Only other members can tell a node that it has lost its data, and it
 * must not serve reads before that. And expiry is judged by the members' clocks, so a few wrong ones must be outvoted.
 *
 * <p>After the time limit the node opens anyway, because the first node of a stopped cluster finds no other. Opening
 * fails only if the cluster refused the node, for example because another node with its id may still run.
 *
 * <p>A node is <em>serving</em> when it can answer requests. It is <em>ready</em> when a rolling restart may stop the
 * next node, which can be much later. This class logs when the node becomes ready.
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
     * Waits until a joining node is connected to every member. If it could not reach a key's primaries yet, its reads
     * would go to fallback nodes, and return their "not found" for a key that exists.
     */
    static void awaitAllLinks(EmbeddedNode node, NodeRuntime runtime, Duration limit) {
        await(
                node,
                runtime,
                limit,
                health -> health.serving() && health.missing().isEmpty());
    }

    /** Waits until the health satisfies {@code enough} or the time limit has passed, and logs the outcome. */
    static void await(EmbeddedNode node, NodeRuntime runtime, Duration limit, Predicate<Health> enough) {
        Health health;
        try {
            health = poll(node, runtime, limit, enough);
        } catch (InterruptedException e) {
            node.close();
            throw new IllegalStateException("interrupted while node " + node.id() + " was opening", e);
        }
        if (!health.live() || node.isIdInUse()) {
            node.close();
            throw new UnavailableException("node " + node.id() + " was refused: " + health.problem());
        }
        if (health.ready()) {
            LOG.info("node {}: open and {}", node.id(), readyMessage(node));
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
        pollAsync(node, runtime, runtime.nanoTime() + limit.toNanos(), enough, decided);
        try {
            return runtime.await(decided, CallerTimeout.withGrace(limit.toNanos()));
        } catch (TimeoutException e) {
            return node.health();
        }
    }

    private static void pollAsync(
            EmbeddedNode node,
            NodeRuntime runtime,
            long deadlineNanos,
            Predicate<Health> enough,
            CompletableFuture<Health> decided) {
        Health health = node.health();
        // Also wait until this node has deleted any store that the other members report as dropped.
        boolean isEnough =
                enough.test(health) && !node.core().services().stores().isDropPending();
        if (isEnough || !health.live() || runtime.nanoTime() >= deadlineNanos) {
            decided.complete(health);
        } else {
            runtime.schedule(CHECK_NANOS, () -> pollAsync(node, runtime, deadlineNanos, enough, decided));
        }
    }

    private static String readyMessage(EmbeddedNode node) {
        return node.otherMembers().isEmpty() ? "ready" : "ready: once all nodes are, the next one may be stopped";
    }

    /** Logs once that the node is ready. The runtime cancels this when the node is closed. */
    private static void logWhenReady(EmbeddedNode node, NodeRuntime runtime) {
        if (node.health().ready()) {
            LOG.info("node {}: {}", node.id(), readyMessage(node));
        } else {
            runtime.schedule(CHECK_READY_NANOS, () -> logWhenReady(node, runtime));
        }
    }
}
