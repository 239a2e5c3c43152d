package io.dynamo.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.recovery.DataDirectoryRegistry;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.internal.runtime.SystemRuntime;
import io.dynamo.spi.ForwardingStorageEngine;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A thread that serves a connection does not keep waiting for the disk. The test's thread plays that part. */
class SlowReadsTest {

    private static final long MILLI = 1_000_000;
    private static final byte[] KEY = {1};

    private final FakeRuntime runtime = new FakeRuntime();
    private Runnable onRead = () -> {};
    private final NodeServices node = open();
    private final Lane lane = new Lane(runtime, () -> {}, failure -> {}, node.readLatency()::isSlow);

    @Test
    void slowGetOrScan_ofAnyKeySpace_freesTheThread_untilReadsCease() {
        onRead = () -> runtime.advance(100 * MILLI);
        for (KeySpace space : KeySpace.values()) {
            for (Runnable read : List.<Runnable>of(
                    () -> node.engine().get(space, KEY),
                    () -> node.engine().scan(space, KEY, null).close())) {
                read.run();
                assertThat(runsInline()).isFalse();
                runtime.advance(1_000 * MILLI);
                assertThat(runsInline()).isTrue();
            }
        }
    }

    @Test
    void scanThatWaitsForOneEntryInAHundred_freesTheThread() {
        long step = node.readLatency().start();
        for (int i = 0; i < 10_000; i++) {
            runtime.advance(i % 100 == 0 ? MILLI : 1_000);
            step = node.readLatency().step(step);
        }
        assertThat(runsInline()).isFalse();
    }

    @Test
    void failedReads_count_andDoNotLookHung() {
        onRead = () -> {
            runtime.advance(100 * MILLI);
            throw new StorageException("timed out", null);
        };
        assertThatThrownBy(this::get).hasMessage("timed out");
        assertThatThrownBy(() -> node.engine().scan(KeySpace.HINTS, KEY, null)).hasMessage("timed out");
        assertThat(runsInline()).isFalse();
        assertThat(node.readLatency().totalNanos()).isEqualTo(200 * MILLI);
        runtime.advance(1_000 * MILLI);
        assertThat(runsInline()).isTrue();
    }

    @Test
    void hangingRead_freesOtherThreads_despiteFastReads() {
        onRead = () -> {
            runtime.advance(5_000 * MILLI);
            onRead = () -> {};
            get();
            assertThat(runsInline()).isFalse();
        };
        get();
    }

    @Test
    void inlineDrain_handsOverInOrder_onceReadsTurnSlow() {
        List<Integer> done = new ArrayList<>();
        lane.execute(() -> {
            List.of(1, 2, 3).forEach(i -> lane.execute(() -> done.add(i)));
            node.readLatency().end(runtime.nanoTime() - 100 * MILLI);
        });
        assertThat(done).isEmpty();
        runtime.advance(0);
        assertThat(done).containsExactly(1, 2, 3);
    }

    @Test
    void readsNearTheThreshold_switchBothWays() {
        for (long micros : new long[] {90, 110, 90}) {
            onRead = () -> runtime.advance(micros * 1_000);
            for (int i = 0; i < 2_000; i++) {
                get();
            }
            assertThat(runsInline()).isEqualTo(micros < 100);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "150, 1, 500, true", // the page cache of a busy machine
        "1000, 8, 500, true", // the same, with a few misses
        "1000, 8, 0, false",
        "10000, 50, 50, false", // rare misses that take most of the time
        "1000, 1, 100000, false" // a slow disk under light load
    })
    void lanesStayInline_unlessReadsAreLongOrTakeMostOfTheTime(long micros, int oneIn, long gap, boolean isInline) {
        for (int i = 0; i < 1_000; i++) {
            long readMicros = i % oneIn == 0 ? micros : 20;
            onRead = () -> runtime.advance(readMicros * 1_000);
            runtime.advance(gap * 1_000);
            get();
        }
        assertThat(runsInline()).isEqualTo(isInline);
    }

    @Test
    void onePreemptedRead_leavesTheLanesInline() {
        onRead = () -> runtime.advance(20 * MILLI);
        get();
        assertThat(runsInline()).isTrue();
    }

    @Test
    void heartbeatsOfALinkedMember_doNotKeepReadingASlowDisk() {
        onRead = () -> runtime.advance(100 * MILLI);
        DataDirectoryRegistry registry = new DataDirectoryRegistry(node, Set.of("a", "b"));
        DirectoryId first = new DirectoryId(1, 1);
        node.meta().sync(registry.recordLinked(new WriteBatch(), "b", first)).join();
        long before = node.readLatency().count();
        for (int i = 0; i < 10; i++) {
            assertThat(registry.decide("b", first, i, () -> false).isOfKnownDirectory())
                    .isTrue();
        }
        assertThat(node.readLatency().count() - before).isOne();

        DirectoryId second = new DirectoryId(2, 2);
        assertThat(registry.decide("b", second, 10, () -> false).isOfKnownDirectory())
                .isFalse();
        node.meta().sync(registry.recordLinked(new WriteBatch(), "b", second)).join();
        assertThat(registry.decide("b", first, 11, () -> false).isOfKnownDirectory())
                .isFalse();
    }

    @Test
    void close_endsTheDiskThreads() throws Exception {
        CompletableFuture<Thread> started = new CompletableFuture<>();
        try (SystemRuntime system = new SystemRuntime("a")) {
            system.executeBlocking(() -> started.complete(Thread.currentThread()));
        }
        Thread thread = started.get(10, TimeUnit.SECONDS);
        thread.join(5_000);
        assertThat(thread.isAlive()).isFalse();
    }

    private void get() {
        node.engine().get(KeySpace.RECORDS, KEY);
    }

    private boolean runsInline() {
        boolean[] hasRun = {false};
        lane.execute(() -> hasRun[0] = true);
        return hasRun[0];
    }

    private NodeServices open() {
        StorageEngine memory = new MemoryStorageProvider()
                .configure(new PluginConfig("storage.memory", Map.of()))
                .open();
        StorageEngine disk = new ForwardingStorageEngine() {
            @Override
            protected StorageEngine delegate() {
                return memory;
            }

            @Override
            public byte @Nullable [] get(KeySpace space, byte[] key) {
                onRead.run();
                return memory.get(space, key);
            }

            @Override
            public Scan scan(KeySpace space, byte[] from, byte @Nullable [] to) {
                onRead.run();
                return memory.scan(space, from, to);
            }

            @Override
            public boolean isInMemory() {
                return false;
            }
        };
        return NodeServices.of(
                SettingsReader.read(DynamoConfig.empty()).require(List.of()),
                runtime,
                disk,
                IncarnationStore.open(runtime, disk, "a", new byte[16]).join());
    }
}
