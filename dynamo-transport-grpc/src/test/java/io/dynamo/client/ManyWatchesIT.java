package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives one client all the watches that it may have, on three nodes in this JVM. */
@Tag("nightly")
class ManyWatchesIT {

    private static final int WATCHES = 10_000;
    private static final int ROUNDS = Integer.getInteger("watches.rounds", 1);

    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final Clusters nodes = Clusters.open(3, "request.timeout", "10s");
    private final DynamoClient client =
            DynamoClient.connect(DynamoConfig.of(Map.of("client.seeds", nodes.seed("a"), "client.timeout", "10s")));
    private final Store<String> store = client.store("s", Codec.utf8(), Reconciler.lastWriteWins());
    private final Map<String, String> shown = new ConcurrentHashMap<>();

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    @Test
    void idleWatches_needLittleHeap_andNoGetIsRefused_evenWhileANodeStops() {
        putAll("old");
        System.out.println("a node stops in " + millisToStopUnderGets() + " ms without watches");
        nodes.cluster().kill("c");
        nodes.cluster().restart("c");
        patiently("c")
                .until(() -> nodes.cluster().nodes().stream()
                        .allMatch(node -> node.health().ready()));
        long before = heapBytes();

        List<Watch> watches = watchAll();
        assertThatThrownBy(() -> store.watch("one more", read -> {})).hasMessageContainingAll("10000", "watches");
        patiently("the waits").until(nodes::waits, held -> held > WATCHES * 0.99);
        gets(1, PERIOD);
        long each = (heapBytes() - before) / WATCHES;
        System.out.println(each + " bytes of heap for each watch, in client and nodes together");
        assertThat(each).isLessThan(8_000);
        assertThat(watches).allSatisfy(watch -> assertThat(watch.problem()).isEmpty());

        System.out.println("a node stops in " + millisToStopUnderGets() + " ms with watches");
        putAll("new");
        patiently("all watches")
                .until(() -> shown.values().stream().filter("new"::equals).count() == WATCHES);
    }

    /** Prints the figures of docs/internals/scorecard.md. */
    @Test
    void gets_atFullSpeed_succeedWithAndWithoutWatches() {
        putAll("old");
        for (int round = 0; round < ROUNDS; round++) {
            List<Watch> watches = watchAll();
            // The first waits began while few watches were open, so they are short.
            gets(32, PERIOD.multipliedBy(3));
            System.out.println("with watches: " + gets(32, PERIOD) + "; " + gets(1, PERIOD));
            watches.forEach(Watch::close);
            gets(32, PERIOD);
            System.out.println("without:      " + gets(32, PERIOD) + "; " + gets(1, PERIOD));
        }
    }

    private static Stream<String> keys() {
        return IntStream.range(0, WATCHES).mapToObj(i -> "k" + i);
    }

    private void putAll(String value) {
        for (int first = 0; first < WATCHES; first += 100) {
            keys().skip(first)
                    .limit(100)
                    .map(key -> store.async().put(key, value, Context.none()).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private List<Watch> watchAll() {
        ExecutorService threads = Executors.newFixedThreadPool(32);
        List<CompletableFuture<Watch>> opened = keys().map(key -> CompletableFuture.supplyAsync(
                        () -> store.watch(
                                key, read -> shown.put(key, read.value().orElse(""))),
                        threads))
                .toList();
        threads.shutdown();
        return opened.stream().map(CompletableFuture::join).toList();
    }

    private long millisToStopUnderGets() {
        CompletableFuture<Long> stopped = CompletableFuture.supplyAsync(() -> millisToStop("c"));
        gets(1, PERIOD);
        return stopped.join();
    }

    private long millisToStop(String id) {
        long startNanos = System.nanoTime();
        nodes.cluster().node(id).close();
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    /** Reads without a pause, fails if one get does, and describes the speed. */
    private String gets(int threads, Duration time) {
        Duration cpuBefore = cpu();
        long endNanos = System.nanoTime() + time.toNanos();
        List<CompletableFuture<LongStream>> callers = Stream.generate(
                        () -> CompletableFuture.supplyAsync(() -> getUntil(endNanos), task -> new Thread(task).start()))
                .limit(threads)
                .toList();
        long[] micros =
                callers.stream().flatMapToLong(CompletableFuture::join).sorted().toArray();
        return threads + " threads " + micros.length / time.toSeconds() + " gets/s, median " + micros[micros.length / 2]
                + " us, p99 " + micros[micros.length * 99 / 100] + " us, CPU "
                + cpu().minus(cpuBefore).toNanos() / micros.length + " ns/get";
    }

    private LongStream getUntil(long endNanos) {
        LongStream.Builder micros = LongStream.builder();
        for (long now = System.nanoTime(); now - endNanos < 0; now = System.nanoTime()) {
            store.get("k" + ThreadLocalRandom.current().nextInt(WATCHES));
            micros.add((System.nanoTime() - now) / 1_000);
        }
        return micros.build();
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
