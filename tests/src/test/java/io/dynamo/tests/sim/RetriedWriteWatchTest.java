package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests on hand-made records what the watch checkers expect of a write that was executed twice. */
class RetriedWriteWatchTest {
    private static final String KEY = "things/k";
    private static final WriteId ID = new WriteId(1_600_000_000_000L, 7);

    private final DotLedger ledger = new DotLedger(new CoordinationChecker(node -> false));
    private final Version first = version(new Dot(new Actor(1, 2, 3), 1), ID, 7);
    private final Version retry = version(Dot.ofRetry(ID), ID, 7);
    private final Version successor = version(new Dot(new Actor(4, 5, 6), 1), new WriteId(ID.epochMillis(), 8), 8);

    @Test
    void overwrittenValue_mayReturn_ifTheOverwriteSawOnlyItsFirstAttempt() {
        assertThat(mayReturnAfterOverwriting(first)).isTrue();
    }

    @Test
    void overwrittenValue_mayReturn_ifTheCoordinatorOfTheOverwriteHadOnlyItsRetry() {
        VersionSet overwritten = VersionSet.of(recordOf(first).context(), List.of(retry, successor));
        ledger.enter("a", KEY, recordOf(first));
        ledger.enter("b", KEY, recordOf(retry));
        ledger.enter("b", KEY, overwritten);

        assertThat(ledger.isOnlyFirstAttemptReplaced(KEY, 7, overwritten.context()))
                .isTrue();
    }

    @Test
    void overwrittenValue_mustNotReturn_ifTheOverwriteSawItsRetry() {
        assertThat(mayReturnAfterOverwriting(retry)).isFalse();
    }

    @Test
    void overwrittenValue_mustNotReturn_ifTheOverwriteSawBothAttempts() {
        assertThat(mayReturnAfterOverwriting(first, retry)).isFalse();
    }

    @Test
    void overwrittenValue_mustNotReturn_ifTheOverwriteCoveredItsRetryInAdvance() {
        VersionSet overwritten = VersionSet.of(recordOf(first, retry).context(), List.of(successor));
        ledger.enter("a", KEY, recordOf(first));
        ledger.enter("a", KEY, overwritten);
        ledger.enter("b", KEY, recordOf(retry));

        assertThat(ledger.isOnlyFirstAttemptReplaced(KEY, 7, overwritten.context()))
                .isFalse();
    }

    @Test
    void overwrittenValue_mustNotReturn_ifItWasExecutedOnce() {
        ledger.enter("a", KEY, recordOf(first));
        VersionSet overwritten = VersionSet.of(recordOf(first).context(), List.of(successor));
        ledger.enter("a", KEY, overwritten);

        assertThat(ledger.isOnlyFirstAttemptReplaced(KEY, 7, overwritten.context()))
                .isFalse();
    }

    @Test
    void group_mayOpenWithoutAKey_onceItsRetryHasExpired() {
        VersionSet both = recordOf(first, retry);

        assertThat(GroupWatchChecker.isAnyLive(both.versions(), both, retry::equals))
                .isFalse();
        assertThat(GroupWatchChecker.isAnyLive(both.versions(), both, first::equals))
                .isTrue();
        assertThat(GroupWatchChecker.isAnyLive(List.of(first), both, version -> false))
                .as("the retry has not reached all primaries")
                .isTrue();
    }

    private boolean mayReturnAfterOverwriting(Version... seen) {
        ledger.enter("a", KEY, recordOf(first));
        ledger.enter("b", KEY, recordOf(retry));
        ledger.enter("c", KEY, VersionSet.of(recordOf(seen).context(), List.of(successor)));
        return ledger.isOnlyFirstAttemptReplaced(
                KEY, 7, recordOf(first, retry, successor).context());
    }

    private static VersionSet recordOf(Version... versions) {
        return VersionSet.of(CausalContext.EMPTY, List.of(versions));
    }

    private static Version version(Dot dot, WriteId id, int number) {
        return new Version(dot, 1, 0, id, TestValues.of("k", number).getBytes(StandardCharsets.UTF_8));
    }
}
