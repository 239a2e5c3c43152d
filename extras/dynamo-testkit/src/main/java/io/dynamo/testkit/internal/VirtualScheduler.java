package io.dynamo.testkit.internal;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs all events of a simulation in virtual time, ordered by time and then by the order in which they were scheduled.
 *
 * <p>Not thread-safe.
 */
public final class VirtualScheduler {

    private final long seed;
    private final PriorityQueue<Event> queue = new PriorityQueue<>(1024);
    private long nowNanos;
    private long sequence;
    private long happened;
    private int running;

    VirtualScheduler(long seed) {
        this.seed = seed;
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of events so far. */
    public long happened() {
        return happened;
    }

    /** Returns whether the caller is an event. */
    boolean isInEvent() {
        return running > 0;
    }

    /** Returns a random stream that depends only on the seed and the label. */
    public SeededRandom random(String label) {
        return new SeededRandom(seed, label);
    }

    /**
     * Schedules an event.
     *
     * @param owner the incarnation whose end drops the event and whose pause delays it; null for none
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
    boolean runTo(long nanos, BooleanSupplier enough) {
        while (!enough.getAsBoolean()) {
            Event next = queue.peek();
            if (next == null || next.nanos > nanos) {
                nowNanos = Math.max(nowNanos, nanos);
                return enough.getAsBoolean();
            }
            queue.remove();
            nowNanos = next.nanos;
            next.happen();
        }
        return true;
    }

    /** A scheduled event. */
    final class Event implements Comparable<Event> {
        private long nanos;
        private long number;
        private final @Nullable VirtualRuntime owner;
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

        private void happen() {
            Runnable what = task;
            if (what == null || (owner != null && !owner.isAlive())) {
                return;
            }
            if (owner != null && owner.pausedUntilNanos() > nowNanos) {
                postpone(owner.pausedUntilNanos());
                return;
            }
            task = null;
            happened++;
            running++;
            try {
                what.run();
            } finally {
                running--;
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
