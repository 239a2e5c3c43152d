package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.document.Document;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.metrics.NodeMetrics;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the low watermark of the members, and the writers that stamp above it (ADR 0046). */
class LowWatermarkTest {
    private static final Duration STEP = Duration.ofSeconds(35);
    private static final List<String> ALL = List.of("a", "b", "c", "d");

    private final TestCluster cluster = TestCluster.of(4, "anti-entropy.interval", "off", "limits.value", "1KiB");
    private final Store<Document> store = cluster.node("a").store("text", Document.CODEC, Document.RECONCILER);

    @AfterEach
    void close() {
        cluster.close();
    }

    private Document add(String key, Option... options) {
        return store.update(key, old -> Optional.of(old.orElse(Document.EMPTY).add("/n", 1)), options)
                .orElseThrow();
    }

    private long lowWatermark(String id) {
        return cluster.core(id).services().lowWatermark().millis();
    }

    @Test
    void lowWatermark_survivesARestart_andALostDisk() {
        cluster.time.run(STEP);
        long promised = lowWatermark("b");
        cluster.kill("b", "c");
        cluster.changeEngine("c", new TestEngine());
        cluster.network.lose(sent -> sent.touches("b"));
        cluster.start("b");
        cluster.start("c");
        cluster.time.runUntil(() -> cluster.core("c").membership().peer("a").isLinked(), STEP);

        assertThat(promised).isPositive().isEqualTo(lowWatermark("b")).isEqualTo(lowWatermark("c"));
    }

    @Test
    void completeRead_waitsForEveryMembersLowWatermark_andForWritesInFlight() {
        cluster.network.lose(sent -> sent.touches("d"));
        cluster.core("a").services().lowWatermark().raise(1_000);
        cluster.time.run(STEP);
        cluster.network.heal();
        cluster.time.run(Duration.ofSeconds(25));
        assertThat(cluster.core("a").services().lowWatermark().completeMillis()).isZero();

        cluster.time.run(Duration.ofSeconds(10));
        assertThat(cluster.core("a").services().lowWatermark().completeMillis()).isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void rareWriter_whileItsNodeCannotReachOneMember_keepsItsActor() {
        cluster.time.run(STEP);
        cluster.network.lose(sent -> sent.touches("a") && sent.touches("d"));
        cluster.awaitFailureDetection();
        add("k");
        cluster.time.run(Duration.ofMinutes(2));

        assertThat(add("k").uncompacted()).isOne();
    }

    @Test
    void update_whenTheLowWatermarkLeapsBetweenReadAndWrite_runsAgain() {
        String forwarded = cluster.keyNotOn("a", 3);
        add(forwarded);
        AtomicInteger runs = new AtomicInteger();

        store.update(forwarded, old -> {
            if (runs.incrementAndGet() == 1) {

                long leap = cluster.core("a").runtime().wallMillis()
                        + Duration.ofHours(1).toMillis();
                ALL.forEach(id -> cluster.core(id).services().lowWatermark().raise(leap));
            }
            return old.map(document -> document.add("/n", 1));
        });

        assertThat(runs).hasValue(2);
        assertThat(store.get(forwarded).value().orElseThrow().sum("/n")).isEqualTo(2);
    }

    @Test
    void delete_whenTheLowWatermarkLeapsBetweenReadAndWrite_isSentAgain() {
        String forwarded = cluster.keyNotOn("a", 3);
        add(forwarded);
        long leap =
                cluster.core("a").runtime().wallMillis() + Duration.ofHours(1).toMillis();
        cluster.network.lose(sent -> {
            if (sent.message().toString().contains("WriteCommand")) {
                ALL.forEach(id -> cluster.core(id).services().lowWatermark().raise(leap));
            }
            return false;
        });

        store.delete(forwarded);

        assertThat(lowWatermark("a")).isEqualTo(leap);
        assertThat(store.get(forwarded).value()).isEmpty();
    }

    @Test
    void delete_withAContextFromBeforeTheLowWatermarkLeapt_takesOnlyWhatItHasSeen() {
        add("k");
        Context seen = store.get("k").context();
        store.update("k", old -> old.map(counter -> counter.add("/n", 1).renew("")));
        long leap =
                cluster.core("a").runtime().wallMillis() + Duration.ofHours(1).toMillis();
        ALL.forEach(id -> cluster.core(id).services().lowWatermark().raise(leap));

        store.delete("k", seen);

        assertThat(store.get("k").value().orElseThrow().sum("/n")).isOne();
    }

    @Test
    void put_stampedBelowTheLowWatermark_isRefused_unlessItWasApplied() {
        long now = cluster.core("a").runtime().wallMillis();
        WriteId applied = new WriteId(now, 1);
        WriteId late = new WriteId(now, 2);
        Document one = Document.EMPTY.add("/n", 1);
        store.put("k", one.stamp(applied), Context.none(), Option.writeId(applied));
        ALL.forEach(id -> cluster.core(id).services().lowWatermark().raise(now + 1));

        store.put("k", one.stamp(applied), Context.none(), Option.retryOf(applied));
        assertThatThrownBy(() -> store.put("k", one.stamp(late), Context.none(), Option.writeId(late)))
                .isInstanceOfSatisfying(
                        WriteIdException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        assertThatThrownBy(() -> store.put("k", one.stamp(late), Context.none(), Option.retryOf(late)))
                .isInstanceOfSatisfying(
                        WriteIdException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
        assertThat(store.get("k").value().orElseThrow().sum("/n")).isOne();
    }

    @Test
    void lowWatermark_thatIsAheadOfAllClocks_keepsRising() {
        long ahead =
                cluster.core("a").runtime().wallMillis() + Duration.ofDays(1).toMillis();
        cluster.core("a").services().lowWatermark().raise(ahead);
        cluster.time.run(STEP);

        assertThat(lowWatermark("a")).isGreaterThan(ahead);
    }

    @Test
    void add_onACopyThatMissedCompaction_countsOnce() {
        Document first = add("k");
        long later = cluster.core("a").runtime().wallMillis() + 1;
        ALL.forEach(id -> cluster.core(id).services().lowWatermark().raise(later));

        assertThat(Document.RECONCILER.merge(first.compact(later), add("k")).sum("/n"))
                .isEqualTo(2);
    }

    @Test
    void keysWithOneHashCode_keepTheirActors() {
        add("Aa");
        add("BB");

        assertThat(add("Aa").uncompacted()).isOne();
    }

    @Test
    void add_afterAReadThatMissedTheWritersLastAdd_losesNeither() {
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(candidate -> cluster.preferenceList(candidate).indexOf("a") == 3)
                .findFirst()
                .orElseThrow();
        add(key, Option.w(3));
        cluster.network.lose(sent -> sent.touches("c") || sent.touches("d") || sent.is(PutReplicaRequest.class));
        add(key, Option.r(1), Option.w(1), Option.pw(1));
        cluster.network.heal();
        cluster.network.lose(sent -> sent.touches("b"));

        assertThat(add(key).sum("/n")).isEqualTo(2);

        cluster.network.heal();
        assertThat(store.get(key, Option.r(3), Option.pr(3))
                        .value()
                        .orElseThrow()
                        .sum("/n"))
                .isEqualTo(3);
    }

    @Test
    void updateThatWasNotApplied_costsNoActor() {
        String key = cluster.keyOn("d", 3);
        cluster.kill("d");
        cluster.awaitFailureDetection();
        add(key);

        assertThatThrownBy(() -> add(key, Option.w(3), Option.pw(3)))
                .isInstanceOfSatisfying(
                        QuorumException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));

        assertThat(add(key).uncompacted()).isOne();
    }

    @Test
    void documentThatCannotCompact_isCounted_andSaysWhyItIsFull() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        new NodeMetrics(cluster.node("a")).bindTo(meters);
        Document grown = Document.EMPTY;
        for (int writer = 1; writer <= 20; writer++) {
            grown = grown.add("/n", 1).stamp(new WriteId(1, writer));
        }
        store.put("k", grown, Context.none());
        cluster.kill("d");
        cluster.awaitFailureDetection();

        assertThatThrownBy(() -> store.update("k", old -> old.map(document -> document.set("/x", "x".repeat(900)))))
                .hasMessageContainingAll("limits.value", "compact its metadata", "member d is down");
        assertThat(meters.get("dynamo.compaction.blocked").functionCounter().count())
                .isOne();
        meters.close();
    }
}
