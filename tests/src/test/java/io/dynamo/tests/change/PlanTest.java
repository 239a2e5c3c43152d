package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.tests.repository.PatientNodes;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A plan lists the moving partitions with their keys, bytes, current primaries and next primaries. */
class PlanTest {

    private static final DynamoConfig FEW_PARTITIONS = DynamoConfig.empty().with("cluster.partitions", 16);

    private static void write(LocalCluster cluster, String store, int n, int keys, int bytes) {
        var values = cluster.node("a").store(store, Codec.utf8(), Reconciler.siblings());
        for (int i = 0; i < keys; i++) {
            values.put("key" + i, "x".repeat(bytes), Context.none(), Option.w(n));
        }
    }

    private static List<Move> plan(LocalCluster cluster, ClusterChange change) {
        return cluster.node("a")
                .admin()
                .plan(change)
                .toCompletableFuture()
                .join()
                .moves();
    }

    private static long keysIn(LocalCluster cluster, int partition, int keys) {
        return IntStream.range(0, keys)
                .filter(i -> NodeInspector.of(cluster.node("a"))
                                .place("notes", "key" + i)
                                .partition()
                        == partition)
                .count();
    }

    @Test
    @Tag("deep")
    void keyCounts_matchWhatTheNewNodeGets_forAnyN() {
        DynamoConfig config = FEW_PARTITIONS.with("stores.wide.n", 5).with("stores.narrow.n", 2);
        try (LocalCluster cluster = PatientNodes.local(6, config)) {
            write(cluster, "notes", 3, 300, 10);
            write(cluster, "wide", 5, 500, 10);
            write(cluster, "narrow", 2, 200, 10);

            List<Move> moves = plan(cluster, MembershipChange.join("g"));
            DynamoNode g = cluster.add();
            g.admin().change(MembershipChange.join("g")).toCompletableFuture().join();

            assertThat(moves).extracting(Move::stores).containsOnly(List.of(""), List.of("wide"), List.of("narrow"));
            assertThat(moves.stream()
                            .filter(move -> move.to().contains("g"))
                            .mapToLong(Move::keys)
                            .sum())
                    .isEqualTo(((EmbeddedNode) g).storageStats().get("entries.estimated"));
        }
    }

    @Test
    void eachPartition_hasItsOwnSize_evenIfPlannedOnANonPrimary() {
        try (LocalCluster cluster = PatientNodes.local(5, FEW_PARTITIONS)) {
            String key = IntStream.range(0, 100)
                    .mapToObj(i -> "key" + i)
                    .filter(one -> NodeInspector.of(cluster.node("a"))
                                    .place("notes", one)
                                    .preferenceList()
                                    .indexOf("a")
                            >= 3)
                    .findFirst()
                    .orElseThrow();
            cluster.node("a")
                    .store("notes", Codec.utf8(), Reconciler.siblings())
                    .put(key, "x".repeat(100_000), Context.none(), Option.w(3));

            List<Move> moves = plan(cluster, new StoreQuorum("notes", 4, 2, 2));

            assertThat(moves).hasSize(16).allMatch(move -> move.stores().equals(List.of("notes")));
            assertThat(moves)
                    .filteredOn(move -> move.bytes() > 0)
                    .singleElement()
                    .satisfies(move -> {
                        assertThat(move.partition())
                                .isEqualTo(NodeInspector.of(cluster.node("a"))
                                        .place("notes", key)
                                        .partition());
                        assertThat(move.keys()).isOne();
                        assertThat(move.bytes()).isCloseTo(100_000, withinPercentage(1));
                    });
        }
    }

    @Test
    @Tag("deep")
    void partitionsOfADeadMember_areCountedByTheirOtherPrimaries() {
        try (LocalCluster cluster = PatientNodes.local(4, FEW_PARTITIONS)) {
            write(cluster, "notes", 3, 300, 10);
            cluster.kill("d");

            assertThat(plan(cluster, MembershipChange.remove("d")))
                    .isNotEmpty()
                    .allSatisfy(move -> assertThat(move.keys()).isEqualTo(keysIn(cluster, move.partition(), 300)));
        }
    }

    @Test
    void leave_thatWouldFillTheOthers_saysSo() {
        try (LocalCluster cluster =
                PatientNodes.local(2, FEW_PARTITIONS.with("quorum.n", 1).with("storage.memory.max-bytes", "1MiB"))) {
            Supplier<List<String>> consequences = () -> cluster.node("a")
                    .admin()
                    .plan(MembershipChange.leave("b"))
                    .toCompletableFuture()
                    .join()
                    .consequences();
            write(cluster, "few", 1, 70, 10_000);
            assertThat(consequences.get()).isEmpty();

            write(cluster, "more", 1, 30, 10_000);
            assertThat(consequences.get()).singleElement().asString().startsWith("node a would be full");
        }
    }

    @Test
    void largerN_thatWouldFillTheMembers_isRefused() {
        try (LocalCluster cluster =
                PatientNodes.local(2, FEW_PARTITIONS.with("quorum.n", 1).with("storage.memory.max-bytes", "1MiB"))) {
            ClusterAdmin admin = cluster.node("a").admin();
            StoreQuorum two = new StoreQuorum("notes", 2, 1, 1);
            write(cluster, "notes", 1, 110, 10_000);

            assertThat(admin.plan(two).toCompletableFuture().join().consequences())
                    .hasSize(2)
                    .allMatch(sentence -> sentence.contains("would be full"));
            assertThatThrownBy(() -> admin.change(two).toCompletableFuture().join())
                    .hasMessageContaining("refused until there is enough storage space: node a would be full");
            assertThat(admin.members().number()).isZero();
        }
    }

    @Test
    @Tag("deep")
    void partitionsWithoutALivePrimary_getTheMeanSize() {
        try (LocalCluster cluster = PatientNodes.local(3, FEW_PARTITIONS.with("stores.notes.n", 1))) {
            write(cluster, "notes", 1, 800, 10);
            cluster.kill("c");

            assertThat(plan(cluster, new StoreQuorum("notes", 2, 1, 1)))
                    .filteredOn(move -> move.from().equals(List.of("c")))
                    .isNotEmpty()
                    .allSatisfy(move -> assertThat(move.keys()).isCloseTo(800 / 16, withinPercentage(15)));
        }
    }

    @Test
    @Tag("deep")
    void largeValuesAtTheFirstKeys_doNotSkewTheEstimate() {
        try (LocalCluster cluster = PatientNodes.local(1, DynamoConfig.empty().with("cluster.partitions", 2))) {
            write(cluster, "notes", 1, 6_000, 100);
            var notes = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
            for (int i = 0; i < 600; i++) {
                notes.put("a" + i, "x".repeat(20_000), Context.none());
            }

            assertThat(plan(cluster, MembershipChange.join("b")).stream()
                            .mapToLong(Move::bytes)
                            .sum())
                    .isCloseTo(600 * 20_000 + 6_600 * 200, withinPercentage(30));
        }
    }

    @Test
    void ninthConcurrentPlan_isRefused_untilAnotherEnds() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Supplier<CompletableFuture<?>> plan = () ->
                    cluster.node("a").admin().plan(MembershipChange.join("d")).toCompletableFuture();
            List<CompletableFuture<?>> plans = Stream.generate(plan).limit(9).toList();
            cluster.time.runUntil(() -> plans.stream().allMatch(CompletableFuture::isDone), Duration.ofMinutes(1));

            assertThat(plans.subList(0, 8)).noneMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(plans.get(8))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(OverloadedException.class);

            CompletableFuture<?> later = plan.get();
            cluster.time.runUntil(later::isDone, Duration.ofMinutes(1));
            assertThat(later).isCompleted();
        }
    }

    @Test
    @Tag("deep")
    void largePartition_isEstimated() {
        int keys = 24_000;
        try (LocalCluster cluster = PatientNodes.local(1, DynamoConfig.empty().with("cluster.partitions", 2))) {
            write(cluster, "notes", 1, keys, 2_000);

            assertThat(plan(cluster, MembershipChange.join("b"))).hasSize(2).allSatisfy(move -> {
                long real = keysIn(cluster, move.partition(), keys);
                assertThat(move.keys()).isCloseTo(real, withinPercentage(5));
                assertThat(move.bytes()).isCloseTo(real * 2_000, withinPercentage(12));
            });
        }
    }
}
