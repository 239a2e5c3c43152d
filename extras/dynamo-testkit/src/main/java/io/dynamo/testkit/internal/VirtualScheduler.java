package io.dynamo.testkit.internal;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs all events of a simulation in <em>virtual time</em>: the clock jumps from one event to the next, without
 * waiting. Events of the same time run in the order in which they were scheduled.
 *
 * <p>Not thread-safe.
 */
public final class VirtualScheduler {

    private final long seed;
    private final PriorityQueue<Event> queue = new PriorityQueue<>(1024);
    private long nowNanos;
    private long sequence;
    private long eventCount;
    // The number of events that are running; more than one if an event itself advances time.
    private int runningEvents;

    VirtualScheduler(long seed) {
        this.seed = seed;
    }

    public long nowNanos() {
        return nowNanos;
    }

    public long eventCount() {
        return eventCount;
    }

    boolean isInEvent() {
        return runningEvents > 0;
    }

    /** Returns a random stream that depends only on the seed and the label. */
    public SeededRandom random(String label) {
        return new SeededRandom(seed, label);
    }

    /**
     * Schedules an event.
     *
     * @param owner the process that runs the event, or null. The event is dropped if the process has ended, and is
     *     delayed while the process is paused
     */
    public Event at(long nanos, @Nullable VirtualRuntime owner, Runnable task) {
        Event event = new Event(Math.max(nanos, nowNanos), sequence++, owner, task);
        queue.add(event);
        return event;
    }

    /** Runs all events up to a given time, and sets the clock to it. */
    void runTo(long nanos) {
        runTo(nanos, () -> false);
    }

    /** Runs events until a condition holds or the time is reached; returns whether the condition holds. */
    boolean runTo(long nanos, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Event next = queue.peek();
            if (next == null || next.nanos > nanos) {
                nowNanos = Math.max(nowNanos, nanos);
                return condition.getAsBoolean();
            }
            queue.remove();
            nowNanos = next.nanos;
            next.fire();
        }
        return true;
    }

    final class Event implements Comparable<Event> {
        private long nanos;
        private long number; // orders the events of the same time
        private final @Nullable VirtualRuntime owner;
        // Null once the event has run or has been cancelled.
        private @Nullable Runnable task;

        private Event(long nanos, long number, @Nullable VirtualRuntime owner, Runnable task) {
            this.nanos = nanos;
            this.number = number;
            this.owner = owner;
            this.task = task;
        }

        void cancel() {
            task = null;
        }

        private void fire() {
            Runnable action = task;
            if (action == null || (owner != null && !owner.isAlive())) {
                return;
            }
            if (owner != null && owner.pausedUntilNanos() > nowNanos) {
                postpone(owner.pausedUntilNanos());
                return;
            }
            task = null;
            eventCount++;
            runningEvents++;
            try {
                action.run();
            } finally {
                runningEvents--;
            }
        }

        /** Reschedules the event after all others of that time, so that delayed events stay in order. */
        private void postpone(long untilNanos) {
            nanos = untilNanos;
            number = sequence++;
            queue.add(this);
        }

        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }
}
