package io.dynamo.tests.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.core.runtime.Lane;
import io.dynamo.internal.runtime.SystemRuntime;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application gives each task a virtual thread, and makes blocking calls. */
@Tag("nightly")
class VirtualThreadsIT {
    private static final int BURST = 10_000;
    private static final int WRITES_IN_FLIGHT_MAX = 1_000;
    private static final String OK = "ok";

    private final GrpcCluster nodes =
            GrpcCluster.open(3, "transport.type", "grpc", "request.timeout", "60s", "write-id.retention", "10m");
    private final Dynamo embedded = nodes.cluster().node("a");

    record Job(String title, @Sum long minutes) {
        Job longer() {
            return new Job(title, minutes + 1);
        }
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @ParameterizedTest(name = "from a client: {0}")
    @ValueSource(booleans = {false, true})
    void burst_succeedsIfItFitsTheTimeout_andIsOtherwisePartlyRefused(boolean isClient) throws Exception {
        try (DynamoClient client = nodes.connect("60s")) {
            Records<Job> jobs = jobs(isClient ? client : embedded);
            assertThat(inThreads(BURST, i -> jobs.update("first" + i, Job::longer)))
                    .containsOnlyKeys(OK);

            Option timeout = Option.timeout(Duration.ofSeconds(3));
            Map<String, Integer> results = inThreads(BURST, i -> jobs.update("second" + i, Job::longer, timeout));
            // A pause of this JVM can outlast the time that a sent write has left. WriteWindowTest has no such pauses.
            int unknown = results.entrySet().stream()
                    .filter(result -> result.getKey().endsWith(" UNKNOWN"))
                    .mapToInt(Map.Entry::getValue)
                    .sum();
            int stored = results.getOrDefault(OK, 0);
            int refused = results.getOrDefault("OverloadedException NOT_APPLIED", 0);
            assertThat(stored + refused + unknown).as("%s", results).isEqualTo(BURST);
            assertThat(unknown).as("%s", results).isLessThanOrEqualTo(WRITES_IN_FLIGHT_MAX);
            assertThat(jobs.scan("second")).hasSizeBetween(stored, stored + unknown);
        }
    }

    @ParameterizedTest(name = "from a client: {0}")
    @ValueSource(booleans = {false, true})
    void burstOfGets_isAnswered(boolean isClient) throws Exception {
        int burst = 2 * BURST;
        texts(embedded).putAll(IntStream.range(0, burst).mapToObj(i -> Map.entry("k" + i, "v" + i)));
        try (DynamoClient client = nodes.connect("60s")) {
            Store<String> texts = texts(isClient ? client : embedded);
            CountDownLatch started = new CountDownLatch(burst);

            var results = inThreads(burst, i -> {
                started.countDown();
                awaitZero(started);
                assertThat(texts.get("k" + i).value()).contains("v" + i);
            });

            assertThat(results).containsOnlyKeys(OK);
        }
    }

    @ParameterizedTest(name = "from a client: {0}")
    @ValueSource(booleans = {false, true})
    void callsThatShareBatches_eachSeeTheirOwnWrites(boolean isClient) throws Exception {
        try (DynamoClient client = nodes.connect("60s")) {
            Dynamo dynamo = isClient ? client : embedded;
            Store<String> texts = texts(dynamo);
            Records<Job> jobs = jobs(dynamo);
            Counters counters = Counters.open(dynamo, "counters");

            var results = inThreads(300, i -> {
                for (int round = 1; round <= 3; round++) {
                    texts.put("k" + i, i + "/" + round);
                    assertThat(texts.get("k" + i).value()).contains(i + "/" + round);
                    texts.delete("k" + i);
                    assertThat(texts.get("k" + i).value()).isEmpty();
                    assertThat(jobs.update("k" + i, Job::longer).minutes()).isEqualTo(round);
                    counters.increment("k" + i % 100, 1);
                }
            });

            assertThat(results).containsOnlyKeys(OK);
            assertThat(counters.scan("")).hasSize(100).allMatch(entry -> entry.getValue() == 9);
        }
    }

    @Test
    void functions_thatWaitForEachOther_andUpdateOtherKeys_allRun() throws Exception {
        Records<Job> jobs = jobs(embedded);
        CountDownLatch running = new CountDownLatch(600);

        var results = inThreads(
                600,
                i -> jobs.update("outer" + i, job -> {
                    running.countDown();
                    awaitZero(running);
                    return jobs.update("inner" + i, Job::longer);
                }));

        assertThat(results).containsOnlyKeys(OK);
    }

    @Test
    void updatesOfDifferentKeys_insideMonitors_doNotStallTheOthers() throws Exception {
        Records<Job> jobs = jobs(embedded);
        Map<Integer, Job> cache = new ConcurrentHashMap<>(1 << 14);

        var results = inThreads(1_500, i -> {
            var unused = i % 10 == 0 && i > 600
                    ? cache.computeIfAbsent(i, same -> jobs.update("k" + i, Job::longer))
                    : jobs.update("k" + i, Job::longer);
        });

        assertThat(results).containsOnlyKeys(OK);
    }

    @Test
    void virtualThread_neverRunsTheTasksOfALane() throws Exception {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            Lane lane = new Lane(runtime, () -> {}, failure -> {});
            CompletableFuture<String> thread = new CompletableFuture<>();

            inThreads(
                    1,
                    i -> lane.executeFromApplication(
                            () -> thread.complete(Thread.currentThread().getName())));

            assertThat(thread.get(60, SECONDS)).startsWith("dynamo-a-");
        }
    }

    @Test
    void callers_thatAreInterruptedInTheQueue_keepNoPermits() throws Exception {
        Store<String> store = embedded.store("texts", Codec.utf8(), Reconciler.siblings());
        for (int round = 0; round < 3; round++) {
            ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
            AtomicInteger calls = new AtomicInteger();
            for (int i = 0; i < 800; i++) {
                String key = round + "-" + i;
                boolean reads = i % 2 == 0;
                var unused = threads.submit(() -> {
                    for (int n = 0; ; n++) {
                        calls.incrementAndGet();
                        var ignored = reads
                                ? store.update(key, old -> Optional.of("v"))
                                : store.put(key + "-" + n, "v", Context.none());
                    }
                });
            }
            await().atMost(60, SECONDS).until(() -> calls.get() > 1_000);
            threads.shutdownNow();
            assertThat(threads.awaitTermination(60, SECONDS)).isTrue();
        }

        assertThat(inThreads(300, i -> store.put("last" + i, "v"))).containsOnlyKeys(OK);
    }

    private static Store<String> texts(Dynamo dynamo) {
        return dynamo.store("latest", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static Records<Job> jobs(Dynamo dynamo) {
        return Records.open(dynamo, "jobs", new Job("", 0));
    }

    /** Runs all tasks at once, and counts how they have ended. */
    private static Map<String, Integer> inThreads(int tasks, IntConsumer task) throws Exception {
        Map<String, Integer> results = new ConcurrentSkipListMap<>();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        for (int i = 0; i < tasks; i++) {
            int number = i;
            threads.execute(() -> results.merge(resultOf(() -> task.accept(number)), 1, Integer::sum));
        }
        threads.shutdown();
        assertThat(threads.awaitTermination(90, SECONDS)).as("all tasks ended").isTrue();
        return results;
    }

    private static String resultOf(Runnable call) {
        try {
            call.run();
            return OK;
        } catch (DynamoException e) {
            return e.getClass().getSimpleName() + " " + e.outcome();
        } catch (RuntimeException | AssertionError e) {
            return e.toString();
        }
    }

    private static void awaitZero(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
