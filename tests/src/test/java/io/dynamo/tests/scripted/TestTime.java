package io.dynamo.tests.scripted;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** Virtual time that passes only when a test lets it. Events run one by one, ordered by time, then by creation. */
public final class TestTime {

    private record Event(long atNanos, long sequence, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::sequence));
    private long nowNanos = 1;
    private long sequence;
    private boolean isRunning;

    public long nowNanos() {
        return nowNanos;
    }

    boolean isRunning() {
        return isRunning;
    }

    public void after(long delayNanos, Runnable task) {
        events.add(new Event(nowNanos + Math.max(0, delayNanos), sequence++, task));
    }

    /** Lets time pass. */
    public void run(Duration duration) {
        long until = nowNanos + duration.toNanos();
        while (!events.isEmpty() && events.peek().atNanos() <= until) {
            step();
        }
        // An event may itself have let time pass.
        nowNanos = Math.max(nowNanos, until);
    }

    /** Lets time pass until a condition holds; fails if it never does. */
    public void runUntil(BooleanSupplier done, Duration limit) {
        if (!isDoneWithin(limit, done)) {
            throw new AssertionError("not true within " + limit);
        }
    }

    /** Lets time pass until a condition holds or the time is up. */
    boolean isDoneWithin(Duration limit, BooleanSupplier done) {
        long until = nowNanos + limit.toNanos();
        while (!done.getAsBoolean()) {
            if (events.isEmpty() || events.peek().atNanos() > until) {
                nowNanos = until;
                return false;
            }
            step();
        }
        return true;
    }

    private void step() {
        Event event = events.remove();
        nowNanos = Math.max(nowNanos, event.atNanos());
        isRunning = true;
        try {
            event.task().run();
        } finally {
            isRunning = false;
        }
    }
}
