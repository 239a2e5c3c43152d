package io.dynamo.core.link;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * A timeout that counts heartbeat rounds of 200 ms instead of reading a clock. A paused node runs no rounds, so only
 * the time in which this node was listening counts. Thread-safe.
 */
final class RoundTimer {
    private final int rounds;
    private final AtomicInteger roundsLeft = new AtomicInteger();

    RoundTimer(int rounds) {
        this.rounds = rounds;
    }

    void restart() {
        roundsLeft.set(rounds);
    }

    void stop() {
        roundsLeft.set(0);
    }

    void countRound() {
        roundsLeft.updateAndGet(left -> Math.max(0, left - 1));
    }

    boolean isRunning() {
        return roundsLeft.get() > 0;
    }
}
