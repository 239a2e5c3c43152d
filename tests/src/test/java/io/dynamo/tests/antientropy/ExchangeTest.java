package io.dynamo.tests.antientropy;

import static io.dynamo.tests.handoff.HintsTest.bytes;
import static io.dynamo.tests.handoff.HintsTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.handoff.HintsTest;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Anti-entropy makes two primaries of a partition equal without any read, and costs little if they already are (Dynamo
 * §4.7; traps T9, T10).
 */
class ExchangeTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    /** Everything is in one partition, and two nodes own it. */
    private static TestCluster two(String... settings) {
        List<String> all = new ArrayList<>(List.of("cluster.partitions", "2", "quorum.n", "2"));
        all.addAll(List.of(settings));
        return TestCluster.of(2, all.toArray(String[]::new));
    }

    private static int partition(String key) {
        return StoredKey.of("notes", bytes(key), 2).partition();
    }

    /** Gives a node a record that the other one lacks. */
    private static void give(TestCluster cluster, String id, String key, VersionSet set) {
        String other = id.equals("a") ? "b" : "a";
        cluster.inject(other, id, new PutReplicaRequest("notes", bytes(key), set, false));
    }

    private static ExchangeResult compare(TestCluster cluster, String id, int partition) {
        ExchangeResult last;
        do {
            List<ExchangeResult> results = new ArrayList<>();
            cluster.core(id).compareNow(partition, results::add);
            cluster.time.runUntil(() -> !results.isEmpty(), LONG);
            cluster.time.run(Duration.ofMillis(10));
            assertThat(results).hasSize(1);
            last = results.get(0);
            // Large trees are not built within one task.
        } while (last.state() == State.BUSY);
        return last;
    }

    private static int sent(TestCluster cluster, Class<? extends Message> type) {
        return cluster.network.sent(type).size();
    }

    @Test
    void equalReplicas_needOneRoundTrip() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            give(cluster, "b", "one", write(1, "x"));

            ExchangeResult result = compare(cluster, "a", partition("one"));

            assertThat(result.state()).isEqualTo(State.EQUAL);
            assertThat(sent(cluster, CompareTreesRequest.class)).isOne();
            assertThat(sent(cluster, CompareTreesResponse.class)).isOne();
            assertThat(sent(cluster, LeafRequest.class) + sent(cluster, CompareRecordRequest.class))
                    .isZero();
        }
    }

    @Test
    void initiatorBehind_pullsOnlyTheMissingRecords() {
        try (TestCluster cluster = two()) {
            give(cluster, "b", "one", write(1, "x"));
            int puts = sent(cluster, PutReplicaRequest.class);

            ExchangeResult result = compare(cluster, "a", partition("one"));

            assertThat(result.state()).isEqualTo(State.COMPLETE);
            assertThat(result.repaired()).isOne();
            assertThat(cluster.values("a", "one")).containsExactly("x");
            assertThat(sent(cluster, CompareRecordRequest.class)).isOne();
            assertThat(sent(cluster, PutReplicaRequest.class)).isEqualTo(puts);
            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.EQUAL);
        }
    }

    @Test
    void responderBehind_getsTheMissingRecords_andSendsNone() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            int puts = sent(cluster, PutReplicaRequest.class);

            ExchangeResult result = compare(cluster, "a", partition("one"));

            assertThat(result.repaired()).isOne();
            assertThat(cluster.values("b", "one")).containsExactly("x");
            assertThat(sent(cluster, PutReplicaRequest.class)).isEqualTo(puts + 1);
            assertThat(cluster.network.sent(CompareRecordResponse.class))
                    .allMatch(
                            one -> ((CompareRecordResponse) one.message()).set().isEmpty());
        }
    }

    @Test
    void bothBehind_convergeInOnePass() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            give(cluster, "b", "one", write(2, "y"));

            assertThat(compare(cluster, "b", partition("one")).repaired()).isOne();

            assertThat(cluster.values("a", "one")).containsExactly("x", "y");
            assertThat(cluster.values("b", "one")).containsExactly("x", "y");
            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.EQUAL);
        }
    }

    @Test
    void records_thatDifferOnlyInTheirContexts_becomeEqual() {
        try (TestCluster cluster = two()) {
            VersionSet hasSeenMore = VersionSet.of(
                    write(1, "x").context().join(write(2, "y").context()),
                    write(1, "x").versions());
            give(cluster, "a", "one", write(1, "x"));
            give(cluster, "b", "one", hasSeenMore);

            compare(cluster, "a", partition("one"));

            assertThat(cluster.held("a", "one")).isEqualTo(hasSeenMore);
        }
    }

    @Test
    void failedCommit_isRepairedByTheNextExchange() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            compare(cluster, "a", partition("one"));
            give(cluster, "a", "one", write(2, "y"));
            cluster.engine("b").failsWrites = true;
            give(cluster, "b", "one", write(2, "y"));
            cluster.engine("b").failsWrites = false;

            compare(cluster, "a", partition("one"));

            assertThat(cluster.values("b", "one")).containsExactly("x", "y");
        }
    }

    @Test
    void lossOfHalfTheFrames_onlyDelaysTheExchange() {
        try (TestCluster cluster = two()) {
            for (int i = 0; i < 20; i++) {
                give(cluster, i % 2 == 0 ? "a" : "b", "key" + i, write(i + 1, "x"));
            }
            int[] frames = {0};
            cluster.network.lose(message -> frames[0]++ % 2 == 0
                    && (message.is(LeafResponse.class)
                            || message.is(CompareRecordResponse.class)
                            || message.is(CompareTreesResponse.class)));

            ExchangeResult first = compare(cluster, "a", 0);
            ExchangeResult second = compare(cluster, "a", 1);

            assertThat(first.repaired() + second.repaired()).isEqualTo(20);
        }
    }

    @Test
    void unresponsivePeer_exchangeIsAbandonedAsIncomplete() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            cluster.network.lose(message -> message.is(CompareRecordResponse.class));

            ExchangeResult result = compare(cluster, "a", partition("one"));

            assertThat(result.state()).isIn(State.GIVEN_UP, State.PARTIAL);
            cluster.network.lose(message -> message.is(CompareTreesRequest.class));
            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.GIVEN_UP);
            assertThat(cluster.node("a").stats().exchanges().givenUp()).isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void corruptDigest_isRepairedByTheExchange(String rotten) {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            give(cluster, "b", "one", write(1, "x"));
            byte[] entry =
                    cluster.engine(rotten).entries(KeySpace.MERKLE).get(0).getKey();
            cluster.engine(rotten)
                    .write(new WriteBatch().put(KeySpace.MERKLE, entry, new byte[16]), Durability.SYNC, failure -> {});
            cluster.restart(rotten);

            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.COMPLETE);
            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.EQUAL);
        }
    }

    @Test
    void orphanedDigest_isDeleted() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            byte[] key = cluster.engine("a").entries(KeySpace.RECORDS).get(0).getKey();
            cluster.engine("a").write(new WriteBatch().delete(KeySpace.RECORDS, key), Durability.SYNC, failure -> {});
            cluster.restart("a");

            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.COMPLETE);
            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.EQUAL);
        }
    }

    @Test
    void recordThatCannotBeStored_isLeftToTheNextPass() {
        try (TestCluster cluster = two()) {
            give(cluster, "a", "one", write(1, "x"));
            cluster.engine("b").failsWrites = true;

            assertThat(compare(cluster, "a", partition("one")).state()).isEqualTo(State.TAKEN);
            cluster.engine("b").failsWrites = false;
            cluster.time.run(Duration.ofSeconds(2));

            assertThat(compare(cluster, "a", partition("one")).repaired()).isOne();
        }
    }

    @Test
    void primaries_exchangePeriodically_andTheFirstInTheListInitiates() {
        try (TestCluster cluster = two("anti-entropy.interval", "10s")) {
            give(cluster, "b", "one", write(1, "x"));

            cluster.time.run(Duration.ofSeconds(60));

            assertThat(cluster.values("a", "one")).containsExactly("x");
            NodeStats.Stats a = cluster.node("a").stats();
            NodeStats.Stats b = cluster.node("b").stats();
            assertThat(a.exchanges().count() + b.exchanges().count())
                    .as("two partitions, each compared every 10 s, ± a tenth, after a first wait")
                    .isBetween(8L, 14L);
            assertThat(a.exchanges().repaired() + b.exchanges().repaired()).isOne();
        }
    }

    @Test
    void antiEntropyOff_startsNoExchange() {
        try (TestCluster cluster = two()) {
            give(cluster, "b", "one", write(1, "x"));
            cluster.time.run(LONG);

            assertThat(sent(cluster, CompareTreesRequest.class)).isZero();
        }
    }

    @Test
    void fallback_comparesNothing() {
        try (TestCluster cluster = TestCluster.of(4, "anti-entropy.interval", "5s")) {
            String key = cluster.keyNotOn("d", 3);
            cluster.inject("a", "d", HintsTest.hint(key, write(1, "one"), "c"));
            cluster.kill("c");
            cluster.time.run(LONG);

            assertThat(cluster.values("a", key)).as("d only keeps it for c").isEmpty();
        }
    }

    /** d differences among n keys: O(d log n) digests, and d records. */
    @Test
    void fewDifferences_sendFewDigests_andOnlyTheDifferingRecords() {
        int n = 5_000;
        for (int d : new int[] {1, 10}) {
            try (TestCluster cluster = two()) {
                for (int i = 0; i < n; i++) {
                    VersionSet set = write(i + 1, "x");
                    give(cluster, "a", "key" + i, set);
                    if (i >= d) {
                        give(cluster, "b", "key" + i, set);
                    }
                }
                int puts = sent(cluster, PutReplicaRequest.class);

                ExchangeResult first = compare(cluster, "a", 0);
                ExchangeResult second = compare(cluster, "a", 1);

                assertThat(first.repaired() + second.repaired()).isEqualTo(d);
                assertThat(sent(cluster, PutReplicaRequest.class) - puts).isEqualTo(d);
                // 16 digests at each of two levels, and a leaf of at most 64 records plus a sixteenth.
                assertThat(first.hashes() + second.hashes()).isLessThan(d * (16L * 2 + 64 + 4) + 40);
                assertThat(sent(cluster, SubtreesRequest.class)).isPositive();
            }
        }
    }

    @Test
    void writes_continueDuringAnExchange() {
        try (TestCluster cluster = two("anti-entropy.interval", "1s")) {
            for (int i = 0; i < 30; i++) {
                cluster.text("a").put("key" + i % 5, "value" + i, Context.none());
                cluster.time.run(Duration.ofMillis(300));
            }
            cluster.time.run(LONG);

            assertThat(cluster.node("a").stats().exchanges().repaired()
                            + cluster.node("b").stats().exchanges().repaired())
                    .as("a write on its way is no difference")
                    .isZero();
        }
    }
}
