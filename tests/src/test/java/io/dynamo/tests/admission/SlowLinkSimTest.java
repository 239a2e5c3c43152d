package io.dynamo.tests.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Background work leaves room on a link of limited bandwidth, and sends each record once (ADR 0075). */
@Tag("deep")
class SlowLinkSimTest {
    private static final int TEN_MEGABITS = 1_250_000;
    private static final int DATA_BYTES = 12_000_000;

    /** The ways in which node c gets the data of nodes a and b. */
    enum Work {
        JOIN,
        HANDOFF,
        ANTI_ENTROPY
    }

    private VirtualCluster cluster;
    private long carriedBytes;

    @ParameterizedTest
    @CsvSource({"JOIN, 20000", "JOIN, 400000", "HANDOFF, 400000", "ANTI_ENTROPY, 20000", "ANTI_ENTROPY, 400000"})
    void backgroundWork_onTenMegabits_letsPutsThrough_andResendsNothing(Work work, int valueBytesMax) {
        BooleanSupplier isDone = begin(work, valueBytesMax, Duration.ofMillis(20), TEN_MEGABITS);
        Duration start = cluster.now();
        List<Throwable> failures = new ArrayList<>();
        List<Duration> latencies = new ArrayList<>();
        AsyncStore<String> small = cluster.open("c")
                .store("small", Codec.utf8(), Reconciler.siblings())
                .async();
        for (int i = 0; i < 400 && !isDone.getAsBoolean(); i++) {
            Duration began = cluster.now();
            if (cluster.open("c").health().serving()) {
                var unused = small.put("key" + i, "value").whenComplete((result, failure) -> {
                    latencies.add(cluster.now().minus(began));
                    if (failure != null) {
                        failures.add(failure);
                    }
                });
            }
            cluster.run(Duration.ofMillis(100));
        }
        Duration took = cluster.now().minus(start);
        cluster.run(Duration.ofSeconds(4));

        latencies.sort(null);
        System.out.printf(
                "%s up to %d bytes: %d ms, %.2f times the data, %d of %d puts failed, median %d ms, slowest %d ms%n",
                work,
                valueBytesMax,
                took.toMillis(),
                (double) carriedBytes / DATA_BYTES,
                failures.size(),
                latencies.size(),
                latencies.get(latencies.size() / 2).toMillis(),
                latencies.get(latencies.size() - 1).toMillis());
        assertThat(isDone.getAsBoolean()).isTrue();
        assertThat(failures).isEmpty();
        assertThat(latencies).hasSizeGreaterThan(30);
        assertThat(carriedBytes).isBetween((long) DATA_BYTES, DATA_BYTES * 3L / 2);
    }

    /** The limits are 15 % above the virtual times of the last version without a window. */
    @ParameterizedTest
    @CsvSource({"0, 20000, 4990", "80, 20000, 6090", "200, 20000, 8320", "200, 400000, 8970"})
    void join_onAFastLink_isNotSlowedDown(int roundTripMillis, int valueBytesMax, int millisMax) {
        BooleanSupplier isDone =
                begin(Work.JOIN, valueBytesMax, Duration.ofMillis(roundTripMillis), 100 * TEN_MEGABITS);
        Duration start = cluster.now();

        while (!isDone.getAsBoolean() && cluster.now().minus(start).toSeconds() < 60) {
            cluster.run(Duration.ofMillis(20));
        }

        assertThat(cluster.now().minus(start).toMillis()).isLessThan(millisMax);
    }

    /** Fills the cluster, starts the work, and returns the condition of its end. */
    private BooleanSupplier begin(Work work, int valueBytesMax, Duration roundTrip, long bytesPerSecond) {
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("cluster.partitions", 64)
                .with("anti-entropy.interval", work == Work.ANTI_ENTROPY ? "5s" : "1h");
        cluster = VirtualCluster.start(
                valueBytesMax, work == Work.JOIN ? Map.of("eu", 2) : Map.of("eu", 2, "us", 1), config);
        cluster.network().stopTracing();
        if (work == Work.HANDOFF || work == Work.ANTI_ENTROPY) {
            cluster.crash("c");
            cluster.run(Duration.ofSeconds(5));
        }
        fill(valueBytesMax);
        if (work == Work.JOIN) {
            cluster.join("us");
        } else if (work == Work.ANTI_ENTROPY) {
            // A restart forgets which writes node c has missed.
            cluster.crash("a");
            cluster.open("a");
        }
        cluster.distance("eu", "us", roundTrip);
        cluster.limitBandwidth("c", bytesPerSecond);
        int port = cluster.machine("c").port();
        cluster.network().tap((from, to, frame) -> {
            boolean isNotice = MessageFrame.open(frame).message() instanceof Message.Notice;
            carriedBytes += to == port && !isNotice ? frame.size() : 0;
        });
        cluster.restart("c");
        cluster.runUntil(() -> cluster.isRunning("c"), Duration.ofSeconds(30));
        return () -> cluster.machine("c").isReady() && storedBytes() >= DATA_BYTES;
    }

    /** Writes one large store, between small ones that make the first and last range of each partition tiny. */
    private void fill(int valueBytesMax) {
        SplittableRandom random = new SplittableRandom(valueBytesMax);
        Store<byte[]> data = store("data");
        for (int bytes = 0, key = 0; bytes < DATA_BYTES; key++) {
            byte[] value = new byte[random.nextInt(valueBytesMax)];
            data.put("key" + key, value, Context.none());
            bytes += value.length;
        }
        for (int key = 0; key < 200; key++) {
            store(key % 2 == 0 ? "before" : "later").put("key" + key, new byte[1], Context.none());
        }
        cluster.run(Duration.ofSeconds(1));
    }

    private Store<byte[]> store(String name) {
        return cluster.open("a").store(name, Codec.bytes(), Reconciler.siblings());
    }

    private long storedBytes() {
        return cluster.machine("c").disk.scan(KeySpace.RECORDS, new byte[0], null).stream()
                .mapToLong(record -> record.getValue().length)
                .sum();
    }
}
