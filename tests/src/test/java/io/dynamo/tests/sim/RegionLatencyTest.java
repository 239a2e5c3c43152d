package io.dynamo.tests.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.json.Counters;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows what distance costs requests and background work, with the default timeouts (ADR 0058). */
class RegionLatencyTest {
    private static final Map<String, Integer> TWO = Map.of("eu", 3, "us", 3);
    private static final Map<String, Integer> THREE = Map.of("eu", 2, "sa", 2, "us", 2);
    /** More than a request takes within a region, where the simulator has 2 ms for a round trip. */
    private static final int LOCAL_MILLIS = 19;

    private VirtualCluster cluster;
    private int partitions = 16;
    private int keys;

    static IntStream trips() {
        return IntStream.of(200, 80, 20).limit(Tier.size(1, 3));
    }

    private void start(Map<String, Integer> zones, int n, int quorum, int trip) {
        cluster = VirtualCluster.start(
                trip,
                zones,
                config().with("quorum.n", n).with("quorum.r", quorum).with("quorum.w", quorum));
        for (String zone : cluster.zones()) {
            cluster.zones().stream()
                    .filter(other -> !other.equals(zone))
                    .forEach(other -> cluster.distance(zone, other, ofMillis(trip)));
        }
        // The tests begin with nodes that have just started, and have measured no request.
        cluster.ids().forEach(cluster::crash);
        cluster.ids().forEach(cluster::restart);
        assertThat(cluster.runUntil(this::areAllReady, ofSeconds(20))).isTrue();
    }

    private DynamoConfig config() {
        return DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", partitions);
    }

    private boolean isReady(String id) {
        return cluster.node(id) != null && cluster.node(id).health().ready();
    }

    private boolean areAllReady() {
        return cluster.ids().stream().allMatch(this::isReady);
    }

    private Store<String> notes(String id) {
        return cluster.open(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private Store<Document> likes(String id) {
        return cluster.open(id).store("likes", Document.CODEC, Document.RECONCILER);
    }

    private Document like(String id, String key, Option... options) {
        return likes(id)
                .update(key, old -> Optional.of(old.orElse(Document.EMPTY).add("/count", 1)), options)
                .orElseThrow();
    }

    private long millis(Runnable request) {
        Duration before = cluster.now();
        request.run();
        return cluster.now().minus(before).toMillis();
    }

    /** Writes through each node, and reads through the next one of its region. */
    private void assertRequestsTake(int trip) {
        for (String zone : cluster.zones()) {
            List<String> ids = cluster.ids(zone);
            for (int i = 0; i < 24; i++) {
                String key = "k" + keys++;
                String writer = ids.get(i % ids.size());
                Store<String> reader = notes(ids.get((i + 1) % ids.size()));
                assertThat(millis(() -> notes(writer).put(key, "v", Context.none())))
                        .as("put")
                        .isLessThanOrEqualTo(trip + LOCAL_MILLIS);
                assertThat(millis(() -> assertThat(reader.get(key).siblings()).containsExactly("v")))
                        .as("get")
                        .isLessThanOrEqualTo(trip + LOCAL_MILLIS);
                assertThat(millis(() -> like(writer, key))).as("update").isLessThanOrEqualTo(2 * trip + LOCAL_MILLIS);
            }
        }
    }

    private AtomicInteger countCrossingCopies() {
        AtomicInteger copies = new AtomicInteger();
        cluster.network().tap((from, to, frame) -> {
            if (!cluster.network().zone(from).equals(cluster.network().zone(to))
                    && MessageFrame.open(frame).message() instanceof PutReplicaRequest) {
                copies.incrementAndGet();
            }
        });
        return copies;
    }

    /** Writes new keys and one hot key through a node, until a condition holds. */
    private void writeUntil(String id, int secondsMax, BooleanSupplier isDone) {
        Duration end = cluster.now().plusSeconds(secondsMax);
        while (!isDone.getAsBoolean()) {
            assertThat(cluster.now())
                    .as(() -> cluster.open(id).health().problem())
                    .isLessThan(end);
            notes(id).put("k" + keys++, "v", Context.none());
            like(id, "hot");
            cluster.run(ofMillis(40));
        }
    }

    private void write(String id, int seconds) {
        Duration end = cluster.now().plusSeconds(seconds);
        writeUntil(id, seconds, () -> cluster.now().compareTo(end) >= 0);
    }

    @ParameterizedTest
    @MethodSource("trips")
    @Tag("deep")
    @Tag("nightly")
    void twoRegions_answerLocally_alsoDuringAndAfterACut(int trip) {
        for (int nodes : new int[] {3, 4}) {
            start(Map.of("eu", nodes, "us", nodes), 6, 2, trip);
            assertRequestsTake(0);
            cluster.isolateZone("eu");
            assertRequestsTake(0);
            cluster.run(ofSeconds(5));
            assertRequestsTake(0);
            cluster.reconnectAll();
            assertRequestsTake(0);
            assertRequestsTake(0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 80, 200})
    void write_crossesOnceForEachDistantPrimary_evenIfItsTimeoutIsShorterThanTheTrip(int trip) {
        start(TWO, 6, 2, trip);
        AtomicInteger copies = countCrossingCopies();
        for (String id : cluster.ids()) {
            notes(id).put(id, "v", Context.none());
            notes(id).put(id + id, "v", Context.none(), Option.timeout(ofMillis(60)));
        }
        cluster.run(ofSeconds(2));

        assertThat(copies).hasValue(12 * 3);
    }

    @ParameterizedTest
    @MethodSource("trips")
    @Tag("deep")
    @Tag("nightly")
    void threeRegions_takeOneTrip_andSendNothingTwice(int trip) {
        start(THREE, 3, 2, trip);
        AtomicInteger copies = countCrossingCopies();
        assertRequestsTake(trip);

        // The write of an update can overtake the hedge of its own read, which then repairs a replica. That happens
        // only in the first update of a region, whose node has not measured the others yet.
        assertThat(copies).hasValueBetween(2 * keys * 2, 2 * keys * 2 + THREE.size());
    }

    @ParameterizedTest
    @MethodSource("trips")
    @Tag("deep")
    @Tag("nightly")
    void threeRegions_forwardAcross_whenTheNearPrimaryIsDown(int trip) {
        start(THREE, 3, 2, trip);
        cluster.crash("b");
        cluster.run(ofSeconds(4));
        for (int i = 0; i < 20; i++) {
            assertThat(millis(() -> notes("a").put("k" + keys++, "v", Context.none())))
                    .isLessThan(2 * trip + LOCAL_MILLIS);
            assertThat(like("a", "k" + i).sum("/count")).isOne();
        }
    }

    @ParameterizedTest
    @MethodSource("trips")
    @Tag("deep")
    @Tag("nightly")
    void sites_waitForNoOtherSite(int trip) {
        start(Map.of("ship", 1, "shop", 1, "shore", 1), 3, 1, trip);
        assertRequestsTake(0);
    }

    @ParameterizedTest
    @MethodSource("trips")
    @Tag("deep")
    @Tag("nightly")
    void rollingRestart_underWrites_ends(int trip) {
        start(TWO, 6, 2, trip);
        for (String id : cluster.ids()) {
            String distant = cluster.ids("eu").contains(id) ? "d" : "a";
            cluster.stop(id);
            write(distant, 2);
            cluster.restart(id);
            writeUntil(distant, 10, this::areAllReady);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 80, 200})
    @Tag("nightly")
    void joinLeaveAndRecovery_underWrites_end(int trip) {
        partitions = 256;
        start(TWO, 6, 2, trip);
        write("a", 20);
        String joined = cluster.join("us");
        writeUntil("a", 60, this::areAllReady);
        assertThat(cluster.members().latest().voters()).contains(joined);

        cluster.crash("e");
        cluster.wipe("e");
        cluster.restart("e");
        writeUntil("a", 60, this::areAllReady);

        var unused = cluster.core("a").membership().change(state -> state.leave("d"));
        writeUntil("a", 60, () -> !cluster.members().latest().currentIds().contains("d") && isReady("a"));
    }

    @Test
    @Tag("deep")
    void distantMemberWithoutAZone_becomesReadyUnderWrites() {
        cluster = VirtualCluster.start(1, 3, config());
        cluster.slow("c", 60);
        cluster.stop("c");
        write("a", 4);
        cluster.restart("c");
        writeUntil("a", 10, this::areAllReady);
    }

    @ParameterizedTest
    @MethodSource("trips")
    @Tag("deep")
    @Tag("nightly")
    void counters_compact_andOnlyTheFirstUpdateWaitsForThat(int trip) {
        start(Map.of("eu", 4, "us", 3), 6, 2, trip);
        List<String> posts = IntStream.range(0, 12).mapToObj(i -> "post" + i).toList();
        for (String post : posts) {
            likes("d").update(post, old -> {
                Document document = Document.EMPTY;
                for (int writer = 0; writer < 20; writer++) {
                    document = document.add("/count", 1)
                            .stamp(new WriteId(cluster.clock().millis(), writer));
                }
                return Optional.of(document);
            });
        }
        cluster.run(ofSeconds(150));

        List<Long> took = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            posts.forEach(post -> took.add(millis(() -> like("a", post, Option.timeout(ofMillis(100))))));
            cluster.run(ofSeconds(1));
        }

        assertThat(took.subList(1, took.size())).allMatch(millis -> millis <= LOCAL_MILLIS);
        for (String post : posts) {
            Document document = likes("e").get(post).value().orElseThrow();
            assertThat(document.sum("/count")).isEqualTo(23);
            assertThat(document.uncompacted()).isOne();
        }
    }

    @Test
    @Tag("deep")
    void scans_doNotTakeATripForEachPartition() {
        partitions = 256;
        start(THREE, 3, 2, 200);
        for (int i = 0; i < 50; i++) {
            notes("a").put("k" + i, "v", Context.none());
        }

        assertThat(millis(() -> Counters.open(cluster.open("a"), "empty"))).isLessThan(200);
        assertThat(millis(() ->
                        assertThat(notes("a").keys(Option.r(3))).hasSize(50).doesNotHaveDuplicates()))
                .isLessThan(8_000);
    }

    /** Returns the share of background work after some seconds of 200 puts each. */
    private double shareAfter(int seconds) {
        for (int i = 0; i < 200 * seconds; i++) {
            var unused = notes("a").async().put("k" + keys++, "v".repeat(4_000), Context.none());
            cluster.run(ofMillis(5));
        }
        return cluster.core("a").backgroundWork().getRateFraction();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 80, 200})
    @Tag("nightly")
    void repairAfterACut_yieldsToLoad_butNotToDistance(int trip) {
        start(THREE, 3, 2, trip);
        cluster.isolateZone("eu");
        cluster.run(ofSeconds(4));
        shareAfter(40);
        cluster.reconnectAll();
        double share = shareAfter(12);
        assertThat(share).isGreaterThan(0.5);

        cluster.ids().forEach(id -> cluster.slowDisk(id, 60));
        assertThat(shareAfter(8)).isLessThan(share / 2);
    }

    @Test
    @Tag("nightly")
    void missedWrites_crossInWideWindows() {
        start(TWO, 6, 2, 200);
        cluster.isolateZone("eu");
        for (int i = 0; i < 5_000; i++) {
            notes("a").put("k" + i, "v", Context.none());
        }
        cluster.reconnectAll();

        writeUntil("a", 15, this::areAllReady);
    }
}
