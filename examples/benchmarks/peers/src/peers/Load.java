package peers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import site.ycsb.Utils;
import site.ycsb.generator.ScrambledZipfianGenerator;

/** Reads and writes the keys of one table, with YCSB's zipfian distribution and values that do not compress. */
final class Load {
    private static final int FILL_THREADS = 8;
    private static final int FILL_TRIES = 5;
    private static final int LARGE_VALUE_BYTES = 100_000;
    private static final byte[] NOISE = new byte[4 << 20];

    static {
        new Random(1).nextBytes(NOISE);
    }

    private final Table table;
    private final int valueBytes;
    private final List<String> keys;
    private final ScrambledZipfianGenerator popularity;

    Load(Table table, int keyCount, int valueBytes) {
        this.table = table;
        this.valueBytes = valueBytes;
        this.keys = IntStream.range(0, keyCount) // Values of different sizes share a table, but no key.
                .mapToObj(i -> "user" + Utils.hash((long) valueBytes << 32 | i))
                .toList();
        this.popularity = new ScrambledZipfianGenerator(keyCount);
    }

    /** Returns a value for every key. */
    Map<String, byte[]> entries() {
        return keys.stream().collect(Collectors.toMap(key -> key, key -> value()));
    }

    /** Creates every key. Large values go one at a time, as the JVMs are still cold. */
    void fill() throws InterruptedException, ExecutionException {
        int threads = valueBytes > LARGE_VALUE_BYTES ? 1 : FILL_THREADS;
        inThreads(threads, thread -> {
            for (int i = thread; i < keys.size(); i += threads) {
                create(keys.get(i), FILL_TRIES);
            }
        });
    }

    /**
     * Runs reads and writes for a time, and returns their tally as JSON.
     *
     * @param rate operations per second of all threads together; with 0, each thread runs as fast as it can
     */
    String run(double readShare, int threads, Thread.Builder kind, int rate, Duration time)
            throws InterruptedException, ExecutionException {
        Tally total = new Tally();
        long start = System.nanoTime();
        long end = start + time.toNanos();
        inThreads(threads, kind, thread -> {
            Tally tally = new Tally();
            if (rate == 0) {
                for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
                    operate(readShare, now, tally);
                }
            } else {
                long gap = 1_000_000_000L / rate;
                for (long due = start + (threads + thread) * gap; due < end; due += threads * gap) {
                    operate(readShare, waitUntil(due), tally);
                }
            }
            total.add(tally);
        });
        // Each thread finishes its last operation late. With many threads and a slow store, that is a large share.
        return total.toJson(rate == 0 ? Duration.ofNanos(System.nanoTime() - start) : time);
    }

    /** Returns the time from which latency counts: an operation that the previous one has delayed is late already. */
    static long waitUntil(long dueNanos) {
        if (System.nanoTime() >= dueNanos) {
            return dueNanos;
        }
        while (System.nanoTime() < dueNanos) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        return System.nanoTime();
    }

    private void operate(double readShare, long startNanos, Tally tally) {
        String key = keys.get(popularity.nextValue().intValue());
        try {
            if (ThreadLocalRandom.current().nextDouble() < readShare) {
                boolean found = table.read().test(key);
                tally.read(System.nanoTime() - startNanos, found);
            } else {
                table.write().accept(key, value());
                tally.wrote(System.nanoTime() - startNanos);
            }
        } catch (RuntimeException e) {
            tally.failed(e);
        }
    }

    /** Tries again after a failure, since the first requests to a cold JVM can time out. */
    private void create(String key, int tries) {
        try {
            table.create().accept(key, value());
        } catch (RuntimeException e) {
            if (tries == 1) {
                throw e;
            }
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            create(key, tries - 1);
        }
    }

    private byte[] value() {
        int from = ThreadLocalRandom.current().nextInt(NOISE.length - valueBytes);
        return Arrays.copyOfRange(NOISE, from, from + valueBytes);
    }

    static void inThreads(int threads, IntConsumer work) throws InterruptedException, ExecutionException {
        inThreads(threads, Thread.ofPlatform(), work);
    }

    private static void inThreads(int threads, Thread.Builder kind, IntConsumer work)
            throws InterruptedException, ExecutionException {
        List<FutureTask<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int thread = i;
            FutureTask<Void> task = new FutureTask<>(() -> work.accept(thread), null);
            tasks.add(task);
            kind.name("load-" + thread).start(task);
        }
        for (FutureTask<Void> task : tasks) {
            task.get();
        }
    }
}
