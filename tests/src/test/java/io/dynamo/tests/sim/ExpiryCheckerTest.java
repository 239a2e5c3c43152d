package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the checker for expiring values on hand-made versions and reads. */
class ExpiryCheckerTest {

    private static final String KEY = "things/key-0";
    private static final Actor ACTOR = new Actor(1, 2, 3);
    private static final long LIFE = 1_000;

    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final List<String> violations = new ArrayList<>();
    private final DotLedger ledger = new DotLedger(new CoordinationChecker(node -> false), this::wallMillis);
    private final ExpiryChecker judge = new ExpiryChecker(cluster, ledger, violations::add);
    private final CausalContext seen = CausalContext.of(List.of(new Dot(ACTOR, 2)), List.of());

    private long wallMillis() {
        return cluster.machine("a").clock.wallMillis(cluster.scheduler().nowNanos());
    }

    /** Records write NUMBER, with the next number as its timestamp. */
    private void written(int number, long expiresAtMillis) {
        written(number, number + 1, expiresAtMillis);
    }

    private void written(int number, long timestamp, long expiresAtMillis) {
        byte[] value = TestValues.of(KEY, number).getBytes(StandardCharsets.UTF_8);
        Version version = new Version(
                new Dot(ACTOR, number + 1), timestamp, expiresAtMillis, new WriteId(1_600_000_000_000L, number), value);
        ledger.enter("a", KEY, VersionSet.of(CausalContext.EMPTY, List.of(version)));
    }

    @Test
    void valueReadAfterItsExpiry_isFound() {
        written(0, wallMillis() + LIFE);
        judge.judge(KEY, List.of(0), seen, judge.begins("a"), false);
        assertThat(violations).isEmpty();
        cluster.run(Duration.ofSeconds(2));
        judge.judge(KEY, List.of(0), seen, judge.begins("a"), false);
        assertThat(violations).singleElement().asString().startsWith("I5 " + KEY + ": value #0 had expired");
    }

    @Test
    void missingValue_isExcusedOnlyIfExpiredByTheReadersClock() {
        written(0, wallMillis() + LIFE);
        ExpiryChecker.Began read = judge.begins("a");
        assertThat(judge.expired(KEY, seen, read)).isEmpty();
        cluster.run(Duration.ofSeconds(2));
        assertThat(judge.expired(KEY, seen, read)).containsExactly(0);
        assertThat(judge.expired(KEY, CausalContext.EMPTY, read)).isEmpty();
    }

    @Test
    void lastWriteWins_valueOverwrittenByAnExpiringOne_isFound() {
        written(0, 0);
        written(1, wallMillis() + LIFE);
        judge.judge(KEY, List.of(0), seen, judge.begins("a"), false);
        assertThat(violations).isEmpty();
        judge.judge(KEY, List.of(0), seen, judge.begins("a"), true);
        assertThat(violations).singleElement().asString().startsWith("I12 " + KEY + ": value #0 was read although #1");
    }

    @Test
    void lastWriteWins_valueOverwrittenByOneFromTheFuture_isFoundWithinTheSkew() {
        written(0, 0);
        written(1, HybridClock.at(60_000_000), wallMillis() + LIFE);
        judge.judge(KEY, List.of(0), seen, judge.begins("a"), true);
        assertThat(violations).hasSize(1);
        // The next write replaces a version from further in the future.
        written(2, HybridClock.at(60_001_000), wallMillis() + LIFE);
        judge.judge(KEY, List.of(0), seen.with(new Dot(ACTOR, 3)), judge.begins("a"), true);
        assertThat(violations).as("by #1 alone, again").hasSize(2);
    }

    @Test
    void expiryMatchingNoCoordinatorsClock_isFound() {
        judge.begins(KEY, 0, LIFE);
        written(0, wallMillis() + LIFE);
        judge.judgeInstants();
        assertThat(violations).isEmpty();
        judge.begins(KEY, 1, LIFE);
        written(1, wallMillis() + 2 * LIFE);
        judge.judgeInstants();
        assertThat(violations).singleElement().asString().startsWith("I5 " + KEY + ": value #1 does not expire");
    }
}
