package io.dynamo.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.ring.StoredKey;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Missed writes are counted for each primary, within a memory limit. */
class LaneMissedWritesTest {

    private final MissedWrites all = new MissedWrites(1 << 10);
    private final LaneMissedWrites lane = new LaneMissedWrites(all);

    private static StoredKey key(int number) {
        return StoredKey.of("s", ("k" + number).getBytes(), 8);
    }

    @Test
    void writeMissedByTwoPrimaries_isOneEntry_untilBothHaveIt() {
        lane.add(key(1), List.of("c"));
        lane.add(key(1), List.of("b", "c"));
        assertThat(lane.count()).isEqualTo(1);
        assertThat(lane.countFor("c")).isEqualTo(1);
        assertThat(all.countFor("b")).isEqualTo(1);
        assertThat(lane.remove(key(1), "c")).isTrue();
        assertThat(lane.remove(key(1), "c")).as("already removed").isFalse();
        assertThat(lane.count()).isEqualTo(1);
        assertThat(lane.remove(key(1), "b")).isTrue();
        assertThat(lane.count()).isZero();
        assertThat(all.stats().bytes()).isZero();
        assertThat(all.countFor("b") + all.countFor("c")).isZero();
    }

    @Test
    void writeMissedByAFormerMember_isKnown() {
        lane.add(key(1), List.of("c"));
        assertThat(lane.isAnyForNonMember(new TreeSet<>(List.of("b", "c")))).isFalse();
        assertThat(lane.isAnyForNonMember(new TreeSet<>(List.of("b")))).isTrue();
        lane.remove(key(1), "c");
        assertThat(lane.isAnyForNonMember(new TreeSet<>(List.of("b")))).isFalse();
    }

    @Test
    void atTheLimit_missedWritesAreDroppedAndCounted_untilThereIsRoom() {
        for (int i = 0; i < 10; i++) {
            lane.add(key(i), List.of("c"));
        }
        assertThat(lane.count()).isEqualTo(4);
        assertThat(all.stats().dropped()).isEqualTo(6);
        assertThat(all.stats().bytes()).isLessThanOrEqualTo(1 << 10);
        lane.add(key(0), List.of("b"));
        assertThat(lane.countFor("b")).as("it is there already").isEqualTo(1);
        lane.remove(key(1), "c");
        lane.add(key(7), List.of("c"));
        assertThat(lane.count()).isEqualTo(4);
    }

    @Test
    void next_skipsWritesThatOnlyOtherPrimariesMissed() {
        lane.add(key(1), List.of("b"));
        lane.add(key(2), List.of("c"));
        lane.add(key(3), List.of("b", "c"));
        List<StoredKey> met = new ArrayList<>();
        byte[] place = PendingHandoffs.BEGINNING;
        for (LaneMissedWrites.MissedWrite missed = lane.next(place, "c"::equals);
                missed != null;
                missed = lane.next(missed.key().bytes(), "c"::equals)) {
            met.add(missed.key());
        }
        assertThat(met).containsExactlyInAnyOrder(key(2), key(3));
    }

    @Test
    void callback_runsWhenTheListBecomesNonEmpty() {
        List<String> told = new ArrayList<>();
        lane.whenNotEmpty(() -> told.add("first"));
        lane.add(key(1), List.of("b"));
        lane.add(key(2), List.of("b"));
        assertThat(told).hasSize(1);
        lane.remove(key(1), "b");
        lane.remove(key(2), "b");
        lane.add(key(2), List.of("b"));
        assertThat(told).hasSize(2);
    }
}
