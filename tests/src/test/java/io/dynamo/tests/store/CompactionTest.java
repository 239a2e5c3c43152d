package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.testsupport.Tier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that documents stay small, and that compaction loses no update, wherever it is stored (ADR 0045, 0046). */
class CompactionTest {
    private static final String KEY = "k";
    private static final Duration COMPACTED = Duration.ofSeconds(135);
    // Nothing repairs by itself, and the low watermark is at least 10 s behind the clocks.
    private static final String[] SETTINGS = {
        "anti-entropy.interval",
        "off",
        "advanced.read.repair-sample",
        "0",
        "write-id.retention",
        "2s",
        "message.lifetime",
        "5s",
        "clock.skew-max",
        "1s"
    };

    private static Store<Document> documents(TestCluster cluster, String node) {
        return cluster.node(node).store("text", Document.CODEC, Document.RECONCILER);
    }

    private static Document add(TestCluster cluster, String node, long amount, Option... options) {
        return documents(cluster, node).update(KEY, adding(amount), options).orElseThrow();
    }

    private static UnaryOperator<Optional<Document>> adding(long amount) {
        return old -> Optional.of(old.orElse(Document.EMPTY).add("/n", amount));
    }

    /** Leaves enough writers for a later update to compact. */
    private static void litter(TestCluster cluster, String node) {
        documents(cluster, node)
                .update(
                        KEY,
                        old -> {
                            Document document = old.orElse(Document.EMPTY);
                            for (int i = 0; i < 20; i++) {
                                document = (i % 2 == 0 ? document.set("/x", "0") : document.remove("/x"))
                                        .stamp(new WriteId(
                                                cluster.core(node).runtime().wallMillis(), i));
                            }
                            return Optional.of(document);
                        },
                        Option.w(3));
    }

    private static int bytes(Document document) {
        return Document.CODEC.encode(document).length;
    }

    private static long total(TestCluster cluster) {
        cluster.network.heal();
        cluster.time.run(Duration.ofSeconds(10));
        return documents(cluster, "a")
                .get(KEY, Option.r(3), Option.pr(3))
                .value()
                .orElseThrow()
                .sum("/n");
    }

    @Test
    void addInAHintOnly_survivesCompaction() {
        try (TestCluster cluster = TestCluster.of(5, SETTINGS)) {
            litter(cluster, "a");
            String fallback = cluster.preferenceList(KEY).get(3);
            String other = cluster.preferenceList(KEY).get(4);
            cluster.network.lose(sent -> sent.touches(fallback));
            cluster.awaitFailureDetection();
            add(cluster, fallback, 1, Option.r(1), Option.pr(0), Option.w(1));
            cluster.network.heal();
            cluster.network.lose(sent -> sent.touches(fallback) && !sent.touches(other));
            // The low watermark does not rise by itself during a cut.
            cluster.core(other)
                    .services()
                    .lowWatermark()
                    .raise(cluster.core(other).runtime().wallMillis() + 1);
            cluster.time.run(COMPACTED);

            // With R = 1, the update's first read does not ask the node that reports the hint (ADR 0076).
            assertThat(bytes(add(cluster, other, 2, Option.r(1)))).isLessThan(120);
            assertThat(total(cluster)).isEqualTo(3);
        }
    }

    @Test
    void addInAHint_thatIsHandedOffDuringTheRead_survivesCompaction() {
        try (TestCluster cluster = TestCluster.of(4, SETTINGS)) {
            litter(cluster, "a");
            String primary = cluster.preferenceList(KEY).get(0);
            String fallback = cluster.preferenceList(KEY).get(3);
            cluster.network.lose(sent -> sent.touches(fallback));
            cluster.awaitFailureDetection();
            add(cluster, fallback, 1, Option.r(1), Option.pr(0), Option.w(1));
            cluster.network.heal();
            cluster.network.lose(sent -> sent.is(PutReplicaRequest.class));
            cluster.time.run(COMPACTED);

            cluster.network.heal();
            cluster.network.hold(
                    sent -> sent.is(GetReplicaRequest.class) && sent.to().equals(fallback));
            assertThat(cluster.hints(fallback).count()).isOne();
            CompletableFuture<CoordinatedRead> read = cluster.core(primary)
                    .requests()
                    .getFromAll(
                            "text",
                            KEY.getBytes(StandardCharsets.UTF_8),
                            Duration.ofMinutes(1).toNanos());
            cluster.time.runUntil(() -> cluster.hints(fallback).count() == 0, Duration.ofSeconds(10));
            cluster.network.deliverHeld(1);
            cluster.time.runUntil(read::isDone, Duration.ofMinutes(1));

            assertThat(read.join().set().versions())
                    .anyMatch(version -> Document.CODEC.decode(version.value()).sum("/n") == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void addOnOnePrimaryOnly_survivesCompaction(String primary) {
        try (TestCluster cluster = TestCluster.of(3, SETTINGS)) {
            litter(cluster, "a");
            cluster.network.lose(sent -> sent.touches(primary));
            add(cluster, primary, 1, Option.r(1), Option.w(1));
            cluster.network.heal();
            cluster.restart(primary);
            cluster.time.run(COMPACTED);

            assertThat(bytes(add(cluster, "a", 2, Option.r(1)))).isLessThan(120);
            assertThat(total(cluster)).isEqualTo(3);
        }
    }

    @Test
    void removal_besideACompaction_takesTheCompactedSum() {
        long millis = 1_800_000_000_000L;
        Document added = Document.EMPTY.add("/n", 5).stamp(new WriteId(millis, 1));
        Document removed = added.remove("/n").stamp(new WriteId(millis + 120_000, 2));

        Document compacted = added.compact(millis + 60_000);

        assertThat(compacted.sum("/n")).isEqualTo(5);
        assertThat(Document.RECONCILER.merge(compacted, removed).sum("/n")).isZero();
    }

    @Test
    void updateThatIsStillUnderWay_survivesCompaction() {
        try (TestCluster cluster = TestCluster.of(3, SETTINGS)) {
            litter(cluster, "a");
            cluster.time.run(COMPACTED);
            WriteId late = new WriteId(cluster.core("b").runtime().wallMillis(), 1);
            ReadResult<Document> read = documents(cluster, "b").get(KEY);
            Document stamped = read.value().orElseThrow().set("/late", "1").stamp(late);
            cluster.time.run(Duration.ofMillis(1_900));

            assertThat(bytes(add(cluster, "a", 1))).isLessThan(120);
            documents(cluster, "b").put(KEY, stamped, read.context(), Option.writeId(late));

            assertThat(documents(cluster, "c").get(KEY).value().orElseThrow()).hasToString("Document{/late=1, /n=1}");
        }
    }

    @Test
    void updateThroughANodeWhoseClockIsAhead_compactsNoRecentChange() {
        try (TestCluster cluster = TestCluster.of(3, SETTINGS)) {
            litter(cluster, "a");
            cluster.setClock("a", Duration.ofHours(1));
            cluster.restart("a");
            cluster.time.run(COMPACTED);
            Document before = documents(cluster, "b").get(KEY).value().orElseThrow();

            Document compacted = add(cluster, "a", 1);
            Document stale = before.add("/n", 2)
                    .stamp(new WriteId(cluster.core("b").runtime().wallMillis(), 1));

            assertThat(bytes(compacted)).isLessThan(120);
            assertThat(Document.RECONCILER.merge(compacted, stale).sum("/n")).isEqualTo(3);
        }
    }

    @Test
    void update_whileAMemberIsDown_succeedsAndCompactsLater() {
        try (TestCluster cluster = TestCluster.of(4, SETTINGS)) {
            litter(cluster, "a");
            cluster.time.run(COMPACTED);
            cluster.kill("d");

            assertThat(bytes(add(cluster, "a", 1)))
                    .as("before the others have noticed")
                    .isGreaterThan(300);
            cluster.awaitFailureDetection();
            assertThat(bytes(add(cluster, "a", 1))).isGreaterThan(300);
            cluster.start("d");
            cluster.time.run(Duration.ofSeconds(10));
            // The last complete read was slow, so this update leaves the result of its own to the next one.
            add(cluster, "a", 1);
            cluster.time.run(Duration.ofMillis(10));

            assertThat(bytes(add(cluster, "a", 1))).isLessThan(100);
            assertThat(total(cluster)).isEqualTo(4);
        }
    }

    @Test
    void counter_ofANodeThatIsOpenedForEachAdd_staysSmall() {
        try (TestCluster cluster = TestCluster.of(1)) {
            for (int i = 1; i <= 40; i++) {
                assertThat(add(cluster, "a", 1).uncompacted()).isLessThan(22);
                cluster.stop("a");
                cluster.time.run(Duration.ofHours(1));
                cluster.start("a");
            }
        }
    }

    @Test
    @Tag("deep")
    @Tag("nightly")
    void counter_throughManyRestarts_staysSmall() {
        try (TestCluster cluster = TestCluster.of(3)) {
            int restarts = Tier.size(100, 1_000);
            for (int i = 1; i <= restarts; i++) {
                String node = Character.toString('a' + i % 3);
                cluster.restart(node);
                cluster.time.run(Duration.ofSeconds(35));

                Document counter = add(cluster, node, 1);

                assertThat(counter.sum("/n")).isEqualTo(i);
                // 4 writers of the last 130 s and 17 older ones, of 20 bytes each.
                assertThat(bytes(counter)).as("bytes after %d restarts", i).isLessThan(600);
            }
        }
    }

    @Test
    @Tag("deep")
    @Tag("nightly")
    void counters_ofManyKeys_staySmall() {
        VirtualHosts hosts = new VirtualHosts(1);
        DynamoNode node = hosts.await(hosts.start(DynamoConfig.empty().with("node.id", "a"), 1, new TestEngine()));
        AsyncStore<Document> counters =
                node.store("counters", Document.CODEC, Document.RECONCILER).async();
        int keys = Tier.size(100, 5_000);
        for (int round = 1; round <= 60; round++) {
            hosts.runTo(hosts.now().plusSeconds(61));
            for (int key = 0; key < keys; key++) {
                Document counter =
                        hosts.await(counters.update("key-" + key, adding(1))).orElseThrow();

                assertThat(counter.sum("/n")).isEqualTo(round);
                assertThat(bytes(counter)).isLessThan(400);
            }
        }
        hosts.stop(1);
    }
}
