package io.dynamo.core.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.coordinator.FakePeer;
import io.dynamo.core.coordinator.FakeRoutingTable;
import io.dynamo.core.metrics.LatencyHistogram;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Background work slows down while requests take too long, and never stops (Dynamo §6.5). */
class BackgroundThrottleTest {

    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;

    private final FakeRuntime runtime = new FakeRuntime();
    private final NodeStats stats = new NodeStats();
    private final FakePeer other = new FakePeer("other", false);
    private int owners = 1;
    private final BackgroundThrottle throttle =
            new BackgroundThrottle(runtime, stats, 50 * MILLI, () -> new FakeRoutingTable(owners, 3, other));

    /** Runs half a second of background work, with the given number of requests and their latency. */
    private double busy(int requests, long nanos) {
        runtime.advance(SECOND / 2);
        for (int i = 0; i < requests; i++) {
            stats.loadHistogram().add(nanos);
        }
        return throttle.share();
    }

    private void quiet(long nanos) {
        runtime.advance(10 * SECOND);
        busy(1_000, nanos);
    }

    /** Lets the share grow to 1. */
    private void wholeShare() {
        for (int i = 0; i < 40; i++) {
            busy(1_000, MILLI);
        }
        assertThat(throttle.share()).isEqualTo(1);
    }

    @Test
    void share_startsLow_andGrowsInSteps() {
        quiet(MILLI);
        assertThat(throttle.share()).isEqualTo(BackgroundThrottle.BEGIN);
        assertThat(busy(1_000, MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5);
        assertThat(busy(1_000, MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5 * 1.5);
        assertThat(busy(1_000, MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5 * 1.5 + BackgroundThrottle.GROWTH_MAX);
        wholeShare();
        quiet(MILLI);
        assertThat(throttle.share()).isEqualTo(BackgroundThrottle.BEGIN);
    }

    @Test
    void slowRequests_halveTheShare_downToTheMinimum() {
        wholeShare();
        assertThat(busy(1_000, 60 * MILLI)).as("once may be chance").isEqualTo(1);
        assertThat(busy(1_000, 60 * MILLI)).isEqualTo(0.5);
        assertThat(busy(1_000, 60 * MILLI)).isEqualTo(0.25);
        for (int i = 0; i < 100; i++) {
            busy(1_000, 60 * MILLI);
        }
        assertThat(throttle.share()).isEqualTo(BackgroundThrottle.SHARE_MIN);
    }

    /** For example a pause of the whole process. */
    @Test
    void slowRequests_inOneStepOnly_leaveTheShareUnchanged() {
        quiet(MILLI);
        double share = throttle.share();
        for (int i = 0; i < 5; i++) {
            assertThat(busy(1_000, 60 * MILLI)).isEqualTo(share);
            share = busy(1_000, MILLI);
        }
        assertThat(share).isEqualTo(BackgroundThrottle.BEGIN * (1.5 * 1.5 + 3));
    }

    private void slow(int requests) {
        for (int i = 0; i < requests; i++) {
            stats.loadHistogram().add(SECOND);
        }
    }

    @Test
    void slowRequests_aboveOnePercent_lowerTheShare() {
        wholeShare();
        slow(10);
        assertThat(busy(990, MILLI)).isEqualTo(1);
        slow(11);
        assertThat(busy(989, MILLI)).isEqualTo(1);
        slow(11);
        assertThat(busy(989, MILLI)).isEqualTo(0.5);
        slow(5);
        assertThat(busy(1_000, MILLI)).isEqualTo(0.5 + BackgroundThrottle.GROWTH_MAX);
    }

    @Test
    void share_nearTheLastOverload_growsSlowly() {
        quiet(MILLI);
        busy(1_000, MILLI);
        double tooMuch = busy(1_000, MILLI);
        busy(1_000, 60 * MILLI);
        double share = busy(1_000, 60 * MILLI);
        assertThat(share).isEqualTo(tooMuch / 2);
        assertThat(busy(1_000, MILLI)).isEqualTo(share * 1.5);
        share = share * 1.5;
        while (share <= tooMuch) {
            double more = busy(1_000, MILLI);
            assertThat(more).isEqualTo(share * 1.1);
            share = more;
        }
        assertThat(busy(1_000, MILLI)).isGreaterThan(share * 1.3);
    }

    /** 3 slow requests of 200 may be chance; 11 are too many even of 1,000. */
    @Test
    void step_withFewRequests_lastsUpToTwoSeconds() {
        wholeShare();
        slow(11);
        busy(100, MILLI);
        slow(11);
        assertThat(busy(100, MILLI)).isEqualTo(0.5);
        slow(1);
        assertThat(busy(200, MILLI)).isEqualTo(0.5);
        assertThat(busy(200, MILLI)).isEqualTo(0.5);
        assertThat(busy(200, MILLI)).isEqualTo(0.5);
        double grown = 0.5 + BackgroundThrottle.GROWTH_MAX;
        assertThat(busy(0, MILLI)).as("two seconds").isEqualTo(grown);
        slow(3);
        assertThat(busy(60, MILLI)).isEqualTo(grown);
        assertThat(busy(60, MILLI)).isEqualTo(grown);
        assertThat(busy(60, MILLI)).isEqualTo(grown);
        assertThat(busy(60, MILLI)).as("three of 240").isEqualTo(grown);
        slow(3);
        for (int i = 0; i < 4; i++) {
            busy(60, MILLI);
        }
        assertThat(throttle.share()).as("again").isEqualTo(grown / 2);
    }

    @Test
    void share_withAlmostNoRequests_doubles() {
        wholeShare();
        for (int i = 0; i < 5; i++) {
            busy(1_000, 60 * MILLI);
        }
        assertThat(busy(3, 60 * MILLI)).isEqualTo(1.0 / 8);
        assertThat(busy(3, 60 * MILLI)).isEqualTo(1.0 / 4);
    }

    @Test
    void latency_thirtyPercentAboveTheBaseline_lowersTheShare() {
        quiet(10 * MILLI);
        assertThat(busy(1_000, 12 * MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5);
        assertThat(busy(1_000, 14 * MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5);
        assertThat(busy(1_000, 14 * MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5 / 2);
    }

    @Test
    void baseline_afterFasterRequests_fallsGradually() {
        quiet(40 * MILLI);
        busy(1_000, 5 * MILLI);
        assertThat(throttle.stats().baselineNanos()).as("one step").isBetween(34 * MILLI, 38 * MILLI);
        for (int i = 0; i < 40; i++) {
            busy(1_000, 5 * MILLI);
        }
        assertThat(throttle.stats().baselineNanos()).isBetween(5 * MILLI, 6 * MILLI);
    }

    /**
     * A single node answers at once. With a second owner, requests are slower because of replication, not because of
     * the copying.
     */
    @Test
    void baseline_afterOwnersChange_isMeasuredAgain() {
        quiet(MILLI / 20);
        busy(1_000, MILLI / 20);
        owners = 2;
        busy(1_000, MILLI / 20);
        assertThat(busy(1_000, 60 * MILLI)).as("refused and repeated").isEqualTo(BackgroundThrottle.BEGIN);
        assertThat(busy(1_000, 5 * MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5);
        assertThat(throttle.stats().baselineNanos()).isBetween(5 * MILLI, 6 * MILLI);
        assertThat(busy(1_000, 5 * MILLI)).isEqualTo(BackgroundThrottle.BEGIN * 1.5 * 1.5);
    }

    /** A burst of writes is not the baseline. */
    @Test
    void baseline_ignoresABurst() {
        runtime.advance(10 * SECOND);
        throttle.advertised();
        for (int step = 0; step < 7; step++) {
            for (int i = 0; i < 5_000; i++) {
                stats.loadHistogram().add(step < 5 ? 2 * MILLI : 40 * MILLI);
            }
            runtime.advance(10 * SECOND);
            throttle.advertised();
        }
        throttle.share();
        assertThat(throttle.stats().baselineNanos()).isBetween(2 * MILLI, 3 * MILLI);
    }

    @Test
    void baseline_afterALastingSlowdown_rises() {
        quiet(5 * MILLI);
        int looks = 0;
        while (busy(1_000, 20 * MILLI) <= BackgroundThrottle.BEGIN) {
            assertThat(++looks).as("looks").isLessThan(400);
        }
        assertThat(looks).isGreaterThan(100);
    }

    @Test
    void tinyLatency_multiplied_doesNotLowerTheShare() {
        quiet(MILLI / 20);
        assertThat(busy(1_000, MILLI * 9 / 20)).isEqualTo(BackgroundThrottle.BEGIN * 1.5);
    }

    /** The floor is exact, not rounded. */
    @Test
    void latency_upToHalfAMillisecond_isNeverSlow() {
        quiet(MILLI / 10);
        busy(1_000, 480_000);
        assertThat(busy(1_000, 480_000)).isEqualTo(BackgroundThrottle.BEGIN * 1.5 * 1.5);
        quiet(MILLI / 10);
        busy(1_000, 550_000);
        assertThat(busy(1_000, 550_000)).isEqualTo(BackgroundThrottle.BEGIN / 2);
    }

    @Test
    void share_readTwiceInOneStep_isAdjustedOnce() {
        wholeShare();
        busy(1_000, 60 * MILLI);
        busy(1_000, 60 * MILLI);
        runtime.advance(MILLI);
        stats.loadHistogram().add(MILLI);
        assertThat(throttle.share()).isEqualTo(0.5);
        assertThat(throttle.share()).isEqualTo(0.5);
    }

    @Test
    void figures_showShareBaselineAndP99() {
        quiet(5 * MILLI);
        busy(1_000, 15 * MILLI);
        busy(1_000, 15 * MILLI);
        assertThat(throttle.stats().share()).isEqualTo(BackgroundThrottle.BEGIN / 2);
        assertThat(throttle.stats().baselineNanos()).isBetween(5 * MILLI, 6 * MILLI);
        assertThat(throttle.stats().p99Nanos()).isBetween(15 * MILLI, 16 * MILLI);
    }

    @Test
    void lowerShareOfAnotherMember_appliesHereToo() {
        wholeShare();
        other.background = new Handshake.Background(1.0 / 128, false);
        assertThat(throttle.share()).isEqualTo(1.0 / 128);
        assertThat(throttle.stats().share()).isEqualTo(1.0 / 128);
        other.background = new Handshake.Background(0, false);
        assertThat(throttle.share()).isEqualTo(BackgroundThrottle.SHARE_MIN);
        other.background = Handshake.Background.NONE;
        assertThat(throttle.share()).isEqualTo(1);
    }

    /** If a node repeated the shares of others, no share could ever grow again. */
    @Test
    void reportedShare_dependsOnLocalRequestsOnly() {
        wholeShare();
        other.background = new Handshake.Background(1.0 / 128, false);
        assertThat(throttle.advertised()).isEqualTo(new Handshake.Background(1, true));
        runtime.advance(SECOND);
        assertThat(throttle.advertised()).isEqualTo(new Handshake.Background(BackgroundThrottle.BEGIN, false));
    }

    @Test
    void nodeWithFewRequests_doesNotThrottleOthers() {
        busy(0, 0);
        assertThat(throttle.share()).isLessThan(1);
        assertThat(throttle.advertised()).isEqualTo(new Handshake.Background(1, true));
    }

    @Test
    void idleNode_measuresWhileAnotherMemberWorks() {
        quiet(MILLI);
        runtime.advance(10 * SECOND);
        assertThat(throttle.advertised()).isEqualTo(new Handshake.Background(BackgroundThrottle.BEGIN, false));
        other.background = new Handshake.Background(1, true);
        throttle.advertised();
        for (int step = 0; step < 2; step++) {
            throttle.advertised();
            for (int i = 0; i < 1_000; i++) {
                stats.loadHistogram().add(10 * MILLI);
            }
            runtime.advance(SECOND / 2);
        }
        assertThat(throttle.advertised()).isEqualTo(new Handshake.Background(BackgroundThrottle.BEGIN / 2, false));
    }

    @Test
    void p99_isAtMostASixteenthTooHigh() {
        Random random = new Random(7);
        for (int run = 0; run < 1_000; run++) {
            LatencyHistogram latencyHistogram = new LatencyHistogram();
            latencyHistogram.add(random.nextLong(SECOND));
            long[] before = latencyHistogram.counted();
            long[] all = random.longs(100 + random.nextInt(400), 4, 1L << 4 + random.nextInt(40))
                    .toArray();
            Arrays.stream(all).forEach(latencyHistogram::add);
            Arrays.sort(all);
            long real = all[all.length - 1 - all.length / 100];
            assertThat(LatencyHistogram.p99(before, latencyHistogram.counted(), 50))
                    .isGreaterThanOrEqualTo(real)
                    .isLessThanOrEqualTo(real + real / 16 + 16);
        }
    }

    @Test
    void sliceCost_isInverseToTheShare() {
        wholeShare();
        busy(1_000, 60 * MILLI);
        BackgroundRateLimiter limiter =
                new BackgroundRateLimiter(runtime, 1_000, throttle, new BackgroundMemory(1 << 20));
        busy(1_000, 60 * MILLI);
        // Unused rate of 50 ms pays for 25 of them.
        limiter.take(1);
        limiter.pay(200);
        runtime.advance(3 * SECOND / 10);
        assertThat(limiter.take(1)).isFalse();
        runtime.advance(SECOND / 10);
        assertThat(limiter.take(1)).isTrue();
    }

    @Test
    void sliceDebt_isPaidAtTheCurrentShare() {
        for (int i = 0; i < 20; i++) {
            busy(1_000, 60 * MILLI);
        }
        BackgroundRateLimiter limiter =
                new BackgroundRateLimiter(runtime, 1_000, throttle, new BackgroundMemory(1 << 20));
        assertThat(limiter.take(3_000)).isTrue();
        wholeShare();
        assertThat(limiter.take(1)).isTrue();
    }
}
