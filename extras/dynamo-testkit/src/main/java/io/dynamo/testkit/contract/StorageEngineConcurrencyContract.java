package io.dynamo.testkit.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageEngine.Scan;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The part of {@link StorageEngineContract} in which several threads use an engine at once. */
public abstract class StorageEngineConcurrencyContract extends StorageEngineFixture {

    @Test
    void batch_underConcurrentScans_isSeenWholeOrNotAtAll() throws Exception {
        int writers = 4;
        AtomicBoolean stop = new AtomicBoolean();
        CountDownLatch batches = new CountDownLatch(200);
        List<Callable<Integer>> tasks = new ArrayList<>();
        for (int w = 0; w < writers; w++) {
            byte writer = (byte) w;
            tasks.add(() -> {
                int round = 0;
                while (!stop.get() || round == 0) {
                    WriteBatch batch = new WriteBatch();
                    for (byte key = 0; key < 5; key++) {
                        batch.put(KeySpace.RECORDS, new byte[] {writer, key}, number(round));
                    }
                    write(batch);
                    batches.countDown();
                    round++;
                }
                return round;
            });
        }
        ExecutorService pool = Executors.newFixedThreadPool(writers);
        try {
            List<Future<Integer>> running = tasks.stream().map(pool::submit).toList();
            // Fast scans must not finish before the writers have started.
            for (int i = 0;
                    i < 300 || (batches.getCount() > 0 && !running.get(0).isDone());
                    i++) {
                for (byte writer = 0; writer < writers; writer++) {
                    List<Map.Entry<byte[], byte[]>> seen =
                            entries(KeySpace.RECORDS, new byte[] {writer}, new byte[] {(byte) (writer + 1)});
                    assertThat(seen.size()).isIn(0, 5);
                    assertThat(seen.stream()
                                    .map(e -> ByteBuffer.wrap(e.getValue()).getInt())
                                    .distinct())
                            .hasSizeLessThanOrEqualTo(1);
                }
            }
            stop.set(true);
            for (Future<Integer> writer : running) {
                assertThat(writer.get(30, SECONDS)).isPositive();
            }
        } finally {
            stop.set(true);
            pool.shutdownNow();
        }
    }

    @Test
    void get_underConcurrentWriters_neverGoesBack() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        ExecutorService pool = Executors.newFixedThreadPool(4);
        try {
            List<Future<Integer>> readers = IntStream.range(0, 3)
                    .mapToObj(r -> pool.submit(() -> {
                        int last = 0;
                        int reads = 0;
                        while (!stop.get() || reads == 0) {
                            byte[] value = engine.get(KeySpace.RECORDS, bytes("n"));
                            int now = value == null ? 0 : ByteBuffer.wrap(value).getInt();
                            assertThat(now).isGreaterThanOrEqualTo(last);
                            last = now;
                            reads++;
                        }
                        return last;
                    }))
                    .toList();
            for (int i = 1; i <= 2_000; i++) {
                write(new WriteBatch()
                        .put(KeySpace.RECORDS, bytes("n"), number(i))
                        .put(KeySpace.RECORDS, number(i), number(i)));
            }
            stop.set(true);
            for (Future<Integer> reader : readers) {
                assertThat(reader.get(30, SECONDS)).isBetween(0, 2_000);
            }
        } finally {
            stop.set(true);
            pool.shutdownNow();
        }
    }

    @Test
    void close_whileThreadsReadScanAndWrite_onlyThrowsStorageException() throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(4);
        try {
            for (int round = 0; round < 5; round++) {
                StorageEngine closing = open(temporary.resolve("closing" + round));
                CountDownLatch warmedUp = new CountDownLatch(4);
                List<Future<Integer>> running = IntStream.range(0, 4)
                        .mapToObj(t -> pool.submit(() -> useUntilClosed(closing, t, warmedUp)))
                        .toList();
                assertThat(warmedUp.await(30, SECONDS)).isTrue();
                closing.close();
                for (Future<Integer> user : running) {
                    assertThat(user.get(30, SECONDS)).isPositive();
                }
            }
        } finally {
            pool.shutdownNow();
        }
    }

    /**
     * Calls the engine until it reports that it is closed, and returns the number of successful calls.
     *
     * @param kind 0 for reads, 1 for scans, 2 for synced writes, 3 for buffered writes
     */
    private static int useUntilClosed(StorageEngine target, int kind, CountDownLatch warmedUp) throws Exception {
        int calls = 0;
        try {
            while (true) {
                byte[] key = number(calls % 500);
                switch (kind) {
                    case 0 -> target.get(KeySpace.RECORDS, key);
                    case 1 -> scanAll(target);
                    default -> {
                        WriteBatch batch = new WriteBatch().put(KeySpace.RECORDS, key, new byte[200]);
                        StorageException failure =
                                outcome(target, batch, kind == 2 ? Durability.SYNC : Durability.BUFFERED);
                        if (failure != null) {
                            throw failure;
                        }
                    }
                }
                calls++;
                if (calls == 50) {
                    warmedUp.countDown();
                }
            }
        } catch (StorageException closed) {
            return calls;
        }
    }

    private static void scanAll(StorageEngine target) {
        try (Scan scan = target.scan(KeySpace.RECORDS, EMPTY, null)) {
            while (scan.hasNext()) {
                scan.next();
            }
        }
    }
}
