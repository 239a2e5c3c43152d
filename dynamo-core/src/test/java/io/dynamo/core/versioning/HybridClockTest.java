package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import org.junit.jupiter.api.Test;

class HybridClockTest {

    @Test
    void at_laterMicrosecond_hasAHigherTimestamp_andRoomForTheLogicalPart() {
        Cases.check(10_000, random -> {
            long micros = random.nextLong(1L << 52);
            assertThat(HybridClock.at(micros + 1) - HybridClock.at(micros)).isGreaterThanOrEqualTo(65);
            assertThat(HybridClock.millis(HybridClock.at(micros))).isEqualTo(micros / 1_000);
        });
    }

    /** Written to disks and sent to other nodes, so it must not change. */
    @Test
    void at_layout_isMillisecondsAndTheirFraction() {
        assertThat(HybridClock.at(1_700_000_000_123_456L)).isEqualTo((1_700_000_000_123L << 16) + 456 * 65);
    }

    @Test
    void next_isAboveTheFloor_andNotBelowTheWallClock() {
        Cases.check(10_000, random -> {
            long wall = random.nextLong(1L << 52);
            long floor = random.nextBoolean()
                    ? Math.max(0, HybridClock.at(wall) + random.nextLong(-3, 3))
                    : random.nextLong(Long.MAX_VALUE);
            assertThat(HybridClock.next(wall, floor))
                    .as("no further than it must")
                    .isEqualTo(Math.max(floor + 1, HybridClock.at(wall)));
        });
    }

    /** Wrapping would make a timestamp below the floor. */
    @Test
    void next_floorAtTheMaximum_doesNotWrap() {
        assertThat(HybridClock.next(1L << 41, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }
}
