package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.Exemption;
import io.dynamo.tests.check.Exemptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the checker for expiring values on hand-made versions and reads. */
class ExpiryCheckerTest {

    private static final String KEY = "things/key-0";
    private static final String LWW_KEY = "latest/key-0";
    private static final Actor ACTOR = new Actor(1, 2, 3);
    private static final long LIFE = 1_000;

    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final List<String> violations = new ArrayList<>();
    private final DotLedger ledger = new DotLedger(new CoordinationChecker(node -> false));
    private final List<VersionSet> copies = new ArrayList<>();
    private final Exemptions exemptions = new Exemptions();
    private final TrueTime time = new TrueTime(cluster, SimulationProfile.calm());
    private final ExpiryChecker judge =
            new ExpiryChecker(key -> copies, ledger, time, Duration.ofMinutes(1), exemptions, violations::add);
    private final CausalContext seen = CausalContext.of(List.of(new Dot(ACTOR, 2)), List.of());

    @BeforeEach
    void linkTheNodes() {
        cluster.settle();
        time.now();
    }

    /** Records a write whose coordinator has seen the earlier ones, and that begins a life of the key. A lifetime of 0 never ends. */
    private Version written(String key, int number, long timestamp, long lifetimeMillis) {
        long now = cluster.clock().millis();
        Dot dot = new Dot(ACTOR, number + 1);
        Version version = new Version(
                dot,
                timestamp,
                lifetimeMillis == 0 ? 0 : now + lifetimeMillis,
                new WriteId(now, number),
                Slice.of(TestValues.of(key, number).getBytes(StandardCharsets.UTF_8)),
                null,
                new Lifetime(now, false, now, false, Lifetime.UNKNOWN.previous(), true),
                timestamp);
        ledger.enter("a", key, VersionSet.of(CausalContext.of(List.of(dot), List.of()), List.of(version)));
        return version;
    }

    private Set<Integer> expiredWithCopy(Version... siblings) {
        copies.add(VersionSet.of(CausalContext.EMPTY, List.of(siblings)));
        judge.observe(KEY);
        return judge.expired(KEY, seen, List.of());
    }

    @Test
    void valueReadAfterItsExpiry_isFound() {
        written(KEY, 0, 1, LIFE);
        judge.judge(KEY, List.of(0), seen, time.now());
        assertThat(violations).isEmpty();
        cluster.run(Duration.ofSeconds(2));
        judge.judge(KEY, List.of(0), seen, time.now());
        assertThat(violations).singleElement().asString().startsWith("I5 " + KEY + ": had expired");
    }

    @Test
    void siblingThatExpiresAlone_isFound() {
        Version lasting = written(KEY, 0, 1, 0);
        Version brief = written(KEY, 1, 2, LIFE);
        VersionSet both = VersionSet.of(seen, List.of(lasting, brief));
        VersionSet rest = VersionSet.of(seen, List.of(lasting, brief.asTombstone()));

        assertThat(OnlyAbsentChecker.judge(KEY, both, millis -> brief.isExpiredAt(millis) ? rest : both))
                .hasValueSatisfying(violation -> assertThat(violation).startsWith("ONLY_ABSENT " + KEY));
        assertThat(OnlyAbsentChecker.judge(KEY, both, millis -> brief.isExpiredAt(millis) ? VersionSet.EMPTY : both))
                .isEmpty();
        assertThat(OnlyAbsentChecker.judge(KEY, both, _ -> both)).isEmpty();
    }

    @Test
    void expiredValueThatReturnsWithALaterWrite_isFound() {
        written(KEY, 0, 1, LIFE);
        cluster.run(Duration.ofSeconds(2));
        written(KEY, 1, 2, 0);
        judge.judge(KEY, List.of(0, 1), seen, time.now());
        assertThat(violations).singleElement().asString().endsWith("has returned with a later write");
    }

    @Test
    void expiredValue_isExtendedByAReplacedSibling_onlyIfTheReadReturnsThatSibling() {
        written(KEY, 0, 1, 0);
        written(KEY, 1, 2, LIFE);
        cluster.run(Duration.ofSeconds(2));
        CausalContext all = CausalContext.of(List.of(written(KEY, 2, 3, 0).dot()), List.of());

        judge.judge(KEY, List.of(0, 1, 2), all, time.now());
        assertThat(violations).isEmpty();
        judge.judge(KEY, List.of(1, 2), all, time.now());
        assertThat(violations).singleElement().asString().endsWith("has returned with a later write");
    }

    @Test
    void missingSibling_isExemptOnlyIfAReplicaLackedTheOneThatLivesLonger() {
        Version brief = written(KEY, 0, 1, LIFE);
        Version lasting = written(KEY, 1, 2, 0);
        cluster.run(Duration.ofSeconds(2));
        assertThat(expiredWithCopy(brief, lasting)).isEmpty();
        assertThat(expiredWithCopy(brief.asTombstone(), lasting)).isEmpty();
        assertThat(expiredWithCopy(brief)).containsExactly(0);
        assertThat(exemptions.counts()).containsOnlyKeys(Exemption.EXTENSION_ARRIVED_LATE);
    }

    @Test
    void earlyExpiry_isExemptOnlyIfMostClocksAreWrong() {
        Version value = written(KEY, 0, 1, Duration.ofMinutes(30).toMillis());
        cluster.jumpClock("a", Duration.ofHours(1));
        assertThat(expiredWithCopy(value)).isEmpty();
        cluster.jumpClock("b", Duration.ofHours(1));
        assertThat(expiredWithCopy(value)).containsExactly(0);
        assertThat(exemptions.counts()).containsOnlyKeys(Exemption.NO_MAJORITY_OF_CLOCKS);
    }

    @Test
    void replicaThatDroppedALiveKey_mayDifferOnlyIfMostClocksWereWrong() {
        Version value = written(KEY, 0, 1, Duration.ofMinutes(30).toMillis());
        VersionSet live = VersionSet.of(CausalContext.EMPTY, List.of(value));
        VersionSet dropped = VersionSet.of(CausalContext.EMPTY, List.of(value.asTombstone()));
        assertThat(judge.differOnlyByEarlyExpiry(List.of(live, dropped))).isFalse();

        List.of("a", "b").forEach(id -> cluster.jumpClock(id, Duration.ofHours(1)));
        time.now();
        assertThat(judge.differOnlyByEarlyExpiry(List.of(live, dropped))).isTrue();
        assertThat(judge.differOnlyByEarlyExpiry(List.of(live, VersionSet.EMPTY)))
                .isFalse();
    }

    @Test
    void lastWriteWins_valueOverwrittenByAnExpiringOne_isFoundWithinTheSkew() {
        written(LWW_KEY, 0, 1, 0);
        written(LWW_KEY, 1, HybridClock.at(60_000_000), LIFE);
        judge.judge(LWW_KEY, List.of(0), seen, time.now());
        assertThat(violations)
                .singleElement()
                .asString()
                .startsWith("I12 " + LWW_KEY + ": value #0 was read although #1");
        // The next write replaces a version from further in the future.
        written(LWW_KEY, 2, HybridClock.at(60_001_000), LIFE);
        judge.judge(LWW_KEY, List.of(0), seen.with(new Dot(ACTOR, 3)), time.now());
        assertThat(violations).as("by #1 alone, again").hasSize(2);
    }

    @Test
    void lastWriteWins_withEqualTimestamps_theWriteThatReplacedTheOtherWins() {
        written(LWW_KEY, 1, 7, LIFE);
        Version later = new Version(
                new Dot(ACTOR, 1),
                7,
                0,
                new WriteId(1, 0),
                TestValues.of(LWW_KEY, 0).getBytes(StandardCharsets.UTF_8));
        ledger.enter("a", LWW_KEY, VersionSet.of(seen, List.of(later)));
        judge.judge(LWW_KEY, List.of(0), seen, time.now());
        assertThat(violations).isEmpty();

        written(LWW_KEY, 2, 7, LIFE);
        judge.judge(LWW_KEY, List.of(0), seen.with(new Dot(ACTOR, 3)), time.now());
        assertThat(violations).singleElement().asString().contains("although #2");
    }

    @Test
    void wrongLifetime_isFound() {
        judge.judgeLifetime(KEY, List.of(written(KEY, 0, 1, LIFE)), LIFE, time.now());
        assertThat(violations).isEmpty();
        judge.judgeLifetime(KEY, List.of(written(KEY, 1, 2, 2 * LIFE)), LIFE, time.now());
        assertThat(violations).singleElement().asString().contains("with a lifetime of 1000 ms");
    }
}
