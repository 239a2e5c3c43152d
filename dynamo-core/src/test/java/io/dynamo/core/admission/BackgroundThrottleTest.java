package io.dynamo.core.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.coordinator.FakePeer;
import io.dynamo.core.coordinator.FakeRoutingTable;
import io.dynamo.core.metrics.LatencyHistogram;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.runtime.FakeRuntime;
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
    private final BackgroundThrottle throttle =
            new BackgroundThrottle(runtime, stats, 50 * MILLI, () -> new FakeRoutingTable(1, 3, other));

    /** Lets a second pass, with the given number of requests and their latency. */
    private double busy(int requests, long nanos) {
        runtime.advance(SECOND);
        record(requests, nanos);
        return throttle.share();
    }

    private void record(int requests, long nanos) {
        for (int i = 0; i < requests; i++) {
            stats.loadHistogram().add(nanos);
        }
    }

    /** Lets the share grow to 1. */
    private void wholeShare() {
        for (int i = 0; i < 8; i++) {
            busy(1_000, MILLI);
        }
        assertThat(throttle.share()).isEqualTo(1);
    }

    @Test
    void share_atAnyLatencyBelowTheTarget_growsInSteps() {
        assertThat(throttle.share()).isEqualTo(0.25);
        assertThat(busy(1_000, MILLI)).isEqualTo(0.375);
        assertThat(busy(1_000, 45 * MILLI)).isEqualTo(0.5);
        assertThat(throttle.stats().p99Nanos()).isBetween(45 * MILLI, 48 * MILLI);
        wholeShare();
    }

    @Test
    void slowRequests_halveTheShareOncePerSecond_downToTheMinimum() {
        wholeShare();
        assertThat(busy(30, 60 * MILLI)).isEqualTo(0.5);
        runtime.advance(SECOND - 1);
        record(1_000, SECOND);
        assertThat(throttle.share()).isEqualTo(0.5);
        for (int i = 0; i < 10; i++) {
            busy(1_000, 60 * MILLI);
        }
        assertThat(throttle.share()).isEqualTo(BackgroundThrottle.SHARE_MIN);
    }

    @Test
    void slowRequests_aboveOnePercent_lowerTheShare() {
        wholeShare();
        record(10, SECOND);
        assertThat(busy(990, MILLI)).isEqualTo(1);
        record(11, SECOND);
        assertThat(busy(989, MILLI)).isEqualTo(0.5);
    }

    @Test
    void share_withAlmostNoRequests_grows() {
        assertThat(busy(3, SECOND)).isGreaterThan(BackgroundThrottle.SHARE_INITIAL);
    }

    /** If a node repeated the shares of others, no share could ever grow again. */
    @Test
    void lowerShareOfAnotherMember_appliesHereToo_butIsNotAdvertised() {
        wholeShare();
        other.backgroundShare = 0.125;
        assertThat(busy(1_000, MILLI)).isEqualTo(0.125);
        assertThat(throttle.stats().share()).isEqualTo(0.125);
        assertThat(throttle.ownShare()).isEqualTo(1);
        other.backgroundShare = 0;
        assertThat(throttle.share()).isEqualTo(BackgroundThrottle.SHARE_MIN);
    }

    @Test
    void p99_isAtMostASixteenthTooHigh() {
        Random random = new Random(7);
        for (int run = 0; run < 1_000; run++) {
            LatencyHistogram latencyHistogram = new LatencyHistogram();
            latencyHistogram.add(random.nextLong(SECOND));
            long[] before = latencyHistogram.snapshot();
            long[] all = random.longs(100 + random.nextInt(400), 4, 1L << 4 + random.nextInt(40))
                    .toArray();
            Arrays.stream(all).forEach(latencyHistogram::add);
            Arrays.sort(all);
            long real = all[all.length - 1 - all.length / 100];
            assertThat(LatencyHistogram.p99(before, latencyHistogram.snapshot(), 50))
                    .isGreaterThanOrEqualTo(real)
                    .isLessThanOrEqualTo(real + real / 16 + 16);
        }
    }

    @Test
    void sliceCost_isInverseToTheShare() {
        wholeShare();
        BackgroundRateLimiter limiter =
                new BackgroundRateLimiter(runtime, 1_000, throttle, new BackgroundMemory(1 << 20));
        busy(1_000, 60 * MILLI);
        // Unused rate of 50 ms pays for 25 of them.
        limiter.tryAcquire(1);
        limiter.charge(200);
        runtime.advance(3 * SECOND / 10);
        assertThat(limiter.tryAcquire(1)).isFalse();
        runtime.advance(SECOND / 10);
        assertThat(limiter.tryAcquire(1)).isTrue();
    }

    @Test
    void sliceDebt_isPaidAtTheCurrentShare() {
        for (int i = 0; i < 20; i++) {
            busy(1_000, 60 * MILLI);
        }
        BackgroundRateLimiter limiter =
                new BackgroundRateLimiter(runtime, 1_000, throttle, new BackgroundMemory(1 << 20));
        assertThat(limiter.tryAcquire(3_000)).isTrue();
        wholeShare();
        assertThat(limiter.tryAcquire(1)).isTrue();
    }
}
