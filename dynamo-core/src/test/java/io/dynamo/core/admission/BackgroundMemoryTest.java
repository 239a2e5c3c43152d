package io.dynamo.core.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** Records queued by background work share one memory limit, however many lanes and exchanges there are. */
class BackgroundMemoryTest {

    private static final long MAX = 8 << 20;
    private final BackgroundMemory memory = new BackgroundMemory(MAX);

    @Test
    void largeRecords_stayWithinTheBound() {
        Deque<BackgroundMemory.Room> rooms = new ArrayDeque<>();
        long most = 0;
        for (int step = 0; step < 10_000; step++) {
            BackgroundMemory.Room room = memory.reserve();
            if (room == null) {
                rooms.remove().release();
            } else {
                room.add(1 << 20);
                rooms.add(room);
            }
            most = Math.max(most, memory.used());
        }
        assertThat(most).isBetween(MAX / 2, MAX);
        rooms.forEach(BackgroundMemory.Room::release);
        assertThat(memory.used()).isZero();
    }

    @Test
    void smallRecords_soonGetSmallReservations() {
        for (int i = 0; i < 100; i++) {
            BackgroundMemory.Room room = memory.reserve();
            assertThat(room).isNotNull();
            room.add(1_000);
            room.release();
        }
        int rooms = 0;
        while (memory.reserve() != null) {
            rooms++;
        }
        assertThat(rooms).isGreaterThan(1_000);
    }

    @Test
    void recordLargerThanTheBound_isHandledAlone() {
        BackgroundMemory.Room room = memory.reserve();
        assertThat(room).isNotNull();
        room.add(3 * MAX);

        assertThat(memory.reserve()).isNull();
        room.release();
        room.release();
        assertThat(memory.used()).isZero();
        assertThat(memory.reserve()).isNotNull();
        assertThat(memory.reserve()).as("the next one may be as large").isNull();
    }
}
