package io.dynamo.core.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.dynamo.core.coordinator.FakeRoutingTable;
import io.dynamo.core.metrics.NodeStats;
import io.dynamo.core.runtime.FakeRuntime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rate limit of background work. */
class BackgroundRateLimiterTest {

    private static final long SECOND = 1_000_000_000L;

    private final FakeRuntime runtime = new FakeRuntime();
    private final BackgroundThrottle throttle =
            new BackgroundThrottle(runtime, new NodeStats(), SECOND, FakeRoutingTable::ofNobody);
    private BackgroundRateLimiter limiter;

    /** Lets the throttle grow to the whole share. */
    @BeforeEach
    void wholeShare() {
        pass(10 * SECOND);
        assertThat(throttle.share()).isEqualTo(1);
        limiter = new BackgroundRateLimiter(runtime, 10_000, throttle, new BackgroundMemory(1 << 20));
    }

    /** Lets time pass while other work uses the throttle. */
    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= SECOND / 2) {
            runtime.advance(SECOND / 2);
            throttle.share();
        }
    }

    private long taken(long bytes) {
        long taken = 0;
        while (limiter.tryAcquire(bytes)) {
            taken += bytes;
        }
        return taken;
    }

    @Test
    void take_afterAPause_allowsOnlyAShortBurst() {
        pass(100 * SECOND);

        assertThat(taken(100)).isBetween(500L, 600L);
        assertThat(limiter.tryAcquire(1)).isFalse();
    }

    @Test
    void take_overTime_keepsTheRate() {
        long all = taken(70);
        for (int i = 0; i < 1_000; i++) {
            runtime.advance(SECOND / 100);
            all += taken(70);
        }
        assertThat(all).isBetween(99_000L, 101_000L);
    }

    @Test
    void oversizedSlice_isGranted_andDelaysLaterOnes() {
        assertThat(limiter.tryAcquire(50_000)).isTrue();
        pass(3 * SECOND);
        assertThat(limiter.tryAcquire(1)).isFalse();
        pass(2 * SECOND);
        assertThat(limiter.tryAcquire(1)).isTrue();
    }

    @Test
    void underestimatedSlice_delaysLaterOnes() {
        assertThat(limiter.tryAcquire(1)).isTrue();
        limiter.charge(50_000);
        pass(4 * SECOND);
        assertThat(limiter.tryAcquire(1)).isFalse();
        pass(SECOND);
        assertThat(limiter.tryAcquire(1)).isTrue();
    }

    @Test
    void waitingCallers_getConsecutiveTurns() {
        assertThat(limiter.tryAcquire(2_000)).isTrue();
        // Beyond the burst, the first slice takes 150 ms and each further 500 bytes 50 ms.
        assertThat(limiter.reserveTurn(500)).isCloseTo(SECOND * 3 / 20, within(SECOND / 100));
        assertThat(limiter.reserveTurn(500)).isCloseTo(SECOND / 5, within(SECOND / 100));
        assertThat(limiter.reserveTurn(500)).isCloseTo(SECOND / 4, within(SECOND / 100));
    }

    /** If a slice had to be paid in advance, unused rate beyond a burst would be lost. */
    @ParameterizedTest
    @ValueSource(longs = {200, 600, 1_500, 2_500, 2_750, 6_000, 20_000})
    void callerThatWaitsItsTurn_getsTheFullRate(long bytes) {
        long start = runtime.nanoTime();
        long all = 0;
        while (runtime.nanoTime() - start < 100 * SECOND) {
            while (limiter.tryAcquire(bytes)) {
                all += bytes;
            }
            runtime.advance(limiter.reserveTurn(bytes) + 1);
            throttle.share();
        }
        assertThat(all).isBetween(970_000L, 1_030_000L);
    }

    @Test
    void wait_afterALargeSlice_isCapped() {
        assertThat(limiter.tryAcquire(1_000_000)).isTrue();
        assertThat(limiter.reserveTurn(1_000)).isEqualTo(BackgroundRateLimiter.WAIT_MAX_NANOS);
        assertThat(limiter.reserveTurn(1_000)).isEqualTo(BackgroundRateLimiter.WAIT_MAX_NANOS);
    }

    @Test
    void wait_withoutAQueue_isTheMinimum() {
        pass(SECOND);
        assertThat(limiter.reserveTurn(1)).isEqualTo(BackgroundRateLimiter.WAIT_MIN_NANOS);
    }
}
