package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a claim survives the faults of a minority of its replicas, and of its readers. */
class ClaimsUnderFaultsSimTest {
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("storage.engine", "rocksdb").with("cluster.partitions", 8);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> KEYS =
            IntStream.range(0, 30).mapToObj(i -> "key-" + i).toList();

    private SimulatedCluster cluster;

    private Claims at(String node) {
        return Claims.open(cluster.open(node), "names");
    }

    /** Starts three nodes, cuts node a off, takes a snapshot of node b, and claims all keys. */
    private void claimWithoutA(DynamoConfig config, Option... options) {
        cluster = SimulatedCluster.start(1, 3, config);
        assertThat(at("a").claim("first", "one")).isTrue();
        cluster.settle();
        cluster.isolate("a");
        cluster.snapshotDisk("b");
        KEYS.forEach(key -> assertThat(at("b").claim(key, "one", options)).isTrue());
    }

    @Test
    void powerFailure_erasesNoClaim_whateverTheDurability() {
        claimWithoutA(
                CONFIG.with("stores.names.durability", "buffered").with("stores.names.unsynced-writes-max", 1_000),
                Option.durable(0));

        List.of("b", "c").forEach(cluster::crash);
        List.of("b", "c").forEach(cluster::restart);
        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(2));

        assertThat(KEYS).noneMatch(key -> at("a").claim(key, "two"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void replicaOnASnapshotThatAnotherRecognizes_copiesTheClaimsBeforeItCounts(String coordinator) {
        claimWithoutA(CONFIG);
        cluster.run(Duration.ofSeconds(2));
        cluster.restoreDisk("b");
        cluster.restart("b");
        cluster.run(Duration.ofMillis(500));
        cluster.reconnectAll();
        cluster.isolate("c");
        cluster.run(Duration.ofSeconds(5));

        assertThat(KEYS).noneMatch(key -> at(coordinator).claim(key, "two"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void replicaThatAcceptsASnapshot_isNoPartOfAMajority_untilItIsCompared(String coordinator) {
        claimWithoutA(CONFIG);
        cluster.restoreDisk("b");
        cluster.acceptSnapshot("b", true);
        cluster.restart("b");
        cluster.reconnectAll();
        cluster.isolate("c");
        cluster.run(Duration.ofSeconds(5));

        assertThatExceptionOfType(QuorumException.class)
                .isThrownBy(() -> at(coordinator).claim("key-0", "two"))
                .withMessageContaining("storage.accept-snapshot");
        assertThat(cluster.await(cluster.open("a").admin().status(), LIMIT).getNotesList())
                .anyMatch(note -> note.getDescription().startsWith("b may be on a snapshot"));

        cluster.reconnectAll();
        cluster.settle();
        cluster.crash("c");
        assertThat(KEYS).noneMatch(key -> at(coordinator).claim(key, "two"));
    }

    @Test
    void rollingCrash_failsNoCall_evenAtANodeThatNoMajorityHasNeeded() {
        cluster = SimulatedCluster.start(
                1, new TreeMap<>(Map.of("home", 2, "remote", 1)), CONFIG.with("advanced.read.repair-sample", 0));
        cluster.distance("home", "remote", Duration.ofMillis(50));
        cluster.run(Duration.ofSeconds(30));
        at("a").claim("key", "one");
        for (String node : List.of("c", "b", "c")) {
            cluster.crash(node);
            assertThatCode(() -> assertThat(at("a").owner("key")).contains("one"))
                    .doesNotThrowAnyException();
            cluster.restart(node);
            cluster.settle();
        }
    }

    @Test
    void restoredReplicas_serveClaimsTogether_whileAnotherMemberDelaysTheirCheck() {
        cluster = SimulatedCluster.start(1, 4, CONFIG);
        KEYS.forEach(key -> at("a").claim(key, "one"));
        Store<byte[]> raw = cluster.open("a").store("names", Codec.bytes(), Reconciler.siblings());
        List<String> elsewhere = KEYS.stream()
                .filter(key -> !raw.get(key, Option.r(3)).answered().contains("d"))
                .toList();
        cluster.ids().forEach(cluster::crash);
        cluster.ids().forEach(id -> cluster.acceptSnapshot(id, true));
        List.of("a", "b", "c").forEach(cluster::restart);
        cluster.run(Duration.ofSeconds(5));

        assertThat(elsewhere).isNotEmpty().noneMatch(key -> at("a").claim(key, "two"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartBesideADeadNode_stopsNoClaim(boolean isCrash) {
        claimWithoutA(CONFIG);
        cluster.crash("c");
        Consumer<String> end = isCrash ? cluster::crash : cluster::stop;
        end.accept("b");
        cluster.run(Duration.ofSeconds(1));
        cluster.restart("b");
        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(5));

        assertThat(KEYS).noneMatch(key -> at("a").claim(key, "two"));
        assertThat(KEYS).allMatch(key -> at("b").claim("free-" + key, "two"));
    }

    @Test
    void crash_delaysReadinessNoLongerForMoreData() {
        cluster = SimulatedCluster.start(1, 3, CONFIG.with("anti-entropy.rate", "2KiB"));
        cluster.open("a")
                .store("values", Codec.utf8(), Reconciler.siblings())
                .putAll(IntStream.range(0, 1_000).mapToObj(i -> Map.entry("key-" + i, "v")));
        cluster.run(Duration.ofSeconds(5));

        cluster.crash("c");
        cluster.restart("c");
        cluster.run(Duration.ofSeconds(5));

        assertThat(cluster.ids()).allMatch(id -> cluster.open(id).health().ready());
    }

    @Test
    void rollingRestart_failsNoCall() {
        cluster = SimulatedCluster.start(1, 3, CONFIG);
        at("a").claim("key", "one");
        for (String node : List.of("a", "b", "c", "a")) {
            cluster.stop(node);
            assertThat(at(node.equals("a") ? "b" : "a").claim("key", "two")).isFalse();
            cluster.restart(node);
            assertThat(at(node).owner("key")).contains("one");
            cluster.settle();
        }
    }

    @Test
    void removingTheUnreachableReplica_letsARestoredOneCountAgain() {
        cluster = SimulatedCluster.start(1, 3, CONFIG);
        at("a").claim("key", "one");
        cluster.settle();
        cluster.crash("c");
        cluster.crash("b");
        cluster.acceptSnapshot("b", true);
        cluster.restart("b");
        cluster.run(Duration.ofSeconds(15));
        assertThatExceptionOfType(QuorumException.class).isThrownBy(() -> at("a").owner("key"));

        cluster.await(
                cluster.open("a").admin().change(MembershipChange.remove("c").forced()), LIMIT);

        assertThat(at("a").owner("key")).contains("one");
    }

    @Test
    void replicaThatLostItsDisk_isNoPartOfAMajority_untilItHasRecovered() {
        claimWithoutA(CONFIG);
        cluster.crash("b");
        cluster.wipe("c");
        cluster.boot("c");
        cluster.run(Duration.ofSeconds(15));
        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(15));

        assertThatExceptionOfType(QuorumException.class).isThrownBy(() -> at("a").claim("key-0", "two"));
        cluster.restart("b");
        assertThat(KEYS).noneMatch(key -> at("a").claim(key, "two"));
    }

    @Test
    void removingTheLastHolder_whileTheOtherRecovers_isRefused() {
        cluster = SimulatedCluster.start(1, 5, CONFIG);
        cluster.isolate("c");
        cluster.run(Duration.ofSeconds(5));
        KEYS.forEach(key -> at("b").claim(key, "one"));
        cluster.crash("a");
        cluster.wipe("b");
        cluster.reconnectAll();
        cluster.boot("b");
        cluster.run(Duration.ofSeconds(20));

        var plan = cluster.await(cluster.open("d").admin().plan(MembershipChange.remove("a")), LIMIT);

        assertThat(plan.consequences())
                .anyMatch(text -> text.contains("writes and claims") && text.contains("[b] have lost data"));
        cluster.restart("a");
        cluster.settle();
        assertThat(KEYS).noneMatch(key -> at("c").claim(key, "two"));
    }

    @Test
    void loweringN_keepsTheClaimsThatTheRemainingReplicaHasMissed() {
        claimWithoutA(CONFIG.with("anti-entropy.interval", "1d"));
        // The lost disk takes the list of missed writes with it.
        cluster.wipe("b");
        cluster.reconnectAll();
        cluster.boot("b");
        var change = cluster.open("c").admin().change(new StoreQuorum("names", 1, 1, 1));
        cluster.await(change, LIMIT);
        cluster.run(Duration.ofSeconds(20));

        assertThat(KEYS).noneMatch(key -> at("a").claim(key, "two"));
    }

    @Test
    void readThatIsPausedUntilItsAnswersHaveExpired_doesNotFindTheKeyFree() {
        cluster = SimulatedCluster.start(1, 3, CONFIG.with("clock.skew-max", "1s"));
        KEYS.forEach(key -> at("a").claim(key, "one", Option.expiresAfter(Duration.ofSeconds(10))));
        List<CompletionStage<Optional<String>>> reads = new ArrayList<>();
        for (String key : KEYS) {
            reads.add(at("a").async().owner(key));
            cluster.run(Duration.ofNanos(100_000));
        }

        cluster.pause("a", Duration.ofSeconds(80));
        cluster.run(Duration.ofSeconds(1));
        KEYS.forEach(key ->
                assertThat(at("b").claim(key, "one", Option.neverExpires())).isTrue());
        cluster.run(Duration.ofSeconds(80));

        int failures = 0;
        for (var read : reads) {
            try {
                assertThat(cluster.await(read, LIMIT)).contains("one");
            } catch (DynamoException _) {
                failures++;
            }
        }
        assertThat(failures).as("reads that the pause has hit").isPositive();
    }
}
