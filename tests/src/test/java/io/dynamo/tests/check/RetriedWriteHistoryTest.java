package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the checker lets a write that two coordinators executed stand beside its successors (ADR 0003, 0004). */
class RetriedWriteHistoryTest {

    private static final String OBSOLETE = "I3 k: value #0 stands beside #2";

    private final History history = new History();
    private final ReadEvent firstAndLast = new ReadEvent(
            "k", List.of(0, 2), new TreeSet<>(), new TreeSet<>(), 5, 6, "client", List.of("a"), new TreeSet<>());

    @BeforeEach
    void threeWritesInARow_andARead() {
        history.promise("k", new History.Rules(3, 1, 1, false, List.of("a", "b", "c")));
        history.begin("k", false, "client", 0, new TreeSet<>());
        history.begin("k", false, "client", 1, new TreeSet<>(List.of(0)));
        history.begin("k", false, "client", 2, new TreeSet<>(List.of(1)));
        history.read(firstAndLast);
    }

    @Test
    void value_whoseRetryWasReplaced_mustNeverBeRead() {
        history.executedTwice(0, "d", new TreeSet<>(List.of(1)));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith(OBSOLETE);
    }

    @Test
    void value_withOnlyItsFirstAttemptReplaced_mayBeRead_butMustNotStay() {
        history.executedTwice(0, "d", new TreeSet<>());
        assertThat(HistoryChecker.check(history)).isEmpty();
        history.end(firstAndLast);
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith(OBSOLETE);
    }

    @Test
    void retry_mayStay_onlyIfItWasNotReplaced_andItsFirstCoordinatorHasLostItsDisk() {
        history.executedTwice(0, "d", new TreeSet<>());
        history.end(firstAndLast);
        history.wiped("a", 3);
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith(OBSOLETE);

        history.wiped("d", 3);
        assertThat(HistoryChecker.check(history)).isEmpty();

        history.executedTwice(0, "d", new TreeSet<>(List.of(1)));
        assertThat(HistoryChecker.check(history)).anyMatch(violation -> violation.endsWith("in the end"));
    }

    @Test
    void value_thatOnlyOneCoordinatorExecuted_mustNotStay() {
        history.end(firstAndLast);
        assertThat(HistoryChecker.check(history)).anyMatch(violation -> violation.endsWith("in the end"));
    }
}
