package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.json.Counters;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what docs/regions.md promises if the region {@code us} is cut off or destroyed. */
class RegionOutageTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration NOTICED = Duration.ofSeconds(5);
    private static final DynamoConfig DEFAULTS = DynamoConfig.empty().with("storage.engine", "rocksdb");
    private static final DynamoConfig SMALL = DEFAULTS.with("cluster.partitions", 16);

    enum Layout {
        TWO(Map.of("eu", 3, "us", 3), 6, 2),
        UNEQUAL(Map.of("eu", 4, "us", 3), 6, 2),
        THREE(Map.of("asia", 2, "eu", 2, "us", 2), 3, 2),
        SITES(Map.of("asia", 1, "eu", 1, "us", 1), 3, 1);

        final Map<String, Integer> zones;
        final int n;
        final int quorum;

        Layout(Map<String, Integer> zones, int n, int quorum) {
            this.zones = zones;
            this.n = n;
            this.quorum = quorum;
        }
    }

    private final Map<String, Long> sums = new TreeMap<>();
    private Layout layout;
    private VirtualCluster cluster;

    private void start(Layout chosen, int millis, DynamoConfig config) {
        layout = chosen;
        cluster = VirtualCluster.start(
                millis,
                layout.zones,
                config.with("quorum.n", layout.n)
                        .with("quorum.r", layout.quorum)
                        .with("quorum.w", layout.quorum)
                        .with(
                                "request.timeout",
                                (layout == Layout.THREE ? Math.max(1_000, 8 * millis) : 1_000) + "ms"));
        for (String zone : cluster.zones()) {
            cluster.zones().stream()
                    .filter(other -> !other.equals(zone))
                    .forEach(other -> cluster.distance(zone, other, Duration.ofMillis(millis)));
        }
        cluster.run(Duration.ofSeconds(20));
    }

    /** The nodes work for some seconds every four hours, and are suspended in between. */
    @ParameterizedTest
    @CsvSource({"TWO, 200", "THREE, 80", "SITES, 20"})
    @Tag("nightly")
    void cutForADay_failsNoRequest_andEndsWithExactSums(Layout chosen, int millis) {
        start(chosen, millis, SMALL);
        cut(6, () -> {
            cluster.ids().forEach(id -> cluster.pause(id, Duration.ofHours(4)));
            cluster.run(Duration.ofHours(4).plus(NOTICED));
        });
    }

    @Test
    @Tag("nightly")
    void cutForADay_withDefaultSettings_failsNoRequest_andEndsWithExactSums() {
        start(Layout.TWO, 80, DEFAULTS);
        cut(24, () -> {
            cluster.ids().forEach(id -> cluster.pause(id, Duration.ofMinutes(58)));
            cluster.run(Duration.ofHours(1));
        });
    }

    @Test
    @Tag("nightly")
    void fullHints_inTwoRegions_failNoRequest() {
        start(Layout.UNEQUAL, 20, SMALL.with("hints.bytes", "1KiB"));
        cut(2, () -> cluster.run(NOTICED));

        cluster.isolateZone("us");
        cluster.run(NOTICED);
        assertThat(IntStream.range(0, 100)
                        .map(i -> notes("eu").put("k" + i, "v").acknowledged().size()))
                .allMatch(copies -> copies >= 2);
        cluster.run(NOTICED);
        assertThat(cluster.core("a").hints().missedBy("g"))
                .as("writes that got no hint")
                .isPositive();
        cluster.heal();
        awaitCopies("notes", IntStream.range(0, 100).mapToObj(i -> "k" + i).toList());
    }

    @Test
    @Tag("nightly")
    void fullHints_inOneOfThreeRegions_failItsWrites_unlessWIsOne() {
        start(Layout.THREE, 80, SMALL.with("hints.bytes", "1KiB"));
        cluster.isolateZone("us");
        cluster.run(NOTICED);

        assertThatThrownBy(() -> IntStream.range(0, 20).forEach(i -> put("us", "batch" + i)))
                .hasMessageContaining("hints");
        IntStream.range(0, 20).forEach(i -> put("eu", "other" + i));
        assertThat(found("us", put("us", "alone", Option.w(1)))).hasSize(12);
    }

    /** Any request that fails ends the test with its exception. */
    private void cut(int rounds, Runnable passTime) {
        addEverywhere("shared");
        cluster.isolateZone("us");
        // One of three regions needs its fallbacks, whose "not found" counts only once the cut is noticed.
        Duration noticed = cluster.now().plusSeconds(4);
        while (cluster.now().compareTo(noticed) < 0) {
            add("shared", layout == Layout.THREE ? cluster.ids("eu") : cluster.ids());
            cluster.run(Duration.ofMillis(300));
        }
        for (int round = 0; round < rounds; round++) {
            addEverywhere("shared");
            addEverywhere("round" + round);
            passTime.run();
            if (round == rounds / 2) {
                // All nodes forget the missed writes, so only anti-entropy can deliver them.
                for (String id : cluster.ids()) {
                    cluster.crash(id);
                    assertThat(cluster.open(id).health().serving()).isTrue();
                    addEverywhere("shared");
                    cluster.run(Duration.ofSeconds(1));
                }
            }
        }
        assertThat(cluster.ids()).noneMatch(id -> cluster.open(id).health().ready());
        assertThat(counters(cluster.ids("us").get(0)).get("round0"))
                .isEqualTo(cluster.ids("us").size());

        cluster.heal();
        for (int i = 0; i < 10; i++) {
            addEverywhere("shared");
            cluster.run(Duration.ofMillis(300));
        }
        awaitCopies("sums", List.copyOf(sums.keySet()));
        for (String id : cluster.ids()) {
            sums.forEach((key, sum) ->
                    assertThat(counters(id).get(key)).as("%s on %s", key, id).isEqualTo(sum));
        }
    }

    private void addEverywhere(String key) {
        add(key, cluster.ids());
    }

    private void add(String key, List<String> through) {
        for (String id : through) {
            counters(id).add(key, 1);
            sums.merge(key, 1L, Long::sum);
        }
    }

    @ParameterizedTest
    @CsvSource({"TWO, 200, 4", "UNEQUAL, 20, 4", "THREE, 80, 2", "SITES, 80, 2"})
    @Tag("deep")
    void destroyedRegion_losesOnlyWhatHadNotCrossed_andIsRebuiltUnderItsIds(Layout chosen, int millis, int pw) {
        start(chosen, millis, SMALL);
        List<String> kept = new ArrayList<>(put("us", "early"));
        cluster.run(Duration.ofMillis(millis / 2 + 5));
        cluster.isolateZone("us");
        cluster.run(NOTICED);
        List<String> lost = put("us", "behind-the-cut");
        assertRefused("us", pw);
        destroy();

        kept.addAll(put("eu", "meanwhile"));
        assertThat(found("eu", kept)).isEqualTo(kept);
        if (layout.zones.size() == 2) {
            assertRefused("eu", pw);
        } else {
            kept.addAll(put("eu", "safe", Option.pw(pw)));
        }

        rebuild(kept);
        assertThat(found("us", lost)).isEmpty();
        awaitCopies("notes", put("eu", "safe-again", Option.pw(pw)));
    }

    @ParameterizedTest
    @CsvSource({
        "TWO, 0, false",
        "TWO, 3, false",
        "TWO, 4, true",
        "THREE, 0, true",
        "THREE, 2, true",
        "SITES, 0, false",
        "SITES, 2, true"
    })
    @Tag("deep")
    void writeAtTheLastMoment_survivesItsRegion_ifItsQuorumReachedAnother(Layout chosen, int pw, boolean survives) {
        start(chosen, 80, SMALL);
        notes("us").put("last", "last", Option.pw(pw));
        destroy();

        assertThat(notes("eu").get("last").value().isPresent()).isEqualTo(survives);
    }

    @Test
    @Tag("nightly")
    void onlyCopyThatCrossed_isFoundWithRThree_andSpreadsWithoutARead() {
        start(Layout.TWO, 80, SMALL);
        cluster.disconnect("d", "a");
        cluster.disconnect("d", "b");
        List<String> keys = put("us", "safe", Option.pw(4));
        destroy();

        assertThat(notes("eu").get(keys.get(0), Option.r(3)).value()).isPresent();
        cluster.run(LIMIT);
        assertThat(keys)
                .allMatch(key -> versions("a", "notes", key).size() == 1
                        && versions("b", "notes", key).size() == 1);
    }

    @Test
    @Tag("deep")
    void regionThatIsGivenUp_needsForce_andAnotherCanBeAdded() {
        start(Layout.TWO, 80, SMALL.with("stores.notes.w", 4).with("stores.notes.pw", 4));
        List<String> kept = new ArrayList<>(put("us", "early"));
        destroy();
        assertThatThrownBy(() -> put("eu", "refused")).isInstanceOf(QuorumException.class);
        assertThat(cluster.open("a").health().serving()).isTrue();
        kept.addAll(put("eu", "lowered", Option.w(2), Option.pw(0)));

        MembershipChange removal = MembershipChange.remove("d", "e", "f");
        assertThatThrownBy(() -> cluster.await(cluster.open("a").admin().change(removal), LIMIT))
                .hasMessageContaining("no majority");
        cluster.members().enableChanges();
        cluster.await(cluster.open("a").admin().change(removal.forced()), LIMIT);
        kept.addAll(put("eu", "three-copies"));
        assertRefused("eu", 4);

        IntStream.range(0, 3).forEach(i -> cluster.join("asia"));
        cluster.distance("eu", "asia", Duration.ofMillis(200));
        awaitCopies("notes", kept);
    }

    /** The frames on their way are lost too. */
    private void destroy() {
        cluster.isolateZone("us");
        cluster.ids("us").forEach(cluster::wipe);
        cluster.run(NOTICED);
        cluster.reconnectAll();
    }

    /** Takes the steps of the page under writes. A new node must find the old keys once it has its links. */
    private void rebuild(List<String> kept) {
        cluster.ids("us").forEach(cluster.members()::changeAddress);
        cluster.ids("us").forEach(cluster::restart);
        Duration end = cluster.now().plus(LIMIT);
        List<String> old = List.copyOf(kept);
        for (int i = 0; !isReady(); i++) {
            assertThat(cluster.now()).as(cluster.open("a").health().problem()).isLessThan(end);
            String key = "rebuilding" + i;
            notes("eu").put(key, key);
            kept.add(key);
            for (String zone : cluster.zones()) {
                DynamoNode node = cluster.node(cluster.ids(zone).get(0));
                if (!zone.equals("us")
                        || node != null && node.health().missing().isEmpty()) {
                    assertThat(found(zone, List.of(old.get(i % old.size()))))
                            .as(zone)
                            .hasSize(1);
                }
            }
            cluster.run(Duration.ofMillis(100));
        }
        assertThat(old).as("when all are ready").allMatch(key -> hasEqualCopies("notes", key));
        awaitCopies("notes", kept);
        assertThat(found("us", kept)).isEqualTo(kept);
    }

    private void assertRefused(String zone, int pw) {
        assertThatThrownBy(() -> put(zone, "refused", Option.pw(pw)))
                .isInstanceOfSatisfying(
                        QuorumException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    /** Waits without a read, which would repair. */
    private void awaitCopies(String store, List<String> keys) {
        Duration end = cluster.now().plus(LIMIT);
        while (!isReady() || !keys.stream().allMatch(key -> hasEqualCopies(store, key))) {
            assertThat(cluster.now()).as(cluster.open("a").health().problem()).isLessThan(end);
            cluster.run(Duration.ofSeconds(2));
        }
        assertThat(cluster.brokenInvariants()).isEmpty();
    }

    private boolean isReady() {
        return cluster.ids().stream().allMatch(id -> cluster.machine(id).isReady());
    }

    private boolean hasEqualCopies(String store, String key) {
        List<String> primaries = cluster.members().primaries(store, key, layout.n);
        assertThat(primaries)
                .hasSize(layout.n)
                .filteredOn(cluster.ids("eu")::contains)
                .hasSize(layout.n / layout.zones.size());
        List<String> first = versions(primaries.get(0), store, key);
        return !first.isEmpty()
                && primaries.stream().allMatch(id -> versions(id, store, key).equals(first));
    }

    private List<String> versions(String id, String store, String key) {
        return cluster.await(NodeInspector.of(cluster.open(id)).record(store, key), LIMIT).versions().stream()
                .map(version ->
                        version.writtenBy().actor() + "/" + version.writtenBy().counter())
                .toList();
    }

    private List<String> put(String zone, String prefix, Option... options) {
        List<String> keys =
                IntStream.range(0, 12).mapToObj(i -> prefix + "-" + i).toList();
        keys.forEach(key -> notes(zone).put(key, key, options));
        return keys;
    }

    private List<String> found(String zone, List<String> keys) {
        return keys.stream()
                .flatMap(key -> notes(zone).get(key).value().stream())
                .toList();
    }

    private Store<String> notes(String zone) {
        return cluster.open(cluster.ids(zone).get(0)).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private Counters counters(String id) {
        return Counters.open(cluster.open(id), "sums");
    }
}
