package io.dynamo.examples.benchmarks;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.proto.BackgroundWork;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Sends a steady load to three nodes in this process, with gRPC and RocksDB: half gets and half puts of 1 KiB. Latency
 * counts from the scheduled start of a request.
 */
final class PacedLoad {

    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 1_024;
    private static final int WINDOW = 256;

    private final LocalCluster cluster;
    private final AsyncStore<byte[]> store;
    private final long betweenNanos;
    private final byte[] value = new byte[VALUE_BYTES];
    private final Recorder gets = new Recorder(3);
    private final Recorder puts = new Recorder(3);
    private long sent;
    private final AtomicLong failed = new AtomicLong();

    PacedLoad(LocalCluster cluster, int perSecond) {
        this.cluster = cluster;
        this.store = cluster.node("a")
                .store("load", Codec.bytes(), Reconciler.lastWriteWins())
                .async();
        this.betweenNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        System.out.println("phase,seconds,requests,failed,p50_us,p99_us,p999_us,share,left");
    }

    static LocalCluster open(Path directory) {
        return DynamoNode.local(
                3,
                DynamoConfig.empty()
                        .with("storage.engine", "rocksdb")
                        .with("storage.rocksdb.path", directory.toString())
                        .with("transport.type", "grpc"));
    }

    /** Prints the median and the range of the ratios of several rounds. */
    static void report(String busy, double[] ratios) {
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "p99 during %s, relative to the quiet phases before and after: %.2f (%.2f to %.2f)%n",
                busy,
                ratios[ratios.length / 2],
                ratios[0],
                ratios[ratios.length - 1]);
    }

    /** Writes keys beside those of the load, as fast as it can. */
    void write(int keys) throws InterruptedException {
        Semaphore window = new Semaphore(WINDOW);
        for (int i = 0; i < keys; i++) {
            window.acquire();
            var unused = store.put("bulk" + i, value, Context.none()).whenComplete((done, failure) -> window.release());
        }
        window.acquire(WINDOW);
    }

    /** Returns the number of records that a and b still have to send to c. */
    long left() {
        return Stream.of("a", "b")
                .mapToLong(
                        node -> cluster.node(node).status().getBackgroundWork().getHandoffsLeft())
                .sum();
    }

    /** Sends requests until the time has passed or the phase is done. Returns the p99 in microseconds. */
    long phase(String name, int secondsMax, BooleanSupplier isDone) {
        gets.reset();
        puts.reset();
        failed.set(0);
        Histogram all = new Histogram(3);
        long start = System.nanoTime();
        long due = start;
        long looked = start;
        long first = sent;
        double share = 1;
        while (due - start < TimeUnit.SECONDS.toNanos(secondsMax)) {
            if (due - looked > TimeUnit.SECONDS.toNanos(1)) {
                looked = due;
                share = Math.min(share, second(name, all));
                if (isDone.getAsBoolean()) {
                    break;
                }
            }
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            send(due);
            due += betweenNanos;
        }
        all.add(gets.getIntervalHistogram());
        all.add(puts.getIntervalHistogram());
        System.out.printf(
                Locale.ROOT,
                "%s,%d,%d,%d,%d,%d,%d,%.3f,%d%n",
                name,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
                sent - first,
                failed.get(),
                all.getValueAtPercentile(50),
                all.getValueAtPercentile(99),
                all.getValueAtPercentile(99.9),
                share,
                left());
        return all.getValueAtPercentile(99);
    }

    /** Prints and adds the figures of the last second. Returns the current rate fraction of background work. */
    private double second(String name, Histogram all) {
        Histogram read = gets.getIntervalHistogram();
        Histogram written = puts.getIntervalHistogram();
        all.add(read);
        all.add(written);
        BackgroundWork status = cluster.node("a").status().getBackgroundWork();
        System.err.printf(
                Locale.ROOT,
                "%s: gets p50 %d, p99 %d, longest %d us; puts p50 %d, p99 %d, longest %d us; share %.3f by p99 %d us, %d left%n",
                name,
                read.getValueAtPercentile(50),
                read.getValueAtPercentile(99),
                read.getMaxValue(),
                written.getValueAtPercentile(50),
                written.getValueAtPercentile(99),
                written.getMaxValue(),
                status.getRateFraction(),
                status.getP99Nanos() / 1_000,
                left());
        return status.getRateFraction();
    }

    private void send(long dueNanos) {
        String key = "key" + sent / 2 * 7_919 % KEYS;
        boolean isGet = sent++ % 2 == 0;
        CompletionStage<?> request = isGet ? store.get(key) : store.put(key, value, Context.none());
        var unused = request.whenComplete((done, failure) -> {
            if (failure != null) {
                failed.incrementAndGet();
            }
            (isGet ? gets : puts).recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNanos));
        });
    }
}
