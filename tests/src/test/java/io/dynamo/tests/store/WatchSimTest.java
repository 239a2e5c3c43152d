package io.dynamo.tests.store;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.Watch;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.testkit.internal.VirtualCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches one key in virtual time, through a node that does not own it. */
class WatchSimTest {
    private static final Duration AT_ONCE = ofMillis(10);
    private static final Duration POLL = ofMillis(5_100);
    private static final Duration SESSION = ofSeconds(61);

    private final List<String> calls = new ArrayList<>();
    private VirtualCluster cluster;
    private List<String> primaries;
    private String writer;
    private String watcher;

    private void start(String settings) {
        start(Map.of("", 5), settings);
    }

    private void start(Map<String, Integer> zones, String settings) {
        Map<String, String> all = new TreeMap<>(Map.of("storage.engine", "rocksdb", "cluster.partitions", "16"));
        settings.lines().map(line -> line.split(" = ")).forEach(pair -> all.put(pair[0], pair[1]));
        cluster = VirtualCluster.start(1, zones, DynamoConfig.of(all));
        var placed = NodeInspector.of(cluster.open("a")).place("notes", "k");
        primaries = placed.preferenceList().subList(0, placed.n());
        writer = placed.preferenceList().get(placed.n());
        watcher = placed.preferenceList().get(placed.n() + 1);
    }

    @AfterEach
    void noNodeHasStopped() {
        assertThat(cluster.brokenInvariants()).isEmpty();
    }

    private Store<String> notes(String id) {
        return cluster.open(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private Watch watch(Option... options) {
        Watch watch = notes(watcher).watch("k", read -> calls.add(String.join("+", read.siblings())), options);
        cluster.run(AT_ONCE);
        return watch;
    }

    /** Returns an option whose only effect is that watches with different numbers share no reads. */
    private static Option ownLoop(int number) {
        return Option.timeoutAtMost(Duration.ofHours(1 + number));
    }

    private void put(String value, Option... options) {
        notes(writer).put("k", value, options);
    }

    private void arrives(String value, Duration limit) {
        cluster.runUntil(() -> calls.get(calls.size() - 1).equals(value), limit);
        assertThat(calls).endsWith(value);
        cluster.run(ofMillis(60));
    }

    private String holder() {
        return primaries.stream()
                .filter(id -> cluster.core(id).longPollCount() > 0)
                .findAny()
                .orElseThrow();
    }

    private long reads() {
        return cluster.core(watcher).stats().reads();
    }

    /** Lets the watch poll, so that only a wake-up brings a change within the next five seconds. */
    private void afterPoll() {
        long before = reads();
        assertThat(cluster.runUntil(() -> reads() > before, POLL)).isTrue();
        cluster.run(AT_ONCE);
    }

    private void awaitPurge() {
        assertThat(cluster.runUntil(
                        () -> primaries.stream()
                                .allMatch(id -> cluster.core(id).stats().purged() > 0),
                        ofSeconds(300)))
                .isTrue();
    }

    @Test
    void put_arrivesWithinTwoRoundTrips_andTheWakeUpCarriesNoValue() {
        start(Map.of("p", 1, "q", 1, "r", 1, "s", 1, "t", 1), "");
        List<String> zones = cluster.zones();
        zones.forEach(one ->
                zones.subList(0, zones.indexOf(one)).forEach(other -> cluster.distance(one, other, ofMillis(40))));
        watch();
        cluster.run(ofMillis(100));
        List<Message> sent = new ArrayList<>();
        cluster.observeFrames(frame -> sent.add(MessageFrame.open(frame).message()));

        notes(primaries.get(primaries.get(0).equals(holder()) ? 1 : 0)).async().put("k", "v", Context.none());

        arrives("v", ofMillis(2 * 40).plus(AT_ONCE));
        assertThat(sent)
                .filteredOn(GetReplicaResponse.class::isInstance)
                .first()
                .isInstanceOfSatisfying(GetReplicaResponse.class, wakeUp -> {
                    assertThat(wakeUp.set().context().isEmpty()).isFalse();
                    assertThat(wakeUp.set().versions()).isEmpty();
                });
    }

    @Test
    @Tag("deep")
    void put_inTheWatchersRegion_arrivesWithoutCrossing() {
        start(Map.of("eu", 4, "us", 4), "quorum.n = 6\nquorum.r = 2\nquorum.w = 2");
        cluster.distance("eu", "us", ofMillis(80));
        cluster.run(ofSeconds(60));

        for (String id : cluster.ids()) {
            watcher = id;
            writer = id;
            Watch watch = watch();
            put(id);
            arrives(id, AT_ONCE);
            watch.close();
        }
    }

    @Test
    void expiry_arrivesOnTime() {
        start("");
        watch();
        put("v", Option.expiresAt(cluster.clock().instant().plusMillis(700)));
        cluster.run(ofMillis(680));

        assertThat(calls).containsExactly("", "v");
        arrives("", ofMillis(30));
    }

    @Test
    @Tag("deep")
    void hotKey_causesTwentyCallsASecond_andEndsWithTheLastValue() {
        start("");
        watch();
        Duration end = cluster.now().plusSeconds(1);
        for (int i = 0; cluster.now().compareTo(end) < 0; i++) {
            put("v" + i);
            cluster.run(AT_ONCE);
        }

        assertThat(calls).hasSizeBetween(15, 21);
        put("last");
        arrives("last", ofMillis(60));
    }

    @Test
    void lostWaits_delayAChangeUntilTheNextPoll() {
        start("");
        cluster.network()
                .setLossRule((from, to, frame) -> MessageFrame.open(frame).message() instanceof PollKeyRequest);
        watch();
        afterPoll();
        put("v");
        cluster.run(ofSeconds(4));

        assertThat(calls).containsExactly("");
        arrives("v", ofSeconds(1));
    }

    @Test
    @Tag("deep")
    void readsThatLastUntilTheirTimeout_areFew() {
        start("");
        IntStream.range(0, 300).forEach(i -> watch(Option.timeout(ofSeconds(1)), ownLoop(i)));
        Set<Long> begun = new HashSet<>();
        cluster.network().setLossRule((from, to, frame) -> {
            var sent = MessageFrame.open(frame);
            if (sent.message() instanceof GetReplicaRequest) {
                begun.add(sent.request());
            }
            return sent.message() instanceof GetReplicaResponse;
        });
        cluster.run(ofMillis(950));
        assertThat(begun.size()).isBetween(9, 32);
        cluster.run(ofSeconds(5));
        begun.clear();
        cluster.run(ofSeconds(10));
        assertThat(begun.size()).as("twelve at a time").isBetween(40, 12 * 11);

        cluster.network().setLossRule((from, to, frame) -> false);
        put("v");
        cluster.run(POLL);
        assertThat(calls).filteredOn("v"::equals).hasSize(300);
    }

    @Test
    void unreadableValue_isAProblem_thatIsCountedAndLoggedOnce_untilItIsReplaced() {
        start("");
        Codec<Integer> numbers =
                Codec.of(n -> new byte[0], bytes -> Integer.valueOf(Codec.utf8().decode(bytes)));
        Store<Integer> store = cluster.open(watcher).store("notes", numbers, Reconciler.siblings());
        Watch watch = store.watch("k", read -> calls.add("" + read.siblings()));
        Watch second = store.watch("k", read -> {});
        EmbeddedNode node = (EmbeddedNode) cluster.node(watcher);
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            put("one");
            cluster.run(POLL);
            assertThat(watch.problem()).containsInstanceOf(ValueException.class);
            assertThat(node.failingWatches()).isEqualTo(2);
            second.close();
            assertThat(node.failingWatches()).isEqualTo(1);

            put("2");
            arrives("[2]", ofMillis(60));
        } finally {
            System.setErr(before);
        }
        assertThat(watch.problem()).isEmpty();
        assertThat(node.failingWatches()).isZero();
        assertThat(log.toString(StandardCharsets.UTF_8).lines().filter(line -> line.contains("watch notes/k")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("cannot read the value"),
                        line -> assertThat(line).endsWith("has recovered"));
    }

    @Test
    void closedWatches_areNotCalled_andLeaveNoWaitsBehind() {
        start("");
        List<Watch> watches =
                IntStream.range(0, 10).mapToObj(i -> watch(ownLoop(i % 3))).toList();
        assertThat(cluster.core(watcher).longPollCount()).isEqualTo(3);
        watches.forEach(Watch::close);
        cluster.run(ofMillis(110));
        assertThat(cluster.ids()).allMatch(id -> cluster.core(id).longPollCount() == 0);

        Watch reading = watch();
        long before = reads();
        notes(writer).async().put("k", "v");
        cluster.runUntil(() -> reads() > before, POLL);
        reading.close();
        cluster.run(POLL);
        assertThat(calls).containsOnly("");
        assertThat(reads()).isEqualTo(before + 1);
    }

    @Test
    @Tag("deep")
    void lastWriteWins_showsOnlyWinners() {
        start("stores.notes.mode = lww");
        cluster.open(watcher).store("notes", Codec.utf8()).watch("k", read -> calls.add("" + read.siblings()));
        String late = primaries.get(0);
        cluster.isolate(late);
        cluster.open(late).store("notes", Codec.utf8()).put("k", "loser", Context.none(), Option.w(1));
        cluster.run(ofSeconds(10));
        cluster.open(writer).store("notes", Codec.utf8()).put("k", "winner", Context.none());
        cluster.reconnectAll();
        cluster.run(ofSeconds(15));

        assertThat(calls).containsExactly("[]", "[winner]");
        long before = reads();
        cluster.run(ofSeconds(10));
        assertThat(reads()).isEqualTo(before + 2);
    }

    @Test
    @Tag("deep")
    void wait_whosePrimaryDiesOrLeaves_movesToAnother() {
        start("");
        // With so many watches, each polls only every ten seconds.
        IntStream.range(0, 2_001)
                .forEach(i -> notes(watcher).watch("k", read -> calls.addAll(read.siblings()), ownLoop(i)));
        String first = holder();
        cluster.crash(first);
        cluster.runUntil(() -> !cluster.core(watcher).membership().peer(first).isUp(), ofSeconds(10));
        cluster.run(ofSeconds(3));
        put("v");
        cluster.run(ofSeconds(1));
        assertThat(calls.size()).isEqualTo(2_001);

        cluster.heal();
        cluster.settle();
        cluster.await(cluster.open(writer).admin().change(MembershipChange.leave(holder())), ofSeconds(60));
        cluster.run(ofSeconds(3));
        put("w");
        cluster.run(ofSeconds(1));
        assertThat(calls.size()).isEqualTo(2 * 2_001);
    }

    @Test
    @Tag("deep")
    void onlyFallbacksAnswer_afterTheSessionHasExpired_theWatchReportsItAndDoesNotGoBack() {
        start("quorum.pr = 0");
        put("v");
        Watch watch = watch();
        cluster.run(SESSION);
        primaries.forEach(cluster::crash);
        cluster.run(ofSeconds(20));

        assertThat(notes(watcher).get("k").value()).isEmpty();
        assertThat(watch.problem()).containsInstanceOf(QuorumException.class);
        cluster.heal();
        cluster.settle();
        cluster.run(ofSeconds(2));
        assertThat(watch.problem()).isEmpty();
        assertThat(calls).containsExactly("v");
    }

    @Test
    @Tag("deep")
    void onlyCopyOfWhatWasSeen_isDestroyed_theWatchContinuesAfterTheSession() {
        start("quorum.n = 1\nquorum.r = 1\nquorum.w = 1");
        put("lost");
        Watch watch = watch();
        cluster.wipe(primaries.get(0));
        cluster.heal();
        cluster.settle();
        put("new");
        cluster.run(ofSeconds(10));

        assertThat(watch.problem()).isPresent();
        arrives("new", SESSION);
        assertThat(watch.problem()).isEmpty();
    }

    @Test
    @Tag("deep")
    void purgeAndEqualValue_causeNoCall_andANewValueArrivesWithAMemberDown() {
        start("");
        put("v");
        watch();
        put("v");
        cluster.run(ofMillis(60));
        notes(writer).delete("k");
        awaitPurge();
        cluster.crash(primaries.get(0));
        cluster.run(ofSeconds(15));
        put("again");

        arrives("again", AT_ONCE);
        assertThat(calls).containsExactly("v", "", "again");
    }

    @Test
    @Tag("deep")
    void keyCreatedAgain_beforeTheWatchHasSeenThePurge_arrivesAtOnce() {
        start("");
        notes(writer).delete("k", notes(writer).put("k", "v").context());
        watch();
        awaitPurge();
        put("again");

        arrives("again", AT_ONCE);
    }

    @Test
    @Tag("deep")
    void droppedStore_looksLikeADelete() {
        start("");
        put("v");
        watch();
        afterPoll();
        cluster.await(cluster.open(writer).admin().change(StoreDrop.of("notes").forced()), ofSeconds(30));

        arrives("", ofSeconds(2));
        put("again");
        arrives("again", AT_ONCE);
    }

    @Test
    @Tag("deep")
    void tenThousandWatches_pollEvenly_takeNoPlaceFromRequests_andAreTheLimit() {
        start("limits.in-flight = 1\nstores.short.clock-truncation = 10");
        Store<String> truncating = cluster.open(watcher).store("short", Codec.utf8(), Reconciler.siblings());
        assertThatThrownBy(() -> truncating.watch("k", read -> calls.add("called")))
                .hasMessageContaining("clock-truncation");
        Watch twice = notes(watcher).watch("k", read -> {});
        twice.close();
        twice.close();
        IntStream.range(0, 10_000)
                .forEach(i -> notes(watcher).watch("k", read -> calls.addAll(read.siblings()), ownLoop(i)));
        assertThatThrownBy(this::watch)
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("10000 watches");

        put("v");
        for (int i = 0; i < 20; i++) {
            assertThat(notes(watcher).get("k").value()).contains("v");
        }
        assertThat(calls.size()).as("eight reads at a time").isBetween(1, 500);
        cluster.run(ofSeconds(4));
        assertThat(calls.size()).isEqualTo(10_000);
        for (int second = 0; second < 3; second++) {
            long before = reads();
            cluster.run(ofSeconds(1));
            assertThat(reads() - before).isBetween(70L, 130L);
        }

        var node = cluster.core(watcher);
        cluster.await(node.drain(ofSeconds(1).toNanos()), ofMillis(20));
        assertThat(node.longPollCount()).isZero();
    }

    @Test
    @Tag("nightly")
    void join_underTheReadsOfIdleWatches_isThrottledButEnds() {
        start("");
        notes(writer).putAll(IntStream.range(0, 2_000).mapToObj(i -> Map.entry("k" + i, "v".repeat(10_000))));
        IntStream.range(0, 2_000).forEach(i -> notes(watcher).watch("k" + i, read -> {}));
        cluster.run(ofSeconds(20));
        cluster.join();
        var node = cluster.core(watcher);
        assertThat(cluster.runUntil(
                        () -> node.routing().preferenceList(0).length == 6
                                && !node.routing().isMoving(),
                        ofSeconds(30)))
                .isTrue();
    }

    @Test
    @Tag("nightly")
    void fullNode_refusesItsOwnWaits_andIgnoresThoseOfOthers() {
        start("quorum.n = 1\nquorum.r = 1\nquorum.w = 1");
        var primary = cluster.core(primaries.get(0));
        byte[] key = Codec.utf8().encode("k");
        IntStream.range(0, 100_000)
                .forEach(i ->
                        primary.requests().awaitChange("other", key, CausalContext.EMPTY, SESSION.toNanos(), false));
        watch();

        assertThat(primary.requests().awaitChange("other", key, CausalContext.EMPTY, 1, false))
                .isCompletedExceptionally();
        assertThat(primary.longPollCount()).isEqualTo(100_000);
        put("v");
        arrives("v", POLL);
    }
}
