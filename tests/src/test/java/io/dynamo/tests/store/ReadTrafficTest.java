package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.coordinator.LocalPage;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import io.dynamo.internal.store.ScanPosition;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Counts the bytes that pass between simulated nodes while a whole store is read. */
@Tag("deep")
class ReadTrafficTest {
    private static final int KEYS = 48;

    /** Covers everything but the values: keys, versions, and the requests to empty partitions. */
    private static final int OVERHEAD_BYTES = 200_000;

    /** From sparse to dense stores, with every range of sizes. */
    static Stream<Arguments> stores() {
        List<Integer> sizes = List.of(100, 30_000, 500_000);
        return Stream.of(256, 48, 4)
                .flatMap(partitions -> sizes.stream()
                        .flatMap(min -> sizes.stream()
                                .filter(max -> max >= min)
                                .map(max -> Arguments.of(partitions, min, max))));
    }

    @ParameterizedTest
    @MethodSource("stores")
    void bulkRead_movesAtMostTwiceTheBytesOfSingleGets(int partitions, int sizeMin, int sizeMax) throws Exception {
        try (TestCluster cluster = TestCluster.of(3, "cluster.partitions", "" + partitions)) {
            Store<byte[]> store = cluster.node("a").store("s", Codec.bytes(), Reconciler.siblings());
            List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> "k" + i).toList();
            Random random = new Random(Long.getLong("dynamo.seed", 1));
            // With R = 2 and without digest reads, a get moves at least one copy of its value.
            long ofGets = 0;
            for (String key : keys) {
                byte[] value = new byte[(int) (sizeMin * Math.pow((double) sizeMax / sizeMin, random.nextDouble()))];
                store.put(key, value, Context.none(), Option.w(3));
                ofGets += value.length;
            }
            long limit = Math.max(2 * ofGets, ofGets + OVERHEAD_BYTES);

            long scan = moved(
                    cluster,
                    () -> assertThat(store.scan("").map(Entry::key)).containsExactlyInAnyOrderElementsOf(keys));
            assertThat(cluster.network.sent(ScanResponse.class))
                    .as("records that a replica loaded, and then withheld")
                    .map(sent -> (ScanResponse) sent.message())
                    .filteredOn(answer -> answer.more() && answer.entries().isEmpty())
                    .hasSizeLessThan(2 * KEYS);
            long page = moved(cluster, () -> store.scan("").findFirst());
            long listing = moved(cluster, () -> assertThat(store.keys()).hasSize(KEYS));
            long getAll =
                    moved(cluster, () -> assertThat(store.getAll(keys).reads()).hasSize(KEYS));
            long backup =
                    moved(cluster, () -> assertThat(backUp(cluster, store)).isEqualTo(KEYS));

            assertThat(scan).as("scan").isBetween(ofGets, limit);
            assertThat(page).as("one page").isLessThan(3 * LocalPage.BYTES_MAX + sizeMax);
            assertThat(listing).as("keys").isLessThan(OVERHEAD_BYTES);
            assertThat(getAll).as("getAll").isLessThan(limit);
            assertThat(backup).as("backup, against gets with R = 3").isBetween(2 * ofGets, 2 * limit);
        }
    }

    /** Requests the pages that a backup does: slices of the ring, from all replicas. Its own waits need real time. */
    private static int backUp(TestCluster cluster, Store<byte[]> store) throws Exception {
        int keys = 0;
        for (int slice = 0; slice < 4; slice++) {
            byte[] position = ScanPosition.startOf(slice, 4).bytes();
            while (position.length > 0) {
                var page = TypedStore.of(store).scanPage("", position, Option.r(3));
                cluster.time.runUntil(page::isDone, TestCluster.SECOND);
                keys += page.get().items().size();
                position = page.get().next();
            }
        }
        return keys;
    }

    private static long moved(TestCluster cluster, Callable<?> read) throws Exception {
        cluster.network.forget();
        read.call();
        cluster.time.run(Duration.ofMillis(10)); // responses that are no longer needed count too
        return cluster.network.sent(Message.class).stream()
                .mapToLong(sent -> new MessageFrame(sent.envelope()).bytes().length)
                .sum();
    }
}
