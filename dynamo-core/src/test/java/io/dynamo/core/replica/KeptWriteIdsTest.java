package io.dynamo.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

class KeptWriteIdsTest {
    @Test
    void fewIds_allStay() {
        assertThat(keptOfHundredPeriods(10, period -> period == 1)).hasSize(100);
    }

    @Test
    void manyIds_onlyThoseAroundTheChangesStay() {
        assertThat(keptOfHundredPeriods(KeptWriteIds.IDS_MAX, period -> period == 1 || period == 50))
                .isEqualTo(List.of(1L, 2L, 3L, 50L, 51L, 52L));
    }

    @Test
    void manyIds_andAFlappingMember_theFirstAndTheLatestStay() {
        assertThat(keptOfHundredPeriods(KeptWriteIds.IDS_MAX, period -> true))
                .isEqualTo(List.of(1L, 2L, 3L, 98L, 99L, 100L));
    }

    private static List<Long> keptOfHundredPeriods(int idsPerPeriod, LongPredicate hasChange) {
        KeptWriteIds ids = new KeptWriteIds();
        Set<Long> kept = new TreeSet<>();
        for (long period = 1; period <= 100; period++) {
            kept.add(period);
            ids.keep(period * 1_000, idsPerPeriod, hasChange.test(period))
                    .forEach(dropped -> kept.remove(dropped.first() / 1_000 + 1));
        }
        return List.copyOf(kept);
    }
}
