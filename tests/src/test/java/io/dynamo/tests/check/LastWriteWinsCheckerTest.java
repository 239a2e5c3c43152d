package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the checker on hand-made histories of a store in which the last write wins. */
class LastWriteWinsCheckerTest extends HistoryFixture {

    @Test
    void lastWriteWins_overwrittenValueRead_isStale() {
        promise(2, 2, true);
        put(Outcome.OK);
        put(Outcome.OK, 0);
        history.read(seen(5, 0));
        end(List.of(1));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #1");
    }

    @Test
    void lastWriteWins_nothingRead_isStale() {
        promise(2, 2, true);
        put(Outcome.OK);
        history.read(seen(5));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #0");
    }

    @Test
    void lastWriteWins_concurrentValueRead_isFine() {
        promise(2, 2, true);
        put(Outcome.OK);
        put(Outcome.OK);
        history.read(seen(5, 0));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void lastWriteWins_nothingLeft_isLost() {
        promise(2, 2, true);
        put(Outcome.OK);
        end(List.of());
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1 k: write #0");
    }

    @Test
    void lastWriteWins_oneOfConcurrentWrites_isFine() {
        promise(2, 2, true);
        put(Outcome.OK);
        put(Outcome.OK);
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void lastWriteWins_overwrittenValueWins_isFound() {
        promise(2, 2, true);
        put(Outcome.OK);
        put(Outcome.OK, 0);
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I12 k: value #0 wins");
    }

    @Test
    void lastWriteWins_laterWriteLoses_isFoundWhereClocksAgree() {
        promise(2, 2, true);
        put(Outcome.OK);
        history.begin("k", false, "c2", 10, new TreeSet<>()).answered(Outcome.OK, 12, "");
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
        history.clocksDifferBy(5);
        assertThat(HistoryChecker.check(history)).singleElement().asString().contains("#1 began after it");
    }

    @Test
    void lastWriteWins_valueRemovedByADeleteThatHadNotSeenIt_isFound() {
        promise(2, 2, true);
        put(Outcome.OK);
        history.clocksDifferBy(0);
        history.begin("k", false, "c2", 10, new TreeSet<>()).answered(Outcome.OK, 12, "");
        delete(Outcome.OK, 0).passesContext();
        end(List.of(), 2);
        assertThat(HistoryChecker.check(history)).singleElement().asString().contains("value #1 was removed");
    }

    @Test
    void lastWriteWins_twoValues_areFound() {
        promise(2, 2, true);
        put(Outcome.OK);
        put(Outcome.OK);
        end(List.of(0, 1));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I12 k: values [0, 1]");
    }
}
