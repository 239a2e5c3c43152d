package io.dynamo.core.node;

import io.dynamo.core.runtime.Lane;
import io.dynamo.internal.runtime.NodeRuntime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Detects a {@link Lane} that is stuck in one task, as in a disk read that hangs, and gives up its requests. Their own
 * timeouts cannot end them, because those run on the lane. The watchdog does not use the node's timer either, because
 * that thread runs tasks of lanes too.
 *
 * <p>It counts its checks instead of reading a clock, so that a pause of the process is not blamed on a lane.
 * Thread-safe.
 */
final class LaneWatchdog {

    static final String PROBLEM = "one of its threads is stuck, probably in a disk read";

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A request is given up only if its lane has been stuck for this long, or for half of the request's limit. */
    private static final long STUCK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeRuntime runtime;
    private final List<Lane> lanes;
    private final AtomicLong watchedCount = new AtomicLong();
    private final Map<Long, Request> open = new ConcurrentSkipListMap<>();

    private record Request(Lane lane, long startNanos, long limitNanos, Runnable giveUp) {}

    LaneWatchdog(NodeRuntime runtime, List<Lane> lanes) {
        this.runtime = runtime;
        this.lanes = lanes;
    }

    /** Checks the lanes and their requests regularly, until the node has stopped and no request is left. */
    void run(BooleanSupplier isStopped) {
        lanes.forEach(Lane::checkProgress);
        for (Request request : open.values()) {
            if (runtime.nanoTime() - request.startNanos() >= request.limitNanos()
                    && isStuck(request.lane(), Math.min(STUCK_NANOS, request.limitNanos() / 2))) {
                request.giveUp().run();
            }
        }
        if (!isStopped.getAsBoolean() || !open.isEmpty()) {
            runtime.scheduleIndependently(CHECK_NANOS, () -> run(isStopped));
        }
    }

    /** Runs {@code giveUp}, which must complete the result, if the lane is stuck after the limit has passed. */
    void watch(Lane lane, CompletableFuture<?> result, long limitNanos, Runnable giveUp) {
        Long number = watchedCount.incrementAndGet();
        open.put(number, new Request(lane, runtime.nanoTime(), limitNanos, giveUp));
        var unused = result.whenComplete((done, failure) -> open.remove(number));
    }

    /** Returns whether a lane has been in its current task for at least this long, and through two checks. */
    static boolean isStuck(Lane lane, long nanos) {
        return (lane.checksWithoutProgress() - 1) * CHECK_NANOS >= Math.max(1, nanos);
    }
}
