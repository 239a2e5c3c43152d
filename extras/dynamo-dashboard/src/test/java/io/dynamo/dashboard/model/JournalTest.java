package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalTest {

    private record Said(String text) {}

    @Test
    void listener_getsMissedThenNewEvents_inOrder() {
        Journal journal = new Journal(0);
        journal.append("said", new Said("one"));
        journal.append("said", new Said("two"));
        List<Journal.Entry> heard = new ArrayList<>();
        assertThat(journal.listen(1, heard::add)).isTrue();
        journal.append("said", new Said("three"));
        assertThat(heard).extracting(Journal.Entry::number).containsExactly(2L, 3L);
        assertThat(heard.get(1).json()).isEqualTo("{\"number\":3,\"type\":\"said\",\"data\":{\"text\":\"three\"}}");
    }

    @Test
    void listen_afterMissingMoreThanIsKept_returnsFalse() {
        Journal journal = new Journal(0);
        for (int i = 0; i < 10_001; i++) {
            journal.append("said", new Said("x"));
        }
        List<Journal.Entry> heard = new ArrayList<>();
        assertThat(journal.listen(0, heard::add)).isFalse();
        assertThat(heard).isEmpty();
        assertThat(journal.listen(99_999, heard::add)).isFalse();
    }
}
