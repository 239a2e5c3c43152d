package io.dynamo.tests.store;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.Watch;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches a group in virtual time, through a node that does not own it. */
class WatchedGroupSimTest {
    private static final Duration SOON = ofMillis(200);
    private static final Codec<Integer> NUMBERS = Codec.of(
            number -> Codec.utf8().encode(number.toString()),
            bytes -> Integer.valueOf(Codec.utf8().decode(bytes)));

    private final VirtualCluster cluster =
            VirtualCluster.start(1, 5, DynamoConfig.of(Map.of("cluster.partitions", "16")));
    private final List<String> nodes =
            NodeInspector.of(cluster.open("a")).place("notes", "{g}").preferenceList();
    private final String watcher = nodes.get(4);
    private final Store<String> writer = cluster.open(nodes.get(1)).store("notes", Codec.utf8(), Reconciler.siblings());
    private final List<String> calls = new ArrayList<>();

    @AfterEach
    void noNodeHasStopped() {
        assertThat(cluster.brokenInvariants()).isEmpty();
    }

    private Watch watch(Option... options) {
        cluster.run(SOON);
        return cluster.open(watcher)
                .store("notes", NUMBERS, Reconciler.siblings())
                .watchGroup("{g}", (key, read) -> calls.add(key.substring(3) + read.siblings()), options);
    }

    private void fill(String prefix, int count, Option... options) {
        var entries = IntStream.range(0, count).mapToObj(i -> Map.entry(prefix + i, "0"));
        writer.putAll(entries, options);
    }

    private void assertCalls(Duration within, String... expected) {
        cluster.run(within);
        assertThat(calls).containsExactly(expected);
        calls.clear();
    }

    private long reads() {
        return cluster.core(watcher).stats().reads();
    }

    private Watch assertOneGetPerChange(int keys) {
        fill("{g}", keys);
        Watch watch = watch();
        assertThat(calls).hasSize(keys);
        calls.clear();
        long before = reads();
        writer.put("{g}7", "1");
        assertCalls(ofMillis(20), "7[1]");
        assertCalls(ofSeconds(11));
        assertThat(reads() - before).isEqualTo(1);
        return watch;
    }

    @Test
    void changeAmongTenKeys_costsOneGet() {
        assertThat(assertOneGetPerChange(10).problem()).isEmpty();
    }

    @Test
    @Tag("nightly")
    void changeAmongTenThousandKeys_costsOneGet_andOneMoreKeyIsAProblem() {
        Watch watch = assertOneGetPerChange(10_000);
        writer.put("{g}more", "1");
        assertCalls(ofSeconds(1));
        assertThat(watch.problem()).containsInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> writer.watchGroup("{g}", (key, read) -> {}))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("more than 10000 keys");

        writer.delete("{g}7");
        assertCalls(SOON, "7[]");
        assertCalls(ofSeconds(45), "more[1]");
        assertThat(watch.problem()).isEmpty();
    }

    @Test
    @Tag("nightly")
    void keysThatComeAndGo_areForgotten_andDoNotCountTowardsTheLimit() {
        Watch watch = watch();
        for (int round = 0; round < 55; round++) {
            fill("{g}" + round + "-", 200, Option.expiresAfter(ofMillis(500)));
            cluster.run(ofSeconds(1));
        }
        cluster.run(ofSeconds(5));
        assertThat(calls).hasSize(22_000);
        assertThat(watch.problem()).isEmpty();
        assertThat(watch)
                .extracting("loop.keys.deleted", "loop.keys.active", "deliveredHashes", "pending")
                .map(table -> ((Map<?, ?>) table).size())
                .containsExactly(10_000, 0, 0, 0);
    }

    @Test
    void expiry_arrivesOnTime_andAHeartbeatPostponesIt() {
        writer.put("{g}k", "1", Option.expiresAfter(ofSeconds(1)));
        watch();
        writer.put("{g}k", "2", Option.expiresAfter(ofSeconds(2)));
        assertCalls(ofMillis(1_900), "k[1]", "k[2]");
        assertCalls(SOON, "k[]");
    }

    @Test
    void stalePrimary_neitherRevivesNorRevertsNorHidesAKey() {
        fill("{g}", 2);
        Watch watch = watch(Option.r(1));
        String stale = nodes.get(0);
        cluster.isolate(stale);
        assertCalls(ofSeconds(10), "0[0]", "1[0]");
        // The watcher's node must get no hints, as it would pass them on.
        cluster.network()
                .setLossRule((from, to, frame) -> to == cluster.machine(watcher).port()
                        && MessageFrame.open(frame).message() instanceof PutReplicaRequest);
        writer.delete("{g}0");
        assertCalls(SOON, "0[]");
        writer.put("{g}1", "1");
        assertCalls(SOON, "1[1]");
        writer.put("{g}2", "1");
        assertCalls(SOON, "2[1]");

        cluster.isolate(watcher);
        cluster.run(ofSeconds(10));
        cluster.reconnect(watcher, stale);
        cluster.reconnect(stale, watcher);
        assertCalls(ofSeconds(80));
        assertThat(watch.problem()).isPresent();
        cluster.heal();
        assertCalls(ofSeconds(20));
        assertThat(watch.problem()).isEmpty();
    }

    @Test
    void keysThatCannotBeReadOrDecoded_delayNoOther_andAreProblemsUntilTheyRecover() {
        Watch watch = watch();
        cluster.network()
                .setLossRule(
                        (from, to, frame) -> from == cluster.machine(watcher).port()
                                && MessageFrame.open(frame).message() instanceof GetReplicaRequest get
                                && Codec.utf8().decode(get.key()).equals("{g}lost"));
        writer.put("{g}odd", "no number");
        writer.put("{g}lost", "1");
        writer.put("{g}k", "1");
        assertCalls(SOON, "k[1]");
        assertThat(watch.problem()).containsInstanceOf(ValueException.class);

        writer.delete("{g}odd");
        assertCalls(ofSeconds(15));
        assertThat(watch.problem()).containsInstanceOf(QuorumException.class);
        cluster.network().setLossRule((from, to, frame) -> false);
        assertCalls(ofSeconds(15), "lost[1]");
        assertThat(watch.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("deep")
    void purgedKeys_writtenAgainWhileAPrimaryIsDown_arrive(int primary) {
        fill("{g}", 20);
        Watch watch = watch();
        cluster.slow(nodes.get(0), 3);
        for (int i = 0; i < 20; i++) {
            writer.delete("{g}" + i);
            cluster.run(SOON);
        }
        cluster.run(ofSeconds(150));
        cluster.crash(nodes.get(primary));
        cluster.run(ofSeconds(10));
        calls.clear();

        fill("{g}", 20);

        cluster.run(ofSeconds(2));
        assertThat(calls).hasSize(20);
        assertThat(watch.problem()).isEmpty();
    }

    @Test
    void droppedStore_looksLikeADelete() {
        fill("{g}", 1);
        watch();
        cluster.await(cluster.open("a").admin().change(StoreDrop.of("notes").forced()), ofSeconds(30));
        assertCalls(ofSeconds(7), "0[0]", "0[]");
        writer.put("{g}0", "1");
        assertCalls(SOON, "0[1]");
    }

    @Test
    void closedWatch_neitherWaitsNorReads() {
        fill("{g}", 1, Option.expiresAfter(ofSeconds(2)));
        Watch watch = watch();
        assertCalls(SOON, "0[0]");
        watch.close();
        long before = reads();
        cluster.run(SOON);
        assertThat(nodes).allMatch(id -> cluster.core(id).longPollCount() == 0);
        writer.put("{g}k", "1");
        assertCalls(ofSeconds(6));
        assertThat(reads()).isEqualTo(before);
    }
}
