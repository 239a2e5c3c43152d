package io.dynamo.core.runtime;

import io.dynamo.internal.runtime.NodeRuntime;
import java.util.concurrent.TimeUnit;

/**
 * Limits how long one task of a {@link Lane} reads records from a slow disk, because all requests of the lane wait for
 * it. While reads are fast, the task's limit on records is enough. Not thread-safe.
 */
public final class TimeSlice {

    private static final long LENGTH_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final NodeRuntime runtime;
    private final ReadLatency latency;
    private final long startNanos;
    private boolean hasBegun;

    TimeSlice(NodeRuntime runtime, ReadLatency latency) {
        this.runtime = runtime;
        this.latency = latency;
        this.startNanos = runtime.taskNanos();
    }

    /** Returns whether the task may read another record. The first call returns true, so that it makes progress. */
    public boolean hasTime() {
        boolean hasTime = !hasBegun || !latency.isSlow() || runtime.taskNanos() - startNanos < LENGTH_NANOS;
        hasBegun = true;
        return hasTime;
    }
}
