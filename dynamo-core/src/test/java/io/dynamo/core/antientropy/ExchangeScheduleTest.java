package io.dynamo.core.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.antientropy.ExchangeSchedule.Pair;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExchangeScheduleTest {

    private final ExchangeSchedule timetable = new ExchangeSchedule();

    @Test
    void due_manyPairsDue_checksOnlyTheEarliest() {
        for (int partition = 0; partition < 1_000; partition++) {
            timetable.put(new Pair(partition, "b"), 1_000 - partition);
        }
        List<Pair> asked = new ArrayList<>();

        assertThat(timetable.findDueOrPostpone(1_000, asked::add, 1)).isEqualTo(new Pair(999, "b"));
        assertThat(asked).hasSize(1);
    }

    @Test
    void due_postponesAPairThatCannotCompare() {
        timetable.put(new Pair(0, "down"), 1);
        timetable.put(new Pair(0, "up"), 2);

        assertThat(timetable.findDueOrPostpone(5, pair -> pair.peer().equals("up"), 10))
                .isEqualTo(new Pair(0, "up"));
        timetable.remove(new Pair(0, "up"));
        assertThat(timetable.findDueOrPostpone(14, pair -> true, 10)).isNull();
        assertThat(timetable.findDueOrPostpone(15, pair -> true, 10)).isEqualTo(new Pair(0, "down"));
    }

    @Test
    void put_replacesTheTimeOfAPair_evenIfTheClockWraps() {
        timetable.put(new Pair(0, "b"), Long.MAX_VALUE - 1);
        timetable.put(new Pair(1, "b"), Long.MAX_VALUE - 1);
        timetable.put(new Pair(0, "b"), Long.MIN_VALUE + 1);

        assertThat(timetable.findDueOrPostpone(Long.MAX_VALUE, pair -> true, 1)).isEqualTo(new Pair(1, "b"));
        timetable.remove(new Pair(1, "b"));
        assertThat(timetable.firstNanos()).isEqualTo(Long.MIN_VALUE + 1);
    }
}
