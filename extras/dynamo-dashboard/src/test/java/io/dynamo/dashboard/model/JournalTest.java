package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalTest {

    private record Said(String text) {}

    @Test
    void after_returnsTheMissedEvents_inOrder() throws InterruptedException {
        Journal journal = new Journal(0);
        Stream.of("one", "two", "three").forEach(text -> journal.append("said", new Said(text)));
        List<Journal.Entry> heard = journal.awaitEventsAfter(1, 0).orElseThrow();
        assertThat(heard).extracting(Journal.Entry::number).containsExactly(2L, 3L);
        assertThat(heard.get(1).json()).isEqualTo("{\"number\":3,\"type\":\"said\",\"data\":{\"text\":\"three\"}}");
        assertThat(journal.awaitEventsAfter(3, 0)).contains(List.of());
    }

    @ParameterizedTest
    @CsvSource({"10001, 1", "11, 100000"})
    void after_missingMoreThanIsKept_isEmpty(int events, int chars) throws InterruptedException {
        Journal journal = new Journal(0);
        for (int i = 0; i < events; i++) {
            journal.append("said", new Said("x".repeat(chars)));
        }
        assertThat(journal.awaitEventsAfter(0, 0)).isEmpty();
        assertThat(journal.awaitEventsAfter(events - 1, 0).orElseThrow()).hasSize(1);
        assertThat(journal.awaitEventsAfter(99_999, 0)).isEmpty();
    }
}
