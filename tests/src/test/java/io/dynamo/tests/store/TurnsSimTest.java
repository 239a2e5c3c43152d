package io.dynamo.tests.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.metrics.NodeStats.Stats;
import io.dynamo.core.node.NodeCore;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an application sees when the updates of a key take turns (ADR 0078), in a cluster without faults. */
class TurnsSimTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final DynamoConfig MEMORY =
            DynamoConfig.empty().with("storage.engine", "memory").with("cluster.partitions", 16);

    private VirtualCluster cluster;

    record Page(long version) {}

    record Inbox(@Sum long unread) {}

    record Offer(long price, String currency) {}

    record Jobs(List<Integer> waiting) {}

    private void start(int nodes, DynamoConfig config) {
        cluster = VirtualCluster.start(1, nodes, config);
    }

    private <R extends Record> Records<R> records(String node, R initial) {
        return Records.open(cluster.open(node), initial.getClass().getSimpleName(), initial);
    }

    private Records<Page> pages(String node) {
        return records(node, new Page(0));
    }

    private CompletionStage<Page> increment(String node, String key) {
        return pages(node).async().update(key, page -> new Page(page.version() + 1));
    }

    /** Starts the same number of calls on each node at the same moment, and returns their results. */
    private <T> List<T> atOnce(List<String> nodes, int each, BiFunction<String, Integer, CompletionStage<T>> call) {
        List<CompletionStage<T>> calls = new ArrayList<>();
        for (int i = 0; i < each * nodes.size(); i++) {
            calls.add(call.apply(nodes.get(i % nodes.size()), i));
        }
        return calls.stream().map(stage -> cluster.await(stage, LIMIT)).toList();
    }

    /** Repeats a call on each node while a condition holds, and returns all results. */
    private <T> List<T> inLoops(List<String> nodes, BooleanSupplier goesOn, Function<String, CompletionStage<T>> call) {
        List<T> results = new ArrayList<>();
        atOnce(nodes, 1, (node, _) -> loop(node, goesOn, call, results));
        return results;
    }

    private static <T> CompletionStage<Void> loop(
            String node, BooleanSupplier goesOn, Function<String, CompletionStage<T>> call, List<T> results) {
        if (!goesOn.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        return call.apply(node).thenAccept(results::add).thenCompose(_ -> loop(node, goesOn, call, results));
    }

    private BooleanSupplier during(Duration time) {
        Duration end = cluster.now().plus(time);
        return () -> cluster.now().compareTo(end) < 0;
    }

    private long total(ToLongFunction<Stats> counter) {
        return cluster.ids().stream()
                .filter(cluster::isRunning)
                .mapToLong(id -> counter.applyAsLong(cluster.core(id).stats()))
                .sum();
    }

    private static void assertOneChain(List<Page> results) {
        assertThat(results.stream().map(page -> (int) page.version()).sorted())
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, results.size()).boxed().toList());
    }

    @ParameterizedTest
    @CsvSource({"3, 2, 2", "7, 2, 2", "5, 1, 1"})
    void incrementsOfAPlainField_allCount(int nodes, int r, int w) {
        start(nodes, MEMORY.with("quorum.r", r).with("quorum.w", w));

        assertOneChain(atOnce(cluster.ids(), 20, (node, _) -> increment(node, "home")));

        assertThat(total(Stats::reruns)).isPositive();
        assertThat(total(Stats::missedTurns)).isZero();
        assertThat(total(Stats::failures)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void updatesOfPlainValues_seeEachOther(boolean isLastWriteWins) {
        start(5, MEMORY);
        Function<String, Store<String>> notes = node -> cluster.open(node)
                .store("notes", Codec.utf8(), isLastWriteWins ? Reconciler.lastWriteWins() : Reconciler.siblings());

        atOnce(
                cluster.ids(),
                10,
                (node, _) -> notes.apply(node).async().update("k", old -> Optional.of(old.orElse("") + "x")));

        assertThat(notes.apply("a").get("k").siblings()).containsExactly("x".repeat(50));
    }

    @Test
    void twoResetsOfASum_leaveZero() {
        start(3, MEMORY);
        records("a", new Inbox(0)).update("ada", _ -> new Inbox(7));

        atOnce(
                List.of("a", "b"),
                1,
                (node, _) -> records(node, new Inbox(0)).async().update("ada", _ -> new Inbox(0)));

        assertThat(records("c", new Inbox(0)).get("ada")).contains(new Inbox(0));
    }

    @Test
    void twoPuts_leaveOneOfTheirRecords() {
        start(3, MEMORY);
        List<Offer> offers = List.of(new Offer(100, "USD"), new Offer(120, "EUR"));
        records("a", new Offer(0, "")).put("lamp", new Offer(100, "EUR"));

        atOnce(
                List.of("a", "b"),
                1,
                (node, i) -> records(node, new Offer(0, "")).async().put("lamp", offers.get(i)));

        assertThat(records("c", new Offer(0, "")).get("lamp").orElseThrow()).isIn(offers);
    }

    @Test
    void twoEqualMovesInAList_keepTheElementOnce() {
        start(3, MEMORY);
        Jobs none = new Jobs(List.of());
        records("a", none).put("recent", new Jobs(List.of(1, 2, 3)));

        atOnce(
                List.of("a", "b"),
                1,
                (node, _) -> records(node, none).async().update("recent", jobs -> {
                    jobs.waiting().remove(Integer.valueOf(3));
                    jobs.waiting().addFirst(3);
                    return jobs;
                }));

        assertThat(records("c", none).get("recent")).contains(new Jobs(List.of(3, 1, 2)));
    }

    @Test
    void deleteBesideAnUpdate_comesBeforeOrAfterIt() {
        start(3, MEMORY);
        for (int i = 0; i < 12; i++) {
            String key = "k" + i;
            pages("c").put(key, new Page(10));

            CompletionStage<Void> delete = pages("a").async().delete(key);
            Page written = cluster.await(increment("b", key), LIMIT);
            cluster.await(delete, LIMIT);

            assertThat(pages("c").get(key)).isEqualTo(Optional.of(written).filter(page -> page.version() == 1));
        }
    }

    @Test
    void putAllOfNewKeysBesideUpdates_comesBeforeOrAfterEach() {
        start(3, MEMORY);
        List<String> keys = IntStream.range(0, 60).mapToObj(i -> "k" + i).toList();

        var load = pages("a").async().putAll(keys.stream().map(key -> Map.entry(key, new Page(100))));
        List<Page> written = atOnce(List.of("b"), keys.size(), (node, i) -> increment(node, keys.get(i)));
        cluster.await(load, LIMIT);

        for (int i = 0; i < keys.size(); i++) {
            assertThat(pages("c").get(keys.get(i)))
                    .contains(new Page(written.get(i).version() == 1 ? 100 : 101));
        }
    }

    @Test
    void getAndUpdate_givesEachWorkerAnotherJob() {
        start(7, MEMORY);
        Jobs none = new Jobs(List.of());
        List<Integer> jobs = IntStream.range(0, 84).boxed().toList();
        records("a", none).put("queue", new Jobs(jobs));

        List<Integer> taken = atOnce(
                cluster.ids(),
                12,
                (node, _) -> records(node, none)
                        .async()
                        .getAndUpdate("queue", queue -> {
                            queue.waiting().removeFirst();
                            return queue;
                        })
                        .thenApply(before -> before.waiting().getFirst()));

        assertThat(taken).containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(records("b", none).getAndUpdate("missing", _ -> new Jobs(jobs)))
                .isEqualTo(none);
    }

    @Test
    void contendingNodes_getEqualShares_andShareWritesAmongTheirCalls() {
        start(5, MEMORY);
        List<String> callers =
                cluster.ids().stream().flatMap(id -> Stream.of(id, id, id, id)).toList();

        List<String> served = inLoops(
                callers,
                during(Duration.ofMillis(300)),
                node -> increment(node, "home").thenApply(_ -> node));

        for (String id : cluster.ids()) {
            assertThat(served.stream().filter(id::equals).count()).isGreaterThan(served.size() / 10);
        }
        assertThat(total(Stats::reruns)).isLessThan(served.size() * 2L / 3);
    }

    @Test
    void slowFunction_getsItsTurn_besideFastOnes() {
        start(3, MEMORY);
        BooleanSupplier goesOn = during(Duration.ofMillis(900));
        List<Page> results = new ArrayList<>();
        List<CompletionStage<Void>> fast = Stream.of("b", "c")
                .map(node -> loop(node, goesOn, _ -> increment(node, "home"), results))
                .toList();
        List<Long> seen = new ArrayList<>();

        results.add(pages("a").update("home", page -> {
            seen.add(page.version());
            cluster.run(Duration.ofMillis(400));
            return new Page(page.version() + 1);
        }));
        fast.forEach(stage -> cluster.await(stage, LIMIT));

        assertThat(seen).hasSize(2);
        assertOneChain(results);
    }

    @Test
    void update_isNotStarved_byAnotherRegion() {
        cluster = VirtualCluster.start(
                1,
                Map.of("eu", 3, "us", 3),
                MEMORY.with("quorum.n", 6).with("quorum.r", 2).with("quorum.w", 2));
        cluster.distance("eu", "us", Duration.ofMillis(80));
        cluster.run(Duration.ofSeconds(20));
        Function<String, Records<Inbox>> inboxes = node -> records(node, new Inbox(0));
        List<Inbox> remote = new ArrayList<>();
        var stream = loop(
                cluster.ids("us").getFirst(),
                during(Duration.ofMillis(400)),
                node -> inboxes.apply(node).async().update("ada", inbox -> new Inbox(inbox.unread() + 1)),
                remote);
        cluster.run(Duration.ofMillis(100));
        List<Long> seen = new ArrayList<>();

        inboxes.apply(cluster.ids("eu").getFirst()).update("ada", inbox -> {
            seen.add(inbox.unread());
            cluster.run(Duration.ofMillis(100));
            return new Inbox(inbox.unread() + 1);
        });
        cluster.await(stream, LIMIT);

        assertThat(seen).hasSize(2);
        assertThat(inboxes.apply(cluster.ids("us").getLast()).get("ada", Option.r(6)))
                .contains(new Inbox(remote.size() + 1));
    }

    @Test
    void updatesOfOneRegion_takeTurns_withoutLeavingIt() {
        cluster = VirtualCluster.start(
                1,
                Map.of("eu", 3, "us", 3),
                MEMORY.with("quorum.n", 6).with("quorum.r", 2).with("quorum.w", 2));
        cluster.distance("eu", "us", Duration.ofMillis(200));
        cluster.run(Duration.ofSeconds(20));

        for (String zone : cluster.zones()) {
            Duration start = cluster.now();
            assertOneChain(atOnce(cluster.ids(zone), 3, (node, _) -> increment(node, zone)));
            assertThat(cluster.now().minus(start)).isLessThan(Duration.ofMillis(100));
        }
    }

    /** At 7 ms, the nodes disagree on whether the other zone is clearly near, and at 8 ms on whether it is in their region. */
    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void updates_takeTurns_acrossZonesAtTheBorderOfARegion(int distanceMillis) {
        cluster = VirtualCluster.start(1, Map.of("east", 3, "west", 2), MEMORY);
        cluster.distance("east", "west", Duration.ofMillis(distanceMillis));
        cluster.run(Duration.ofSeconds(20));

        for (String key : List.of("k0", "k1", "k2", "k3")) {
            assertOneChain(atOnce(cluster.ids(), 2, (node, _) -> increment(node, key)));
        }
        assertThat(total(Stats::missedTurns)).isZero();
    }

    @Test
    void updates_takeTurns_whileAPrimaryIsDown() {
        start(3, MEMORY);
        cluster.crash("b");
        cluster.run(Duration.ofSeconds(5));

        for (int i = 0; i < 9; i++) {
            String key = "k" + i;
            assertOneChain(atOnce(List.of("a", "c"), 5, (node, _) -> increment(node, key)));
        }
    }

    @Test
    void updates_takeTurns_whileOneNodeStillTakesItselfForTheSequencer() {
        start(3, MEMORY);
        List<String> ofC = IntStream.range(0, 60)
                .mapToObj(i -> "k" + i)
                .filter(key -> firstPrimary("c", key).equals("c"))
                .toList();
        cluster.slow("c", 20);
        String joining = cluster.join();
        Supplier<Optional<String>> moved = () -> ofC.stream()
                .filter(key -> firstPrimary("b", key).equals(joining)
                        && firstPrimary(joining, key).equals(joining))
                .findFirst();
        cluster.runUntil(() -> cluster.core(joining) != null && moved.get().isPresent(), LIMIT);
        String key = moved.get().orElseThrow();
        assertThat(firstPrimary("c", key)).isEqualTo("c");

        assertOneChain(atOnce(
                List.of("b", "c"),
                1,
                (node, _) -> pages(node).async().update(key, page -> new Page(page.version() + 1), Option.r(1))));
    }

    @Test
    void updates_takeTurns_whileOnlyALeavingSequencerKnowsThatItHasSteppedDown() {
        start(4, MEMORY);
        String key = keyFirstOn("a");
        cluster.slow("c", 20);
        var _ = cluster.open("a").admin().change(MembershipChange.leave("a"));
        cluster.runUntil(
                () -> !firstPrimary("a", key).equals("a")
                        && !firstPrimary("b", key).equals("a"),
                LIMIT);
        assertThat(firstPrimary("c", key)).isEqualTo("a");
        cluster.slow("c", 1);

        assertOneChain(atOnce(List.of("b", "c"), 1, (node, _) -> increment(node, key)));
        assertThat(total(Stats::missedTurns)).isZero();
    }

    @Test
    void updates_takeTurnsAgain_beforeAStoppedSequencerCountsAsDown() {
        start(3, MEMORY);
        String key = keyFirstOn("a");
        cluster.stop("a");
        atOnce(List.of("b", "c"), 1, (node, _) -> increment(node, key));
        cluster.run(Duration.ofMillis(250));

        assertThat(atOnce(List.of("b", "c"), 5, (node, _) -> increment(node, key)))
                .doesNotHaveDuplicates();
    }

    private String keyFirstOn(String node) {
        return IntStream.range(0, 60)
                .mapToObj(i -> "k" + i)
                .filter(key -> firstPrimary(node, key).equals(node))
                .findFirst()
                .orElseThrow();
    }

    private String firstPrimary(String viewer, String key) {
        NodeCore core = cluster.core(viewer);
        int partition = core.services().storedKeyOf("Page", key.getBytes(UTF_8)).partition();
        return core.routing().preferenceList(partition)[0].id();
    }

    @Test
    @Tag("nightly")
    void updates_takeTurns_whileTheirSequencerChanges() {
        start(3, MEMORY);
        List<String> first = cluster.ids();
        List<String> keys = IntStream.range(0, 8).mapToObj(i -> "k" + i).toList();
        String joining = cluster.join();
        BooleanSupplier isJoining = () ->
                cluster.node(joining) == null || !cluster.node(joining).health().ready();
        List<List<Page>> results = new ArrayList<>();
        List<CompletionStage<Void>> loops = new ArrayList<>();

        for (String key : keys) {
            List<Page> ofKey = new ArrayList<>();
            results.add(ofKey);
            first.forEach(id -> loops.add(loop(id, isJoining, node -> increment(node, key), ofKey)));
        }
        loops.forEach(stage -> cluster.await(stage, LIMIT));

        assertThat(results).allSatisfy(TurnsSimTest::assertOneChain);
    }

    @Test
    void contentionWithShortTimeouts_endsInOverload_andNeverInAMerge() {
        cluster = VirtualCluster.start(1, Map.of("x", 2, "y", 2), MEMORY);
        cluster.distance("x", "y", Duration.ofMillis(8));
        cluster.run(Duration.ofSeconds(15));
        Option briefly = Option.timeout(Duration.ofMillis(50));

        List<Optional<Page>> results = inLoops(
                cluster.ids(),
                during(Duration.ofMillis(500)),
                node -> pages(node)
                        .async()
                        .update("home", page -> new Page(page.version() + 1), briefly)
                        .handle((page, _) -> Optional.ofNullable(page)));

        assertThat(results.stream().flatMap(Optional::stream)).isNotEmpty().doesNotHaveDuplicates();
        assertThat(total(Stats::missedTurns)).isZero();
    }

    @Test
    void sequencerAtItsOperationLimit_stillServesTheUpdatesOfOtherNodes() {
        start(3, MEMORY.with("limits.in-flight", 20));
        String key = keyFirstOn("a");
        BooleanSupplier goesOn = during(Duration.ofMillis(30));
        for (int i = 0; i < 20; i++) {
            String other = "other" + i;
            var _ = loop("a", goesOn, node -> increment(node, other), new ArrayList<>());
        }

        assertOneChain(inLoops(List.of("b"), goesOn, node -> increment(node, key)));
    }

    @Test
    void counters_commute_andTakeNoTurns() {
        start(3, MEMORY);

        atOnce(
                cluster.ids(),
                5,
                (node, _) -> Counters.open(cluster.open(node), "likes").async().add("post", 1));

        assertThat(Counters.open(cluster.open("a"), "likes").get("post")).isEqualTo(15);
        assertThat(total(Stats::reruns)).isZero();
    }
}
