package io.dynamo.api.admin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reports the progress of a node's background work, such as hinted handoff and anti-entropy, and how far it is
 * throttled (Dynamo §6.5). It runs at the full configured rate while requests are fast, and more slowly while they are
 * not.
 *
 * @param rateFraction the fraction of {@code hints.rate} and {@code anti-entropy.rate} that is allowed now, from 1/256
 *     to 1
 * @param p99 the 99th percentile of request latency at the last measurement; empty if there were too few requests
 * @param baselineP99 the same percentile while no background work was running; empty if unknown
 * @param work the progress of each kind of work
 */
public record BackgroundWorkStatus(
        String node, double rateFraction, Optional<Duration> p99, Optional<Duration> baselineP99, List<Work> work) {

    /** Copies the list. */
    public BackgroundWorkStatus {
        work = List.copyOf(work);
    }

    /**
     * Counts one kind of work.
     *
     * @param done the amount done since the node started
     * @param left the amount that is known to be left
     */
    public record Work(Kind kind, long done, long left) {}

    /** The kinds of background work, each with its unit. */
    public enum Kind {
        /** Records sent to replicas that missed a write, from hints or from the list of missed writes (Dynamo §4.6). */
        HANDOFF,
        /**
         * Merkle-tree comparisons of a partition started by this node (Dynamo §4.7); {@code left} counts those in
         * progress.
         */
        COMPARISON,
        /** Partitions that serve reads; {@code left} counts those whose data was lost and is not yet copied back. */
        RECOVERY
    }
}
