package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Sets wall clocks wrong, and right again. In most runs only one node is affected, so that expiry must stay exact. */
final class ClockFaults {

    private static final int STROBES = 20;
    private static final long MINUTE_MILLIS = 60_000;

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final BiConsumer<Long, Runnable> after;
    private final boolean isOneNode;
    private final NavigableMap<String, Long> errorsMillis = new TreeMap<>();

    ClockFaults(VirtualCluster cluster, InvariantChecker checker, BiConsumer<Long, Runnable> after) {
        this.cluster = cluster;
        this.checker = checker;
        this.after = after;
        this.isOneNode = cluster.scheduler().random("wrong clocks").happens(0.7);
    }

    void jump(String id, SeededRandom random, long lastsNanos) {
        set(id, drawError(random));
        if (random.happens(0.5)) {
            after.accept(lastsNanos, () -> set(id, 0));
        }
    }

    void strobe(String id, SeededRandom random, long lastsNanos) {
        long error = drawError(random);
        for (int i = 0; i < STROBES; i++) {
            long next = i % 2 == 0 ? error : 0;
            after.accept(lastsNanos / STROBES * i, () -> set(id, next));
        }
    }

    void correctAll() {
        List.copyOf(errorsMillis.keySet()).forEach(id -> set(id, 0));
    }

    /** Draws seconds or most of an hour, so that no key expires while the final state is checked. */
    private static long drawError(SeededRandom random) {
        long millis = random.happens(0.2)
                ? random.between(1, 10_000)
                : random.between(45 * MINUTE_MILLIS, 60 * MINUTE_MILLIS);
        return random.happens(0.5) ? millis : -millis;
    }

    private void set(String drawn, long errorMillis) {
        String id = isOneNode && !errorsMillis.isEmpty() ? errorsMillis.firstKey() : drawn;
        checker.history.happened(
                checker.time.now().nanos(), "-- the clock of " + id + " is off by " + errorMillis + " ms");
        cluster.jumpClock(id, Duration.ofMillis(errorMillis - errorsMillis.getOrDefault(id, 0L)));
        errorsMillis.put(id, errorMillis);
        checker.occurred(Feature.CLOCK_JUMPS);
    }
}
