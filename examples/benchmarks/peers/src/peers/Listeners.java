package peers;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Writes keys in turn, and notes what their listeners get. Each value is the time at which its put began. */
final class Listeners {
    private static final int THREADS = 20;
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);

    private final Numbers numbers;
    private final List<Key> keys;
    private final AtomicInteger errors = new AtomicInteger();

    private static final class Key {
        final String name;
        final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
        final Map<Long, Long> delayNanosByValue = new ConcurrentHashMap<>();
        volatile long last;

        Key(String name) {
            this.name = name;
        }

        void hear(long value) {
            delayNanosByValue.putIfAbsent(value, System.nanoTime() - value);
            last = value;
        }
    }

    Listeners(Numbers numbers, int keyCount) {
        this.numbers = numbers;
        this.keys = IntStream.range(0, keyCount).mapToObj(i -> new Key("key" + i)).toList();
        for (Key key : keys) {
            numbers.listen().accept(key.name, key::hear);
        }
    }

    /**
     * Writes for a time, and returns the counts and delays as JSON.
     *
     * @param victim the process that is killed at half time, or 0. Half of the keys get no further put, which would hide a lost event
     */
    String run(int rate, Duration time, long victim) throws Exception {
        errors.set(0);
        keys.forEach(key -> key.acknowledged.clear());
        keys.forEach(key -> key.delayNanosByValue.clear());
        long start = System.nanoTime();
        long half = start + time.toNanos() / 2;
        long gap = 1_000_000_000L / rate;
        Load.inThreads(victim == 0 ? THREADS : THREADS + 1, thread -> {
            if (thread == THREADS) {
                ProcessHandle process = ProcessHandle.of(victim).orElseThrow();
                Load.waitUntil(half);
                process.destroyForcibly();
                return;
            }
            long end = victim != 0 && thread % 2 == 0 ? half : start + time.toNanos();
            int index = thread; // Each key has one writer.
            for (long due = start + thread * gap; due < end && System.nanoTime() < end; due += THREADS * gap) {
                Load.waitUntil(due);
                put(keys.get(index));
                index = index + THREADS < keys.size() ? index + THREADS : thread;
            }
        });
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        Peer.await(() -> keys.stream().noneMatch(this::isStale) || System.nanoTime() > deadline);
        return toJson();
    }

    private void put(Key key) {
        long value = System.nanoTime();
        try {
            numbers.put().accept(key.name, value);
            key.acknowledged.add(value);
        } catch (RuntimeException e) {
            if (errors.getAndIncrement() == 0) {
                e.printStackTrace();
            }
        }
    }

    private boolean isStale(Key key) {
        return !key.acknowledged.isEmpty() && numbers.get().applyAsLong(key.name) != key.last;
    }

    private String toJson() {
        Histogram micros = new Histogram(2);
        long puts = 0;
        for (Key key : keys) {
            puts += key.acknowledged.size();
            key.acknowledged.stream()
                    .filter(key.delayNanosByValue::containsKey)
                    .forEach(value -> micros.recordValue(key.delayNanosByValue.get(value) / 1000));
        }
        return String.format(
                Locale.ROOT,
                "{\"puts\": %d, \"errors\": %d, \"skipped\": %d, \"stale\": %d, \"p50\": %d, \"p99\": %d, \"max\": %d}",
                puts,
                errors.get(),
                puts - micros.getTotalCount(),
                keys.stream().filter(this::isStale).count(),
                micros.getValueAtPercentile(50),
                micros.getValueAtPercentile(99),
                micros.getMaxValue());
    }
}
