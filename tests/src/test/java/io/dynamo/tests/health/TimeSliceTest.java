package io.dynamo.tests.health;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a disk that needs 3 ms per record, work on many records lets the other tasks of its lane through. */
class TimeSliceTest {
    // The keys of a group share one partition.
    private static final List<String> KEYS =
            IntStream.range(0, 240).mapToObj(i -> "{group}" + i).toList();
    private static final Option PATIENT = Option.timeout(ofSeconds(9));

    private final TestCluster cluster = TestCluster.of(
            3,
            "cluster.partitions",
            "3",
            "cache.bytes",
            "0",
            "request.timeout",
            "9s",
            "anti-entropy.interval",
            "1h",
            "stores.notes.n",
            "2");
    private final List<String> replicas = cluster.preferenceList(KEYS.get(0));
    private final Store<String> notes = cluster.text(replicas.get(0));
    private Duration longestWait = Duration.ZERO;

    @AfterEach
    void check() {
        // All records in one task would take 720 ms. It takes about 100 ms to detect that the disk is slow, and the
        // keys that are left out of a batch queue as single requests.
        assertThat(longestWait).isBetween(ofMillis(10), ofMillis(300));
        cluster.close();
    }

    /** Slows down the reads of a node, and measures how long a task that arrives during a read waits for the lane. */
    private void slowDown(int rank) {
        String id = replicas.get(rank);
        int partition = cluster.core(id)
                .services()
                .storedKeyOf("notes", KEYS.get(0).getBytes(StandardCharsets.UTF_8))
                .partition();
        cluster.engine(id).duringRecordReads = () -> {
            long queuedNanos = cluster.time.nowNanos();
            var unused = cluster.core(id).read(partition, data -> {
                Duration waited = Duration.ofNanos(cluster.time.nowNanos() - queuedNanos);
                longestWait = waited.compareTo(longestWait) > 0 ? waited : longestWait;
                return data;
            });
            cluster.time.run(ofMillis(3));
        };
    }

    private void fill(Option... options) {
        notes.putAll(KEYS.stream().map(key -> Map.entry(key, "value")), options);
        cluster.time.run(ofSeconds(1));
    }

    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        cluster.time.runUntil(future::isDone, Duration.ofMinutes(1));
        return future.join();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void expiryAndPurge(int slowRank) {
        fill(Option.expiresAfter(ofSeconds(5)));
        slowDown(slowRank);

        cluster.time.run(Duration.ofMinutes(4));

        assertThat(cluster.engine(replicas.get(slowRank)).entries(KeySpace.RECORDS))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void refusedTombstones_doNotBlockLaterOnes(int slowRank) {
        fill();
        TestEngine beforeDeletes = cluster.engine(replicas.get(1)).copy();
        KEYS.subList(0, 60).forEach(notes::delete);
        cluster.time.run(ofSeconds(2));
        cluster.engine(replicas.get(1)).restoreRecords(beforeDeletes);
        KEYS.subList(60, KEYS.size()).forEach(notes::delete);
        slowDown(slowRank);

        cluster.time.run(Duration.ofMinutes(4));

        assertThat(cluster.engine(replicas.get(0)).entries(KeySpace.RECORDS)).hasSize(60);
    }

    @Test
    void planOfALeave() {
        fill();
        slowDown(0);

        var plan = await(cluster.node(replicas.get(0)).admin().plan(MembershipChange.leave(replicas.get(1))));

        assertThat(plan.moves()).anyMatch(move -> move.keys() == KEYS.size() && move.bytes() > 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void batchOfWrites(int slowRank) {
        slowDown(slowRank);

        fill(PATIENT);

        assertThat(cluster.engine(replicas.get(slowRank)).entries(KeySpace.RECORDS))
                .hasSameSizeAs(KEYS);
    }

    @Test
    void listingOfDeletedKeys() {
        fill();
        KEYS.subList(1, KEYS.size()).forEach(notes::delete);
        slowDown(0);

        // With R = 2, the complete page of the other replica would hide a truncated one.
        assertThat(notes.keys(Option.r(1))).containsExactly(KEYS.get(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void rangeCopy(int slowRank) {
        fill();
        slowDown(slowRank);

        await(cluster.node("a").admin().change(new StoreQuorum("notes", 3, 2, 2)));

        assertThat(cluster.engine(replicas.get(2)).entries(KeySpace.RECORDS)).hasSameSizeAs(KEYS);
    }
}
