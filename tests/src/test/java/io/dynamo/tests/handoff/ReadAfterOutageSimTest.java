package io.dynamo.tests.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.json.Records;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that reads find the acknowledged writes that still wait for handoff (ADR 0076). */
@SuppressWarnings("FutureReturnValueIgnored") // the stored values are checked
class ReadAfterOutageSimTest {
    record Ticket(String state) {}

    private static final List<String> KEYS =
            IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
    private static final List<String> LARGE_SIDE = List.of("a", "b", "c");
    private static final Duration LONG = Duration.ofSeconds(10);

    // Handoff is slow, as it is after a long outage.
    private final SimulatedCluster cluster =
            SimulatedCluster.start(16, 5, DynamoConfig.empty().with("hints.rate", "4KiB"));

    @BeforeEach
    void storeOldValues() {
        notes("a").putAll(KEYS.stream().map(key -> Map.entry(key, "old")));
        cluster.run(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 700, 1_000, 1_300, 1_600, 2_500, 10_000})
    void update_rightAfterAPartition_buildsOnTheAcknowledgedPut(int millis) {
        cluster.isolate("d", "e");
        List<String> written = putOnSmallSide(Duration.ofMillis(millis));
        cluster.heal();

        assertUpdatesKeep(written, "a");
    }

    @Test
    void update_onANodeThatSuspectsTheHolders_waitsForThem() {
        cluster.isolate("d", "e");
        KEYS.forEach(key -> notes("a").async().put("other" + key, "x"));
        List<String> written = putOnSmallSide(Duration.ofSeconds(2));
        cluster.heal();

        assertUpdatesKeep(written, "a");
    }

    @Test
    void update_onANodeThatNeverSawThePartition_buildsOnThePut() {
        for (String small : List.of("d", "e")) {
            for (String large : List.of("a", "b")) {
                cluster.disconnect(small, large);
                cluster.disconnect(large, small);
            }
        }
        cluster.run(LONG);

        assertUpdatesKeep(putOnSmallSide(Duration.ofSeconds(1)), "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "de", "abcde"})
    void update_afterRestarts_buildsOnThePut(String restarted) {
        List<String> written = putDuringLongPartition();
        for (String id : restarted.split("", restarted.length())) {
            cluster.stop(id);
            cluster.boot(id);
        }
        cluster.run(Duration.ofSeconds(1));
        cluster.heal();

        assertUpdatesKeep(written, "a");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 1_300})
    void update_onARestartedNodeThatHearsTheHoldersLast_buildsOnThePut(int millis) {
        List<String> written = putDuringLongPartition();
        restartHearingLate(Duration.ofMillis(millis), "d", "e");

        assertUpdatesKeep(written, "a");
    }

    @Test
    void update_onARestartedNodeWhileOneHolderStaysDown_waitsForTheOther() {
        List<String> written = putDuringLongPartition();
        cluster.crash("d");
        restartHearingLate(Duration.ofSeconds(1), "e");

        assertUpdatesKeep(written, "a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void getAllAndScan_onARestartedNode_returnTheAcknowledgedPuts(boolean isScan) {
        List<String> written = putDuringLongPartition();
        restartHearingLate(Duration.ofSeconds(1), "d", "e");

        Stream<ReadResult<String>> reads =
                isScan ? notes("a").scan("").map(Entry::read) : notes("a").getAll(written).reads().values().stream();

        assertThat(reads)
                .hasSameSizeAs(written)
                .allMatch(read -> read.value().orElseThrow().equals("new"));
    }

    @Test
    void reads_onANodeThatRestartsBesideTwoSilentMembers_succeed_andAreSlowOnlyAtFirst() {
        restartHearingLate(Duration.ofMinutes(1), "d", "e");
        Duration opened = cluster.now();
        String key = KEYS.stream()
                .filter(each -> LARGE_SIDE.containsAll(NodeInspector.of(cluster.node("a"))
                        .place("notes", each)
                        .preferenceList()
                        .subList(0, 3)))
                .findFirst()
                .orElseThrow();

        assertThat(notes("a").get(key, Option.r(1)).value()).contains("old");
        assertThat(cluster.now().minus(opened)).isLessThan(Duration.ofMillis(10));
        assertThat(notes("a").get(key, Option.timeout(Duration.ofMillis(200))).value())
                .contains("old");
        assertThat(notes("a").get(key).value()).contains("old");
        assertThat(cluster.now().minus(opened)).isLessThan(Duration.ofMillis(1_700));
        cluster.run(Duration.ofMillis(200));
        Duration later = cluster.now();
        assertThat(notes("a").get(key).value()).contains("old");
        assertThat(cluster.now().minus(later)).isLessThan(Duration.ofMillis(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"d", "e"})
    void update_whileOneHolderStaysDown_findsTheOtherCopy(String down) {
        List<String> written = putDuringLongPartition();
        cluster.crash(down);
        cluster.heal();

        assertUpdatesKeep(written, "a");
    }

    @Test
    void getAll_rightAfterAPartition_returnsTheAcknowledgedPuts() {
        List<String> written = putDuringLongPartition();
        cluster.heal();

        assertThat(notes("a").getAll(written).reads().values())
                .hasSameSizeAs(written)
                .allMatch(read -> read.value().orElseThrow().equals("new"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "d"})
    void keysAndScan_rightAfterAPartition_agreeWithGet(String node) {
        // The group fills several pages, and none of its primaries is on the small side.
        String group = IntStream.range(0, 100)
                .mapToObj(i -> "{" + i + "}")
                .filter(name ->
                        LARGE_SIDE.containsAll(notes("a").get(name, Option.r(3)).answered()))
                .findFirst()
                .orElseThrow();
        List<String> added = IntStream.range(0, 800)
                .mapToObj(i -> (i < 200 ? "new" : group) + i)
                .toList();
        List<Context> seen =
                KEYS.stream().map(key -> notes("a").get(key).context()).toList();
        cluster.isolate("d", "e");
        cluster.run(LONG);
        notes("d").putAll(added.stream().map(key -> Map.entry(key, "new")));
        IntStream.range(0, KEYS.size()).forEach(i -> notes("d").delete(KEYS.get(i), seen.get(i)));
        cluster.heal();

        assertThat(notes(node).keys().sorted().toList())
                .isEqualTo(added.stream().sorted().toList());
        assertThat(notes(node).scan(group).map(Entry::key)).containsExactlyElementsOf(added.subList(200, 800));
    }

    @Test
    void recordsPut_rightAfterAPartition_winsOverTheEarlierWrite() {
        Records<Ticket> large = Records.open(cluster.node("a"), "tickets", new Ticket(""));
        Records<Ticket> small = Records.open(cluster.node("d"), "tickets", new Ticket(""));
        large.putAll(KEYS.stream().map(key -> Map.entry(key, new Ticket("open"))));
        cluster.isolate("d", "e");
        cluster.run(LONG);
        KEYS.forEach(key -> small.async().update(key, old -> new Ticket("held")));
        cluster.run(LONG);
        cluster.heal();

        KEYS.forEach(key -> large.async().put(key, new Ticket("open")));
        cluster.run(LONG);

        assertThat(KEYS).allMatch(key -> large.get(key).orElseThrow().state().equals("open"));
    }

    @Test
    void reads_whileNodesAreDownOrAfterHandoff_askNoFurtherNodes() {
        cluster.crash("d");
        cluster.crash("e");
        cluster.run(LONG);
        KEYS.forEach(key -> notes("a").put(key, "new"));
        cluster.run(Duration.ofSeconds(1));
        assertReadsAreNarrow();

        cluster.open("d");
        cluster.open("e");
        cluster.run(Duration.ofSeconds(30));
        assertReadsAreNarrow();
    }

    @Test
    @Tag("deep")
    void overloadOfAllNodesWhileHealing_losesNothing_andEndsWithTheLoad() {
        List<String> written = putDuringLongPartition();
        cluster.ids().forEach(id -> cluster.slowDisk(id, 300));
        cluster.ids().forEach(id -> cluster.slow(id, 100));
        cluster.heal();
        for (int i = 0; i < 1_500; i++) {
            Store<String> store = notes(cluster.ids().get(i % 5));
            String key = "load" + i;
            cluster.after(Duration.ofMillis(i), () -> store.async().put(key, "x"));
        }
        cluster.run(Duration.ofSeconds(1));
        written.forEach(key -> notes("a").async().update(key, old -> old.map(text -> text + "+")));
        cluster.run(LONG);

        cluster.endFaults();
        for (int i = 0; i < 300; i++) {
            notes(LARGE_SIDE.get(i % 3)).put("load" + i, "y");
            cluster.run(Duration.ofMillis(200));
        }

        assertThat(written).allMatch(key -> valueOf(key).startsWith("new"));
        assertReadsAreNarrow();
    }

    /** Heals the network, and restarts node a, which hears from some members later than from the others. */
    private void restartHearingLate(Duration delay, String... late) {
        cluster.crash("a");
        cluster.heal();
        for (String id : late) {
            cluster.clog(id, "a", delay);
        }
        cluster.open("a");
    }

    private void assertReadsAreNarrow() {
        Duration start = cluster.now();
        long wide = KEYS.stream()
                .filter(key -> notes("a").get(key).answered().size() > 2)
                .count();
        assertThat(wide).isLessThan(KEYS.size() / 10);
        assertThat(cluster.now().minus(start).dividedBy(KEYS.size())).isLessThan(Duration.ofMillis(5));
    }

    private List<String> putDuringLongPartition() {
        cluster.isolate("d", "e");
        cluster.run(LONG);
        List<String> written = putOnSmallSide(LONG);
        assertThat(written).hasSameSizeAs(KEYS);
        return written;
    }

    /** Returns the keys whose puts were acknowledged within the given time. */
    private List<String> putOnSmallSide(Duration duration) {
        List<String> acknowledged = new ArrayList<>();
        KEYS.forEach(key -> notes("d").async().put(key, "new", Context.none()).thenRun(() -> acknowledged.add(key)));
        cluster.run(duration);
        return List.copyOf(acknowledged);
    }

    private void assertUpdatesKeep(List<String> written, String node) {
        written.forEach(key -> notes(node).async().update(key, old -> old.map(text -> text + "+")));
        cluster.run(LONG);
        cluster.heal();

        assertThat(written.stream().filter(key -> !valueOf(key).equals("new+")))
                .as("lost of %d", written.size())
                .isEmpty();
    }

    private String valueOf(String key) {
        return notes("b").get(key).value().orElseThrow();
    }

    private Store<String> notes(String node) {
        return cluster.node(node).store("notes", Codec.utf8(), Reconciler.lastWriteWins());
    }
}
