package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node has a bounded amount of expiry and purging in flight, however large the backlog is, and still keeps up. */
class PurgeBacklogTest {

    private static final Duration PURGED_WITHIN = Duration.ofMinutes(3);

    /** Starts three nodes with keys that expire together after 10 s. */
    private static TestCluster expiring(int keys, int partitions, int stores) {
        TestCluster cluster = TestCluster.of(3, "anti-entropy.interval", "1d", "cluster.partitions", "" + partitions);
        Instant end = Instant.ofEpochMilli(cluster.core("a").runtime().wallMillis() + 10_000);
        for (int i = 0; i < keys; i++) {
            cluster.node("a")
                    .store("s" + i % stores, TestCluster.TEXT, Reconciler.siblings())
                    .put("k" + i, "v", Context.none(), Option.expiresAt(end));
        }
        return cluster;
    }

    private static boolean isPurged(TestCluster cluster) {
        return cluster.engine("b").entries(KeySpace.RECORDS).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    @Tag("nightly")
    void backlogAfterAnAbsence_isPurged_withFewRecordsAndRequestsInFlight(int stores) {
        try (TestCluster cluster = expiring(6_000, 256, stores)) {
            cluster.kill("c");
            cluster.time.run(Duration.ofMinutes(2));
            InFlight inFlight = new InFlight();
            cluster.network.slow(inFlight::count, Duration.ofMillis(400).toNanos());

            cluster.start("c");
            cluster.time.run(PURGED_WITHIN);

            assertThat(inFlight.recordsMax).isBetween(1, 800);
            assertThat(inFlight.requestsMax).isLessThanOrEqualTo(60);
            assertThat(isPurged(cluster)).isTrue();
        }
    }

    /** Counts the unanswered purge requests from a to b, and selects all purge requests. */
    private static final class InFlight {
        private final Map<Long, Integer> records = new TreeMap<>();
        int recordsMax;
        int requestsMax;

        boolean count(Sent sent) {
            if (sent.isBetween("a", "b") && sent.from().equals("a") && sent.message() instanceof PurgeRequest asked) {
                records.put(sent.envelope().request(), asked.items().size());
                requestsMax = Math.max(requestsMax, records.size());
                recordsMax = Math.max(
                        recordsMax,
                        records.values().stream().mapToInt(count -> count).sum());
            } else if (sent.from().equals("b") && sent.to().equals("a") && sent.is(PurgeResponse.class)) {
                records.remove(sent.envelope().request());
            }
            return sent.is(PurgeRequest.class);
        }
    }

    @Test
    void massExpiry_hasOnePageInFlightOnAllLanesTogether() {
        try (TestCluster cluster = expiring(2_000, 4, 1)) {
            cluster.engine("a").holdsWrites = true;
            cluster.engine("a").recordsRead = 0;

            cluster.time.run(Duration.ofSeconds(12));

            assertThat(cluster.engine("a").recordsRead).isLessThanOrEqualTo(256);
            cluster.engine("a").releaseWrites();
            cluster.time.run(Duration.ofSeconds(3));
            assertThat(cluster.held("a", "s0", "k1999").hasValue()).isFalse();
        }
    }

    @Test
    @Tag("nightly")
    void memberThatIsConnectedButDoesNotAnswer_isReported_andDoesNotStopExpiry() {
        try (TestCluster cluster = expiring(6_000, 16, 1)) {
            // The member stops answering when the rounds have waited, so that all of them are due at once.
            cluster.network.lose(sent -> sent.to().equals("c")
                    && sent.message() instanceof PurgeRequest asked
                    && asked.step() == PurgeRequest.Step.CONFIRM);
            Option brief = Option.expiresAfter(Duration.ofSeconds(1));

            for (int i = 0; i < 40; i++) {
                cluster.text("a").put("k" + i, "v", Context.none(), Option.w(3), brief);
                cluster.time.run(Duration.ofSeconds(3));
                assertThat(cluster.values("a", "k" + i)).containsExactly("(deleted)");
            }

            assertThat(cluster.core("a").purgeBlocked()).containsOnlyKeys("c");
            cluster.network.heal();
            cluster.time.run(PURGED_WITHIN);
            assertThat(isPurged(cluster)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 1", "2, 1, 1", "3, 3, 20"})
    @Tag("nightly")
    void thousandExpiriesPerSecond_arePurgedAsFastAsTheyCome_alsoAcrossRegions(int inEu, int inUs, int stores) {
        Map<String, Integer> zones = inUs == 0 ? Map.of("eu", inEu) : Map.of("eu", inEu, "us", inUs);
        VirtualCluster cluster =
                VirtualCluster.start(1, zones, DynamoConfig.empty().with("storage.engine", "rocksdb"));
        if (inUs > 0) {
            cluster.distance("eu", "us", Duration.ofMillis(80));
        }
        List<Long> backlog = new ArrayList<>();
        Duration start = cluster.now();

        for (int second = 1; second <= 180; second++) {
            Store<String> store = cluster.open("a").store("s" + second % stores, Codec.utf8(), Reconciler.siblings());
            String prefix = second + "-";
            var unused = store.async()
                    .putAll(
                            IntStream.range(0, 1_000).mapToObj(i -> Map.entry(prefix + i, "v")),
                            Option.expiresAfter(Duration.ofSeconds(5)));
            cluster.run(start.plusSeconds(second).minus(cluster.now()));
            if (second % 30 == 0) {
                backlog.add(keys(cluster));
            }
        }

        System.out.println("keys after each 30 s: " + backlog);
        // A key lives for 5 s, is due 60 s later, waits for up to 27 s for a sweep, and for 22 s in its round.
        assertThat(backlog.get(1)).isGreaterThan(59_000);
        assertThat(backlog).allMatch(keys -> keys < 125_000);
    }

    private static long keys(VirtualCluster cluster) {
        long replicas = 0;
        for (String id : cluster.ids()) {
            try (var scan = cluster.core(id).services().engine().scan(KeySpace.RECORDS, new byte[0], null)) {
                for (; scan.hasNext(); scan.next()) {
                    replicas++;
                }
            }
        }
        return replicas / 3;
    }
}
