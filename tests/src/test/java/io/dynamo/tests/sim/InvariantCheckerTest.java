package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.History;
import io.dynamo.tests.check.ReadEvent;
import io.dynamo.tests.check.WriteEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the checker for invariants that clients cannot see, on hand-made versions, records and acknowledgements. */
class InvariantCheckerTest {

    private static final String KEY = "things/key-0";
    private static final Actor ACTOR = new Actor(1, 2, 3);
    private static final WriteId WRITE = new WriteId(1_600_000_000_000L, 7);

    private final ContextTokens tokens = new ContextTokens("cluster", "secret");
    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final InvariantChecker checker = new InvariantChecker(cluster, SimulationProfile.calm());

    InvariantCheckerTest() {
        checker.history.promise(KEY, new History.Rules(3, 2, 2, false, List.of("a", "b", "c")));
    }

    @Test
    void oneDotForTwoWrites_isFound() {
        checker.found("a", KEY, holding(1, WRITE, TestValues.of(KEY, 0)));
        checker.found("b", KEY, holding(1, new WriteId(WRITE.epochMillis(), 8), TestValues.of(KEY, 1)));
        assertThat(checker.judge()).singleElement().asString().startsWith("I9 " + KEY + ": #1: dot");
    }

    @Test
    void oneWriteMintedTwiceByOneIncarnation_isFound() {
        checker.found("a", KEY, holding(1, WRITE, TestValues.of(KEY, 0)));
        checker.found("a", KEY, holding(2, WRITE, TestValues.of(KEY, 0)));
        assertThat(checker.judge()).singleElement().asString().startsWith("I3 " + KEY + ": #0: one incarnation");
    }

    @Test
    void corruptValue_belongsToNoWrite() {
        assertThat(TestValues.numberIn(KEY, TestValues.of(KEY, 12))).isEqualTo(12);
        assertThat(TestValues.numberIn("things/key-1", TestValues.of(KEY, 12))).isEqualTo(-1);
        assertThat(TestValues.numberIn(KEY, TestValues.of(KEY, 12).replace("#12", "#13")))
                .isEqualTo(-1);
        assertThat(TestValues.numberIn(KEY, "anything")).isEqualTo(-1);
    }

    @Test
    void acknowledgedWrite_thatTooFewDisksHold_isFound() {
        WriteEvent write = checker.history.begin(KEY, false, "client", 0, new TreeSet<>());
        checker.durability.acknowledged(write, tokens.context("things", new byte[] {1}, context(1), 0));
        assertThat(checker.judge())
                .anyMatch(found -> found.startsWith("I8 " + KEY + ": write #0 was acknowledged and is stored on 0"));
    }

    @Test
    void acknowledgedWrite_thatTooFewPrimariesHoldInTheEnd_isFound() {
        WriteEvent write = checker.history.begin(KEY, false, "client", 0, new TreeSet<>());
        checker.durability.acknowledged(write, tokens.context("things", new byte[] {1}, context(1), 0));
        checker.history.destroyed("a", 1);
        checker.durability.checkReplicas();
        assertThat(checker.judge())
                .anyMatch(found -> found.contains("is stored on 0 of its primaries after the faults"));
    }

    @Test
    void acknowledgedWrite_whoseCopiesWereDestroyed_mayBeLost() {
        WriteEvent write = checker.history.begin(KEY, false, "client", 0, new TreeSet<>());
        checker.durability.acknowledged(write, tokens.context("things", new byte[] {1}, context(1), 0));
        checker.history.destroyed("a", 1);
        checker.history.destroyed("b", 1);
        checker.durability.checkReplicas();
        assertThat(checker.judge()).noneMatch(found -> found.contains("after the faults"));
    }

    @Test
    void writeRefusedForTooFewNodes_despiteLinks_isFound() {
        WriteEvent write = checker.history.begin(KEY, false, "client", 0, new TreeSet<>());
        QuorumException refusal = new QuorumException("put k", Outcome.NOT_APPLIED, 2, 1, List.of(), WRITE);
        cluster.settle();
        long now = cluster.scheduler().nowNanos();
        checker.refused(write, "a", checker.reachable("a", KEY), now - 1_000_000_000, refusal);
        assertThat(checker.judge()).as("it took its time").isEmpty();
        checker.refused(write, "a", checker.reachable("a", KEY), now, refusal);
        assertThat(checker.judge())
                .singleElement()
                .asString()
                .startsWith("WRITEABLE " + KEY + ": write #0 was refused by a");
    }

    @Test
    void nodeWhoseStorageFailed_reachesNoMoreThanItsBestCoordinator() {
        SimulationProfile four = SimulationProfile.calm().with(new SimulationProfile.Shape(4, 4, 2, 3, 1, true, 0));
        VirtualCluster cluster = new VirtualCluster(1, four);
        InvariantChecker checker = new InvariantChecker(cluster, four);
        cluster.settle();
        cluster.fillDisk("a", true);
        var unused = Objects.requireNonNull(cluster.node("a"))
                .store(Plan.SIBLINGS, Codec.utf8(), Reconciler.<String>siblings())
                .async()
                .put("k", "v", Context.none());
        cluster.run(Duration.ofSeconds(5));
        assertThat(checker.reachable("a", KEY).ofCoordinator()).isEqualTo(3);

        List<String> others = List.of("b", "c", "d");
        others.forEach(from -> others.forEach(to -> cluster.disconnect(from, to)));
        cluster.run(Duration.ofSeconds(10));

        assertThat(checker.reachable("a", KEY).ofCoordinator())
                .as("the coordinator, and a itself")
                .isEqualTo(2);
    }

    @Test
    void siblingsThatReplacedTheSameVersion_mayExceedTheLimitByOneForEachOtherNode() {
        checker.history.begin(KEY, false, "client", 0, new TreeSet<>());
        for (int number = 1; number <= 4; number++) {
            checker.history.begin(KEY, false, "client", 0, new TreeSet<>(List.of(0)));
        }
        checker.history.begin(KEY, false, "client", 0, new TreeSet<>());

        assertThat(checker.forks(List.of(1, 5))).isZero();
        assertThat(checker.forks(List.of(1, 2, 5))).isEqualTo(1);
        assertThat(checker.forks(List.of(1, 2, 3, 4))).isEqualTo(2);
    }

    @Test
    void memberDownWithoutAFault_isFound() {
        cluster.settle();
        cluster.run(Duration.ofSeconds(1));
        checker.seesAllUp("a");
        assertThat(checker.judge()).isEmpty();
        cluster.crash("b");
        cluster.run(Duration.ofSeconds(5));
        checker.seesAllUp("a");
        assertThat(checker.judge()).singleElement().asString().startsWith("VIEW node a shows b as UNREACHABLE");
    }

    @Test
    void vanishedWrites_areFound() {
        checker.found("a", KEY, holding(1, WRITE, TestValues.of(KEY, 0)));
        checker.end(end(), VersionSet.of(context(1), List.of()));
        assertThat(checker.judge()).anyMatch(found -> found.startsWith("I12 " + KEY + ": the record covers writes"));
    }

    @Test
    void contextThatCoversAnUnknownDot_isFound() {
        checker.end(end(), holding(5, WRITE, TestValues.of(KEY, 0)));
        assertThat(checker.judge()).anyMatch(found -> found.startsWith("I11 " + KEY + ": the context covers"));
    }

    @Test
    void dotInARejectedBatch_exists_butNoLaterOne() {
        reject(holding(5, WRITE, TestValues.of(KEY, 0)));
        checker.end(end(), holding(5, WRITE, TestValues.of(KEY, 0)));
        assertThat(checker.judge()).isEmpty();
        checker.end(end(), holding(6, WRITE, TestValues.of(KEY, 0)));
        assertThat(checker.judge()).singleElement().asString().startsWith("I11 " + KEY + ": the context covers");
    }

    @Test
    void valueThatExpiresAloneInARejectedBatch_mayBeMissing() {
        cluster.settle();
        byte[] value = TestValues.of(KEY, 0).getBytes(StandardCharsets.UTF_8);
        Version brief = new Version(new Dot(ACTOR, 1), 0, cluster.clock().millis() + 100, WRITE, value);
        VersionSet alone = VersionSet.of(context(1), List.of(brief));
        checker.found("a", KEY, alone);
        reject(alone);
        assertThat(checker.expiry.expired(KEY, context(1), List.of())).isEmpty();
        cluster.run(Duration.ofMillis(200));
        checker.expiry.observe(KEY);
        assertThat(checker.expiry.expired(KEY, context(1), List.of())).containsExactly(0);
    }

    @Test
    void refusedDelete_thatIsStored_isFound() {
        WriteEvent delete = checker.history.begin(KEY, true, "client", 0, new TreeSet<>());
        delete.answered(WriteEvent.Outcome.NOT_APPLIED, 1, "a");
        checker.named(delete, WRITE);
        checker.found("a", KEY, holding(1, WRITE, null));
        checker.end(end(), holding(1, WRITE, null));
        assertThat(checker.judge()).anyMatch(found -> found.startsWith("I8 " + KEY + ": delete #0 was NOT_APPLIED"));
    }

    @Test
    void unknownTombstone_mayBeAnyDeleteWithoutAKnownId() {
        WriteEvent delete = checker.history.begin(KEY, true, "client", 0, new TreeSet<>());
        delete.answered(WriteEvent.Outcome.UNKNOWN, 1, "a");
        checker.found("a", KEY, holding(1, WRITE, null));
        ReadEvent end = end();
        checker.end(end, holding(1, WRITE, null));
        assertThat(checker.judge()).isEmpty();
        assertThat(end.perhaps()).containsExactly(0);
    }

    /** Lets a disk reject a batch with a record of the key. */
    private void reject(VersionSet set) {
        int headerBytes = 6;
        byte[] encoded = set.encoded();
        byte[] record = ByteBuffer.allocate(headerBytes + encoded.length)
                .put(headerBytes, encoded)
                .array();
        WriteBatch batch = new WriteBatch();
        batch.put(KeySpace.RECORDS, checker.disks.key(KEY).bytes(), record);
        var unused = cluster.machine("a").disk.reject(batch);
    }

    private static ReadEvent end() {
        return new ReadEvent(
                KEY, List.of(), new TreeSet<>(), new TreeSet<>(), 5, 5, "the end", List.of(), new TreeSet<>());
    }

    private static CausalContext context(long counter) {
        return CausalContext.of(List.of(new Dot(ACTOR, counter)), List.of());
    }

    private static VersionSet holding(long counter, WriteId id, @Nullable String value) {
        byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
        return VersionSet.of(context(counter), List.of(new Version(new Dot(ACTOR, counter), 0, 0, id, bytes)));
    }
}
